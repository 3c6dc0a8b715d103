#include "engine/server/monitor/metrics_page.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/status/job_findings.h"
#include "engine/common/model/status/time_shares.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <prometheus/text_serializer.h>
#include <set>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

constexpr std::size_t kPartsShown = 64;
constexpr std::size_t kLabelBytesMax = 256;

using Labels = std::vector<prometheus::ClientMetric::Label>;

class Families {
public:
    // A name that ends in _total is a counter's.
    template <class Number>
    void add(const char* name, const char* help, Number value, const Labels& labels = {})
    {
        addSample(name, help, static_cast<double>(value), labels);
    }
    // Labels the following samples. Empty: they are of the cluster, or of its job without a name.
    void setJob(std::string job) { job_ = std::move(job); }
    std::string text() const { return prometheus::TextSerializer().Serialize(families_); }

private:
    void addSample(std::string_view name, const char* help, double value, const Labels& labels)
    {
        using prometheus::MetricType;
        const auto [place, fresh] = places_.try_emplace(name, families_.size());
        const auto type = name.ends_with("_total") ? MetricType::Counter : MetricType::Gauge;
        if (fresh) families_.push_back({std::string(name), help, type, {}});
        prometheus::ClientMetric& sample = families_[place->second].metric.emplace_back();
        sample.label = labels;
        if (!job_.empty()) sample.label.push_back({"job_name", job_});
        sample.counter.value = sample.gauge.value = value;
    }

    std::vector<prometheus::MetricFamily> families_;
    std::map<std::string_view, std::size_t> places_;
    std::string job_;
};

double seconds(std::int64_t ms) { return static_cast<double>(ms) / 1e3; }

double ofOneNode(std::int64_t ppm) { return static_cast<double>(ppm) / kOneNode; }

// Always UTF-8: one bad byte would cost the whole scrape. Paths differ at their ends.
std::string labelOf(BytesView text)
{
    return printable(text.substr(text.size() - std::min(text.size(), kLabelBytesMax)));
}

void addProcess(Families& out, const ProcessFacts& process, bool hasLeader)
{
    out.add("foreshard_build_info", "The version of the program.", 1,
            {{"version", process.version}});
    out.add("foreshard_heartbeat_timestamp_seconds", "When control and edge last responded.",
            seconds(process.heartbeatMs));
    out.add("process_start_time_seconds", "When the engine last started or restarted.",
            seconds(process.startedMs));
    out.add("process_cpu_seconds_total", "Processor time of all threads.",
            toSeconds(Nanos{process.stats.cpuNanos}));
    out.add("process_resident_memory_bytes", "Resident memory.", process.stats.rssBytes);
    out.add("foreshard_raft_has_leader", "1 while the control log has a leader.", hasLeader);
}

void addState(Families& out, EngineState current)
{
    for (const char* state : kNames<EngineState>)
        out.add("foreshard_state", "1 for the engine's current state.",
                named<EngineState>(state) == current, {{"state", state}});
}

void addIntervalGain(Families& out, const IntervalGain& gain)
{
    if (!gain.isKnown()) return;
    for (const auto& [intervals, rate] :
         {std::pair{"per-shard", gain.bytesPerSecond}, {"single", gain.singleBytesPerSecond}})
        out.add("foreshard_checkpoint_estimated_bytes_per_second",
                "Estimated checkpoint bytes with the job's intervals or the best single one.",
                rate, {{"intervals", intervals}});
    out.add("foreshard_checkpoint_single_interval_seconds",
            "Estimated longest single interval with the same recovery time.",
            gain.singleIntervalMs / 1000.0);
}

