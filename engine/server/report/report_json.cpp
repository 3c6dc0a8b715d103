#include "engine/server/report/report_json.h"

#include "engine/common/model/status/commit_latency.h"
#include "engine/server/report/capacity_report.h"
#include "engine/server/report/machine_report.h"
#include "engine/server/report/operator_report.h"
#include "engine/server/report/partition_report.h"
#include "engine/server/report/plan_report.h"
#include "engine/server/report/savepoint_report.h"
#include "engine/server/report/source_report.h"
#include "engine/server/report/stage_report.h"
#include "engine/server/report/text_line.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/policy_text.h"
#include "engine/common/model/version_skew.h"
#include "engine/server/report/diagnosis_report.h"
#include "engine/server/report/shard_tables.h"
#include "engine/server/report/catalog_report.h"

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;

double shareOf(Ppm load) { return static_cast<double>(load) / kOneNode; }

Json checkpointJson(const CheckpointInfo& info)
{
    return {{"id", info.id.value},
            {"shard", info.shard.value},
            {"epoch", info.epoch.value},
            {"n", info.n},
            {"offset", info.offset},
            {"kind", nameOf(info.kind)},
            {"base", info.base.value},
            {"node", info.node.value},
            {"bytes", info.bytes},
            {"keys", info.keys},
            {"ms", static_cast<double>(info.snapshotMicros + info.storeMicros) / 1000.0},
            {"snapshot_ms", static_cast<double>(info.snapshotMicros) / 1000.0},
            {"store_ms", static_cast<double>(info.storeMicros) / 1000.0},
            {"interval_ms", info.intervalMs},
            {"reason", nameOf(info.reason)},
            {"state", nameOf(info.state)},
            {"file", info.file},
            {"position", info.position},
            {"spilled_bytes", info.spilledBytes},
            {"wall_ms", info.wallMs}};
}

// Records count as applied by their checkpoints too, but only an owner knows what it still owes.
bool sinkHasAll(const ClusterSnapshot& snapshot)
{
    const auto hasReported = [](const ShardSnapshot& shard) {
        return shard.state == ShardState::kLive
               && shard.recordsApplied >= shard.lastCheckpoint.recordsApplied;
    };
    const bool isWhole = !snapshot.partitions.empty();  // its shards are newer than its totals
    if (!isWhole && !snapshot.stages.empty() && !snapshot.shards.empty()
        && snapshot.recordsApplied < snapshot.shards.front().recordsApplied)
        return false;  // rows are still on their way between stages
    const ShuffleSight& shuffle = snapshot.source.sight.shuffle;
    if (shuffle.busy || (isWhole && shuffle.rowsSent != shuffle.rowsReceived))
        return false;
    return snapshot.sink.pendingBytes == 0 && snapshot.sink.problem.empty()
           && (isWhole || std::ranges::all_of(snapshot.shards, hasReported));
}

Json sinkJson(const ClusterSnapshot& snapshot)
{
    const SinkSnapshot& sink = snapshot.sink;
    return {{"uri", sink.uri.empty() ? "null:" : sink.uri},
            {"mode", sink.uri.empty() ? "" : nameOf(sink.mode)},
            {"rows", sink.rows},
            {"bytes", sink.bytes},
            {"pending_bytes", sink.pendingBytes},
            {"caught_up", sinkHasAll(snapshot)},
            {"problem", sink.problem},
            {"problem_code", problemCodeOf(sink)}};
}

