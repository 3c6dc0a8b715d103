#include "engine/common/model/status/code_meanings.h"

#include "engine/common/model/status/event_code.h"
#include "engine/common/model/status/finding_codes.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr auto kEventMeanings = std::to_array<CodeMeaning>({
    {"unknown", "Written by an earlier or later release"},
    {"monitor-failed", "The metrics could not be served"},
    {"assignment-committed", "A change of the shard map was committed"},
    {"checkpoint-committed", "A checkpoint was committed"},
    {"command-received", "A client has sent a command"},
    {"checkpoint-invalid", "A checkpoint is damaged or missing"},
    {"checkpoint-repaired", "A checkpoint is valid again"},
    {"no-valid-checkpoint", "A shard has no valid checkpoint"},
    {"replica-repair", "The copies of a buffer box are being repaired"},
    {"interval-chosen", "A shard has a new checkpoint interval"},
    {"disk-problem", "A disk is low on space or full"},
    {"disk-recovered", "A disk has free space again"},
    {"reserve-released", "The disk reserve was released for checkpoints"},
    {"replica-unavailable", "The broker does not accept the input log"},
    {"replica-recovered", "The broker accepts the input log again"},
    {"repository-unavailable", "The checkpoint storage is unavailable"},
    {"repository-recovered", "The checkpoint storage is available again"},
    {"cleanup-failed", "Obsolete data could not be deleted"},
    {"drill-started", "A drill has started"},
    {"drill-finished", "A drill has finished"},
    {"scenario-step", "A demo has reached its next step"},
    {"engine-stopping", "The engine is stopping"},
    {"engine-finished", "The engine has stopped cleanly"},
    {"engine-failed", "The engine has stopped with an error"},
    {"engine-restarted", "The engine has started on existing data"},
    {"leader-changed", "The control log has another leader"},
    {"checkpoints-recovered", "Checkpoints pass verification again"},
    {"job-changed", "A task has changed the job"},
    {"job-change-failed", "A task has failed to change the job"},
    {"history-problem", "The history cannot be read or written"},
    {"interval-set", "An interval or the interval policy was set"},
    {"intervals-compared", "The intervals were compared with a single one"},
    {"recovery-target-missed", "A recovery would exceed the target"},
    {"recovery-target-met", "The recovery target is met again"},
    {"assignment-changed", "A shard, node or machine has a new assignment"},
    {"move-started", "A move has started"},
    {"move-finished", "A move has finished"},
    {"move-cancelled", "A move was cancelled"},
    {"shard-merged", "A shard was merged into another"},
    {"plan-throttled", "Rebalancing is slowed to protect the latency"},
    {"plan-unthrottled", "Rebalancing runs at full speed again"},
    {"plan-rerouted", "A step of a rebalancing plan has another target"},
    {"proposal-opened", "The planner proposes a rebalancing plan"},
    {"proposal-accepted", "A proposal was accepted"},
    {"proposal-evaluated", "The effect of a proposal was measured"},
    {"planner-suspended", "Automatic rebalancing was suspended"},
    {"move-progress", "A move has reached its next phase"},
    {"autoscale-changed", "The autoscaling settings have changed"},
    {"capacity-proposed", "Autoscaling proposes another number of nodes"},
    {"nodes-ordered", "Autoscaling has ordered nodes"},
    {"nodes-reduced", "Autoscaling reduces the number of nodes"},
    {"node-joined", "A node has joined"},
    {"node-released", "A node was released"},
    {"capacity-evaluated", "The effect of a scaling action was measured"},
    {"provisioner-problem", "The provisioner has failed"},
    {"provisioner-recovered", "The provisioner works again"},
    {"shard-prepared", "A shard was prepared for a forecast peak"},
    {"partition-assigned", "A partition was assigned to a machine"},
    {"partition-running", "A partition is running"},
    {"operator-crashed", "An operator has failed on a record"},
    {"dead-letter", "A record was written to the dead-letter log"},
    {"forecaster-changed", "Load estimates come from another source"},
    {"model-changed", "The model's state has changed"},
    {"forecast-ignored", "The model's forecasts are not used"},
    {"forecast-restored", "The model's forecasts are used again"},
    {"capacity-gate-changed", "Autoscaling has started or stopped using the forecast"},
    {"load-expected", "Higher load was declared"},
    {"load-history-seeded", "A load history was imported"},
    {"node-failed", "A node has failed"},
    {"node-unresponsive", "A node does not respond"},
    {"node-exited", "A node has exited"},
    {"node-restarted", "A node was restarted"},
    {"failover", "Shards fail over to other nodes"},
    {"shard-recovered", "A shard has recovered"},
    {"partition-failover", "A partition fails over to another machine"},
    {"worker-failed", "A partition's worker has failed"},
    {"failover-finished", "A failover has finished"},
    {"key-refused", "A peer's key was refused"},
    {"message-refused", "A peer's role does not permit its message"},
    {"shard-restored", "A shard was rewound to a checkpoint"},
    {"savepoint-created", "A savepoint was created"},
    {"savepoint-released", "A savepoint was released"},
    {"savepoint-unusable", "A savepoint can no longer be used"},
    {"sink-problem", "A sink does not accept rows"},
    {"sink-recovered", "A sink accepts rows again"},
    {"source-notice", "A source reports something notable"},
    {"source-problem", "A source cannot be read"},
    {"source-resumed", "A source is read again"},
    {"rows-rejected", "Rows were rejected"},
    {"input-lost", "Input was deleted before it was read"},
    {"rows-late", "Rows arrived after their watermark"},
    {"value-errors", "An expression has failed and gave NULL"},
    {"retractions-unmatched", "Retractions had no matching row"},
    {"broker-repaired", "Messages that the broker had lost were written again"},
});
static_assert(std::ranges::equal(kEventMeanings, kNames<EventCode>,
                                 [](const CodeMeaning& one, std::string_view name) {
                                     return one.code == name;
                                 }));