void addSource(Families& out, const SourceSnapshot& source)
{
    out.add("foreshard_source_records_total", "Records that were accepted and are durable.",
            source.recordsIn);
    out.add("foreshard_source_filtered_records_total", "Rows filtered out by --where.",
            source.recordsFiltered);
    out.add("foreshard_source_unreadable_times_total", "Records applied with an unknown time.",
            source.timesUnreadable);
    for (std::size_t i = 0; i < kRejectReasonCount; ++i) {
        const auto reason = static_cast<RejectReason>(i);
        if (!isFault(reason)) continue;
        out.add("foreshard_source_rejected_records_total", "Rejected rows.",
                i < source.rejectsByReason.size() ? source.rejectsByReason[i] : 0,
                {{"reason", rejectReasonName(reason)}});
    }
    out.add("foreshard_source_next_offset", "The offset of the next record.", source.nextOffset);
    out.add("foreshard_source_ended", "1 when the source has ended.", source.end);
    out.add("foreshard_source_problem", "1 while the source has a problem.",
            !source.problem.empty());
}

void addParts(Families& out, SourceSight sight)
{
    if (sight.shuffle != ShuffleSight{}) {
        out.add("foreshard_shuffle_sent_rows", "Rows sent to the partitions' inboxes.",
                sight.shuffle.rowsSent);
        out.add("foreshard_shuffle_received_rows", "Rows taken from the partitions' inboxes.",
                sight.shuffle.rowsReceived);
    }
    if (sight.retainedBytes > 0)
        out.add("foreshard_source_retained_wal_bytes",
                "WAL that PostgreSQL keeps for the job's replication slots.", sight.retainedBytes);
    if (sight.unit.empty()) return;
    out.add("foreshard_source_lag", "Input that is available but not yet read.", sight.lag,
            {{"unit", sight.unit}});
    out.add("foreshard_source_parts", "Files, partitions or producers.", sight.partCount);
    const auto lagOf = [](const SourcePart& part) {
        return part.end - std::min(part.end, part.position);
    };
    std::ranges::stable_sort(sight.parts, std::greater{}, lagOf);
    std::set<std::string> shown;  // a file and the one that it has replaced may have one name
    for (const SourcePart& part : sight.parts) {
        const std::string name = labelOf(part.name);
        if (shown.size() == kPartsShown || !shown.insert(name).second) continue;
        const Labels labels = {{"part", name}, {"unit", sight.unit}};
        out.add("foreshard_source_part_lag", "Lag of the parts with the highest lag.", lagOf(part),
                labels);
        out.add("foreshard_source_part_position", "Read position of those parts.", part.position,
                labels);
    }
}

void addLatency(Families& out, const char* until, const LatencySnapshot& latency)
{
    if (latency.max == 0) return;
    const std::pair<const char*, std::int64_t> all[] = {{"50", latency.p50},
                                                        {"90", latency.p90},
                                                        {"99", latency.p99},
                                                        {"99.9", latency.p999},
                                                        {"100", latency.max}};
    for (const auto& [percentile, micros] : all)
        out.add("foreshard_latency_seconds",
                "Latency from a record's scheduled time, over the last 10 s.",
                static_cast<double>(micros) / 1e6, {{"until", until}, {"percentile", percentile}});
}

void addShards(Families& out, const std::vector<ShardSnapshot>& shards)
{
    std::array<std::size_t, kNames<ShardState>.size()> inState{};
    std::uint64_t buffered = 0;
    std::int64_t waiting = 0;
    std::size_t overPromise = 0;
    std::int64_t recoveryMs = 0;
    Ppm load = 0;
    for (const ShardSnapshot& shard : shards) {
        ++inState.at(static_cast<std::size_t>(shard.state));
        buffered += shard.bufferedBytes;
        waiting += shard.waiting;
        if (!shard.promiseKept) ++overPromise;
        recoveryMs = std::max(recoveryMs, shard.recoveryEstimateMs);
        load = std::max(load, shard.actual);
    }
    for (std::size_t i = 0; i < inState.size(); ++i)
        out.add("foreshard_shards", "Shards in each state.", inState[i],
                {{"state", kNames<ShardState>[i]}});
    out.add("foreshard_shards_over_promise", "Shards that would miss the recovery target.",
            overPromise);
    out.add("foreshard_shard_load_max_ratio", "Load of the busiest shard, as a share of one node.",
            ofOneNode(load));
    out.add("foreshard_backlog_seconds",
            "Backlog in the buffer boxes, in processing time of one node.", ofOneNode(waiting));
    out.add("foreshard_replay_bytes", "Data logged after the latest checkpoints.", buffered);
    out.add("foreshard_recovery_estimate_seconds", "Estimated recovery time of the slowest shard.",
            seconds(recoveryMs));
}

