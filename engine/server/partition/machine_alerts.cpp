#include "engine/server/partition/machine_alerts.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/model/status/finding_codes.h"
#include "engine/common/model/status/machine_silence.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/senders.h"
#include "engine/control/view/command_reply.h"
#include "engine/control/view/log_access.h"
#include "engine/server/host/kept_log.h"
#include "engine/server/pgwire/server.h"

namespace foreshard {
namespace {

constexpr char kDiagnosisService[] = "diagnosis";
constexpr Nanos kSharedEvery = 5s;
constexpr Nanos kTickTakesMax = 3s;
constexpr Nanos kAnswersAloneAfter = 3s;
// Longer than an election, and than the start of a cluster's other machines.
constexpr Nanos kQuorumLostAfter = 10s;
constexpr Nanos kQuorumAwaitedAtStart = 60s;
constexpr Nanos kStatusMissedAfter = 30s;

bool isHeard(const MachineSnapshot& machine)
{
    return machine.lastHeardMs >= 0 && machine.lastHeardMs <= kMachineSilentAfterMs;
}

Bytes encodeShared(Diagnosis diagnosis)
{
    ClusterSnapshot shared;
    shared.diagnosis = std::move(diagnosis);
    shared.diagnosis.outlooks.clear();
    return encode(std::move(shared));
}

class DiagnosisService final : public CoordinatorService {
public:
    DiagnosisService(AlertMonitor& monitor, CoordinatorPort port)
        : monitor_(monitor), port_(std::move(port))
    {
    }

    Result<bool> take(const std::string& client, const Command& command) override
    {
        if (!std::holds_alternative<TestAlertCommand>(command.body)) return false;
        const auto reply = [this, client, command](const Result<std::string>& outcome) {
            port_.clients.send(client, replyWith(command, outcome));
        };
        if (command.dryRun)
            reply(std::string(kTestAlertDryRun));
        else
            monitor_.sendTest([&strand = port_.env.strand, guarded = lifetime_.guard(reply)](
                                  const Result<std::string>& outcome) {
                strand.post([guarded, outcome]() mutable { guarded(outcome); });
            });
        return true;
    }