constexpr auto kFindingMeanings = std::to_array<CodeMeaning>({
    {finding::kEngineFailed, "The engine has stopped with an error"},
    {finding::kUnresponsive, "The engine does not report"},
    {finding::kNoQuorum, "The cluster has no leader"},
    {finding::kDiskFull, "A disk has reached its reserve"},
    {finding::kBrokerUnavailable, "The cluster's broker is unavailable"},
    {finding::kSourceUnavailable, "A source cannot be read"},
    {finding::kLookupUnavailable, "A lookup table cannot be read"},
    {finding::kCheckpointsInvalid, "Checkpoints fail verification"},
    {finding::kSinkRefusing, "A sink does not accept rows"},
    {finding::kMachineUnreachable, "A machine is unreachable"},
    {finding::kWorkerFailed, "A partition's worker has failed"},
    {finding::kJobDown, "The job of a materialized view or sink is down"},
    {finding::kPartitionDown, "A partition is down"},
    {finding::kShardsDown, "Shards are down"},
    {finding::kFrequentElections, "The leader changes often"},
    {finding::kSlowFunction, "Behind, because a function is slow"},
    {finding::kHotKey, "Behind, because one key has most rows"},
    {finding::kMultiplyingJoin, "Behind, because a join multiplies its rows"},
    {finding::kSlowStage, "Behind, because a stage is slow"},
    {finding::kSlowLookup, "Behind, because lookups are slow"},
    {finding::kSlowSink, "Behind, because a sink is slow"},
    {finding::kSlowDisk, "Behind, because a disk is slow"},
    {finding::kSpilling, "State on disk slows the job"},
    {finding::kStarvedMachine, "Behind, because a machine lacks processor time"},
    {finding::kBehind, "Behind, for the reason in the alert's text"},
    {finding::kWatermarkHeld, "A quiet input holds back the watermark"},
    {finding::kRowsRejected, "Many rows are rejected"},
    {finding::kRowsLate, "Many rows are late"},
    {finding::kDeadLetters, "An operator has failed on a record"},
    {finding::kOutputInError, "A view or sink is in error because of a row"},
    {finding::kValueErrors, "An expression fails for many rows"},
    {finding::kInputLost, "Input was deleted before it was read"},
    {finding::kRecoveryTargetMissed, "A recovery would exceed the target"},
    {finding::kDiskLow, "A disk is low on space"},
    {finding::kInputLow, "The input is far below its usual rate"},
    {finding::kFallsBehind, "The forecast load exceeds the capacity"},
    {finding::kBacklog, "The job is working off a backlog"},
    {finding::kDiskFills, "A disk will be full soon"},
    {finding::kInputExpires, "The broker will soon delete unread input"},
});

}  // namespace

std::span<const CodeMeaning> eventMeanings() { return kEventMeanings; }

std::span<const CodeMeaning> findingMeanings() { return kFindingMeanings; }

const char* meaningOf(std::span<const CodeMeaning> meanings, std::string_view code)
{
    for (const CodeMeaning& one : meanings)
        if (one.code == code) return one.meaning;
    return "";
}

}  // namespace foreshard