void addNode(Families& out, const NodeSnapshot& node)
{
    const Labels labels = {{"node", std::to_string(node.id.value)}};
    out.add("foreshard_node_up", "1 while the node is running.", node.state == NodeState::kUp,
            labels);
    out.add("foreshard_node_shards", "Shards that the node owns.", node.shards, labels);
    out.add("foreshard_node_load_ratio", "Incoming load; 1 is a node's capacity.",
            ofOneNode(node.load), labels);
    out.add("foreshard_node_predicted_load_ratio", "The load forecast for the next second.",
            ofOneNode(node.predicted), labels);
    out.add("foreshard_node_state_resident_bytes",
            "Estimated memory of the keys that are not spilled.", node.residentBytes, labels);
    out.add("foreshard_node_state_spilled_bytes", "Size of the state files of the node's shards.",
            node.spilledBytes, labels);
}

void addPartition(Families& out, const PartitionSnapshot& one)
{
    const Labels labels = {{"partition", std::to_string(one.id)}};
    out.add("foreshard_partition_info", "The partition's machine and state.", 1,
            {labels[0], {"machine", labelOf(one.owner)}, {"state", nameOf(one.state)}});
    out.add("foreshard_partition_up", "1 while the partition is running or done.",
            one.state == PartitionState::kRunning || one.state == PartitionState::kDone, labels);
    out.add("foreshard_partition_epoch", "Increases with every move and failover.", one.epoch.value,
            labels);
    out.add("foreshard_partition_applied_records", "Applied records of the whole stream.",
            one.recordsApplied, labels);
    out.add("foreshard_partition_lag_records", "Records that are unread or not yet applied.",
            one.lagRecords, labels);
    out.add("foreshard_partition_latency_p99_seconds", "Latency over the last 10 s.",
            static_cast<double>(one.p99Micros) / 1e6, labels);
    out.add("foreshard_partition_load_ratio", "The work of the whole worker; 1 is one processor.",
            ofOneNode(one.load), labels);
    out.add("foreshard_partition_recovery_estimate_seconds",
            "The pause if the partition's machine were lost now.", seconds(one.recoveryEstimateMs),
            labels);
    out.add("foreshard_partition_problem", "1 while the partition has a problem.",
            !one.problem.empty(), labels);
}

void addCatalogJob(Families& out, const CatalogEntry& one)
{
    const Labels labels = {{"name", labelOf(one.name)}};
    out.add("foreshard_job_up", "1 while the job of a view or sink runs without a problem.",
            one.runs() && one.problem.empty(), labels);
    out.add("foreshard_job_applied_records", "Records that the job has applied.", one.records,
            labels);
    out.add("foreshard_job_lag_seconds", "Age of the oldest record that its results lack.",
            seconds(static_cast<std::int64_t>(one.lagMs)), labels);
}

void addOperator(Families& out, const OperatorSnapshot& one)
{
    const Labels labels = {{"operator", labelOf(one.name)}};
    const OperatorFigures& figures = one.figures;
    out.add("foreshard_operator_open_items", "Open keys, windows or buffered records.",
            figures.open, labels);
    out.add("foreshard_operator_final_rows", "Final rows of the whole stream.", figures.closed,
            labels);
    out.add("foreshard_operator_late_records", "Late records of the whole stream.", figures.late,
            labels);
    out.add("foreshard_operator_dropped_records", "Duplicates of the whole stream.",
            figures.dropped, labels);
    out.add("foreshard_operator_state_bytes", "Serialized size of the state.", figures.bytes,
            labels);
    if (!one.timed || one.watermarkMs == kNoTime) return;
    out.add("foreshard_operator_watermark_timestamp_seconds", "The watermark of all shards.",
            seconds(one.watermarkMs), labels);
    out.add("foreshard_operator_lag_seconds", "Event-time lag of the slowest shard.",
            seconds(one.lagMs), labels);
}

