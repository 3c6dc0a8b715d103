#include "engine/cluster/partition/coordinator/worker_summary.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace foreshard {
namespace {

constexpr std::size_t kInputsNamed = 4;
constexpr std::size_t kPartsKept = 16;
constexpr std::size_t kEventsKept = 8;
constexpr WallMillis kEventsKeptMs = 5000;

// Another machine might not have this problem.
bool isBlocked(const SourceSnapshot& source)
{
    const bool awaitsFile =
        source.problemCode == ProblemCode::kSourceWaiting && source.sight.unit != "messages";
    return !source.problem.empty() && !awaitsFile
           && source.problemCode != ProblemCode::kRowUnterminated;
}

// The cluster lists a partition's problems and the changes to its shards.
bool concernsCluster(const EventSnapshot& event)
{
    return event.severity != EventSeverity::kInfo || event.code == EventCode::kAssignmentChanged
           || event.code == EventCode::kIntervalSet || event.code == EventCode::kProposalOpened
           || event.code == EventCode::kShardRestored || event.code == EventCode::kForecastRestored
           || event.code == EventCode::kSavepointCreated
           || event.code == EventCode::kSavepointReleased || event.code == EventCode::kSourceResumed
           || event.code == EventCode::kSinkRecovered;
}

PartitionState partitionStateOf(const ClusterSnapshot& engine)
{
    if (engine.state == EngineState::kDone) return PartitionState::kDone;
    if (engine.state == EngineState::kFailed || isBlocked(engine.source))
        return PartitionState::kFailing;
    const bool live = std::ranges::all_of(engine.shards, [](const ShardSnapshot& shard) {
        return shard.state == ShardState::kLive || shard.state == ShardState::kMoving;
    });
    return live && engine.state != EngineState::kStarting ? PartitionState::kRunning
                                                          : PartitionState::kStarting;
}

PartitionSnapshot partitionRowOf(const ClusterSnapshot& engine, NodeId home)
{
    PartitionSnapshot row;
    row.state = partitionStateOf(engine);
    const SourceSight& sight = engine.source.sight;
    for (std::size_t i = 0; i < std::min(kInputsNamed, sight.parts.size()); ++i)
        row.inputs.append(i == 0 ? "" : ", ").append(sight.parts[i].name);
    row.inputCount = std::max<std::uint64_t>(sight.partCount, sight.parts.size());
    if (row.inputCount > kInputsNamed) row.inputs += ", ...";
    row.recordsPerSecond = engine.recordsPerSecond;
    row.lagRecords = engine.flow.unreadRecords + engine.flow.unappliedRecords;
    row.lagMs = engine.flow.inputLagMs;
    row.p99Micros = engine.latency.p99;
    for (const ShardSnapshot& shard : engine.shards) {
        if (shard.node != home) continue;
        row.recoveryEstimateMs = std::max(row.recoveryEstimateMs, shard.recoveryEstimateMs);
        const Ppm ahead = shard.ahead.empty() ? shard.predicted : shard.ahead.back().p50;
        row.load = std::min(kLoadMax, row.load + shard.actual);
        row.forecast = std::min(kLoadMax, row.forecast + ahead);
    }
    row.shards = static_cast<std::uint32_t>(engine.shards.size());
    for (const OperatorSnapshot& one : engine.operators)
        row.stateBytes += one.figures.bytes;
    for (const StageSnapshot& stage : engine.stages)
        row.stateBytes += stage.figures.stateBytes;
    row.recordsApplied = engine.recordsApplied;
    row.restores = engine.recoveriesDone + engine.restoresDone;
    row.uptimeSeconds = engine.uptimeSeconds;
    for (const std::string* text : {&engine.failure, &engine.source.problem, &engine.sink.problem})
        if (row.problem.empty()) row.problem = *text;
    return row;
}

template <class T, class... Member>
void addMembers(T& total, const T& one, Member... member)
{
    ((total.*member += one.*member), ...);
}

template <class T, class... Member>
void maxMembers(T& total, const T& one, Member... member)
{
    ((total.*member = std::max(total.*member, one.*member)), ...);
}

// A partition without input has no event time, and must not hide that of the others.
void keepEarlier(std::int64_t& total, std::int64_t one)
{
    if (one != kNoTime && (total == kNoTime || one < total)) total = one;
}

void keepMostLagging(std::vector<SourcePart>& parts, std::size_t count)
{
    std::ranges::stable_sort(parts, std::greater<>(),
                             [](const SourcePart& part) { return part.end - part.position; });
    parts.resize(std::min(parts.size(), count));
    // Shorter names first, so that 10 follows 9.
    std::ranges::stable_sort(parts, {}, [](const SourcePart& part) {
        return std::pair(part.name.size(), std::string_view(part.name));
    });
}

// The partition that most workers wait for; see ShuffleSight::slowest.
std::uint32_t mostAwaited(const std::vector<const ClusterSnapshot*>& summaries)
{
    std::map<std::uint32_t, std::size_t> votes;
    std::uint32_t most = 0;
    for (const ClusterSnapshot* one : summaries) {
        const std::uint32_t slowest = one->source.sight.shuffle.slowest;
        if (slowest == 0) continue;
        const std::size_t count = ++votes[slowest];
        if (count > votes[most]) most = slowest;
    }
    return most;
}

void mergeTableTime(TableTime& total, TableTime one)
{
    const auto rank = [](const TableTime& time) {
        return std::tuple(time.active, time.active ? ~time.streamMs : time.streamMs,
                          !time.input.empty(), ~time.quietMs);
    };
    if (rank(one) > rank(total)) std::swap(total, one);
    maxMembers(total, one, &TableTime::latestMs, &TableTime::awaitedMs);
    total.quietMs = std::min(total.quietMs, one.quietMs);
}

void mergeSource(SourceSnapshot& total, const SourceSnapshot& one)
{
    using S = SourceSnapshot;
    addMembers(total, one, &S::bytesIn, &S::nextOffset, &S::startOffset);
    maxMembers(total, one, &S::blockedNanos);
    total.end = total.end && one.end;
    keepEarlier(total.streamTimeMs, one.streamTimeMs);
    if (total.lastReject.empty()) {
        total.lastReject = one.lastReject;
        total.firstReject = one.firstReject;
        total.newestReject = one.newestReject;
    }
    if (total.problem.empty()) {
        total.problem = one.problem;
        total.problemCode = one.problemCode;
    }
    if (total.tables.empty()) {
        total.tables = one.tables;
    } else if (total.tables.size() == one.tables.size()) {
        using T = TableSnapshot;
        for (std::size_t i = 0; i < one.tables.size(); ++i)
            addMembers(total.tables[i], one.tables[i], &T::accepted, &T::filtered, &T::rejected,
                       &T::recordsPerSecond);
    }
    SourceSight& sight = total.sight;
    addMembers(sight, one.sight, &SourceSight::partCount, &SourceSight::lag,
               &SourceSight::retainedBytes);
    // A partition without unread input keeps the time of its last message.
    if (one.sight.lag > 0 && one.sight.expiresMs != 0
        && (sight.expiresMs == 0 || one.sight.expiresMs < sight.expiresMs))
        sight.expiresMs = one.sight.expiresMs;
    if (sight.unit.empty()) sight.unit = one.sight.unit;
    if (sight.waitingFor.empty()) sight.waitingFor = one.sight.waitingFor;
    sight.parts.insert(sight.parts.end(), one.sight.parts.begin(), one.sight.parts.end());
    using H = ShuffleSight;
    addMembers(sight.shuffle, one.sight.shuffle, &H::rowsSent, &H::rowsReceived);
    maxMembers(sight.shuffle, one.sight.shuffle, &H::busy);
}

void mergeJob(ClusterSnapshot& total, const ClusterSnapshot& one)
{
    for (std::size_t i = 0; i < std::min(total.operators.size(), one.operators.size()); ++i) {
        total.operators[i].figures.add(one.operators[i].figures);
        keepEarlier(total.operators[i].watermarkMs, one.operators[i].watermarkMs);
        maxMembers(total.operators[i], one.operators[i], &OperatorSnapshot::lagMs);
    }
    for (std::size_t i = 0; i < std::min(total.stages.size(), one.stages.size()); ++i) {
        using S = StageSample;
        S& stage = total.stages[i];
        const S& more = one.stages[i];
        addStageFigures(stage.figures, more.figures);
        addMembers(stage, more, &S::rowsInPerSecond, &S::rowsOutPerSecond, &S::shards);
        maxMembers(stage, more, &S::latencyMicros, &S::backpressure);
        keepEarlier(stage.watermarkMs, more.watermarkMs);
        stage.load = clampPpm(static_cast<double>(stage.load) + more.load);
    }
}

void mergeInto(ClusterSnapshot& total, const ClusterSnapshot& one)
{
    using C = ClusterSnapshot;
    addMembers(total, one, &C::recordsApplied, &C::recordsPerSecond, &C::bytesPerSecond,
               &C::recordsPerSecondOfRun, &C::boxBytes, &C::deadLetters);
    addCounters(total, one);
    maxMembers(total, one, &C::checkpointOverhead);
    total.intervalGain.add(one.intervalGain);
    if (one.diskFreeBytes != 0
        && (total.diskFreeBytes == 0 || one.diskFreeBytes < total.diskFreeBytes))
        total.diskFreeBytes = one.diskFreeBytes;
    using L = LatencySnapshot;
    for (const auto of : {&C::latency, &C::latencyOfRun, &C::outputLatency, &C::outputLatencyOfRun})
        maxMembers(total.*of, one.*of, &L::p50, &L::p90, &L::p99, &L::p999, &L::max);
    using F = FlowSnapshot;
    addMembers(total.flow, one.flow, &F::readPerSecond, &F::writtenPerSecond, &F::unreadRecords,
               &F::unappliedRecords, &F::shardsBlocked);
    maxMembers(total.flow, one.flow, &F::measured, &F::lagMs, &F::sourceBlocked, &F::inputLagMs,
               &F::sinkLagMs);
    total.time.insert(total.time.end(), one.time.begin(), one.time.end());
    total.hotKeys.insert(total.hotKeys.end(), one.hotKeys.begin(), one.hotKeys.end());
    total.sink.pendingBytes += one.sink.pendingBytes;
    if (total.sink.problem.empty()) {
        total.sink.problem = one.sink.problem;
        total.sink.problemCode = one.sink.problemCode;
        total.sink.isSlow = one.sink.isSlow;
    }
    mergeSource(total.source, one.source);
    mergeJob(total, one);
}

}  // namespace