    void complete(ClusterSnapshot& status) override { status.diagnosis = monitor_.diagnosis(); }

private:
    AlertMonitor& monitor_;
    CoordinatorPort port_;
    Lifetime lifetime_;
};

}  // namespace

MachineAlerts::MachineAlerts(const MachineOptions& options, Machine self, Strand& strand)
    : options_(options),
      self_(std::move(self)),
      strand_(strand),
      monitor_(options.folder.path, {}, options.log)
{
}

void MachineAlerts::configure(const Roster& roster)
{
    if (!self_.is(MachineRole::kControl)) return;
    const Result<RunWords> words = decodeSettings(roster.settings);
    const Result<AlertSettings> settings =
        words.ok() ? alertSettingsOf(words->alerts) : Result<AlertSettings>(words.error());
    if (settings.ok()) return monitor_.configure(*settings);
    options_.log(LogLevel::kWarning,
                 "machine: alerts keep their previous settings: " + settings.error().message);
}

void MachineAlerts::addTo(PartitionMachine::Options& machine)
{
    machine.services.emplace_back([this](const CoordinatorPort& port) {
        return std::make_unique<DiagnosisService>(monitor_, port);
    });
    machine.onLeaderHeard = [this, before = std::move(machine.onLeaderHeard)] {
        if (before) before();
        leaderHeardAt_ = strand_.now();
    };
    machine.onClientMessage = std::bind_front(&MachineAlerts::answer, this);
}

void MachineAlerts::connect(PartitionMachine& machine)
{
    machine_ = &machine;
    listener_ = machine.services().listen(kDiagnosisService, strand_,
                                          std::bind_front(&MachineAlerts::takeShared, this));
}

void MachineAlerts::tick(std::optional<ClusterSnapshot> status, std::vector<ClusterSnapshot> jobs,
                         bool leads)
{
    leads_ = leads;
    const std::string job = "cluster " + std::to_string(machine_->door().roster().cluster);
    const bool hasHeardLeader = leaderHeardAt_ != startedAt_;
    // A pause of this machine is not the leader's silence.
    const Instant now = strand_.now();
    const Nanos pause = std::max(Nanos{0}, now - std::exchange(tickedAt_, now) - kTickTakesMax);
    if (hasHeardLeader) leaderHeardAt_ = std::min(now, leaderHeardAt_ + pause);
    statusAt_ = statusAt_ + pause;
    if (status || !leads) statusAt_ = strand_.now();
    if (status) {
        monitor_.observe(*std::move(status), std::move(jobs));
    } else if (const Nanos missed = strand_.now() - statusAt_; missed > kStatusMissedAfter) {
        monitor_.observeSilence({finding::kUnresponsive, EventSeverity::kError,
                                 "the leader " + self_.name + " cannot start the job",
                                 "read its log", strand_.wallNow() - missed / 1ms},
                                job, true);
    } else if (!leads && silence() > (hasHeardLeader ? kQuorumLostAfter : kQuorumAwaitedAtStart)) {
        monitor_.observeSilence(lostQuorum(), job, speaksForSurvivors());
    }
    if (leads) share();
    if (options_.pgServer != nullptr) options_.pgServer->showDiagnosis(monitor_.diagnosis());
}

Finding MachineAlerts::lostQuorum() const
{
    std::size_t voters = 0;
    std::size_t heard = 0;
    for (const MachineSnapshot& one : machine_->door().machines()) {
        if (one.member >= 0) ++voters;
        if (one.member >= 0 && isHeard(one)) ++heard;
    }
    // Only control machines hear the others.
    const bool isCertain = self_.is(MachineRole::kControl) && 2 * heard <= voters;
    return {.code = finding::kNoQuorum,
            .severity = EventSeverity::kError,
            .text = isCertain ? "there is no quorum: " + self_.name + " reaches only "
                                    + std::to_string(heard) + " of " + std::to_string(voters)
                                    + " control machines"
                              : "machine " + self_.name + " hears no leader",
            .advice = "start a majority of the control machines, or repair their network",
            .sinceMs = strand_.wallNow() - silence() / 1ms,
            .machine = self_.name};
}

bool MachineAlerts::speaksForSurvivors() const
{
    const std::vector<MachineSnapshot> machines = machine_->door().machines();
    return self_.is(MachineRole::kControl)
           && std::ranges::none_of(machines, [this](const MachineSnapshot& one) {
                  return one.member >= 0 && isHeard(one) && one.name < self_.name;
              });
}

void MachineAlerts::share()
{
    const Diagnosis diagnosis = monitor_.diagnosis();
    const bool isCalm =
        diagnosis.findings.empty() && std::ranges::all_of(diagnosis.incidents, &Incident::isOver);
    if (isCalm && strand_.now() - sharedAt_ < kSharedEvery) return;
    sharedAt_ = strand_.now();
    const SharedBytes shared = encodeShared(diagnosis);
    for (const Machine& machine : machine_->door().roster().machines)
        if (machine.key != self_.key)
            machine_->services().send({machine.name}, kDiagnosisService, shared);
}

void MachineAlerts::takeShared(const ServicePeer& from, const SharedBytes& bytes)
{
    const Machine* const sender = machineNamed(machine_->door().roster(), from.machine);
    if (sender == nullptr || !sender->is(MachineRole::kControl) || from.partition != kNoPartition)
        return;
    Result<Message> message = decode(bytes);
    auto* const shared = message.ok() ? std::get_if<ClusterSnapshot>(&*message) : nullptr;
    if (shared == nullptr) return;
    const bool isOfLeader = shared->diagnosis.isKnown() && !leads_;
    if (isOfLeader && self_.is(MachineRole::kControl)) {
        IncidentBook leaders;
        leaders.merge(shared->diagnosis.incidents);
        if (Diagnosis own{.incidents = monitor_.diagnosis().incidents};
            leaders.merge(own.incidents))
            machine_->services().send(from, kDiagnosisService, encodeShared(std::move(own)));
    }
    monitor_.adopt(std::move(shared->diagnosis), isOfLeader);
}

void MachineAlerts::answer(const std::string& client, const SharedBytes& bytes)
{
    if (machine_ == nullptr || silence() < kAnswersAloneAfter) return;
    const Result<EnvelopeHead> head = peekEnvelope(bytes);
    if (!head.ok() || static_cast<WireType>(head->type) != WireType::kCommand) return;
    const Result<Message> message = decode(bytes);
    const auto* const command = message.ok() ? std::get_if<Command>(&*message) : nullptr;
    if (command == nullptr || !command->withoutLeader) return;
    MachineDoor& door = machine_->door();
    if (const auto* const request = std::get_if<MachineLogCommand>(&command->body)) {
        const Status allowed = checkMayReadLogs(client);
        CommandReply reply = allowed.ok() ? accepted({}, *command, self_.name)
                                          : refused({}, *command, allowed.error());
        if (allowed.ok()) reply.log = readKeptLog(options_.folder.path, *request);
        return door.send("control", client, encode(reply));
    }
    if (!std::holds_alternative<StatusCommand>(command->body)) return;
    ClusterSnapshot status;
    status.wallMs = strand_.wallNow();
    status.uptimeSeconds = toSeconds(strand_.now() - startedAt_);
    status.dataDirectory = "cluster " + std::to_string(door.roster().cluster);
    status.machines = door.machines();
    status.servesLogs = true;
    status.diagnosis = monitor_.diagnosis();
    status.diagnosis.findings = {lostQuorum()};
    status.diagnosis.summary = "State unknown: " + status.diagnosis.findings.front().text;
    status.diagnosis.outlooks.clear();
    status.diagnosis.survivor = self_.name;
    door.send("control", client, encode(std::move(status)));
}

}  // namespace foreshard
