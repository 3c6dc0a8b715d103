#include "engine/common/base/error_catalog.h"

#include "engine/common/base/check.h"

#include <algorithm>
#include <array>

namespace foreshard {
namespace {

using enum ErrorReason;

constexpr auto kErrorDefinitions = std::to_array<ErrorDefinition>({
    {kUnspecified, "unspecified", "No specific code: the kind and the message describe the error"},
    {kDifferentJob, "different-job", "The data directory was created for another job"},
    {kFileLost, "file-lost", "A file is missing or damaged, and a copy of that file repairs it"},
    {kNeedsResink, "needs-resink",
     "A sink does not match the data directory; `foreshard resink` repairs it"},
    {kFenced, "fenced", "Another worker has claimed the partition"},
    {kLossAccepted, "loss-accepted",
     "Input is gone, and the source's `on_loss` option permits continuing"},
    {kBrokerRefused, "broker-refused",
     "A broker's limit, policy or permission forbids the request"},
    {kNoCredentials, "no-credentials", "A login without a password has failed"},
    {kBrokerLoss, "broker-loss", "A partition log lacks acknowledged messages"},
    {kNeedsPartial, "needs-partial", "A change would lose rows, which `--accept-partial` permits"},
    {kNoSuchShard, "no-such-shard", "shard {shard}: no such shard", "see `shards`",
     Errc::kNotFound},
    {kNoSuchNode, "no-such-node", "node {node}: no such node", "see `nodes`", Errc::kNotFound},
    {kNodeOutOfRange, "node-out-of-range", "node {node}: no such node", "use 0 to {last}",
     Errc::kNotFound},
    {kNoSuchMachine, "no-such-machine", "there is no such machine", "check the name",
     Errc::kNotFound},
    {kNoSuchMember, "no-such-member", "there is no such member", "choose a follower",
     Errc::kNotFound},
    {kNoSuchSavepoint, "no-such-savepoint", "savepoint '{name}' does not exist",
     "check the list of savepoints", Errc::kNotFound},
    {kNoOpenPlan, "no-open-plan", "cancel: no such plan is in progress", "see `plans`",
     Errc::kNotFound},
    {kNoLoadsYet, "no-loads-yet", "no loads are known yet", "try again in a few seconds",
     Errc::kNotFound},
    {kNoHistory, "no-history", "read the history: this engine keeps none",
     "set a history size above 0", Errc::kNotFound},
    {kEngineStarting, "engine-starting", "the engine is still starting", "try again in a moment",
     Errc::kBusy},
    {kEngineStopping, "engine-stopping", "the engine is stopping", "restart it first", Errc::kBusy},
    {kLeaderStarting, "leader-starting", "the leader is still starting", "try again in a moment",
     Errc::kBusy},
    {kLeaderChanging, "leader-changing", "a leader change is in progress", "try again in a moment",
     Errc::kBusy},
    {kOutcomeUnknown, "outcome-unknown",
     "the control log's leader has changed: the command may or may not have been applied",
     "check, and repeat it if needed", Errc::kTimeout},
    {kNoReply, "no-reply", "the engine did not reply: it is overloaded or unreachable", "try again",
     Errc::kTimeout},
    {kTooManyCommands, "too-many-commands", "too many commands are waiting",
     "try again in a moment", Errc::kBusy},
    {kTooManyChanges, "too-many-changes",
     "{count} shard map changes are already waiting for the disk", "try again in a moment",
     Errc::kBusy},
    {kTooManyLookups, "too-many-lookups", "{count} lookups are already waiting",
     "try again in a moment", Errc::kBusy},
    {kTooManyConsoles, "too-many-consoles", "{count} consoles are already connected",
     "close one and connect again", Errc::kBusy},
    {kTooManyPlans, "too-many-plans", "start a plan: {count} are already in progress",
     "wait, or cancel one", Errc::kBusy},
    {kTooManySavepoints, "too-many-savepoints", "the limit of {count} savepoints is reached",
     "release one first", Errc::kInvalid},
    {kViewerKey, "viewer-key", "{actor} has read-only access: this key has the role viewer",
     "use a key with the role operator", Errc::kReadOnly},
    {kUpgradePending, "upgrade-pending", "the cluster's data format is not converted yet",
     "start every machine with this version", Errc::kBusy},
    {kShardMapChanged, "shard-map-changed",
     "the shard map is at version {version}, not {expected}: it has changed",
     "review the change and try again", Errc::kStale},
    {kPartitionTableChanged, "partition-table-changed", "the partition table has changed",
     "review the change and try again", Errc::kStale},
    {kShardMoved, "shard-moved", "shard {shard} is at epoch {epoch}: another command has moved it",
     "check its current owner", Errc::kStale},
    {kShardBusy, "shard-busy", "shard {shard} is already being moved, restored, split or merged",
     "wait until that finishes", Errc::kBusy},
    {kShardMoving, "shard-moving", "shard {shard} is already being moved or restored",
     "wait until that finishes", Errc::kBusy},
    {kShardResharding, "shard-resharding", "shard {shard} is being split or merged",
     "wait until that finishes", Errc::kBusy},
    {kShardMerging, "shard-merging", "shard {shard} is still being merged",
     "wait until that finishes", Errc::kBusy},
    {kShardNotMoving, "shard-not-moving",
     "cancel the move of shard {shard}: it is not moving, or already has its new owner",
     "undo the move instead", Errc::kNotFound},
    {kSingleSlot, "single-slot", "shard {shard} has only one slot",
     "move it to a node of its own, or spread its key with `isolate KEY --over 2`", Errc::kInvalid},
    {kSlotNotShareable, "slot-not-shareable",
     "shard {shard} cannot share its slot: a stage needs all rows of a key in one shard",
     "move the shard instead", Errc::kInvalid},
    {kSourceShard, "source-shard",
     "shard {shard} cannot be split: it only logs the source's records",
     "split a shard of a stage; see `stages`", Errc::kInvalid},
    {kMergeAcrossStages, "merge-across-stages",
     "shard {shard} and shard {other} cannot be merged: they belong to stages {stage} and "
     "{other_stage}",
     "choose two shards of one stage; see `stages`", Errc::kInvalid},
    {kMergeAcrossPartitions, "merge-across-partitions",
     "merge shard {other} into shard {shard}: they belong to different partitions",
     "choose two shards of one partition", Errc::kInvalid},
    {kRoutedByClass, "routed-by-class",
     "shards cannot be split or merged while records are routed by class",
     "start with --routing keyed in a new data directory", Errc::kInvalid},
    {kNodeLeaving, "node-leaving", "node {node} is leaving", "choose another node",
     Errc::kUnavailable},
    {kNodeGone, "node-gone", "node {node} has left or is leaving",
     "move the shards to another node instead", Errc::kUnavailable},
    {kNodeDown, "node-down", "node {node} is down: its machine is stopped or unreachable",
     "wait until it recovers, or choose another node", Errc::kUnavailable},
    {kNodeRestarting, "node-restarting", "node {node} is already restarting", "wait until it is up",
     Errc::kBusy},
    {kNodeReceiving, "node-receiving", "drain node {node}: shards are moving to it",
     "wait until that finishes, or cancel it", Errc::kBusy},
    {kNoNodeForDrain, "no-node-for-drain", "drain node {node}: no other node can take its shards",
     "start with more --nodes, or uncordon one with `cordon --lift`", Errc::kInvalid},
    {kNoNodeForStandby, "no-node-for-standby", "standby shard {shard}: there is no other node",
     "start with more --nodes", Errc::kInvalid},
    {kLastNode, "last-node", "cordon: no node would be left for the shards",
     "uncordon another one first", Errc::kInvalid},
    {kNoMachineAvailable, "no-machine-available", "no other machine can take partitions",
     "start, add or uncordon one", Errc::kBusy},
    {kMachineUnavailable, "machine-unavailable",
     "machine {machine} is unreachable, leaving or not a node", "choose another one", Errc::kBusy},
    {kMachineDrained, "machine-drained", "machine {machine} is drained", "uncordon it first",
     Errc::kBusy},
    {kMachineDown, "machine-down", "machine {machine} is down", "wait until it recovers",
     Errc::kBusy},
    {kQuorumAtRisk, "quorum-at-risk", "without {machine} there would be no quorum",
     "start or add control machines", Errc::kBusy},
    {kAlreadyLeader, "already-leader", "this member is already the leader", "choose a follower",
     Errc::kInvalid},
    {kMemberNotReady, "member-not-ready", "this member is unreachable or still catching up",
     "wait, or choose another one", Errc::kBusy},
    {kSingleMember, "single-member", "{command}: the control log has only one member",
     "start the engine with --members 3; in a cluster, stop a machine", Errc::kInvalid},
    {kNeedsPartition, "needs-partition", "this command applies to one partition", "add --partition",
     Errc::kInvalid},
    {kEmptyPlan, "empty-plan", "the plan has no steps", "add at least one", Errc::kInvalid},
    {kPlanFinished, "plan-finished", "plan {plan} has already finished", "", Errc::kStale},
    {kPlanInProgress, "plan-in-progress", "undo plan {plan}: it is in progress",
     "wait until it finishes, or cancel it", Errc::kBusy},
    {kUndoInProgress, "undo-in-progress", "undo plan {plan}: plan {undo} is already undoing it",
     "wait until it finishes", Errc::kBusy},
    {kAlreadyUndone, "already-undone", "plan {plan} was already undone by plan {undo}",
     "undo that one instead", Errc::kStale},
    {kNothingToUndo, "nothing-to-undo", "plan {plan} changed nothing: there is nothing to undo", "",
     Errc::kNotFound},
    {kChangedSince, "changed-since",
     "shard {shard} has since been changed by a later plan or a recovery",
     "undo the later change first, or move the shard", Errc::kStale},
    {kDrillInProgress, "drill-in-progress", "another drill is in progress",
     "wait until it finishes", Errc::kBusy},
    {kNoCheckpoint, "no-checkpoint", "shard {shard} has no checkpoint yet",
     "try again after it has processed records", Errc::kNotFound},
    {kCheckpointExpired, "checkpoint-expired", "{checkpoint} of shard {shard} has just expired",
     "use a later one", Errc::kNotFound},
    {kCheckpointBeforeReshard, "checkpoint-before-reshard",
     "{checkpoint} of shard {shard} predates a split or merge", "use a later one", Errc::kInvalid},
    {kFramesExpired, "frames-expired",
     "frames {first}..{last} of shard {shard} were deleted by retention: they cannot be replayed",
     "use a later checkpoint", Errc::kGap},
    {kSavepointExists, "savepoint-exists", "savepoint '{name}' already exists",
     "choose another name, or release it", Errc::kInvalid},
    {kIntervalOutOfRange, "interval-out-of-range", "interval of {interval} ms: out of range",
     "use 10 to 600000 ms, or auto", Errc::kInvalid},
    {kNoFields, "no-fields", "no fields were found",
     "choose another format, or add a named group such as (?<name>...)", Errc::kInvalid},
    {kSaveFailed, "save-failed", "save {file}: {cause}", "choose another folder or free some space",
     Errc::kIo},
    {kUnknownExtension, "unknown-extension", "save {file}: unknown file extension",
     "use .png, .svg or .csv", Errc::kInvalid},
    {kNoTable, "no-table", "save {file}: this page has no table", "use .png or .svg",
     Errc::kInvalid},
    {kNotConnected, "not-connected", "not sent: the engine is not responding",
     "wait until it reconnects", Errc::kUnavailable},
    {kEngineFailed, "engine-failed", "not sent: the engine has failed", "restart it to resume",
     Errc::kUnavailable},
    {kOtherProtocol, "other-protocol", "not sent: the engine uses another protocol",
     "use a console of its version", Errc::kReadOnly},
    {kShowingThePast, "showing-the-past", "not sent: the console is showing the past",
     "return to live first", Errc::kStale},
    {kReadOnlyConsole, "read-only-console", "not sent: the console is read-only",
     "reopen it with changes allowed", Errc::kReadOnly},
    {kQueueFull, "queue-full", "not sent: the command queue is full", "try again in a moment",
     Errc::kBusy},
});

constexpr bool isIndexedByReason()
{
    for (std::size_t i = 0; i < kErrorDefinitions.size(); ++i)
        if (static_cast<std::size_t>(kErrorDefinitions[i].reason) != i) return false;
    return true;
}
static_assert(isIndexedByReason());
static_assert(kErrorDefinitions.size() <= 128, "the higher numbers are SQLSTATEs");

}  // namespace

std::vector<std::string> ErrorDefinition::valueNames() const
{
    std::vector<std::string> names;
    const std::string whole = std::string(text) + advice;
    for (std::size_t open = whole.find('{'); open != std::string::npos;
         open = whole.find('{', open + 1))
        names.push_back(whole.substr(open + 1, whole.find('}', open) - open - 1));
    return names;
}

std::string ErrorDefinition::filled(std::string_view wording,
                                    const std::vector<std::string>& values) const
{
    const std::vector<std::string> names = valueNames();
    FS_CHECK(names.size() == values.size());
    std::string result;
    while (!wording.empty()) {
        const auto known = std::ranges::find_if(
            names, [&](const std::string& one) { return wording.starts_with('{' + one + '}'); });
        if (known == names.end())
            result += wording.front();
        else
            result += values[static_cast<std::size_t>(known - names.begin())];
        wording.remove_prefix(known == names.end() ? 1 : known->size() + 2);
    }
    return result;
}

std::span<const ErrorDefinition> errorDefinitions() { return kErrorDefinitions; }

const ErrorDefinition& definitionOf(ErrorReason reason)
{
    const auto index = static_cast<std::size_t>(reason);
    return kErrorDefinitions[index < kErrorDefinitions.size() ? index : 0];
}

ErrorReason errorReasonNamed(std::string_view name)
{
    for (const ErrorDefinition& definition : kErrorDefinitions)
        if (definition.name == name) return definition.reason;
    return kUnspecified;
}

const ErrorDefinition* wordingOf(const Error& error)
{
    const ErrorDefinition& definition = definitionOf(error.reason);
    const bool fits = definition.kind && definition.valueNames().size() == error.values.size();
    return fits ? &definition : nullptr;
}

const char* errorCodeOf(const Error& error)
{
    const ErrorDefinition& definition = definitionOf(error.reason);
    return definition.reason == kUnspecified ? errcName(error.code) : definition.name;
}

Error errorOf(ErrorReason reason, std::initializer_list<ErrorValue> values)
{
    const ErrorDefinition& definition = definitionOf(reason);
    FS_CHECK(definition.kind.has_value());
    Error error{definition.kind.value_or(Errc::kInvalid), {}, reason};
    for (const ErrorValue& value : values)
        error.values.push_back(value.text);
    error.message = definition.filled(definition.text, error.values);
    return error.withAdvice(definition.filled(definition.advice, error.values));
}

}  // namespace foreshard