ClusterSnapshot summarizeWorker(ClusterSnapshot engine, NodeId home)
{
    engine.partitions = {partitionRowOf(engine, home)};
    auto process = std::ranges::find(engine.nodes, home, &NodeSnapshot::id);
    if (process == engine.nodes.end()) process = engine.nodes.insert(process, NodeSnapshot{home});
    process->load = process->predicted = 0;  // see WorkerLoad
    std::iter_swap(engine.nodes.begin(), process);
    std::erase_if(engine.events, [&engine](const EventSnapshot& event) {
        return !concernsCluster(event) || engine.wallMs - event.wallMs > kEventsKeptMs;
    });
    if (engine.events.size() > kEventsKept)
        engine.events.erase(engine.events.begin(), engine.events.end() - kEventsKept);
    keepMostLagging(engine.source.sight.parts, kPartsKept);
    const auto drop = [](auto&... lists) { ((lists = std::decay_t<decltype(lists)>()), ...); };
    drop(engine.shards, engine.raft, engine.checkpoints, engine.recoveries, engine.moves,
         engine.plans, engine.proposals, engine.drills, engine.capacity, engine.savepoints,
         engine.source.rejectSamples, engine.source.replicaNews);
    return engine;
}

ClusterSnapshot startingSummary(const std::string& problem)
{
    ClusterSnapshot engine;
    engine.source.problem = problem;
    return summarizeWorker(std::move(engine));
}

