#include "engine/server/partition/undivided/undivided_lead.h"

#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/partition/coordinator/coordinator.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/job/generation/generation.h"
#include "engine/server/conversion/replica_import.h"
#include "engine/storage/control_log/leader_history.h"

namespace foreshard {
namespace {

constexpr char kConvertedKey[] = "converted";
constexpr Nanos kLeadStepEvery = 500ms;
constexpr Nanos kConvertAgainAfter = 3s;
constexpr Nanos kLeadWarningEvery = 15s;

// The cluster's control log has the shards of a job only if that job has not had a partition log.
bool needsConversion(const Roster& roster, const ControlState& state)
{
    return !roster.replica.empty() && !state.assignment.shards.empty()
           && !state.blobs.contains(kConvertedKey);
}

// The machine that ran the job last; empty: unknown.
std::string previousOwner(const Roster& roster, const ControlState& state)
{
    const Result<PartitionTable> table = storedPartitionTable(state);
    if (table.ok() && !table->rows.empty()) return table->rows.front().owner;
    if (!needsConversion(roster, state)) return {};
    const std::vector<LeaderTerm> terms = leaderHistoryOf(state).terms;
    const bool takesOverRun = !roster.runSchema.empty();
    if (terms.empty() && !takesOverRun) return {};
    const MemberId member{terms.empty() ? 0 : terms.back().leader};
    for (const Machine& machine : roster.machines)
        if (machine.is(MachineRole::kEdge) && machine.member == member) return machine.name;
    return {};
}

// The broker must not receive the cluster's credentials and its audit log.
Result<Bytes> withoutClusterEntries(BytesView snapshot)
{
    FS_TRY(const EnvelopeView envelope, openEnvelope(snapshot));
    FS_TRY(ControlSnapshot head, decodeControlSnapshot(snapshot.substr(0, envelope.size)));
    head.roster.clear();
    std::erase_if(head.blobs, [](const BlobWritten& blob) {
        return blob.key.starts_with("audit/") || blob.key == LeaderHistory::kKey;
    });
    return encodeControlSnapshot(head).append(snapshot.substr(envelope.size));
}

Status importJob(const std::string& path, ReplicaImport job)
{
    PosixDisk disk;
    disk.keepPrivate(path);
    SystemRandom random;
    job.data = path;
    FS_TRY(job.control, withoutClusterEntries(job.control));
    FS_TRY(job.files, readSourceAids(disk, job.data));
    FS_TRY(const auto logs, openBrokerLogs(job.uri, job.cluster));
    return importReplica(disk, random, *logs, job);
}

}  // namespace

bool jobSharesControlLog(const Roster& roster)
{
    return !rulesOf(roster).dividesJob && roster.dataFormat <= 3;
}

UndividedLead::UndividedLead(const MachineOptions& machine, const Roster& roster, Strand& strand,
                             MemberLog& member, const std::atomic<bool>& leads)
    : machine_(machine),
      awaitsRestart_(jobSharesControlLog(roster)),
      strand_(strand),
      member_(member),
      leads_(leads)
{
}

bool UndividedLead::mayCoordinate(RosterKeeper& keeper)
{
    if (awaitsRestart_ || isConverting_ || strand_.now() < nextStep_) return false;
    if (givesWay(keeper)) return false;
    if (!needsConversion(keeper.roster(), member_.log->state())) return true;
    convert(keeper);
    return false;
}

bool UndividedLead::givesWay(RosterKeeper& keeper)
{
    const std::string previous = previousOwner(keeper.roster(), member_.log->state());
    if (previous == keeper.self().name || machineNamed(keeper.roster(), previous) == nullptr)
        return false;
    const OutageWatch::Step step = outage_.next(strand_.now());
    if (step == OutageWatch::Step::kBeginToWait)
        machine_.log(LogLevel::kWarning,
                     "machine: no leader yet: waiting up to 30 s for the previous leader, "
                         + previous + ", which may have records that the broker has lost");
    if (step == OutageWatch::Step::kHandOn)
        keeper.handOver([&](const MachineSnapshot& seen) { return seen.name == previous; });
    return step != OutageWatch::Step::kLead;
}

void UndividedLead::convert(RosterKeeper& keeper)
{
    Result<Bytes> control = member_.log->journal().snapshot();
    if (!control.ok()) return;  // entries are being written
    ReplicaImport job;
    job.uri = keeper.roster().replica;
    job.cluster = keeper.roster().cluster;
    job.control = std::move(*control);
    job.wallMs = strand_.wallNow();
    job.proceeds = [this] { return leads_.load(); };
    job.log = machine_.log;
    if (!converter_) {
        machine_.log(LogLevel::kInfo, {LogTopic::kMachine,
                                       "machine: copying the retained input to the partition log"});
        converter_.emplace("fs-convert");
    }
    isConverting_ = true;
    converter_->post([this, &keeper, job, term = member_.log->term()] {
        strand_.post([this, &keeper, term, status = importJob(machine_.folder.path, job)] {
            converted(keeper, term, status);
        });
    });
}

void UndividedLead::converted(RosterKeeper& keeper, std::uint64_t term, const Status& status)
{
    isConverting_ = false;
    if (!leads_ || member_.log->term() != term) return;
    if (status.ok()) {
        isConverting_ = true;
        return member_.log->propose(BlobWritten{kConvertedKey, "1"}, 0,
                                    [this](const auto& /*outcome*/) { isConverting_ = false; });
    }
    warn(status.error().during("copy the retained input to the partition log").message);
    const bool mayPass = status.error().code == Errc::kUnavailable;
    nextStep_ = strand_.now() + (mayPass ? kLeadStepEvery : kConvertAgainAfter);
    // Another edge may have what this one lacks.
    if (!mayPass) keeper.handOver();
}

void UndividedLead::warn(const std::string& text)
{
    if (strand_.now() < nextWarning_) return;
    nextWarning_ = strand_.now() + kLeadWarningEvery;
    machine_.log(LogLevel::kWarning, "machine: " + text);
}

}  // namespace foreshard