Json shardJson(const ShardSnapshot& shard, WallMillis now)
{
    Json slots = Json::array();
    for (const SlotRange& range : shard.slots)
        slots.push_back({range.first, range.last});
    Json json = {{"id", shard.id.value},
                 {"slots", slots},
                 {"node", shard.node.value},
                 {"box", shard.box.value},
                 {"epoch", shard.epoch.value},
                 {"state", nameOf(shard.state)},
                 {"class", nameOf(shard.loadClass)},
                 {"predicted", shareOf(shard.predicted)},
                 {"predicted_p10", shareOf(shard.predictedP10)},
                 {"predicted_p90", shareOf(shard.predictedP90)},
                 {"actual", shareOf(shard.actual)},
                 {"closing", shareOf(shard.closing)},
                 {"waiting", shareOf(shard.waiting)},
                 {"interval_ms", shard.intervalMs},
                 {"interval_reason", shard.intervalReason},
                 {"interval_reason_code", nameOf(shard.intervalCode)},
                 {"buffered_bytes", shard.bufferedBytes},
                 {"buffered_records", shard.bufferedRecords},
                 {"records_in", shard.recordsIn},
                 {"records_applied", shard.recordsApplied},
                 {"applied_n", shard.applied},
                 {"applied_offset", shard.appliedOffset}};
    json["stage"] = shard.stage;
    json["last_checkpoint"] = nullptr;
    if (shard.hasCheckpoint) {
        json["last_checkpoint"] = checkpointJson(shard.lastCheckpoint);
        json["last_checkpoint"]["age_ms"] =
            std::max<std::int64_t>(0, now - shard.lastCheckpoint.wallMs);
    }
    json["recovery_estimate_ms"] = shard.recoveryEstimateMs;
    json["promise_kept"] = shard.promiseKept;
    json["ahead"] = Json::array();
    for (const LoadForecast& load : shard.ahead) {
        json["ahead"].push_back({{"ms", kHorizonMs.at(load.horizon)},
                                 {"p10", shareOf(load.p10)},
                                 {"p50", shareOf(load.p50)},
                                 {"p90", shareOf(load.p90)}});
    }
    json["records_per_second"] = shard.recordsPerSecond;
    json["bytes_per_second"] = shard.bytesPerSecond;
    json["record_cost_ns"] = shard.nanosPerRecord;
    json["busiest_key"] = nullptr;
    if (!shard.hottestKey.empty())
        json["busiest_key"] = {{"key", shard.hottestKey}, {"share", shareOf(shard.hottestShare)}};
    json["standby"] = nullptr;
    if (shard.hasStandby)
        json["standby"] = {{"node", shard.standby.value}, {"ready", shard.standbyReady}};
    return json;
}

Json nodeJson(const NodeSnapshot& node)
{
    return {{"id", node.id.value},
            {"state", nameOf(node.state)},
            {"incarnation", node.incarnation},
            {"cpu", shareOf(node.cpu)},
            {"load", shareOf(node.load)},
            {"predicted", shareOf(node.predicted)},
            {"rss_bytes", node.rssBytes},
            {"state_resident_bytes", node.residentBytes},
            {"state_spilled_bytes", node.spilledBytes},
            {"net_bytes", node.netBytes},
            {"last_heard_ms", node.lastHeardMs},
            {"cordoned", node.cordoned},
            {"host", node.place.host},
            {"zone", node.place.zone},
            {"speed", shareOf(node.speed)},
            {"shards", node.shards}};
}

Json eventsJson(const ClusterSnapshot& snapshot)
{
    Json events = Json::array();
    for (const EventSnapshot& event : snapshot.events) {
        events.push_back({{"seq", event.seq},
                          {"wall_ms", event.wallMs},
                          {"severity", nameOf(event.severity)},
                          {"kind", nameOf(event.kind)},
                          {"code", nameOf(event.code)},
                          {"text", event.text}});
    }
    return events;
}

Json recoveriesJson(const ClusterSnapshot& snapshot)
{
    Json recoveries = Json::array();
    for (const RecoverySnapshot& r : snapshot.recoveries) {
        recoveries.push_back({{"seq", r.seq},
                              {"wall_ms", r.wallMs},
                              {"shard", r.shard.value},
                              {"cause", nameOf(r.cause)},
                              {"detect_ms", r.detectMs},
                              {"load_ms", r.loadMs},
                              {"replay_ms", r.replayMs},
                              {"total_ms", r.totalMs},
                              {"records_replayed", r.recordsReplayed}});
    }
    return recoveries;
}

Json movesJson(const ClusterSnapshot& snapshot)
{
    Json moves = Json::array();
    for (const MoveSnapshot& move : snapshot.moves) {
        moves.push_back({{"plan", move.plan.value},
                         {"shard", move.shard.value},
                         {"from", move.from.value},
                         {"to", move.to.value},
                         {"phase", nameOf(move.phase)},
                         {"pause_ms", move.pauseMs},
                         {"committed_at", move.committedAt}});
    }
    return moves;
}

// Null when nothing was measured.
Json percentilesJson(const LatencySnapshot& latency)
{
    return {{"p50", latency.p50},
            {"p90", latency.p90},
            {"p99", latency.p99},
            {"p999", latency.p999},
            {"max", latency.max}};
}

Json latencyJson(const LatencySnapshot& latency)
{
    return latency.max == 0 ? Json(nullptr) : percentilesJson(latency);
}

// What an engine that has ended does in a second says nothing any more; what it did does.
bool isOver(const ClusterSnapshot& s)
{
    return s.state == EngineState::kDone || s.state == EngineState::kFailed;
}

