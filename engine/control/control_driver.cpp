#include "engine/control/control_driver.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/base/slow_pace.h"
#include "engine/common/model/status/event_logging.h"
#include "engine/control/view/command_reply.h"
#include "engine/control/view/log_access.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/control/cluster_driver.h"
#include "engine/control/pool/node_provider.h"
#include "engine/control/repository_keeper.h"
#include "engine/control/state_file_keeper.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/wire/cluster_codec.h"
#include "engine/common/wire/senders.h"

#include <algorithm>
#include <map>

namespace foreshard {
namespace {

constexpr Nanos kTick = 50ms;
constexpr Nanos kEarlyTick = 4ms;
constexpr std::uint64_t kEarlyTicksMax = 50;
constexpr Nanos kGarbageEvery = 5s;
constexpr Nanos kLookAtFilesEvery = 1s;
// Request ids begin above (index of the log's last entry << 20): a late answer to an earlier
// control matches no request of this one.
constexpr unsigned kRequestBits = 20;

std::vector<NodePulse> pulsesOf(const NodeSupervisor& supervisor, std::uint32_t nodes)
{
    std::vector<NodePulse> pulses;
    for (std::uint32_t i = 0; i < nodes; ++i)
        pulses.push_back(supervisor.pulse(NodeId{i}));
    return pulses;
}

void callProvider(NodeProvider& provider, const CallProvider& call, Instant now)
{
    switch (call.kind) {
        case CallProvider::Kind::kScale:
            return provider.scale(now, call.value);
        case CallProvider::Kind::kDismiss:
            return provider.dismiss(NodeId{call.value});
        case CallProvider::Kind::kRemove:
            return provider.remove(NodeId{call.value});
    }
}

LogLevel levelOf(EventSeverity severity)
{
    return severity == EventSeverity::kInfo      ? LogLevel::kInfo
           : severity == EventSeverity::kWarning ? LogLevel::kWarning
                                                 : LogLevel::kError;
}

Status checkKept(Disk& disk, const DataDirectory& data, const std::vector<CheckpointInfo>& chain)
{
    const auto nothing = [](const CheckpointData&) { return Status{}; };
    for (const CheckpointInfo& info : chain) {
        FS_TRY_STATUS(CheckpointStore::readKept(disk, data, info, nothing));
        FS_TRY_STATUS(StateFileChecker().check(disk, data, info));
    }
    return {};
}

Status filesThere(const LogWriter& log, Disk& disk, const ControlOptions& options)
{
    FS_TRY_STATUS(log.filesThere());
    if (options.keptFiles.empty()) return {};
    FS_TRY(const std::vector<std::string> names, disk.list(options.dataDirectory));
    for (const std::string& file : options.keptFiles) {
        if (std::binary_search(names.begin(), names.end(), file)) continue;
        return Error{Errc::kCorrupt,
                     options.dataDirectory + "/" + file
                         + " is missing: it was deleted or moved while the engine was running",
                     ErrorReason::kFileLost}
            .withAdvice("restore it from a backup, then restart");
    }
    return {};
}

// False for what an idle engine also sends. Updates `frames` from a report of the edge.
bool showsWork(const Message& message, std::uint64_t& frames)
{
    if (const auto* report = std::get_if<EdgeReport>(&message)) {
        const std::uint64_t before = std::exchange(frames, 0);
        for (const EdgeShardReport& shard : report->shards)
            frames += shard.lastN;
        return frames != before;
    }
    return !std::holds_alternative<NodeReport>(message)
           && !std::holds_alternative<PredictReply>(message)
           && !std::holds_alternative<SinkStatus>(message)
           && !std::holds_alternative<ScrubReply>(message)
           && !std::holds_alternative<Retained>(message);
}

Bytes logReply(const std::string& client, const Command& command, const ControlOptions& options)
{
    if (const Status allowed = checkMayReadLogs(client); !allowed.ok())
        return encode(refused({}, command, allowed.error()));
    CommandReply reply = accepted({}, command, {});
    reply.log = options.readLog(std::get<MachineLogCommand>(command.body));
    return encode(reply);
}

// The network outlives the sender of alerts.
void sendTestAlert(Network& network, const std::string& client, const Command& command,
                   const ControlOptions& options)
{
    const auto reply = [&network, client, command](const Result<std::string>& outcome) {
        network.send("control", client, encode(replyWith(command, outcome)));
    };
    command.dryRun ? reply(std::string(kTestAlertDryRun)) : options.testAlert(reply);
}

}  // namespace

ControlDriver::ControlDriver(Env& env, NodeSupervisor& supervisor, ControlOptions options)
    : env_(env),
      supervisor_(supervisor),
      options_(std::move(options)),
      reserve_(env, DataDirectory(options_.dataDirectory).reserve(), options_.reserveBytes),
      history_(options_.onHistory),
      running_(kTick),
      began_(env.strand.now()),
      // Garbage is collected at once: a process that dies again and again must not pile it up.
      looked_{began_ - kGarbageEvery, {}, {}, {}}
{
    options_.wallNow = [this] { return env_.strand.wallNow(); };
}

ControlDriver::~ControlDriver()
{
    if (options_.past && core_) {
        HistoryRings past = core_->snapshots().past(began_);
        past.balance = core_->balancer().mode();
        options_.past->leave(std::move(past));
    }
    // Only its own: where another control still sits, this one never began to listen.
    for (const std::string& door : doors_)
        env_.network.close(door);
}

Status ControlDriver::start()
{
    FS_TRY_STATUS(open());
    reserve_.start();
    FS_TRY_STATUS(countTries(options_.marks));
    if (options_.marksTaken) options_.marksTaken();
    FS_TRY_STATUS(listen());
    Effects effects;
    core_->begin(began_, effects);
    perform(std::move(effects));
    if (options_.member != nullptr) {
        cluster_ = std::make_unique<ClusterDriver>(
            env_.strand, options_, [this](Effects more) { perform(std::move(more)); });
        cluster_->start();
    }
    FS_TRY_STATUS(reinstateRepaired());
    tick();
    return {};
}

Status ControlDriver::open()
{
    FS_TRY(log_, LogWriter::open(env_, options_));
    log_->log().watch(lifetime_.guard([this](const ControlEntry& entry) {
        if (const auto* change = std::get_if<AssignmentEntry>(&entry.change))
            history_.assignment(*change);
    }));
    log_->setDone([this](const Ticket& ticket, const ControlCore::Outcome& outcome) {
        Effects effects;
        core_->appended(env_.strand.now(), ticket, outcome, effects);
        perform(std::move(effects));
    });
    const std::uint64_t firstId = (log_->log().state().index << kRequestBits) + 1;
    core_ = std::make_unique<ControlCore>(options_, supervisor_, log_->state(), firstId);
    if (options_.goesOn) {
        auto past = options_.past ? options_.past->take() : std::nullopt;
        if (past && past->balance) core_->balancer().set(*past->balance);
        const std::vector<DrillSnapshot> over =
            core_->snapshots().goOn(began_, env_.strand.wallNow(), std::move(past));
        for (const DrillSnapshot& drill : over)
            note(EventSeverity::kInfo, EventCode::kDrillFinished, describe(drill));
        core_->balancer().goOn(core_->snapshots().lastProposal());
    }
    gate_ = std::make_unique<MessageGate>(options_, supervisor_, core_->view());
    looked_.stateFiles = std::make_unique<StateFileKeeper>(
        env_, options_.dataDirectory, options_.spill, log_->state().state, [this](const Error& e) {
            note(EventSeverity::kWarning, EventCode::kCleanupFailed, e.message);
        });
    if (Repository* const repository = env_.disk.repository()) {
        looked_.keeper = std::make_unique<RepositoryKeeper>(
            env_.strand, *repository, log_->state().state,
            [this](const Say& e) { note(e.severity, e.code, e.text); });
    }
    return {};
}

Status ControlDriver::countTries(const std::vector<OperatorMark>& marks)
{
    SuspectStore& suspects = log_->suspects();
    FS_TRY(const std::vector<Suspect> tried, suspects.note(marks, core_->view().letters));
    // Records that a checkpoint contains were applied in the end: they are no suspects.
    for (const CheckpointInfo& info : core_->view().checkpoints.all())
        FS_TRY_STATUS(suspects.saved(info.shard, info.n));
    for (const Suspect& suspect : tried) {
        note(EventSeverity::kWarning, EventCode::kOperatorCrashed,
             describe(suspect.place) + ": " + suspect.reason + ", attempt "
                 + std::to_string(suspect.tries) + " of " + std::to_string(kOperatorTriesMax));
    }
    return {};
}

Status ControlDriver::listen()
{
    for (const char* door : {"control", kOutsideDoor}) {
        FS_TRY_STATUS(env_.network.open(door, env_.strand,
                                        [this, door](const std::string& from, const Bytes& bytes) {
                                            take(from, door, bytes);
                                        }));
        doors_.emplace_back(door);
    }
    return {};
}

// A checkpoint whose files were put back from a copy counts again, with all it is built on.
Status ControlDriver::reinstateRepaired()
{
    for (const auto& [id, owner] : core_->view().assignment.shards) {
        const bool needed = hasLostState(core_->view().state, owner);
        // Where control goes on, so does the shard, on what counts now: its next checkpoint may not
        // be behind the newest.
        if (options_.goesOn && !needed) continue;
        for (const std::vector<CheckpointInfo>& chain : core_->repairable(id)) {
            const Status state = checkKept(env_.disk, options_.dataDirectory, chain);
            const bool away = !state.ok() && state.error().code == Errc::kUnavailable;
            // Without it the shard cannot go on, and a read that failed says nothing of the file.
            if (!state.ok() && (state.error().code == Errc::kIo || away) && needed)
                return state.error().during("check whether " + nameOf(chain.back())
                                            + " is repaired");
            if (away) break;
            if (!state.ok()) continue;
            Effects effects;
            core_->repaired(chain, effects);
            perform(std::move(effects));
            break;
        }
    }
    return {};
}

void ControlDriver::stop()
{
    if (!core_) return;
    Effects effects;
    ticks_.timer.noteWork();
    core_->stop(effects);
    perform(std::move(effects));
}

void ControlDriver::nodeGone(NodeId node)
{
    Effects effects;
    ticks_.timer.noteWork();
    core_->nodeGone(env_.strand.now(), node, effects);
    perform(std::move(effects));
}

void ControlDriver::turnedAway(const std::string& text)
{
    if (gate_) gate_->turnedAway();
    if (!text.empty()) note(EventSeverity::kWarning, EventCode::kKeyRefused, text);
}

void ControlDriver::take(const std::string& from, const std::string& to, const Bytes& bytes)
{
    const Instant now = env_.strand.now();
    const auto inputDone = [this] {
        const EdgeReport& edge = core_->view().edge.report();
        return options_.untilEnd && edge.source.end && edge.drained;
    };
    const bool wasDone = inputDone();
    Effects effects;
    if (const auto message = gate_->admit(now, from, to, bytes, effects)) {
        if (const auto* command = std::get_if<Command>(&*message)) {
            const WallMillis wall = env_.strand.wallNow();
            history_.command(*command, wall);
            if (options_.onCommand) options_.onCommand(*command, wall);
            if (options_.readLog && std::holds_alternative<MachineLogCommand>(command->body))
                return env_.network.send("control", from, logReply(from, *command, options_));
            if (options_.testAlert && std::holds_alternative<TestAlertCommand>(command->body))
                return sendTestAlert(env_.network, from, *command, options_);
            if (cluster_ && state_ == EngineState::kRunning && cluster_->take(from, *command))
                return;
        }
        if (showsWork(*message, ticks_.frames)) ticks_.timer.noteWork();
        core_->message(now, from, *message, effects);
        // Even before the first shard map is committed: that append may wait for the space.
        if (const auto* report = std::get_if<EdgeReport>(&*message)) updateReserve(*report);
    }
    perform(std::move(effects));
    // The ending begins now, not with the next regular tick.
    if (state_ == EngineState::kRunning && !wasDone && inputDone()) tick();
}

void ControlDriver::updateReserve(const EdgeReport& report)
{
    const bool news = report.tick == core_->view().edge.report().tick && !report.failure;
    if (!news || !reserve_.update(report.diskFreeBytes)) return;
    note(EventSeverity::kWarning, EventCode::kReserveReleased,
         "the disk is full: the reserve was released so that checkpoints can finish");
}

void ControlDriver::tick()
{
    const Instant now = env_.strand.now();
    const Nanos ran = running_.tick(now);
    if (state_ != EngineState::kFailed && state_ != EngineState::kDone) {
        Effects effects;
        core_->tick(now, ran, pulsesOf(supervisor_, nodeSeats(options_)), effects);
        perform(std::move(effects));
        watchFiles(now);
        endIfSettled();
    }
    // At the end each step waits for the one before: usually they take milliseconds.
    const bool early = core_->end() == EndCore::Step::kDrains && ticks_.early < kEarlyTicksMax;
    if (early) ++ticks_.early;
    // Snapshots at 10 Hz, every second tick.
    const std::uint64_t every = 2 * slowPace(core_->view().assignment.shards.size());
    if (!early && ++ticks_.usual % every == 0) {
        core_->snapshots().sample(now);
        publish(now);
    }
    if (state_ != EngineState::kRunning || shown_.last) ticks_.timer.noteWork();
    ticks_.timer.schedule(early ? kEarlyTick : kTick);
}

void ControlDriver::perform(Effects effects)
{
    for (Effect& effect : effects.take())
        effects_.push_back(std::move(effect));
    if (performing_) return;  // an outcome came at once: what follows from it waits for its turn
    performing_ = true;
    while (!effects_.empty()) {
        Effect effect = std::move(effects_.front());
        effects_.pop_front();
        performOne(std::move(effect));
    }
    performing_ = false;
}

void ControlDriver::performOne(Effect effect)
{
    const WallMillis wall = env_.strand.wallNow();
    SnapshotBuilder& shown = core_->snapshots();
    const auto append = [this](auto& change) { log_->append(std::move(change)); };
    const auto warn = [this](const Status& status) {
        if (!status.ok())
            note(EventSeverity::kWarning, EventCode::kDiskProblem, status.error().message);
    };
    std::visit(
        Overloaded{
            [&](Send& e) {
                env_.network.send("control", e.to, encode(e.message));
                if (e.passed) crashPoint(*e.passed);
            },
            [&](Say& e) { note(e.severity, e.code, e.text); },
            [&](ProposeAssignment& e) { append(e); },
            [&](ListCheckpoint& e) { append(e); },
            [&](JudgeCheckpoints& e) { append(e); },
            [&](ReinstateCheckpoints& e) { append(e); },
            [&](RaiseFence& e) { append(e); },
            [&](WriteLetter& e) { append(e); },
            [&](WriteBlob& e) { append(e); },
            [&](ChangeSavepoint& e) { append(e); },
            [&](AcquitSuspect& e) { warn(log_->suspects().acquit(e.offset)); },
            // Not vital: the next start sees from the listed checkpoints that they are applied.
            [&](ClearSuspects& e) { warn(log_->suspects().saved(e.shard, e.n)); },
            [&](SendSnapshot& e) { env_.network.send("control", e.to, sealedSnapshot()); },
            [&](BeginStop&) { stop(); },
            [&](SetState& e) { setState(e.state); },
            [&](RestartNode& e) { supervisor_.restart(e.node); },
            [&](const CallProvider& e) { callProvider(*options_.provider, e, env_.strand.now()); },
            [&](const CauseFault& e) { supervisor_.drill(e.kind, e.member, e.still); },
            [&](const ChangeMember& e) { supervisor_.changeMember(e.change); },
            [&](NoteLoads&) {
                history_.decisions(core_->loads().all(), wall);
                history_.gain(core_->loads().intervalGain(), wall);
                history_.predictor(core_->loads().status(env_.strand.now()), wall);
            },
            [&](NoteCheckpoint& e) {
                shown.note(e.info);
                history_.note(e.info);
            },
            [&](NoteMove& e) { history_.move(shown.note(e.move, wall)); },
            [&](NoteRecovery& e) {
                core_->drills().recovered(e.recovery);
                history_.note(shown.note(e.recovery, wall));
            },
            [&](const NoteProposal& e) { shown.note(e.proposal, wall); },
            [&](const NoteDrill& e) { shown.note(e.drill, wall); },
            [&](Fail& e) {
                effects_.clear();
                fail(e.error);
            },
        },
        effect);
}

// The engine ends only while the files that the next start needs are still there.
void ControlDriver::endIfSettled()
{
    if (core_->end() != EndCore::Step::kSettled || state_ == EngineState::kFailed) return;
    if (const Status status = filesThere(*log_, env_.disk, options_); !status.ok())
        return fail(status.error());
    if (!checkpointsThere()) return;
    note(EventSeverity::kInfo, EventCode::kEngineFinished,
         "every record is applied and every shard is checkpointed");
    setState(EngineState::kDone);
}

void ControlDriver::watchFiles(Instant now)
{
    if (!core_->ready() || state_ == EngineState::kFailed) return;
    looked_.stateFiles->tick(core_->checkpoints().listing());
    if (looked_.keeper) {
        looked_.keeper->tick();  // nodes look after their own files then
    } else if (now - looked_.garbage >= kGarbageEvery) {
        looked_.garbage = now;
        if (const Status status = log_->collectGarbage(); !status.ok())
            note(EventSeverity::kWarning, EventCode::kCleanupFailed, status.error().message);
    }
    if (now - looked_.files < kLookAtFilesEvery) return;
    looked_.files = now;
    if (const Status status = filesThere(*log_, env_.disk, options_); !status.ok())
        fail(status.error());
}

bool ControlDriver::checkpointsThere()
{
    // None is listed before the repository has it, and the scrub looks after it there.
    if (looked_.keeper) return true;
    std::map<std::string, std::vector<std::string>> folders;
    const ControlView& view = core_->view();
    for (const auto& [id, owner] : view.assignment.shards) {
        for (const CheckpointInfo& info : view.checkpoints.chain(id)) {
            const std::string path = options_.dataDirectory + "/" + info.file;
            const std::size_t slash = path.rfind('/');
            const std::string folder = path.substr(0, slash);
            if (!folders.contains(folder)) {
                const auto names = env_.disk.list(folder);
                if (!names.ok()) {
                    fail(names.error().during("maintain the checkpoints"));
                    return false;
                }
                folders[folder] = *names;
            }
            const std::vector<std::string>& names = folders[folder];
            if (std::binary_search(names.begin(), names.end(), path.substr(slash + 1))) continue;
            Effects effects;
            core_->lost(id, info.id, path + " is missing: it was deleted or moved: restore it",
                        effects);
            perform(std::move(effects));
            return false;
        }
    }
    return true;
}

ClusterSnapshot ControlDriver::snapshot()
{
    if (!gate_) return {};  // the log could not be opened
    const Instant now = env_.strand.now();
    SnapshotBuilder::Engine engine;
    engine.state = state_;
    engine.failure = ended_.failure;
    const Instant first = core_->snapshots().began();
    engine.uptimeSeconds =
        toSeconds((ended_.at.nanos == 0 ? now : ended_.at) - (first == Instant{} ? began_ : first));
    engine.refusedMessages = gate_->refused();
    engine.firstLife = core_->firstLife();
    engine.balance = core_->balancer().mode();
    ClusterSnapshot built =
        core_->snapshots().build(now, env_.strand.wallNow(), engine, log_->log().view());
    built.capacity = core_->autoscaler().snapshot();
    if (cluster_) built.raft.terms = cluster_->terms();
    built.raft.externalMembers = options_.membersElsewhere;
    if (!options_.machines) return built;
    built.machines = options_.machines();
    // By it a client knows the engine again, whichever machine leads.
    const Result<Roster> roster = decodeRoster(core_->view().state.roster);
    if (roster.ok()) built.dataDirectory = "cluster " + std::to_string(roster->cluster);
    return built;
}

void ControlDriver::publish(Instant now)
{
    const std::vector<CommandCore::Watcher> watchers = core_->watchers(now);
    const auto before = std::exchange(shown_.last, std::nullopt);
    if (watchers.empty()) return;
    shown_.sealed.clear();  // whoever asks from now on gets nothing older than this
    ClusterSnapshot current = snapshot();
    SharedBytes whole;
    SharedBytes change;
    for (const CommandCore::Watcher& watcher : watchers) {
        const bool changes = !watcher.whole && before;
        SharedBytes& message = changes ? change : whole;
        if (message.empty())
            message = changes ? encode(changeOf(*before, current)) : encode(current);
        env_.network.send("control", watcher.name, message);
    }
    shown_.last = std::move(current);
}

// One of many thousand shards takes a while: whoever asks meanwhile, perhaps again, gets the same.
const Bytes& ControlDriver::sealedSnapshot()
{
    const Instant now = env_.strand.now();
    const std::uint32_t pace = gate_ ? slowPace(core_->view().assignment.shards.size()) : 1;
    const Nanos fresh = 2 * kTick * (pace - 1);
    if (shown_.sealed.empty() || now - shown_.at >= fresh) {
        shown_.sealed = encode(snapshot());
        shown_.at = env_.strand.now();
    }
    return shown_.sealed;
}

void ControlDriver::note(EventSeverity severity, EventCode code, const std::string& text,
                         std::optional<WallMillis> wallMs)
{
    const WallMillis now = wallMs.value_or(env_.strand.wallNow());
    if (core_) core_->snapshots().note(Say{severity, code, text}, now);
    const EventKind kind = kindOf(code);
    history_.note(HistoryEvent{now, severity, kind, text, {}, {}, {}, {}, code});
    logEvent(options_.log, levelOf(severity), kind, text);
}

void ControlDriver::setState(EngineState state, const Error* error)
{
    const bool over = state == EngineState::kDone || state == EngineState::kFailed;
    const bool drains = state == EngineState::kDraining && state_ == EngineState::kRunning;
    const bool runs = state == EngineState::kRunning && state_ == EngineState::kStarting;
    if (state_ == state || (!over && !drains && !runs)) return;
    state_ = state;
    if (over) {
        ended_.at = env_.strand.now();
        core_->noteOver();
        publish(ended_.at);
    }
    if (options_.onState) options_.onState(state, error);
}

void ControlDriver::fail(const Error& error)
{
    if (state_ == EngineState::kFailed) return;
    ended_.failure = error.message;
    note(EventSeverity::kError, EventCode::kEngineFailed, error.message);
    setState(EngineState::kFailed, &error);
}

}  // namespace foreshard
