#include "engine/server/conversion/cluster_conversion.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/partition/coordinator/coordinator.h"
#include "engine/cluster/partition/log/partition_restore.h"
#include "engine/common/base/crash_point.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/directory/source_binding.h"
#include "engine/server/conversion/undivided_job.h"
#include "engine/storage/control_log/leader_history.h"

namespace foreshard {
namespace {

constexpr char kImportedKey[] = "converted";  // releases 0.4.0 and 0.5.0 wrote this blob
constexpr Nanos kConvertAgainAfter = 1s;
constexpr Nanos kConversionWarningEvery = 15s;

// The edge's directory is the only copy of the job.
bool hadNoBroker(const Roster& roster)
{
    return roster.replica.empty() || !roster.brokerMachine.empty();
}

// Up to data format 3, and after the take-over of a run, the cluster's control log has the job.
bool isJobInClusterLog(const Roster& roster, const ControlState& state)
{
    return !hadNoBroker(roster) && !state.assignment.shards.empty()
           && !state.blobs.contains(kImportedKey);
}

// Empty: unknown.
std::string machineThatRanLast(const Roster& roster, const ControlState& state)
{
    if (hadNoBroker(roster)) return roster.brokerMachine;
    const Result<PartitionTable> table = storedPartitionTable(state);
    if (table.ok() && !table->rows.empty()) return table->rows.front().owner;
    if (!isJobInClusterLog(roster, state)) return {};
    const std::vector<LeaderTerm> terms = leaderHistoryOf(state).terms;
    if (terms.empty() && roster.runSchema.empty()) return {};
    const MemberId member{terms.empty() ? 0 : terms.back().leader};
    for (const Machine& machine : roster.machines)
        if (machine.is(MachineRole::kEdge) && machine.member == member) return machine.name;
    return {};
}

}  // namespace

ConversionStage conversionStageOf(const Roster& roster)
{
    if (!isUndivided(roster)) return ConversionStage::kDone;
    return roster.dataFormat < kDataFormat ? ConversionStage::kAwaitingMachines
                                           : ConversionStage::kCopying;
}

ClusterConversion::ClusterConversion(const MachineOptions& machine, DataDirectory partition,
                                     Strand& strand, MemberLog& member,
                                     const std::atomic<bool>& leads)
    : machine_(machine),
      partition_(std::move(partition)),
      strand_(strand),
      member_(member),
      leads_(leads)
{
}

void ClusterConversion::advance(RosterKeeper& keeper)
{
    const Roster& roster = keeper.roster();
    if (isBusy_ || strand_.now() < nextStep_ || !mayLead(roster, keeper.self())
        || conversionStageOf(roster) != ConversionStage::kCopying || givesWay(keeper))
        return;
    if (!copied_ || copied_->term != member_.log->term()) return beginCopy(keeper);
    if (const Status committed = commit(keeper); !committed.ok()) retryAfter(committed.error());
}

// That machine may have input which the broker lacks.
bool ClusterConversion::givesWay(RosterKeeper& keeper)
{
    const std::string last = machineThatRanLast(keeper.roster(), member_.log->state());
    if (last == keeper.self().name || machineNamed(keeper.roster(), last) == nullptr) return false;
    nextStep_ = strand_.now() + kConvertAgainAfter;
    if (!keeper.handOver([&](const MachineSnapshot& seen) { return seen.name == last; }))
        retryAfter(
            Error{Errc::kUnavailable, last + ", which ran it last, is unreachable"}.withAdvice(
                "start that machine, or remove it with `foreshard cluster leave` if it is lost"));
    return true;
}

void ClusterConversion::beginCopy(const RosterKeeper& keeper)
{
    const Membership here{keeper.roster(), keeper.self()};
    const Result<Bytes> shared = isJobInClusterLog(here.roster, member_.log->state())
                                     ? member_.log->journal().snapshot()
                                     : Result<Bytes>(Bytes());
    if (!shared.ok()) return;  // entries are being written
    isBusy_ = true;
    copier_.post([this, here, control = *shared, term = member_.log->term()] {
        strand_.post([this, made = copy(here, control, {term})] {
            isBusy_ = false;
            if (!made.ok()) return retryAfter(made.error());
            copied_ = *made;
        });
    });
}

Result<ClusterConversion::Copied> ClusterConversion::copy(Membership here, Bytes shared,
                                                          Copied made)
{
    Roster& roster = here.roster;
    const bool isOnlyCopy = hadNoBroker(roster);
    PosixDisk disk;
    if (roster.replica.empty()) {
        FS_TRY(made.broker, NewPrivateBroker::plan(machine_.folder.path, here.self));
        FS_TRY_STATUS(made.broker->store(machine_.folder.path));
        made.broker->nameIn(roster);
        if (!broker_) {
            FS_TRY(broker_, PrivateBroker::keepRunning(machine_.folder.path, machine_.bind));
        }
        // No other machine has had the job, which an earlier release may have planned differently.
        if (const auto schema = schemaOf(disk, partition_); schema.ok() && roster.runSchema.empty())
            made.schema = encodeSchema(*schema);
    }
    FS_TRY_STATUS(copyUndividedCheckpoints(roster).during("copy the checkpoints"));
    ReplicaImport input;
    input.data = partition_;
    input.wallMs = copier_.wallNow();
    input.proceeds = [this] { return leads_.load(); };
    input.log = machine_.log;
    if (!shared.empty()) {
        input.uri = roster.replica;
        input.control = std::move(shared);
    } else if (isOnlyCopy || roster.localAck) {
        FS_TRY(input.control, readJobControl(partition_));
        if (!isOnlyCopy) input.stoppedWorker = partition_log::readClaim(disk, partition_).cursor;
    }
    if (!input.control.empty())
        FS_TRY_STATUS(importUndividedInput(roster, std::move(input)).during("copy the input"));
    return made;
}

// Takes two calls: the partition table comes first.
Status ClusterConversion::commit(RosterKeeper& keeper)
{
    FS_CHECK(copied_.has_value());
    FS_TRY(const RunWords words, decodeSettings(keeper.roster().settings));
    FS_TRY(PartitionTable table, storedPartitionTable(member_.log->state()));
    if (table.rows.empty())
        table.balance = named<BalanceMode>(words.balance).value_or(BalanceMode::kOff);
    table.rows.resize(1);
    PartitionAssignment& row = table.rows.front();
    if (row.owner != keeper.self().name || !row.guests.empty()) {
        row.owner = keeper.self().name;
        row.guests.clear();
        ++row.epoch.value;
        row.version = ++table.version;
        isBusy_ = true;
        member_.log->propose(BlobWritten{PartitionTable::kKey, encodePartitionTable(table)}, 0,
                             [this](const auto& /*outcome*/) { isBusy_ = false; });
        return {};
    }
    crashPoint("conversion.table.written");
    Roster next = withOnePartition(keeper.roster(), words);
    if (copied_->broker) copied_->broker->nameIn(next);
    if (!copied_->schema.empty()) next.runSchema = copied_->schema;
    keeper.replace(std::move(next));
    return {};
}

void ClusterConversion::retryAfter(const Error& error)
{
    nextStep_ = strand_.now() + kConvertAgainAfter;
    if (strand_.now() < nextWarning_) return;
    nextWarning_ = strand_.now() + kConversionWarningEvery;
    machine_.log(LogLevel::kWarning,
                 "machine: " + error.during("convert the job to one partition").message);
}

}  // namespace foreshard
