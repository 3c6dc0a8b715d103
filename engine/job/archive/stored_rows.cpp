#include "engine/job/archive/stored_rows.h"

#include "engine/common/model/plain_text.h"
#include "engine/job/archive/replay/stage_replay.h"
#include "engine/job/archive/tracing/record_trace.h"
#include "engine/query/pipeline/operators/aggregation/partial_groups.h"
#include "engine/query/pipeline/table/output_rows.h"

namespace foreshard {
namespace {

constexpr std::uint64_t kRowChunkBytes = 4U << 20U;
constexpr std::uint64_t kScannedBytesMax = 512U << 20U;

void addFrameRows(const sql::Stage& stage, sql::StageFrame& frame, RowChunk& chunk)
{
    for (std::size_t i = 0; i < frame.inputs.size(); ++i) {
        const sql::StageInput& input = stage.inputs[i];
        sql::RowBatch& rows = frame.inputs[i];
        if (input.isSeed || rows.size() == 0) continue;
        const bool isPartial = sql::isPreaggregated(rows, input);
        if (isPartial) rows = sql::membersOfPartials(rows);
        RowChunk::Input& to = chunk.inputs[i];
        const bool hasStreamTimes = input.fromSource && input.clock == sql::Clock::kEvent;
        for (std::size_t row = 0; row < rows.size(); ++row) {
            const std::int64_t ownMs =
                std::max(rows.watermarks[row], frame.streamTimeMs) - input.delayMs;
            rows.watermarks.materialize(rows.size())[row] =
                std::max(frame.watermarkMs, hasStreamTimes ? ownMs : kNoTime);
            rows.slots.materialize(rows.size())[row] =
                static_cast<std::uint32_t>(to.rows.size() + row);
        }
        to.rows.append(rows, sql::allRows(rows.size()));
        to.frameOfRow.resize(to.rows.size(), chunk.frames.size() - 1);
        to.hasOnlyKey.resize(to.rows.size(), isPartial);
    }
}

}  // namespace

std::string jsonValueOf(const sql::Column& column, std::size_t row)
{
    ByteArena texts;
    return jsonCell(sql::cellOf(column, row, texts));
}

std::vector<std::string> StoredRow::values(const sql::Stage& stage) const
{
    std::vector<std::string> all(rows().columns.size());
    const auto* const group = std::get_if<sql::GroupOperator>(&stage.operation);
    if (group != nullptr && group->merges) all.pop_back();  // the accumulators
    const bool hasOnlyKey = chunk->inputs[input].hasOnlyKey[row];
    for (const std::size_t i : hasOnlyKey ? stage.inputs[input].key : sql::allColumns(all.size()))
        all[i] = jsonValueOf(rows().columns[i], row);
    return all;
}

std::string namedValues(const sql::Fields& fields, const std::vector<std::string>& values)
{
    std::set<std::string> seen;
    std::string out;
    for (std::size_t i = 0; i < std::min(fields.size(), values.size()); ++i) {
        const std::string one = fields[i].name + '=' + values[i];
        if (!values[i].empty() && seen.insert(one).second)
            out.append(out.empty() ? "" : ", ") += one;
    }
    return shownRecord(out);
}

std::string StoredRow::text(const sql::Stage& stage) const
{
    return (rows().retracts[row] != 0 ? "delete " : "")
           + namedValues(stage.inputs[input].columns, values(stage));
}

SharedChunk StoredRows::load(std::span<const FrameEntry> entries)
{
    if (std::ranges::equal(entries, cached_.first)) return cached_.second;
    const sql::Stage& stage = scope_.plan.stages[stage_ - 1];
    auto chunk = std::make_shared<RowChunk>();
    for (const sql::StageInput& input : stage.inputs)
        chunk->inputs.push_back({sql::RowBatch(input.columns)});
    sql::StageFrame rows;
    for (const FrameEntry& entry : entries) {
        Result<Frame> read = scope_.archive.read(entry);
        chunk->entries.push_back(entry);
        const Frame& frame = chunk->frames.emplace_back(read.ok() ? std::move(*read) : Frame());
        if (sql::decodeStageFrame(frame.records, stage, rows).ok())
            addFrameRows(stage, rows, *chunk);
        else if (notes_.empty())
            notes_.emplace_back(
                "some rows were not searched: retention has deleted them, or they are unreadable");
    }
    if (!cached_.second) cached_ = {chunk->entries, chunk};
    return chunk;
}

Status StoredRows::scan(const Visit& visit, std::uint64_t batch)
{
    BoxCatalog catalog = scope_.archive.catalog();
    catalog.skipDeletedSegments();
    const std::set<ShardId> shards = shardsOfStage(scope_.known.assignment, stage_);
    // Between two starts of segments, each box has one segment.
    std::set<std::uint64_t, std::greater<>> starts{batch};
    std::uint64_t last = batch == 0 ? catalog.lastBatch() : batch;
    for (const CatalogSegment& segment : catalog.segments())
        if (batch == 0 && segment.summary.firstBatch <= last)
            starts.insert(segment.summary.firstBatch);
    std::uint64_t bytes = 0;
    for (const std::uint64_t first : starts) {
        FS_TRY(auto entries, catalog.framesOfBatches(first, std::exchange(last, first - 1)));
        std::erase_if(entries,
                      [&shards](const FrameEntry& one) { return !shards.contains(one.shard); });
        for (std::size_t begin = entries.size(); begin > 0; entries.resize(begin)) {
            if (bytes > kScannedBytesMax) {
                notes_.emplace_back("only the newest 512 MiB of a stage's rows were searched");
                return {};
            }
            for (const std::uint64_t full = bytes + kRowChunkBytes; begin > 0 && bytes < full;)
                bytes += entries[--begin].place.size;
            if (!visit(load(std::span(entries).subspan(begin)))) return {};
        }
    }
    return {};
}

std::int64_t StoredRows::watermarkMs() const
{
    const auto last = lastFrameOfStage(stage_, scope_.archive, scope_.known);
    return last.ok() && *last ? (*last)->eventTimeMs : kNoTime;
}

}  // namespace foreshard