void addTotals(Json& json, const ClusterSnapshot& s)
{
    json["state"] = nameOf(s.state);
    json["failure"] = s.failure;
    json["problem"] = s.source.problem.empty() ? s.sink.problem : s.source.problem;
    json["problem_code"] =
        s.source.problem.empty() ? problemCodeOf(s.sink) : problemCodeOf(s.source);
    json["version"] = s.raft.commit;
    json["records_in"] = s.source.recordsIn;
    json["records_applied"] = s.recordsApplied;
    json["bytes_in"] = s.source.bytesIn;
    json["seconds"] = s.uptimeSeconds;
    json["records_per_second"] = isOver(s) ? s.recordsPerSecondOfRun : s.recordsPerSecond;
    json["records_per_second_run"] = s.recordsPerSecondOfRun;
    json["bytes_per_second"] = s.bytesPerSecond;
    if (isOver(s) && s.uptimeSeconds > 0)
        json["bytes_per_second"] = static_cast<double>(s.source.bytesIn) / s.uptimeSeconds;
    // Always an object, as in the first release: all zero when nothing was measured.
    json["latency_us"] = percentilesJson(s.latencyOfRun);
    json["latency_10s_us"] = latencyJson(s.latency);
    json["output_latency_us"] = latencyJson(s.outputLatencyOfRun);
    json["output_latency_10s_us"] = latencyJson(s.outputLatency);
    json["source"] = sourceJson(s.source);
    json["data_directory"] = s.dataDirectory;
    json["box_bytes"] = s.boxBytes;
    json["disk_free_bytes"] = s.diskFreeBytes;
    json["sink"] = sinkJson(s);
}

Json jobJson(const JobSnapshot& job)
{
    const JobTask& task = job.task;
    Json json = {{"phase", nameOf(job.phase)}, {"version", job.version}};
    if (task.state != JobTaskState::kNone)
        json["task"] = {{"action", nameOf(task.action)}, {"state", nameOf(task.state)},
                        {"actor", task.actor}, {"machine", task.machine}, {"text", task.text},
                        {"needs_partial", task.needsPartial}};
    return json;
}

Json fullJson(const ClusterSnapshot& s)
{
    Json json;
    addTotals(json, s);
    json["shards"] = Json::array();
    for (const ShardSnapshot& shard : s.shards)
        json["shards"].push_back(shardJson(shard, s.wallMs));
    json["nodes"] = Json::array();
    for (const NodeSnapshot& node : s.nodes)
        json["nodes"].push_back(nodeJson(node));
    json["machines"] = machinesJson(s);
    json["partitions"] = partitionsJson(s);
    json["jobs"] = catalogJobsJson(s);
    if (!s.machines.empty()) json["milestones"] = milestonesJson(s);
    json["protocol"] = protocolMeant(s.protocol);
    json["raft"] = raftJson(s.raft);
    json["plans"] = plansJson(s);
    json["planner"] = nameOf(s.balance);
    json["proposals"] = proposalsJson(s);
    json["operators"] = operatorsJson(s);
    json["stages"] = stagesJson(s);
    json["drills"] = drillsJson(s);
    json["savepoints"] = savepointsJson(s);
    json["policy"] = textOf(s.policy);
    json["checkpoints"] = {{"count", s.checkpointCount},
                           {"bytes", s.checkpointBytes},
                           {"overhead_fraction", s.checkpointOverhead},
                           {"gain", Json::parse(jsonOf(s.intervalGain))}};
    json["checkpoints"]["recent"] = Json::array();
    for (const CheckpointInfo& info : s.checkpoints) {
        json["checkpoints"]["recent"].push_back(checkpointJson(info));
    }
    json["moves"] = s.movesDone;
    json["dead_letters"] = s.deadLetters;
    json["refused_messages"] = s.refusedMessages;
    json["moves_recent"] = movesJson(s);
    json["recoveries"] = recoveriesJson(s);
    json["recovery_count"] = s.recoveriesDone;
    json["restore_count"] = s.restoresDone;
    json["predictor"] = {{"model", s.predictor.model},
                         {"gate", s.predictor.gate},
                         {"gate_code", nameOf(s.predictor.gateCode)},
                         {"mae_ratio", s.predictor.maeRatio},
                         {"error_ratio", s.predictor.errorRatio},
                         {"experts", s.predictor.experts},
                         {"coverage_p90", s.predictor.coverageP90},
                         {"batch_ms", s.predictor.batchMs},
                         {"answered", s.predictor.answered},
                         {"missed", s.predictor.missed}};
    json["capacity"] = capacityJson(s.capacity);
    if (s.job.phase != JobPhase::kUnmanaged) json["job"] = jobJson(s.job);
    json["events"] = eventsJson(s);
    json["diagnosis"] = diagnosisJson(s);
    json["incidents"] = incidentsJson(s);
    return json;
}