void addStage(Families& out, const StageSnapshot& stage)
{
    const Labels labels = {{"stage", std::to_string(stage.number)}, {"name", labelOf(stage.name)}};
    const StageFigures& figures = stage.figures;
    out.add("foreshard_stage_shards", "Shards of the stage.", stage.shards, labels);
    out.add("foreshard_stage_input_rows", "Input rows of the whole stream.", figures.rowsIn,
            labels);
    out.add("foreshard_stage_output_rows", "Output rows of the whole stream.", figures.rowsOut,
            labels);
    out.add("foreshard_stage_late_rows", "Rows that were dropped as late.", figures.late, labels);
    out.add("foreshard_stage_unmatched_retractions", "Detected retractions of unknown rows.",
            figures.unmatched, labels);
    out.add("foreshard_stage_value_errors", "Values that could not be computed and became NULL.",
            figures.valueErrors, labels);
    out.add("foreshard_stage_failed_rows", "Rows that put the stage's output in error.",
            figures.failedRows, labels);
    out.add("foreshard_stage_state_entries", "Entries in the state.", figures.stateEntries, labels);
    out.add("foreshard_stage_state_bytes", "Serialized size of the state.", figures.stateBytes,
            labels);
    out.add("foreshard_stage_load_ratio", "Incoming load; 1 is a node's capacity.",
            ofOneNode(stage.load), labels);
    out.add("foreshard_stage_backpressure_ratio",
            "Share of time spent waiting for the next stage or the sink.",
            ofOneNode(stage.backpressure), labels);
    out.add("foreshard_stage_latency_seconds",
            "Latency of the newest rows from the source to the slowest shard.",
            static_cast<double>(stage.latencyMicros) / 1e6, labels);
    if (stage.watermarkMs == kNoTime) return;
    out.add("foreshard_stage_watermark_timestamp_seconds", "The watermark of the slowest shard.",
            seconds(stage.watermarkMs), labels);
}

void addSink(Families& out, const SinkSnapshot& sink)
{
    if (sink.uri.empty()) return;
    out.add("foreshard_sink_rows_total", "Rows that the sink has stored durably.", sink.rows);
    out.add("foreshard_sink_bytes_total", "Bytes that the sink has stored durably.", sink.bytes);
    out.add("foreshard_sink_pending_bytes", "Outputs that the sink has not confirmed.",
            sink.pendingBytes);
    out.add("foreshard_sink_problem", "1 while the sink has a problem.", !sink.problem.empty());
}

void addTotals(Families& out, const ClusterSnapshot& snapshot)
{
    out.add("foreshard_applied_records", "Applied records of the whole stream.",
            snapshot.recordsApplied);
    out.add("foreshard_dead_letters", "Records skipped because the operator failed on them.",
            snapshot.deadLetters);
    out.add("foreshard_checkpoints_total", "Committed checkpoints.", snapshot.checkpointCount);
    out.add("foreshard_checkpoint_bytes_total", "Bytes of committed checkpoints.",
            snapshot.checkpointBytes);
    out.add("foreshard_checkpoint_overhead_ratio", "Share of node time spent on checkpoints.",
            snapshot.checkpointOverhead);
    addIntervalGain(out, snapshot.intervalGain);
    out.add("foreshard_recoveries_total", "Shard recoveries after a failure.",
            snapshot.recoveriesDone);
    out.add("foreshard_moves_total", "Shard moves between nodes.", snapshot.movesDone);
    if (!snapshot.recoveries.empty())
        out.add("foreshard_last_recovery_seconds", "Duration of the latest recovery or move.",
                seconds(snapshot.recoveries.back().totalMs));
    out.add("foreshard_box_bytes", "Disk space used by the buffer boxes.", snapshot.boxBytes);
    out.add("foreshard_refused_messages_total",
            "Messages refused because their sender is not authorized.", snapshot.refusedMessages);
}

