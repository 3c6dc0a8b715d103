#include "engine/dataflow/edge/table_clocks.h"

#include "engine/common/model/job/job.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/connectors/source/merged_source.h"
#include "engine/dataflow/edge/stages/stage_cutter.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/star_join.h"

namespace foreshard {
namespace {

constexpr std::int64_t kQuietForEverMs = -kNoTime / 2;  // may be added to an event time

void raiseTime(std::int64_t& ms, std::int64_t toMs) { ms = std::max(ms, toMs); }

Result<TimeZone> zoneOfEventTime(const sql::SourceTable& table)
{
    sql::DataType type;
    if (table.time) type = table.time->type;
    if (table.timeColumn) type = table.columns.at(*table.timeColumn).type;
    const auto zone = table.options.find("time_zone");
    if (type.form != sql::TypeForm::kLocal || zone == table.options.end()) return TimeZone();
    return TimeZone::named(zone->second);
}

}  // namespace

TimeRules timeRulesOf(const EdgeOptions& options, const sql::Plan* plan)
{
    TimeRules rules{.idleMs = options.idleMs, .keepOpen = options.keepOpen};
    if (plan == nullptr) return rules;
    rules.groups.clear();
    const std::vector<SourceSet> tables = tablesOfStages(*plan);
    for (std::size_t i = 0; i < tables.size(); ++i)
        if (plan->stages[i].output) rules.groups.push_back(tables[i]);
    // A fact that arrives before its table's row costs a star join much more.
    for (const sql::Stage& stage : plan->stages)
        for (const sql::StageInput& input : stage.inputs)
            if (sql::starJoinOf(stage) != nullptr && input.side > 0)
                rules.readFirst |=
                    input.fromSource ? SourceSet().set(input.from) : tables[input.from];
    // A partition log rebuilds frames from the rows and their stream times alone.
    rules.limitsByStage = !options.partition.isPartitioned();
    return rules;
}

std::int64_t TableClocks::Table::quietMs() const
{
    return input.ended ? kQuietForEverMs : quiet.quietMs();
}

bool TableClocks::Table::isActive() const
{
    if (input.ended || input.inputs == InputTime::Inputs::kAbsent) return false;
    return !input.caughtUp || (input.inputs != InputTime::Inputs::kQuiet && quietMs() < holdMs);
}

bool TableClocks::Table::isIdle() const
{
    return input.ended || (idleMs > 0 && quietEverywhereMs >= idleMs);
}

Result<TableClocks> TableClocks::of(const EdgeOptions& options, const sql::Plan* plan,
                                    const SourcePosition& position)
{
    const StreamSchema& schema = options.schema;
    FS_TRY(const Job job, jobOf(schema));
    TableClocks clocks;
    clocks.rules_ = timeRulesOf(options, plan);
    clocks.tables_.resize(std::max<std::size_t>(1, schema.sources.size()));
    for (std::size_t i = 0; i < clocks.tables_.size(); ++i) {
        Table& table = clocks.tables_[i];
        if (!job.sources.empty()) table.name = job.sources[i];
        if (plan != nullptr) {
            const sql::SourceTable& source = plan->sources.at(i);
            table.name = source.name;
            table.standsApart =
                source.rules && source.rules->hasClock && !source.rules->isInsertOnly;
            FS_TRY(table.zone, zoneOfEventTime(source));
        }
        table.uri = sourceText(schema, i);
        table.timed = job.reachMs() > 0 && mayHaveEventTime(schema, i);
        table.idleMs = clocks.rules_.idleOf(i);
        table.holdMs = clocks.rules_.holdMs(i);
    }
    if (std::ranges::none_of(clocks.tables_, &Table::timed)) return TableClocks{};
    if (options.partition.count > 1) clocks.clusterTimes_ = options.clusterTimes;
    clocks.reachMs_ = job.reachMs();
    clocks.separate_ = plan != nullptr && plan->sources.size() > 1;
    clocks.finishAtEnd_ = options.finishAtEnd;
    clocks.resumeTables(position);
    return clocks;
}

// Release 0.3.0 left the times of the old job in the cursor when it reprocessed. Where that may be
// the case, the latest time of the whole job stands in, so that the end closes every window.
void TableClocks::resumeTables(const SourcePosition& position)
{
    streamMs_.assign(tables_.size(), position.streamTimeMs);
    ownLatestMs_ = position.latestMs;
    bool matches = false;
    for (std::size_t i = 0; separate_ && i < tables_.size(); ++i) {
        const SourcePosition own = positionOfSource(position.cursor, i);
        const bool unknown = own.latestMs == kNoTime && own.line > 1;
        tables_[i].latestMs = unknown ? ownLatestMs_ : std::min(own.latestMs, ownLatestMs_);
        matches = matches || own.latestMs == ownLatestMs_;
    }
    if (matches) return;
    for (Table& table : tables_)
        table.latestMs = ownLatestMs_;
}

void TableClocks::take(std::span<const InputTime> times, const BlockTimes& block, Instant readAt)
{
    if (!on()) return;
    const bool forAll = times.size() == 1;
    FS_CHECK(forAll || times.size() == tables_.size());
    raiseTime(ownLatestMs_, block.latestMs);
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        Table& table = tables_[i];
        InputTime& input = table.input = times[forAll ? 0 : i];
        if (rules_.keepOpen) input.ended = false;
        // A run to the end does not look for new rows, so it cannot tell that a table is quiet.
        table.quiet.noteRead(input.caughtUp && !(finishAtEnd_ && times[forAll ? 0 : i].ended),
                             readAt);
        if (forAll ? block.latestMs != kNoTime : input.hasRows) table.quiet.noteData();
        table.quietEverywhereMs = table.quietMs();
        if (!table.timed) continue;
        raiseTime(table.latestMs, forAll ? block.latestMs : input.latestMs);
        raiseTime(streamMs_[i], input.streamMs);
        if (forAll || !separate_) raiseTime(streamMs_[i], block.streamMs);
    }
}