// Record bytes may be no UTF-8; JSON must be.
std::string dump(const Json& json)
{
    return json.dump(2, ' ', false, Json::error_handler_t::replace);
}

std::string eventLines(const ClusterSnapshot& s)
{
    std::vector<std::pair<WallMillis, std::string>> lines;
    for (const EventSnapshot& event : s.events)
        lines.emplace_back(event.wallMs, std::string(nameOf(event.severity)) + " "
                                             + nameOf(event.kind) + ": " + event.text);
    for (const RecoverySnapshot& one : s.recoveries)
        lines.emplace_back(
            one.wallMs, line("info recovery: shard %u recovered in %lld ms (%s)", one.shard.value,
                             static_cast<long long>(one.totalMs), nameOf(one.cause)));
    std::stable_sort(lines.begin(), lines.end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
    std::string out;
    for (const auto& [wallMs, text] : lines)
        out += timeText(wallMs) + " " + text + "\n";
    if (out.empty()) return "no events since control started: `history` has earlier ones\n";
    return out;
}

std::string scoreText(const PredictorStatus& predictor)
{
    if (predictor.errorRatio <= 0) return {};
    char text[64];
    std::snprintf(text, sizeof text, ", error %.2f of a mean's: ", predictor.errorRatio);
    return text + predictor.experts;
}

std::string sinkLine(const SinkSnapshot& sink)
{
    if (sink.uri.empty()) return {};
    return "\nsink: " + sink.uri + ", " + nameOf(sink.mode) + ", " + std::to_string(sink.rows)
           + " rows, " + std::to_string(sink.pendingBytes) + " bytes pending"
           + (sink.problem.empty() ? "" : "; " + sink.problem);
}

// Would it hold if a node died now?
std::string promiseText(const ClusterSnapshot& s)
{
    if (s.policy.kind != PolicyKind::kPromise || s.shards.empty()) return {};
    const auto late = std::count_if(s.shards.begin(), s.shards.end(),
                                    [](const ShardSnapshot& shard) { return !shard.promiseKept; });
    std::int64_t longest = 0;
    for (const ShardSnapshot& shard : s.shards)
        longest = std::max(longest, shard.recoveryEstimateMs);
    const auto millis = static_cast<long long>(longest);
    if (late == 0)
        return line(": recovery target met: every shard would recover within %lld ms", millis);
    return line(": RECOVERY TARGET MISSED: %lld of %zu shards would take longer, up to %lld ms",
                static_cast<long long>(late), s.shards.size(), millis);
}

}  // namespace

std::string timeText(WallMillis wallMs)
{
    const auto seconds = static_cast<std::time_t>(wallMs / 1000);
    std::tm parts{};
    gmtime_r(&seconds, &parts);
    char text[40];
    const std::size_t size = std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S", &parts);
    char millis[16];
    std::snprintf(millis, sizeof millis, ".%03d", static_cast<int>(wallMs % 1000));
    return std::string(text, size) + millis;
}

std::string statusJson(const ClusterSnapshot& snapshot) { return dump(fullJson(snapshot)) + "\n"; }

std::string statusPartJson(const ClusterSnapshot& snapshot, const std::string& part)
{
    const Json json = fullJson(snapshot);
    return dump(json.contains(part) ? Json{{part, json[part]}} : Json::object()) + "\n";
}

void makePrintable(ClusterSnapshot& s)
{
    const auto change = [](std::string& field) { field = printable(field); };
    for (PlanSnapshot& plan : s.plans) {
        change(plan.actor);
        change(plan.reason);
        change(plan.outcome);
    }
    for (ProposalSnapshot& proposal : s.proposals) {
        change(proposal.command);
        change(proposal.verdict);
    }
    for (AssignmentEntry& entry : s.raft.recent) {
        change(entry.actor);
        change(entry.reason);
    }
    for (EventSnapshot& event : s.events)
        change(event.text);
    for (std::string* field :
         {&s.predictor.gate, &s.predictor.experts, &s.sink.uri, &s.sink.problem, &s.source.problem})
        change(*field);
}