void addRaft(Families& out, const RaftSnapshot& raft)
{
    out.add("foreshard_raft_term", "The Raft term; it increases with every election.", raft.term);
    out.add("foreshard_raft_commit_index", "The version of the shard map.", raft.commit);
    for (const RaftMemberSnapshot& member : raft.members) {
        const Labels labels = {{"member", std::to_string(member.id)}};
        out.add("foreshard_raft_member_leads", "1 for the leader of the control log.",
                member.role == RaftRole::kLeader, labels);
        out.add("foreshard_raft_member_silence_seconds",
                "Time since the leader last heard from the member.", seconds(member.lastHeardMs),
                labels);
    }
}

void addPredictor(Families& out, const PredictorStatus& predictor)
{
    out.add("foreshard_predictor_in_use", "1 while the model's forecasts are used.",
            predictor.gateCode == GateCode::kModel);
    out.add("foreshard_predictor_answers_total", "Forecasts that arrived on time.",
            predictor.answered);
    out.add("foreshard_predictor_misses_total", "Forecasts that missed their deadline.",
            predictor.missed);
    out.add("foreshard_predictor_error_ratio",
            "Forecast error relative to using measured load; 0: not scored yet.",
            predictor.errorRatio);
}

void addCapacity(Families& out, const CapacitySnapshot& capacity)
{
    // Without a decision, an external autoscaler is told to keep the current count.
    const auto orCurrent = [&capacity](std::uint32_t nodes) {
        return nodes > 0 ? nodes : capacity.live + capacity.starting;
    };
    out.add("foreshard_capacity_wanted_nodes", "The node count that autoscaling wants.",
            orCurrent(capacity.wanted));
    out.add("foreshard_capacity_reactive_nodes", "The wanted count without any forecast.",
            orCurrent(capacity.reactiveWanted));
    for (const auto& [state, nodes] : {std::pair{"live", capacity.live},
                                       {"starting", capacity.starting},
                                       {"draining", capacity.draining}})
        out.add("foreshard_capacity_nodes", "Nodes in each state.", nodes, {{"state", state}});
    out.add("foreshard_capacity_offered_load_ratio", "Offered load; 1 is a node's capacity.",
            ofOneNode(capacity.offeredLoad));
    out.add("foreshard_capacity_lead_seconds", "Time from an order to the node's first live shard.",
            seconds(capacity.terms.leadMs));
    out.add("foreshard_capacity_gate_open", "1 while the outcome gate accepts the forecast.",
            capacity.advice.gate == CapacityGate::kOpen);
    out.add("foreshard_capacity_problem", "1 while the provisioner has a problem.",
            !capacity.problem.empty());
    const CapacityTotals& totals = capacity.totals;
    out.add("foreshard_capacity_used_node_seconds", "Time of live, starting and draining nodes.",
            totals.nodeSeconds);
    out.add("foreshard_capacity_late_records", "Records that waited longer than --max-wait.",
            totals.lateRecords);
    out.add("foreshard_capacity_saved_node_seconds",
            "Estimated node time saved against the reactive rule; may be negative.",
            totals.nodeHoursSaved * 3600);
    out.add("foreshard_capacity_saved_late_records",
            "Estimated late records avoided against the reactive rule; may be negative.",
            totals.lateRecordsSaved);
}

void addLagAndWork(Families& out, const ClusterSnapshot& snapshot)
{
    out.add("foreshard_lag_seconds", "Age of the oldest record that the sink has not committed.",
            seconds(snapshot.flow.lagMs));
    for (const TimeShare& one : summedTime(snapshot.time, false))
        out.add("foreshard_work_ratio", "Time spent on each kind of work; 1 is one thread.",
                ofOneNode(one.load), {{"kind", nameOf(one.kind)}});
}

