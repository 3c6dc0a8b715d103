#include "engine/cluster/partition/coordinator/coordinator.h"

#include "engine/cluster/membership/machine_door.h"
#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/status/event_logging.h"
#include "engine/common/model/version_skew.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/common/wire/senders.h"
#include "engine/control/view/command_reply.h"

namespace foreshard {
namespace {

constexpr Nanos kCoordinatorTick = 100ms;
constexpr std::uint64_t kTicksPerSnapshot = 2;
constexpr Nanos kSnapshotPeriodMax = 600ms;  // a console takes a longer silence for a failure
constexpr Nanos kCommitWaitMax = 5s;
constexpr Nanos kRefusalEventEvery = 10s;
constexpr std::size_t kActorBytesMax = 256;
constexpr std::size_t kEventBytesMax = 1000;
constexpr unsigned kSeqBitsPerTerm = 32;  // sequence numbers grow across leaders

std::string nameOfScope(const CoordinatorScope& scope, const Roster& roster)
{
    const std::string cluster = "cluster " + std::to_string(roster.cluster);
    return scope.roster == nullptr ? cluster
                                   : "job " + std::to_string(roster.job) + " of " + cluster;
}

std::uint64_t jobOf(const CoordinatorScope& scope)
{
    return scope.roster == nullptr ? JobLoads::kDeployedJob : scope.roster->job;
}

// Of the draft, so that jobs that decide in the same tick see each other's choices.
OtherJobs sharesOf(const CoordinatorView& view, const PartitionTable& draft)
{
    OtherJobs own{PartitionPlacement(view, draft).ownShares(), {}, draft.cordoned, draft.balance};
    for (const PartitionAssignment& row : draft.rows) {
        own.used.insert({row.owner, row.target});
        for (const PartitionGuest& guest : row.guests)
            own.used.insert(guest.machine);
    }
    return own;
}

Result<PartitionTable> storedTable(const ControlOptions& options, const Roster& roster)
{
    const std::uint32_t partitions = roster.partitions;
    FS_TRY(PartitionTable table, storedPartitionTable(options.member->state()));
    if (table.rows.empty()) table.balance = options.balance;
    if (std::exchange(table.generation, roster.generation) != roster.generation) {
        // A manual placement remains as the target of a partition without an owner.
        for (PartitionAssignment& row : table.rows)
            row = {.target = row.isPinned ? destinationOf(row) : std::string(),
                   .isPinned = row.isPinned};
        table.filled.clear();
        table.logEnds.clear();
    }
    table.rows.resize(partitions);
    for (std::uint32_t id = 0; id < partitions; ++id)
        table.rows[id].partition = id;
    return table;
}

// The first job arrives in one step, and counts once the machine has begun its generation.
bool hasJob(const Roster& roster, const PartitionTable& table)
{
    return !roster.awaitsJob
           && (roster.generation == table.generation
               || roster.change.step != GenerationStep::kNone);
}

// A control machine forwards the commands of its own socket under its key.
std::string actorOf(const Command& command, const std::optional<PeerKey>& peer,
                    const Roster& roster)
{
    std::string declared = command.actor.substr(0, kActorBytesMax);
    if (!peer) return declared;
    const bool isForwarded =
        peer->role == PeerRole::kOperator && machineWithKey(roster, peer->key) != nullptr;
    return isForwarded ? declared + " via " + describe(*peer) : describe(*peer);
}

// After a power cut during a handover, only the previous owner knows where the partition log ends.
// A machine that has just started therefore gives the others a moment to report their copies.
bool awaitsLogEnds(const CoordinatorView& view, const CoordinatorView::Host& host)
{
    if (host.report.term != 0 || view.now() >= CoordinatorView::kLostAfter) return false;
    const auto isInherited = [&host](const PartitionAssignment& row) {
        return row.owner == host.machine.name && row.epoch > Epoch{1};
    };
    const auto isUnheard = [](const auto& one) { return one.second.report.process == 0; };
    return std::ranges::any_of(view.table().rows, isInherited)
           && std::ranges::any_of(view.hosts(), isUnheard);
}

// Empty for queries and dry runs.
std::string auditText(const Command& command)
{
    std::string text;
    if (const auto* balance = std::get_if<BalanceCommand>(&command.body);
        balance && !command.dryRun)
        text = std::string("balance ") + nameOf(balance->mode);
    HistoryWatch([&text](const HistoryEntry& entry) {
        text = std::get<HistoryEvent>(entry).text;
    }).command(command, 0);
    if (text.empty() || command.partition == kNoPartition) return text;
    return partitionName(command.partition) + ": " + text;
}

CommandReply replyTo(const Command& command, LogIndex version, const Result<std::string>& outcome)
{
    CommandReply reply = outcome.ok()
                             ? accepted({}, command, (command.dryRun ? "dry run: " : "") + *outcome)
                             : refused({}, command, outcome.error());
    reply.version = version;
    return reply;
}

}  // namespace

Result<PartitionTable> storedPartitionTable(const ControlState& state)
{
    const auto stored = state.blobs.find(PartitionTable::kKey);
    if (stored == state.blobs.end()) return PartitionTable{};
    return decodePartitionTable(stored->second).during("read the partition table");
}

Coordinator::Coordinator(Env env, RosterKeeper& keeper, const ControlOptions& options,
                         PartitionTable table, std::uint32_t awaitedMachines,
                         CoordinatorScope scope)
    : env_(env),
      keeper_(keeper),
      options_(options),
      scope_(std::move(scope)),
      view_(options.member->term(), std::move(table), keeper.self().name),
      core_(view_, awaitedMachines),
      clients_(env, view_, nameOfScope(scope_, roster())),
      machines_(env.strand, options, [this](Effects effects) { perform(std::move(effects)); }),
      running_(kCoordinatorTick),
      began_(env.strand.now()),
      seqs_{}
{
    seqs_.snapshot = seqs_.event =
        std::max(options.member->term() << kSeqBitsPerTerm, *scope_.lastSeq);
}

Result<std::unique_ptr<Coordinator>> Coordinator::start(Env env, RosterKeeper& keeper,
                                                        const ControlOptions& options,
                                                        std::uint32_t awaitedMachines,
                                                        CoordinatorScope scope)
{
    FS_CHECK(keeper.isReady());
    FS_TRY(PartitionTable table,
           storedTable(options, scope.roster ? *scope.roster : keeper.roster()));
    std::unique_ptr<Coordinator> made(
        new Coordinator(env, keeper, options, std::move(table), awaitedMachines, std::move(scope)));
    Coordinator* const self = made.get();
    FS_TRY_STATUS(env.network.open(kCoordinator, env.strand,
                                   [self](const std::string& from, const SharedBytes& bytes) {
                                       self->fromAgent(from.substr(from.find('/') + 1), bytes);
                                   }));
    for (const char* door : {"control", kOutsideDoor}) {
        FS_TRY_STATUS(env.network.open(door, env.strand,
                                       [self, door](const std::string& from, const SharedBytes& m) {
                                           self->fromClient(from, door, m);
                                       }));
    }
    self->machines_.start();
    self->tick();
    return made;
}

void Coordinator::serve(ServiceNetwork& network,
                        const std::vector<MakeCoordinatorService>& services)
{
    for (const char* name : {kGuestService, kHandOverService})
        services_.listeners.push_back(network.listen(
            name, env_.strand, std::bind_front(&Coordinator::fromWorker, this, std::ref(network))));
    const CoordinatorPort port{env_,
                               network,
                               view_,
                               keeper_,
                               *options_.member,
                               clients_,
                               [this](const Say& event) { note(event); },
                               [this](const Command& command) { return core_.execute(command); },
                               [this] { return *snapshot(); },
                               [this](const Machine& machine) { drain(machine); },
                               [this](bool lends) { view_.setLends(lends); },
                               std::bind_front(&Coordinator::audit, this),
                               [this]() -> const Roster& { return roster(); },
                               scope_.advance,
                               scope_.lastSeq};
    for (const MakeCoordinatorService& make : services)
        services_.all.push_back(make(port));
}

Coordinator::~Coordinator()
{
    for (const char* door : {kCoordinator, "control", kOutsideDoor})
        env_.network.close(door);
    scope_.loads->remove(jobOf(scope_));
    *scope_.lastSeq = std::max({*scope_.lastSeq, seqs_.snapshot, seqs_.event});
}

void Coordinator::tick()
{
    env_.strand.postAfter(kCoordinatorTick, lifetime_.guard([this] { tick(); }));
    view_.tick(running_.tick(env_.strand.now()), roster(), keeper_.machines(), keeper_.slowdowns());
    for (const Say& event : view_.takeEvents())
        note(event);
    // A leader whose disk is full or hangs can move no partition, not even its own.
    if (core_.isCommitted()
        || (view_.now() - settledAt_ > view_.stretch(kCommitWaitMax) && keeper_.handOver()))
        settledAt_ = view_.now();
    for (const auto& service : services_.all)
        if (view_.isComplete()) service->tick();
    decide();
    const Nanos period =
        std::min(view_.stretch(kTicksPerSnapshot * kCoordinatorTick), kSnapshotPeriodMax);
    if (++ticks_ * kCoordinatorTick < period || !hasStatus()) return;
    ticks_ = 0;
    clients_.publish([this] { return *snapshot(); });
}

void Coordinator::decide()
{
    view_.others = scope_.loads->besides(jobOf(scope_));
    if (scope_.roster != nullptr && core_.draft().balance != view_.others.balance)
        repeat({.body = BalanceCommand{view_.others.balance}});
    if (hasJob(roster(), view_.table()))
        core_.decide(roster().change.step == GenerationStep::kPreparing);
    scope_.loads->publish(jobOf(scope_), sharesOf(view_, core_.draft()));
    commit();
}

bool Coordinator::hasStatus() const
{
    return view_.isComplete()
           && std::ranges::all_of(services_.all, [](const auto& one) { return one->hasStatus(); });
}

void Coordinator::commit(const std::function<void()>& then)
{
    if (failed_) return;
    std::optional<CoordinatorCore::Change> change = core_.takeChange();
    if (!change) return then ? then() : void();
    BlobWritten blob{PartitionTable::kKey, encodePartitionTable(change->table)};
    auto done = [this, then, made = *std::move(change)](const Result<ControlLog::Applied>& stored) {
        failed_ = failed_ || !stored.ok();
        if (failed_) return;
        view_.commit(made.table);
        for (const Say& event : made.events)
            note(event);
        for (const auto& [name, host] : view_.hosts())
            if (host.state == NodeState::kUp) sendTable(host);
        if (then) then();
    };
    options_.member->propose(std::move(blob), 0, lifetime_.guard(std::move(done)));
}

void Coordinator::sendTable(const CoordinatorView::Host& host)
{
    if (awaitsLogEnds(view_, host)) return;
    TableUpdate update = view_.updateFor(host);
    const AgentReport& has = host.report;
    // An agent of an older version reports no log ends.
    const LogEnds& ends = has.losses.logEnds;
    const bool knowsLosses =
        ends.empty() || (ends == update.losses.logEnds && update.losses.requests.empty());
    const bool isCurrent = has.term == update.term && has.version == update.version && knowsLosses;
    if (has.ended || (isCurrent && !has.leaving && update.times.empty())) return;
    update.dismissed = has.leaving && core_.isDrained(host.machine.name);
    env_.network.send(kCoordinator, kAgent + host.machine.name,
                      encodePartitionMessage({std::move(update)}));
}

void Coordinator::fromAgent(const std::string& machine, const SharedBytes& bytes)
{
    Result<PartitionMessage> message = decodePartitionMessage(bytes);
    if (!message.ok()) return refused("machine " + machine + " sent a damaged message");
    if (const auto* relayed = std::get_if<Relayed>(&message->body))
        return clients_.fromWorker(machine, *relayed);
    auto* const report = std::get_if<AgentReport>(&message->body);
    if (report == nullptr || report->generation != view_.table().generation) return;
    // The fence of a change of generation must hold, unless that change is abandoned.
    const Roster& roster = this->roster();
    if (roster.change.step == GenerationStep::kPreparing
        || roster.generation != report->generation) {
        for (WorkerReport& worker : report->workers)
            worker.fencedBy = {};
    }
    if (!view_.heard(machine, std::move(*report))) return;
    sendTable(view_.hosts().at(machine));
    // The outputs pause until the target of a move takes over.
    const auto isHandedOver = [&machine](const PartitionAssignment& row) {
        return row.owner == machine && !row.target.empty() && !row.live;
    };
    if (std::ranges::any_of(view_.table().rows, isHandedOver)) decide();
}

void Coordinator::fromWorker(ServiceNetwork& network, const ServicePeer& from,
                             const SharedBytes& bytes)
{
    const Result<PartitionMessage> message = decodePartitionMessage(bytes);
    if (!message.ok()) return refused("machine " + from.machine + " sent a damaged message");
    if (const auto* ready = std::get_if<HandOver>(&message->body)) core_.heard(from, *ready);
    if (const auto* report = std::get_if<GuestReport>(&message->body)) {
        GuestWishes unmet = core_.heard(from, *report);
        if (!unmet.nodes.empty() || unmet.any || unmet.standby)
            network.send(from, kGuestService, encodePartitionMessage({std::move(unmet)}));
    }
    commit();
}

void Coordinator::fromClient(const std::string& from, const char* door, const SharedBytes& bytes)
{
    const Result<EnvelopeHead> head = peekEnvelope(bytes);
    const bool allowed = head.ok() && maySay(from, door, static_cast<WireType>(head->type));
    Result<Message> message = decode(allowed ? BytesView(bytes) : BytesView());
    if (!message.ok()) return refused("a client sent a message that is not a command");
    if (auto* const reply = std::get_if<LocateReply>(&*message))
        return clients_.fromHistory(std::move(*reply));
    auto* const command = std::get_if<Command>(&*message);
    if (command == nullptr) return;
    Status status = authorize(from, *command);
    if (status.ok()) status = dispatch(from, *command);
    if (!status.ok()) clients_.send(from, replyTo(*command, view_.table().version, status.error()));
}

Status Coordinator::authorize(const std::string& from, Command& command)
{
    const std::optional<PeerKey> peer = provenKey(from);
    command.actor = actorOf(command, peer, roster());
    if (onlyAsks(command)) return {};
    if (peer && peer->role != PeerRole::kOperator) {
        refused(command.actor + " sent a command that requires the operator role");
        return errorOf(ErrorReason::kViewerKey, {command.actor});
    }
    if (command.protocol != kProtocol)
        return Error{Errc::kReadOnly, skewText({.client = command.protocol})};
    const std::string text = auditText(command);
    if (text.empty()) return {};
    audit(text, command.actor);
    return {};
}

Status Coordinator::dispatch(const std::string& from, const Command& command)
{
    if (scope_.divert) {
        FS_TRY(const bool diverted, scope_.divert(from, command));
        if (diverted) return {};
    }
    const CommandBody& body = command.body;
    const bool relayed = command.partition != kNoPartition;
    if (std::holds_alternative<SubscribeCommand>(body)
        || std::holds_alternative<FollowCommand>(body)) {
        FS_TRY_STATUS(clients_.watch(from, command));
        // Subscriptions are repeated, and resume when the worker runs again.
        if (relayed) static_cast<void>(clients_.toWorker(from, command));
        return {};
    }
    const bool asksStatus = std::holds_alternative<StatusCommand>(body);
    if (!view_.isComplete()) {
        if (asksStatus) return {};  // clients ask again
        return errorOf(ErrorReason::kLeaderStarting);
    }
    // ClusterDriver would compare the version with a shard map, but clients see that of the table.
    Command unversioned = command;
    if (command.expectVersion == view_.table().version) unversioned.expectVersion = 0;
    for (const auto& service : services_.all) {
        FS_TRY(const bool taken, service->take(from, command));
        if (taken) return {};
    }
    if (relayed && !std::holds_alternative<StopCommand>(body))
        return clients_.toWorker(from, command);
    if (asksStatus) {
        clients_.send(from, *snapshot());
        return {};
    }
    if (std::holds_alternative<HistoryCommand>(body) && options_.onHistory) {
        clients_.toHistory(from, command);
        return {};
    }
    if (machines_.take(from, unversioned)) return {};
    FS_TRY(const std::string text, core_.execute(command));
    commit([this, from, command, text] {
        clients_.send(from, replyTo(command, view_.table().version, text));
    });
    return {};
}

void Coordinator::perform(Effects effects)
{
    for (Effect& effect : effects.take()) {
        if (const auto* event = std::get_if<Say>(&effect)) note(*event);
        if (const auto* drill = std::get_if<NoteDrill>(&effect)) {
            drills_ = {drill->drill};
            drills_.front().wallMs = env_.strand.wallNow();
        }
        auto* const send = std::get_if<Send>(&effect);
        if (send == nullptr) continue;
        if (auto* const reply = std::get_if<CommandReply>(&send->message))
            reply->version = view_.table().version;
        clients_.send(send->to, send->message);
    }
}

bool Coordinator::drain(const Machine& machine)
{
    view_.removing(machine.name);
    return core_.isDrained(machine.name);
}

void Coordinator::note(const Say& event)
{
    record({env_.strand.wallNow(),
            event.severity,
            kindOf(event.code),
            event.text,
            {},
            {},
            {},
            {},
            event.code});
}

void Coordinator::audit(const std::string& text, const std::string& actor)
{
    const HistoryEvent event{env_.strand.wallNow(),
                             EventSeverity::kInfo,
                             EventKind::kCommand,
                             text,
                             {},
                             {},
                             actor,
                             {},
                             EventCode::kCommandReceived};
    audit_.record(text, actor, event.wallMs);
    record(event);
}

void Coordinator::record(const HistoryEvent& event)
{
    if (options_.onHistory) options_.onHistory(event);
    const std::string text =
        printable(event.text.substr(0, kEventBytesMax)
                  + (event.actor.empty() ? "" : ", requested by " + event.actor));
    events_.push({++seqs_.event, event.wallMs, event.severity, event.kind, text, event.code});
    for (const auto& service : services_.all)
        service->noted(seqs_.event, event);
    const bool info = event.severity == EventSeverity::kInfo;
    logEvent(options_.log, info ? LogLevel::kInfo : LogLevel::kWarning, event.kind, text);
}

void Coordinator::refused(const std::string& text)
{
    ++refusals_.count;
    if (env_.strand.now() < refusals_.nextEvent) return;
    refusals_.nextEvent = env_.strand.now() + kRefusalEventEvery;
    note({EventSeverity::kWarning, EventCode::kMessageRefused, text});
}

std::optional<ClusterSnapshot> Coordinator::snapshot()
{
    if (!hasStatus()) return std::nullopt;
    ClusterSnapshot all = view_.snapshot();
    all.seq = ++seqs_.snapshot;
    all.wallMs = env_.strand.wallNow();
    all.uptimeSeconds = toSeconds(env_.strand.now() - began_);
    all.dataDirectory = nameOfScope(scope_, roster());
    all.protocol = kProtocol;
    all.servesHistory = options_.onHistory != nullptr;
    all.refusedMessages += refusals_.count;
    all.events = events_.copy();
    all.drills = drills_;
    all.machines = keeper_.machines();
    all.raft = options_.member->view();
    all.raft.terms = machines_.terms();
    // Clients see the table's version where an engine shows that of its shard map.
    all.raft.commit = all.raft.applied = view_.table().version;
    for (const auto& [name, host] : view_.hosts()) {
        for (RaftMemberSnapshot& member : all.raft.members)
            if (host.machine.is(MachineRole::kControl) && member.id == host.machine.member.value)
                member.match = std::min(host.report.version, all.raft.commit);
    }
    for (const auto& service : services_.all)
        service->complete(all);
    return all;
}

}  // namespace foreshard
