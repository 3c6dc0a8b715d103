#include "engine/dataflow/edge/stages/failure_cutter.h"

#include "engine/common/model/connectors/connector.h"
#include "engine/common/model/rows/more_values.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/query/pipeline/failure_paths.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/pipeline/stage_frame.h"

#include <algorithm>
#include <bit>

namespace foreshard {
namespace {

constexpr std::size_t kFrameFailuresMax = 256;

// The ids of a table are ordered by offset.
Bytes idOfRejected(const sql::SourceTable& table, Offset offset)
{
    Bytes id = sql::Failure::kRangeId + table.name + '\0';
    appendNumber(id, std::byteswap(offset));
    return id;
}

// The failure then stands for all rejected rows of its table up to this offset.
void extendToRejected(sql::Failure& failure, Offset offset)
{
    if (failure.rows++ > 1) failure.id.resize(failure.id.size() - sizeof offset);
    appendNumber(failure.id, std::byteswap(offset));
}

std::string causeOfRejected(const ParsedBatch& block, std::size_t row)
{
    if (const auto detail = block.rejects.details.find(row); detail != block.rejects.details.end())
        return detail->second;
    const RejectReason reason = block.records.reasons[row];
    std::string cause = rejectReasonText(reason);
    if (reason == RejectReason::kKeyNotUtf8) cause += ": set the table option encoding";
    if (reason == RejectReason::kTooLong) cause += ": raise --record-max";
    if (reason == RejectReason::kFutureTime) cause += ": if it is correct, raise max_future";
    return cause;
}

std::string placeOfRejected(const ParsedBatch& block, std::size_t row, bool hasLines)
{
    if (!hasLines || row >= block.lines.size() || block.lines[row] == 0)
        return "the record at offset " + std::to_string(block.records.offset(row));
    const std::string& file = block.originOf(row);
    return "line " + std::to_string(block.lines[row])
           + (file.empty() ? "" : " of " + readable(file, 256));
}

bool losesRow(const RecordColumns& records, std::size_t row)
{
    RecordView record;
    record.reason = records.reasons[row];
    record.raw = records.raw[row];
    // The user has accepted a loss of input with on_loss.
    return isFault(record.reason) && record.reason != RejectReason::kLostInput
           && !endsInsideLongLine(record);
}

void insertFrames(ShardId shard, std::span<const sql::Failure> failures, std::size_t& position,
                  CutBlock& out)
{
    for (; !failures.empty(); ++position) {
        const auto some = failures.first(std::min(failures.size(), kFrameFailuresMax));
        failures = failures.subspan(some.size());
        const Bytes payload = sql::encodeFailureFrame(some);
        const auto at = static_cast<std::ptrdiff_t>(position);
        BoxFrame& frame = *out.frames.emplace(out.frames.begin() + at);
        frame.frame.header.shard = shard;
        frame.unsealed =
            UnsealedFrame(payload.size(), [&](char* to) { payload.copy(to, payload.size()); });
        out.loads.emplace(out.loads.begin() + at);
    }
}

std::map<ShardId, std::vector<SlotRange>> slotsByShard(SlotRange all, const Sharder& sharder)
{
    std::map<ShardId, std::vector<SlotRange>> shards;
    for (std::uint32_t first = all.first, last = first; first < all.last; first = last) {
        while (last < all.last && sharder.owners()[last] == sharder.owners()[first])
            ++last;
        shards[sharder.owners()[first]].push_back({first, last});
    }
    return shards;
}

}  // namespace

std::vector<bool> tablesWithLines(const sql::Plan& plan, const StreamSchema& schema)
{
    std::vector<bool> hasLines;
    for (std::size_t i = 0; i < plan.sources.size(); ++i) {
        const Result<SourceUri> uri = parseSourceUri(sourceText(schema, i));
        hasLines.push_back(uri.ok() && (uri->connector == nullptr || !uri->connector->broker));
    }
    return hasLines;
}

std::vector<sql::Failures> failuresOfRecords(const sql::Plan& plan,
                                             const std::vector<bool>& hasLines,
                                             const ParsedBatch& block, const LateRecords& late)
{
    const RecordColumns& records = block.records;
    std::vector<sql::Failures> all(plan.sources.size());
    if (plan.onError != sql::OnError::kFail) return all;
    // All records of a retry have no bytes of their own.
    const bool isRetry = records.raw.front().empty();
    const std::size_t end = isRetry ? records.size() : records.reasons.stored();
    Bytes scratch;
    // By table. A range must not contain a late row, whose correction would count for another.
    std::vector<bool> mayExtend(all.size());
    for (std::size_t row = 0; row < std::min(end, records.size()); ++row) {
        const sql::SourceTable& table = plan.sources[records.sources[row]];
        sql::Failures& failures = all[records.sources[row]];
        if (!sql::failsOnRejectedRows(plan, table)) continue;
        if (isRetry && records.isData(row)) {
            if (const auto retried = retriedRowOf(records.row(row, scratch)))
                failures.push_back(
                    {sql::Failure::Kind::kRetract, idOfRejected(table, retried->offset)});
            mayExtend[records.sources[row]] = false;
        } else if (!losesRow(records, row)) {
            continue;
        } else if (late.contains(row)) {
            mayExtend[records.sources[row]] = false;
        } else if (mayExtend[records.sources[row]]) {
            extendToRejected(failures.back(), records.offset(row));
        } else {
            mayExtend[records.sources[row]] = failures.size() + 1 >= sql::Failure::kDescribedMax;
            constexpr std::size_t kRowBytesMax = 200;
            const bool isValue = records.reasons[row] == RejectReason::kColumnType;
            failures.push_back(
                {.id = idOfRejected(table, records.offset(row)),
                 .text = "table " + table.name + " rejected "
                         + placeOfRejected(block, row, hasLines[records.sources[row]]) + " ("
                         + readable(withoutLineEnd(records.raw[row]), kRowBytesMax)
                         + "): " + causeOfRejected(block, row),
                 .state = isValue ? sql::SqlState::kInvalidText : sql::SqlState{}});
        }
    }
    return all;
}

sql::Failures failuresFor(const sql::Stage& stage, bool fromSource,
                          std::span<const sql::Failures> all)
{
    sql::Failures failures;
    std::set<std::size_t> taken;
    for (const sql::StageInput& input : stage.inputs)
        if (input.fromSource == fromSource && !input.isSeed && input.from < all.size()
            && !all[input.from].empty() && taken.insert(input.from).second)
            failures.append_range(all[input.from]);
    return failures;
}

void addFailureFrames(const sql::Plan& plan, std::size_t stage, sql::Failures failures,
                      std::size_t position, CutBlock& out)
{
    if (failures.empty()) return;
    FS_CHECK(out.frames.size() == out.loads.size() && position <= out.frames.size());
    const SlotRange slots = sql::slotsOfPlanStage(plan, stage + 1);
    for (sql::Failure& failure : failures)
        failure.slot = slots.first;
    sql::cancelOppositeFailures(failures);
    const ShardId first = out.sharder->owners()[slots.first];
    insertFrames(first, failures, position, out);
    // Without rounds across the shuffle, the rows of the other shards could overtake a failure.
    const sql::Stage& planned = plan.stages[stage];
    if (!planned.shuffle || std::ranges::any_of(planned.inputs, &sql::StageInput::retracts)) return;
    for (const auto& [shard, own] : slotsByShard(slots, *out.sharder)) {
        if (shard == first) continue;
        for (sql::Failure& failure : failures) {
            failure.isCopy = true;
            failure.slot = own.front().first;
        }
        insertFrames(shard, failures, position, out);
    }
}

CutBlock cutSetAside(const sql::Plan& plan, const std::set<std::size_t>& stages,
                     const Routing& routing)
{
    CutBlock out;
    out.sharder = routing.sharder;
    std::size_t position = 0;
    for (const std::size_t stage : stages) {
        for (const auto& [shard, own] :
             slotsByShard(sql::slotsOfPlanStage(plan, stage + 1), *routing.sharder)) {
            sql::Failures marks;
            for (const SlotRange range : own)
                marks.push_back({.kind = sql::Failure::Kind::kSetAside,
                                 .slot = range.first,
                                 .slotsEnd = range.last});
            insertFrames(shard, marks, position, out);
        }
    }
    return out;
}

}  // namespace foreshard