void addDiagnosis(Families& out, const Diagnosis& diagnosis)
{
    std::set<std::array<std::string, 3>> shown;
    for (const Finding& one : diagnosis.findings) {
        const std::string job = labelOf(jobNamedIn(one.text));
        out.setJob(job);
        if (shown.insert({job, one.code, one.machine}).second)
            out.add("foreshard_finding", "1 for each current finding of the diagnosis.", 1,
                    {{"code", one.code},
                     {"severity", nameOf(one.severity)},
                     {"machine", labelOf(one.machine)}});
    }
    out.setJob({});
    out.add("foreshard_open_incidents", "Incidents that have not ended.",
            std::ranges::count(diagnosis.incidents, false, &Incident::isOver));
    out.add("foreshard_notification_problem", "1 while notifications cannot be delivered.",
            !diagnosis.alertProblem.empty());
}

// Until the edge has reported to a new control its figures are zeros, and no box is that small.
bool hasFigures(const ClusterSnapshot& snapshot) { return snapshot.boxBytes > 0; }

void addJob(Families& out, const ClusterSnapshot& snapshot)
{
    for (const PartitionSnapshot& partition : snapshot.partitions)
        addPartition(out, partition);
    if (!hasFigures(snapshot)) return;
    addSource(out, snapshot.source);
    addParts(out, snapshot.source.sight);
    addLatency(out, "applied", snapshot.latency);
    addLatency(out, "output", snapshot.outputLatency);
    if (snapshot.partitions.empty()) addShards(out, snapshot.shards);
    // The operators' figures are in the states of the shards.
    const auto restoring =
        std::ranges::count(snapshot.shards, ShardState::kRestoring, &ShardSnapshot::state);
    if (restoring == 0 || !snapshot.partitions.empty()) {
        for (const OperatorSnapshot& one : snapshot.operators)
            addOperator(out, one);
        for (const StageSnapshot& stage : snapshot.stages)
            addStage(out, stage);
    }
    addSink(out, snapshot.sink);
    addTotals(out, snapshot);
}

void addMachines(Families& out, const ClusterSnapshot& snapshot)
{
    for (const NodeSnapshot& node : snapshot.nodes)
        addNode(out, node);
    out.add("foreshard_disk_free_bytes", "Free space on the data directory's disk.",
            snapshot.diskFreeBytes);
    addRaft(out, snapshot.raft);
    addPredictor(out, snapshot.predictor);
    addCapacity(out, snapshot.capacity);
}

}  // namespace

std::string followerMetricsPage(const ProcessFacts& process, bool hasLeader)
{
    Families out;
    addProcess(out, process, hasLeader);
    return out.text();
}

std::string metricsPage(const ProcessFacts& process, const ClusterSnapshot& snapshot,
                        std::span<const ClusterSnapshot> jobs)
{
    Families out;
    addProcess(out, process, snapshot.seq > 0);
    // A cluster without a deployed job has no worker to wait for.
    addState(out, snapshot.job.phase == JobPhase::kNoJob ? EngineState::kRunning : process.state);
    for (const CatalogEntry& entry : snapshot.catalog)
        if (entry.hasJob()) addCatalogJob(out, entry);
    if (snapshot.diagnosis.isKnown()) {
        addDiagnosis(out, snapshot.diagnosis);
        addLagAndWork(out, snapshot);
    }
    addJob(out, snapshot);
    if (hasFigures(snapshot)) addMachines(out, snapshot);
    for (const ClusterSnapshot& job : jobs) {
        out.setJob(labelOf(job.jobName));
        addState(out, job.state);
        if (!job.partitions.empty()) addLagAndWork(out, job);
        addJob(out, job);
    }
    return out.text();
}

}  // namespace foreshard