void markStopped(ClusterSnapshot& summary)
{
    summary.recordsPerSecond = summary.bytesPerSecond = 0;
    summary.flow.readPerSecond = summary.flow.writtenPerSecond = 0;
    summary.latency = summary.outputLatency = {};
    summary.intervalGain = {};
    summary.diskFreeBytes = 0;
    summary.source.end = false;
    summary.source.problem.clear();
    summary.source.problemCode = ProblemCode::kUnknown;
    summary.source.sight.waitingFor.clear();
    summary.source.sight.shuffle.slowest = 0;
    // Rows may be waiting in inputs that nobody reads.
    for (TableTime& time : summary.source.sight.times) {
        time.active = true;
        time.quietMs = time.inputQuietMs = 0;
        if (!summary.partitions.empty() && summary.partitions.front().inputCount > 0)
            time.input = summary.partitions.front().inputs;
    }
    for (TableSnapshot& table : summary.source.tables)
        table.recordsPerSecond = 0;
    summary.sink.problem.clear();
    summary.nodes.clear();
    summary.time.clear();
    summary.hotKeys.clear();
    for (StageSnapshot& stage : summary.stages)
        stage.rowsInPerSecond = stage.rowsOutPerSecond = 0;
    for (PartitionSnapshot& row : summary.partitions) {
        row.state = PartitionState::kStarting;
        row.recordsPerSecond = row.uptimeSeconds = 0;
        row.p99Micros = row.load = 0;
        row.problem.clear();
    }
}

