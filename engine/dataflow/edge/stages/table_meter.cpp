#include "engine/dataflow/edge/stages/table_meter.h"

#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/input_time.h"
#include "engine/query/pipeline/stage_snapshots.h"

namespace foreshard {

void addCounts(const sql::Plan& plan, const CutBlock& block, StageProgress& progress)
{
    FS_CHECK(block.valueErrors.size() <= progress.stages.size());
    for (std::size_t i = 0; i < block.valueErrors.size(); ++i) {
        EdgeStageReport& stage = progress.stages[i];
        if (stage.valueErrors == 0) stage.firstError = block.valueErrors[i].first;
        stage.valueErrors += block.valueErrors[i].count;
    }
    if (!sql::accountsForRows(plan)) return;
    for (std::size_t i = 0; i < block.steps.size(); ++i)
        progress.stages[i].steps.add(block.steps[i]);
    progress.tables.resize(plan.sources.size());
    for (std::size_t i = 0; i < block.tables.size(); ++i) {
        progress.tables[i].accepted += block.tables[i].accepted;
        progress.tables[i].filtered += block.tables[i].filtered;
        progress.tables[i].rejected += block.tables[i].rejected;
    }
}

TableMeter::TableMeter(const sql::Plan& plan, const StreamSchema& schema, const TimeRules& rules)
    : tables_(sql::tableSnapshots(plan))
{
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        tables_[i].address = sourceText(schema, i);
        tables_[i].idleMs = rules.idleOf(i);
    }
}

void TableMeter::settle(const StageProgress& progress, std::uint64_t needed, std::uint64_t ended,
                        const std::function<FrameNo(ShardId)>& appliedN)
{
    const auto recordsOf = [](const TableCounts& counts) {
        return counts.accepted + counts.filtered + counts.rejected;
    };
    for (std::size_t i = 0; !unsettled_ && i < progress.tables.size(); ++i)
        if (!hasSettledBlock_ || recordsOf(progress.tables[i]) != tables_.at(i).settled)
            unsettled_ = {progress.tables, progress.shards, needed};
    if (!unsettled_ || ended < unsettled_->round) return;
    for (const auto& [id, shard] : unsettled_->shards)
        if (progress.shards.contains(id) && appliedN(id) < shard.lastN) return;
    for (std::size_t i = 0; i < unsettled_->counts.size(); ++i)
        tables_.at(i).settled = recordsOf(unsettled_->counts[i]);
    unsettled_.reset();
    hasSettledBlock_ = true;
}

const std::vector<TableSnapshot>& TableMeter::measure(Instant now, std::vector<TableCounts> counts)
{
    constexpr Nanos kRateWindow = 2s;
    counts.resize(tables_.size());
    marks_.emplace_back(now, counts);
    while (marks_.size() > 2 && now - marks_[1].first >= kRateWindow)
        marks_.pop_front();
    const double seconds = toSeconds(now - marks_.front().first);
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        TableSnapshot& table = tables_[i];
        table.accepted = counts[i].accepted;
        table.filtered = counts[i].filtered;
        table.rejected = counts[i].rejected;
        const auto added = static_cast<double>(table.accepted - marks_.front().second[i].accepted);
        table.recordsPerSecond = seconds > 0 ? added / seconds : 0;
    }
    return tables_;
}

}  // namespace foreshard