std::string statusText(const ClusterSnapshot& s)
{
    if (!s.partitions.empty()) return partitionedStatusText(s);
    const std::string& problem = s.source.problem.empty() ? s.sink.problem : s.source.problem;
    return summaryLine(s) + diagnosisLines(s) + (problem.empty() ? "" : "\nPROBLEM: " + problem)
           + "\nshard map version " + std::to_string(s.raft.commit)
           + " (for --expect-version)\npredictor: " + s.predictor.gate + scoreText(s.predictor)
           + "\nintervals: " + textOf(s.policy) + promiseText(s)
           + (s.intervalGain.isKnown() ? "\n  " + describe(s.intervalGain) : "")
           + "\nplanner: " + nameOf(s.balance)
           + openProposal(s) + capacitySummary(s.capacity) + sourceLines(s.source)
           + sinkLine(s.sink) + "\n" + watermarkLines(s.source) + operatorLines(s)
           + (s.machines.empty() ? "" : "\n" + machinesTable(s)) + "\n" + nodeLines(s) + "\n"
           + shardLines(s);
}

std::string overviewText(ClusterSnapshot s)
{
    if (s.job.phase == JobPhase::kNoJob && s.diagnosis.survivor.empty()) {
        if (catalogSummary(s).empty()) return summaryLine(s) + "\n\n" + machinesTable(s);
        const std::string verdict =
            s.diagnosis.isKnown() ? diagnosisLines(s).substr(1) + "\n\n" : "";
        return verdict + summaryLine(s) + "\n\n" + catalogJobLines(s) + '\n' + machinesTable(s);
    }
    if (!s.diagnosis.isKnown()) return statusText(s);
    const std::string diagnosis = diagnosisText(s);
    s.diagnosis = {};
    return diagnosis + '\n' + statusText(s);
}

std::string statusPartText(const ClusterSnapshot& s, const std::string& part)
{
    if (part == "shards") return shardLines(s);
    if (part == "nodes") return nodeLines(s);
    if (part == "partitions") return partitionLines(s);
    if (part == "jobs")
        return (catalogSummary(s).empty() ? "no materialized view or sink was created with SQL\n"
                                          : catalogJobLines(s))
               + (s.job.phase > JobPhase::kNoJob ? "`ctl status` shows the deployed job\n" : "");
    if (part == "raft") return raftLines(s);
    if (part == "checkpoints") return checkpointLines(s);
    if (part == "savepoints") return savepointLines(s);
    if (part == "events") return eventLines(s);
    if (part == "plans") return planLines(s);
    if (part == "proposals") return proposalLines(s);
    if (part == "operators") return operatorLines(s);
    if (part == "stages") return stageLines(s);
    if (part == "capacity") return capacityLines(s.capacity);
    if (part == "drills") return drillLines(s);
    if (part == "diagnosis") return diagnosisText(s);
    if (part == "incidents") return incidentLines(s);
    return statusText(s);
}

std::string summaryLine(const ClusterSnapshot& s)
{
    const bool over = isOver(s);
    const LatencySnapshot& latency = latencyToCommit(s, over);
    // A bucket's upper bound: 0 only when nothing was measured.
    const std::string p99 = latency.max == 0
                                ? "not measured"
                                : line("%.1f ms", static_cast<double>(latency.p99) / 1000.0);
    if (s.job.phase == JobPhase::kNoJob && !catalogSummary(s).empty()) return catalogSummary(s);
    if (s.job.phase == JobPhase::kNoJob) return "no job yet: use `foreshard deploy` or the console";
    std::string state = s.job.phase == JobPhase::kStopped ? "stopped" : nameOf(s.state);
    const auto down = std::ranges::count_if(s.partitions, [](const PartitionSnapshot& one) {
        return one.state == PartitionState::kFailing || one.state == PartitionState::kUnassigned;
    });
    if (down > 0) state = line("%td of %zu partitions are down", down, s.partitions.size());
    return line(
        "%s: %llu records applied, %.0f records/s%s, p99 %s%s, %llu rejected%s, "
        "%llu checkpoints, %llu moves, %llu recoveries%s",
        state.c_str(), static_cast<unsigned long long>(s.recordsApplied),
        over ? s.recordsPerSecondOfRun : s.recordsPerSecond, over ? " over the run" : "",
        p99.c_str(),
        latency.max == 0 ? ""
        : over           ? " over the run"
                         : " over 10 s",
        static_cast<unsigned long long>(s.source.recordsRejected),
        s.source.startOffset > 0 ? " since start-up" : "",
        static_cast<unsigned long long>(s.checkpointCount),
        static_cast<unsigned long long>(s.movesDone),
        static_cast<unsigned long long>(s.recoveriesDone), stageLossSummary(s).c_str());
}

}  // namespace foreshard