void addCounters(ClusterSnapshot& total, const ClusterSnapshot& one)
{
    using C = ClusterSnapshot;
    addMembers(total, one, &C::checkpointCount, &C::checkpointBytes, &C::restoresDone,
               &C::movesDone, &C::refusedMessages);
    addMembers(total.sink, one.sink, &SinkSnapshot::rows, &SinkSnapshot::bytes);
    using S = SourceSnapshot;
    addMembers(total.source, one.source, &S::recordsIn, &S::recordsRejected, &S::bytesInvalidUtf8,
               &S::rejectedLines, &S::blankLines, &S::timesUnreadable, &S::recordsFiltered,
               &S::slowRows);
    total.source.sight.shuffle.bytesSent += one.source.sight.shuffle.bytesSent;
    std::vector<std::uint64_t>& rejects = total.source.rejectsByReason;
    rejects.resize(std::max(rejects.size(), one.source.rejectsByReason.size()));
    for (std::size_t i = 0; i < one.source.rejectsByReason.size(); ++i)
        rejects[i] += one.source.rejectsByReason[i];
}

std::vector<TableTime> mergeTableTimes(const std::vector<const ClusterSnapshot*>& summaries)
{
    if (summaries.empty()) return {};
    std::vector<TableTime> total = summaries.front()->source.sight.times;
    for (const ClusterSnapshot* one : summaries) {
        const std::vector<TableTime>& times = one->source.sight.times;
        if (times.size() != total.size()) return {};
        for (std::size_t i = 0; i < total.size(); ++i)
            mergeTableTime(total[i], times[i]);
    }
    return total;
}

ClusterSnapshot mergeSummaries(const std::vector<const ClusterSnapshot*>& summaries)
{
    // Only an engine that has started describes the job.
    const auto first = std::ranges::find_if(
        summaries, [](const ClusterSnapshot* one) { return one->state != EngineState::kStarting; });
    if (first == summaries.end()) return {};
    ClusterSnapshot total = **first;
    if (total.source.sight.lag == 0) total.source.sight.expiresMs = 0;
    for (const ClusterSnapshot* one : summaries)
        if (one != *first) mergeInto(total, *one);
    keepMostLagging(total.source.sight.parts, SourceSight::kPartsMax);
    total.source.sight.shuffle.slowest = mostAwaited(summaries);
    total.source.sight.times = mergeTableTimes(summaries);
    total.state = EngineState::kRunning;
    total.failure.clear();
    total.partitions.clear();
    total.nodes.clear();
    return total;
}

}  // namespace foreshard
