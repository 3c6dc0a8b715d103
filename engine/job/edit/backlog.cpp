#include "engine/job/edit/backlog.h"

#include "engine/common/wire/stage_mark.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/source/files/file_set_source.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/connectors/source/time_check.h"
#include "engine/dataflow/edge/rounds/round_rules.h"
#include "engine/dataflow/edge/stages/stage_framer.h"
#include "engine/dataflow/edge/stages/table_meter.h"
#include "engine/dataflow/edge/table_clocks.h"
#include "engine/job/archive/replay/replay_source.h"
#include "engine/job/generation/source_division.h"
#include "engine/query/pipeline/batch_codec.h"
#include "engine/query/pipeline/output_mode.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::uint32_t kBacklogTimers = 65'536;  // of a frame

void countRecords(const RecordColumns& records, SourceSnapshot& counts)
{
    for (std::size_t row = 0; row < records.size(); ++row) {
        if (records.isData(row)) ++counts.recordsIn;
        if (isFault(records.reasons[row]) && counts.recordsRejected++ == 0)
            counts.firstReject.reason = records.reasons[row];
    }
}

// Event time follows only the rows: no table is idle, and none has ended.
Result<TableClocks> replayClocks(const JobEdit& edit)
{
    EdgeOptions options;
    options.schema = edit.schema;
    options.keepOpen = true;
    return TableClocks::of(options, &edit.plan, {});
}

}  // namespace

Status Backlog::open()
{
    auto plan = std::make_shared<sql::Plan>(at_.edit.plan);
    for (std::size_t i = 0; i < plan->stages.size(); ++i)
        if (!at_.edit.stages[i].catchesUp) plan->stages[i].inputs.clear();
    FS_TRY(cutter_, StageCutter::make(plan, at_.edit.schema, at_.options.openLookup));
    if (!at_.options.skipsBadChanges) cutter_.stopAtBadChanges();
    for (const ShardAssignment& shard : at_.shards)
        if (shard.stage > 0) stageOf_[shard.shard] = shard.stage - 1;
    at_.position.cursor = Bytes(withoutRowOrigins(at_.position.cursor));
    at_.progress.arrivalMs = std::max(at_.progress.arrivalMs, at_.nowMs);
    advanceWatermarks({});
    // The stored rows form new batches, which may end inside a transaction.
    bool& inTransactions = at_.progress.rounds.hasTransactions;
    inTransactions = inTransactions || hasTransactions(at_.position.cursor, plan->sources.size());
    for (const RoundRules::Stage& stage : RoundRules::of(at_.edit.plan).stages)
        holds_.push_back(stage.holds || (stage.isOutput && inTransactions));
    RouteTable routes;
    routes.shards = at_.shards;
    return batches_.assign(routes);
}

Routing Backlog::routing(bool timed) const
{
    Routing tables = batches_.routing(timed);
    tables.arrivalMs = at_.progress.arrivalMs;
    return tables;
}

// A stage that also reads another stage waits for the engine, which knows how far that has come.
void Backlog::advanceWatermarks(std::span<const std::int64_t> tableMs)
{
    for (std::size_t i = 0; i < at_.edit.stages.size(); ++i) {
        if (!at_.edit.stages[i].catchesUp) continue;
        std::int64_t leastMs = kNeverMs;
        for (const sql::StageInput& input : at_.edit.plan.stages[i].inputs) {
            std::int64_t ms = input.clock == sql::Clock::kWall ? at_.nowMs : kNoTime;
            if (input.fromSource && input.clock == sql::Clock::kEvent && !tableMs.empty())
                ms = tableMs[input.from];
            leastMs = std::min(leastMs, ms <= kNoTime ? kNoTime : ms - input.delayMs);
        }
        std::int64_t& watermarkMs = at_.progress.stages[i].watermarkMs;
        watermarkMs = std::max(watermarkMs, leastMs);
    }
}

Status Backlog::append(CutBlock block, std::int64_t beforeMs)
{
    FS_TRY_STATUS(block.status);
    block.tables.clear();  // the records were counted when they were read
    addCounts(at_.edit.plan, block, at_.progress);
    std::vector<Frame> frames;
    BatchCore::Cut cut = batches_.take(std::move(block), beforeMs);
    for (BoxFrame& frame : cut.frames) {
        FrameHeader& header = frame.frame.header;
        if (header.records > 0) continue;
        header.n = ++at_.progress.shards[header.shard].lastN;
        header.firstOffset = header.lastOffset = at_.position.nextOffset - 1;
        header.wallMs = at_.nowMs;
        header.timers = kBacklogTimers;
        const std::size_t stage = stageOf_.at(header.shard);
        bool& hasFailures = at_.progress.rounds.hasFailures;
        hasFailures = hasFailures || isFailureFrame(frame.unsealed.records());
        const std::optional<std::size_t> output = at_.edit.plan.stages[stage].output;
        if (holds_[stage] || (hasFailures && output && at_.edit.plan.outputs[*output].isConsistent))
            sql::setOutputMode(header, sql::OutputMode::kHoldBack);
        header.eventTimeMs = at_.progress.stages[stage].watermarkMs;
        frame.unsealed.setWatermark(header.eventTimeMs);
        frames.push_back({header, Bytes(frame.unsealed.records())});
    }
    at_.position.stageProgress = encodeProgress(at_.progress);
    return at_.box.append(std::move(frames), at_.position);
}