void TableClocks::advance(WallMillis wallMs, std::int64_t sendersMs)
{
    if (clusterTimes_) followPartitions(sendersMs);
    for (const SourceSet& group : rules_.groups)
        advanceGroup(group, wallMs);
}

void TableClocks::followPartitions(std::int64_t sendersMs)
{
    raiseTime(sendersMs_, sendersMs);
    std::vector<TableTime> cluster = clusterTimes_();
    // Without a coordinator, only a shuffle tells the others' time, and no table counts as idle.
    if (cluster.size() != tables_.size()) cluster.assign(tables_.size(), {.streamMs = sendersMs});
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        Table& table = tables_[i];
        if (!table.timed || table.input.ended) continue;
        raiseTime(table.latestMs, cluster[i].latestMs);
        table.quietEverywhereMs = std::min(table.quietEverywhereMs, cluster[i].quietMs);
        raiseTime(table.followedMs,
                  table.input.inputs == InputTime::Inputs::kAbsent
                      ? std::max(cluster[i].streamMs, sendersMs)
                      : table.follower.follow(cluster[i].streamMs, table.quietMs()));
        if (!table.isActive()) raiseTime(streamMs_[i], table.followedMs);
    }
}

void TableClocks::advanceGroup(const SourceSet& group, WallMillis wallMs)
{
    std::int64_t ms = kNeverMs;
    std::int64_t newestMs = kNoTime;
    std::int64_t quietMs = kQuietForEverMs;
    std::int64_t idleMs = 0;
    std::int64_t presentMs = kNeverMs;
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        const Table& table = tables_[i];
        if (!table.timed || table.standsApart || !group[i]) continue;
        if (!table.isIdle()) ms = std::min(ms, streamMs_[i]);
        raiseTime(newestMs, table.latestMs);
        raiseTime(idleMs, table.idleMs);
        quietMs = std::min(quietMs, table.quietEverywhereMs);
        presentMs = std::min(presentMs, table.zone.localOf(wallMs));
    }
    if (ms == kNeverMs) {
        if (newestMs == kNoTime) return;
        ms = std::min(std::max(newestMs + quietMs, presentMs - idleMs), newestMs + reachMs_);
    }
    for (std::size_t i = 0; i < tables_.size(); ++i)
        if (group[i] && (!tables_[i].standsApart || tables_[i].input.ended))
            raiseTime(streamMs_[i], ms);
}

std::int64_t TableClocks::leastMs() const
{
    std::int64_t ms = on() ? kNeverMs : kNoTime;
    for (std::size_t i = 0; i < tables_.size(); ++i)
        if (tables_[i].timed) ms = std::min(ms, streamMs_[i]);
    return ms;
}

std::int64_t TableClocks::latestMs() const
{
    std::int64_t ms = std::max(ownLatestMs_, sendersMs_);
    for (const Table& table : tables_)
        raiseTime(ms, table.latestMs);
    return ms;
}

void TableClocks::note(SourcePosition& position) const
{
    position.latestMs = ownLatestMs_;
    position.streamTimeMs = leastMs();
}

std::vector<TableTime> TableClocks::describe() const
{
    std::vector<TableTime> all(tables_.size());
    for (std::size_t i = 0; i < all.size(); ++i) {
        const Table& table = tables_[i];
        TableTime& time = all[i] = {table.name};
        if (!table.timed) continue;
        time = {table.name, streamMs_[i],    table.latestMs,
                kNoTime,    table.quietMs(), table.isActive()};
        for (std::size_t other = 0; other < all.size(); ++other)
            if (tables_[other].timed && !tables_[other].standsApart && rules_.areCombined(i, other))
                raiseTime(time.awaitedMs, tables_[other].latestMs);
        if (table.isIdle() || table.input.inputs == InputTime::Inputs::kAbsent) continue;
        const bool named = !table.input.slowest.empty();
        time.input = named ? table.input.slowest : table.uri;
        time.inputQuietMs = named ? table.input.slowestQuietMs : table.quietMs();
    }
    return all;
}

}  // namespace foreshard