Status Backlog::addOutputs(std::size_t stage, const sql::RowBatch& rows)
{
    StageOutput output;
    output.rows = static_cast<std::uint32_t>(rows.size());
    output.packed = sql::encodeBatch(rows);
    return append(cutter_.cutOutputs(stage, {&output, 1}, routing(false)), kNoTime);
}

Status Backlog::addRecords(Disk& disk, const DataDirectory& data, SourceSnapshot& counts,
                           const std::function<void(std::uint64_t)>& onProgress)
{
    const StreamSchema& schema = at_.edit.schema;
    FS_TRY(const Archive archive, Archive::open(disk, data));
    if (archive.begin() >= archive.end()) return {};
    ReplayProgress progress;
    // The rows then have the offsets of their records as origins.
    progress.records = archive.begin();
    ReplayRequest request{disk, data, archive, schema, schema, progress, at_.nowMs};
    // Only if the old job had the same time column do its stream times apply.
    request.stored.timeField = at_.edit.storedSchema.timeField;
    request.mergesFiles = mergesFiles(schema, *at_.options.doors);
    request.files = at_.options.doors->files.get();
    request.holdMs = TimeRules{at_.options.idleMs}.holdMs(0);
    request.mayBeEmpty = true;
    FS_TRY(request.messageHeader, messageHeaderOf(schema));
    FS_TRY(const std::unique_ptr<Source> source, openReplay(request));
    const auto read = [&]() -> Result<std::optional<Source::Batch>> {
        if (progress.complete) return std::optional<Source::Batch>();
        FS_TRY(Source::Batch batch, source->read(at_.options.batchBytes, {}));
        // The cursor of several tables has their event times.
        if (!schema.sources.empty() && !batch.parsed.records.empty())
            at_.position.cursor = withoutRowOrigins(batch.after.cursor);
        onProgress(std::min<Offset>(
            100, 100 * (progress.records - archive.begin()) / (archive.end() - archive.begin())));
        return std::optional(std::move(batch));
    };
    return addBatches(read, counts);
}

Status Backlog::addSourceHistory(Disk& disk, const SourceHistory& history, SourceSnapshot& counts)
{
    const StreamSchema& schema = at_.edit.schema;
    FS_TRY(const std::vector<SourcePosition> ends, positionsBySource(schema, at_.position));
    SourceDoors doors;
    doors.partition = history.share;
    doors.openBroker = [&](const SourceRequest& request) {
        const std::size_t table = request.help.only.value_or(0);
        return history.open(request,
                            at_.edit.readsStoredRowsOf(table) ? ends[table].cursor : Bytes());
    };
    SourceHelp help{.doors = &doors, .wallNow = [this] { return at_.nowMs; }};
    help.time.keepOpen = true;
    FS_TRY(const std::unique_ptr<Source> source,
           openSource(schema, disk, {}, 0, nullptr, true, help));
    bool hasEnded = false;
    const auto read = [&]() -> Result<std::optional<Source::Batch>> {
        if (hasEnded) return std::optional<Source::Batch>();
        FS_TRY(Source::Batch batch, source->read(at_.options.batchBytes, {}));
        hasEnded = batch.end;
        FS_TRY_STATUS(history.onBatch(batch.parsed.records.size()));
        return std::optional(std::move(batch));
    };
    return addBatches(read, counts);
}

Status Backlog::addBatches(const std::function<Result<std::optional<Source::Batch>>()>& read,
                           SourceSnapshot& counts)
{
    FS_TRY(TableClocks clocks, replayClocks(at_.edit));
    FS_TRY(TimeCheck check, TimeCheck::of(at_.edit.schema));
    for (;;) {
        FS_TRY(std::optional<Source::Batch> next, read());
        if (!next) break;
        Source::Batch& batch = *next;
        ParsedBatch& parsed = batch.parsed;
        if (parsed.records.empty()) continue;
        parsed.readFields();
        if (!batch.timesChecked)
            check.check(parsed, 0, parsed.records.size(), {{}, true, at_.nowMs});
        CutBlock block = cutter_.cutSource(parsed, routing(clocks.on()), batch.limitsMs);
        const BlockTimes times = block.times;
        FS_TRY_STATUS(append(std::move(block), clocks.leastMs()));
        clocks.take(batch.takeTimes(), times, {});
        clocks.advance(at_.nowMs, kNoTime);
        advanceWatermarks(clocks.byTable());
        countRecords(parsed.records, counts);
    }
    // Kept stages have their own watermarks, and the end of the input must close their windows.
    const std::int64_t keptMs = at_.edit.keepsAnOutput() ? at_.position.latestMs : kNoTime;
    clocks.note(at_.position);
    at_.position.latestMs = std::max(at_.position.latestMs, keptMs);
    return {};
}

// A block without rows gives the new stages their seeds, and one more frame stores the position.
Status Backlog::finish()
{
    ParsedBatch parsed;
    RecordView empty;
    reject(empty, RejectReason::kComment);
    parsed.records.append(empty);
    parsed.lines = {0};
    CutBlock block = cutter_.cutSource(parsed, routing(false));
    block.frames.emplace_back().frame.header.shard = at_.shards.back().shard;
    block.frames.back().unsealed = emptyStageFrame();
    block.loads.emplace_back();
    FS_TRY_STATUS(append(std::move(block), kNoTime));
    return at_.box.sync();
}

}  // namespace foreshard
