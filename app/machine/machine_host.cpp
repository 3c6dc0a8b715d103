#include "app/machine/machine_host.h"

#include "app/host/predictor_model.h"
#include "app/host/program_paths.h"
#include "app/machine/elastic_machine.h"
#include "app/machine/take_over.h"
#include "engine/cluster/membership/format_policy.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/sink_binding.h"
#include "engine/job/directory/source_binding.h"
#include "engine/common/env/real/crash_handler.h"
#include "engine/common/env/real/lock_probe.h"
#include "engine/common/env/real/private_file.h"
#include "engine/connectors/format/source_kinds.h"

#include <future>
#include <thread>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr Nanos kControlReady = 150ms;
constexpr Nanos kSayAgain = 10s;
constexpr std::size_t kRefusalsKept = 256;
constexpr Nanos kLastWords = 100ms;
constexpr Nanos kAuditTakes = 600ms;  // the history is written four times a second
constexpr Nanos kHandOverMax = 2s;
constexpr Nanos kLockedPause = 500ms;
constexpr Nanos kRefusedPause = 3s;
constexpr Nanos kEndMax = 25s;
constexpr char kNoLeader[] =
    "machine: no leader: most control machines are unreachable, the next edge is waiting for "
    "JetStream, or this machine was removed: run `foreshard cluster status` on another machine";
constexpr char kGivesWay[] =
    "machine: no leader yet: waiting up to 30 s for the previous leader, which may have records "
    "that JetStream has lost";

// Their disks may have the only checkpoints that are left, and a late node loses its shards.
void awaitNodes(Env& control, const RosterKeeper& keeper, const std::function<bool()>& stopAsked)
{
    bool all = false;
    const auto look = [&]() -> Status {
        all = allNodesHeard(keeper.roster(), keeper.machines());
        return {};
    };
    waitUntil(OutageWatch::kLateComers,
              [&] { return (EngineHost::runOn(control, look).ok() && all) || stopAsked(); });
}

Status bindEdgeDirectory(Disk& disk, const EngineHostOptions& engine, const Roster& roster)
{
    const std::string& data = engine.control.dataDirectory;
    FS_TRY_STATUS(inheritJob(disk, {data}, roster));
    FS_TRY_STATUS(bindSource(disk, data, engine.edge.schema, engine.adoptSource));
    FS_TRY_STATUS(bindSink(disk, sinkSettingsOf(engine),
                           roster.runStream != 0 ? roster.runStream : roster.cluster));
    const std::string secret = DataDirectory(data).sinkSecret();
    if (engine.sink.kind == SinkUri::Kind::kZmq && !disk.readWhole(secret).ok())
        FS_TRY_STATUS(writePrivate(secret, roster.sinkSecret));
    return {};
}

// The previous leader may still be exiting. A failed start would cost this machine's shards.
void awaitSinkFiles(const EngineHostOptions& engine)
{
    for (const SinkUri& sink : sinkSettingsOf(engine).sinks) {
        if (sink.kind != SinkUri::Kind::kFile) continue;
        waitUntil(kHandOverMax, [&sink] {
            const auto holder = lockHolder(sink.target + ".lock");
            return !holder.ok() || !*holder;
        });
    }
}

// With --ack local the boxes may hold what was acknowledged and is nowhere else.
Status finishCopy(EngineHost& engine, const Roster& roster, const std::atomic<bool>& leads)
{
    if (!roster.localAck || roster.replica.empty()) return {};
    engine.stop();
    // Control gives a stop up that gets no further; the edge goes on copying all the same.
    const auto copied = [&engine] {
        if (engine.state() != EngineState::kFailed) return engine.state() == EngineState::kDone;
        if (!engine.snapshot().source.problem.empty()) return false;
        std::this_thread::sleep_for(kHandOverMax);
        return engine.snapshot().source.problem.empty();
    };
    if (waitUntil(kEndMax, [&] { return !leads || copied(); }) && leads) return {};
    return Error{Errc::kUnavailable,
                 "machine: the replica lacks acknowledged records: they are lost if another edge "
                 "becomes the leader: start this machine before JetStream recovers"};
}

// False: no leader answers.
bool drainNode(Strand& strand, MachineDoor& door, const MachineOptions& options)
{
    const auto drained = std::make_shared<std::promise<bool>>();
    std::future<bool> outcome = drained->get_future();
    strand.post([&door, drained] { door.drain([drained](bool led) { drained->set_value(led); }); });
    if (outcome.wait_for(options.drainTimeout) == std::future_status::ready) return outcome.get();
    options.log(LogLevel::kWarning,
                "machine: --drain-timeout is over: other nodes restore the remaining shards");
    return true;
}

}  // namespace

Result<MachineHost*> MachineHost::start(MachineOptions options)
{
    auto* const host = new MachineHost(std::move(options));  // lives as long as the process
    FS_TRY_STATUS(host->open());
    return host;
}

Status MachineHost::open()
{
    const MachineFolder& folder = options_.folder;
    const DataDirectory data = folder.path;
    FS_TRY(now_, folder.read());
    const Machine& self = now_.self;
    FS_TRY_STATUS(checkListen(options_, self));
    disk_->keepPrivate(folder.path);
    FS_TRY(lock_, disk_->lock(data.lock()).during("use data directory " + folder.path));
    FS_TRY_STATUS(stampDataFormat(*disk_, data, now_.roster.dataFormat));
    LeaderAdmin::stayDownAfterDrill(folder);
    disk_->startThreads();
    CrashHandler::install({});
    const auto refusedKey = [this](const KeyRefusal& refusal) {
        follower_.reportRefusal(doorStrand_, refusal, std::bind_front(&MachineHost::refused, this));
    };
    wires_ = std::make_shared<ZmqNetwork>(WireSecurity{folder.keys().path, false, refusedKey});
    if (self.is(MachineRole::kControl))
        FS_TRY_STATUS(bindClusterRepository(*disk_, folder, now_.roster));
    if (self.is(MachineRole::kNode)) {
        FS_TRY(node_, MachineNode::open(
                          *disk_, random_,
                          {self.node, folder.nodeData(), now_.roster.cluster, options_.log}));
    }
    if (self.is(MachineRole::kEdge)) edge_ = std::make_unique<Edge>();
    if (self.is(MachineRole::kControl)) member_ = std::make_unique<Member>();
    FS_TRY_STATUS(openDoor());
    FS_TRY_STATUS(listenAsMachine(*wires_, options_, self));
    if (edge_) FS_TRY_STATUS(openEdge());
    if (member_) FS_TRY_STATUS(openMember());
    FS_TRY_STATUS(takeNews());
    if (self.is(MachineRole::kPredictor)) openPredictor();
    options_.log(LogLevel::kInfo, {LogTopic::kMachine, "machine: " + self.name + " has roles "
                                                           + rolesText(self.roles)});
    return {};
}

Status MachineHost::openDoor()
{
    MachineDoor::Heard heard;
    heard.roster = [this](const Roster& roster) { follower_.offer(roster); };
    heard.beginNode = [this](NodeLife life, const NodeJob& job) {
        node_->begin(door_->nodeDoor(), {life, job});
    };
    heard.pulse = [this] { return node_ ? node_->pulse() : NodePulse{}; };
    const auto keeper = [this](std::function<void(RosterKeeper&)> work) {
        if (!member_) return;
        member_->strand.post([this, work = std::move(work)] {
            if (member_->keeper) work(*member_->keeper);
        });
    };
    heard.asked = [keeper](const std::string& from, const std::string& key, RosterAsked asked) {
        keeper([from, key, asked = std::move(asked)](auto& one) { one.ask(from, key, asked); });
    };
    heard.machines = [keeper](std::vector<MachineSnapshot> machines) {
        keeper([machines = std::move(machines)](auto& one) { one.saw(machines); });
    };
    heard.refused = [this](const std::string& text) { refused(text); };
    heard.alone = [this] {
        options_.log(LogLevel::kWarning, kNoLeader);
        if (options_.elastic && !stopping_) CrashHandler::startAnew();  // joins again
    };
    heard.led = [this] {
        if (edge_) edge_->outage.leaderHeard(doorStrand_.now());
        if (options_.metrics != nullptr) options_.metrics->leaderHeard();
    };
    MachineDoor::Options options{now_.self, now_.roster, programVersion(), options_.protocol};
    if (node_) options.marks = node_->marks();
    doorEnv_.emplace(Env{doorStrand_, *disk_, *wires_, random_});
    door_ = std::make_unique<MachineDoor>(*doorEnv_, std::move(options), std::move(heard));
    return EngineHost::runOn(*doorEnv_, [this] { return door_->start(); });
}

Result<EngineHostOptions> MachineHost::engineOptions(const Roster& roster) const
{
    FS_TRY(RunWords words, options_.readSettings(roster.settings));
    return clusterEngineOptions(std::move(words), roster, options_.folder.path);
}

// Before the boxes get their first frame, which would be of no stream otherwise.
Status MachineHost::openEdge()
{
    const Roster& roster = now_.roster;
    const std::string& data = options_.folder.path;
    FS_TRY(const EngineHostOptions engine, engineOptions(roster));
    FS_TRY_STATUS(bindEdgeDirectory(*disk_, engine, roster));
    if (const auto source = sourceOfKind(engine.edge.schema, SourceKind::kPushed)) {
        const std::string& endpoint =
            options_.producers.empty() ? source->path : options_.producers;
        FS_TRY_STATUS(wires_->listen(endpoint, kProducersDoor, producerBounds()));
    }
    if (roster.replica.empty()) return {};
    FS_TRY(edge_->replica, ReplicaKeeper::follow(*disk_, {roster.replica, roster.cluster, data,
                                                          engine.edge.boxes, options_.log}));
    return {};
}

Status MachineHost::openMember()
{
    member_->env.emplace(Env{member_->strand, *disk_, *door_, random_});
    return EngineHost::runOn(*member_->env, [this]() -> Status {
        FS_TRY_STATUS(member_->open(
            *member_->env, options_, now_, [this](bool leads) { onLead(leads); },
            [this](const Error& error) { follower_.fail(error); }));
        RosterKeeper::Options keeper{now_.self, now_.roster};
        keeper.raft = member_->raft ? &member_->raft->raft() : nullptr;
        keeper.resign = [this] { stopping_ ? member_->etcd->resign() : member_->etcd->giveWay(); };
        keeper.committed = [this](const Roster& roster) {
            if (edge_ && roster.dataFormat >= kColumnFormat) edge_->writesColumns = true;
            doorStrand_.post([this, roster] { door_->adopt(roster); });
        };
        keeper.answer = [this](const std::string& to, const RosterAnswered& answered) {
            doorStrand_.post([this, to, answered] { door_->answer(to, answered); });
        };
        keeper.audit = [this](const std::string& text) { audit(text); };
        keeper.refused = [this](const std::string& text) { refused(text); };
        member_->keeper =
            std::make_unique<RosterKeeper>(member_->strand, *member_->log, std::move(keeper));
        member_->keeper->lead(member_->leads);
        return {};
    });
}

void MachineHost::openPredictor()
{
    predictor_ = std::make_unique<Predictor>();
    Predictor& one = *predictor_;
    one.strand.post([this, &one] {
        PredictorService::Options service;
        service.log = options_.log;
        service.advice = capacityAdvice(*disk_, one.advisor, {}, {});
        one.service = std::make_unique<PredictorService>(
            Env{one.strand, *disk_, *door_, random_},
            predictorModel(
                {*disk_, one.model, one.learner, findModel(), predictorModulePaths(), {}}),
            service);
        static_cast<void>(one.service->start());  // without it, measured load decides
    });
}

Status MachineHost::takeNews() { return follower_.follow(options_.folder, *wires_, now_); }

Result<bool> MachineHost::step()
{
    FS_TRY_STATUS(takeNews());
    if (isRemoved(options_.folder, now_)) {
        awaitAudit();
        return false;
    }
    if (!edge_) return true;
    EngineHost* const engine = edge_->engine;
    if (engine == nullptr) {
        if (member_->leads) FS_TRY_STATUS(lead());
        return true;
    }
    const Status outcome = engine->outcome();
    FS_TRY_STATUS(outcome);
    edge_->seats->setCanDrain(engine->state() == EngineState::kRunning);
    if (now_.roster.version > edge_->roster.version && !isSameEngine(edge_->roster, now_.roster)) {
        options_.log(
            LogLevel::kInfo,
            {LogTopic::kMachine, "machine: the predictor or the settings changed: restarting"});
        if (const Status copied = finishCopy(*engine, edge_->roster, member_->leads); !copied.ok())
            options_.log(LogLevel::kError, copied.error().message);
        std::this_thread::sleep_for(kLastWords);  // who has asked for it gets the answer
        awaitAudit();
        CrashHandler::startAnew();
    }
    return true;
}

void MachineHost::onLead(bool leads)
{
    member_->leads = leads;
    member_->audit.reset();
    if (member_->keeper) member_->keeper->lead(leads);
    if (leads || !edge_ || !edge_->began || stopping_) return;
    options_.log(LogLevel::kWarning, "machine: no longer the leader: restarting");
    awaitAudit();
    CrashHandler::startAnew();
}

bool MachineHost::givesWay()
{
    if (!edge_->replica || countOf(member_->keeper->roster(), MachineRole::kEdge) == 1
        || edge_->replica->ledLast(now_.self.member == MemberId{0}))
        return false;
    const OutageWatch::Step step = edge_->outage.next(doorStrand_.now());
    if (step == OutageWatch::Step::kBeginToWait) options_.log(LogLevel::kWarning, kGivesWay);
    if (step == OutageWatch::Step::kHandOn) member_->keeper->handOver();
    return step != OutageWatch::Step::kLead;
}

Status MachineHost::lead()
{
    Term term = 0;
    FS_TRY_STATUS(EngineHost::runOn(*member_->env, [&]() -> Status {
        if (!member_->keeper->isReady()) return {};
        // etcd elects whoever stands, also one that has been removed and is about to learn that.
        if (machineWithKey(member_->keeper->roster(), now_.self.key) == nullptr) return {};
        if (givesWay()) return {};
        term = member_->log->term();
        edge_->roster = member_->keeper->roster();
        edge_->known.neverShared = edge_->roster.nextMember <= 1;
        for (const CheckpointInfo& info : member_->log->state().checkpoints.all())
            edge_->known.checkpointed = std::max(edge_->known.checkpointed, info.offset);
        edge_->began = true;
        return {};
    }));
    if (term == 0) return {};
    options_.log(LogLevel::kInfo,
                 {LogTopic::kMachine, "machine: leader in term " + std::to_string(term)});
    const Status started = startEngine(term);
    if (started.ok() || options_.stopAsked()) return {};
    const Errc code = started.error().code;
    if (code != Errc::kInvalid && code != Errc::kBusy) return started;
    // It may be so for every edge: settings that can be taken back only while one leads, or a lock
    // that the leader before has not given up yet. If each ended, no majority would be left.
    options_.log(LogLevel::kError,
                 "machine: the engine failed to start: " + started.error().message);
    const Nanos pause = code == Errc::kBusy ? kLockedPause : kRefusedPause;
    if (waitUntil(pause, options_.stopAsked)) return started;
    CrashHandler::startAnew();
}

Status MachineHost::startEngine(Term term)
{
    FS_TRY(EngineHostOptions options, engineOptions(edge_->roster));
    if (edge_->replica) {
        Status news;  // machines join while JetStream is away, too
        const auto goOn = [&] { return (news = takeNews()).ok() && !options_.stopAsked(); };
        const auto replica = edge_->replica->takeOver(term, goOn, edge_->known);
        FS_TRY_STATUS(news);
        FS_TRY(options.edge.replica, replica);
        if (edge_->replica->foundLoss())
            awaitNodes(*member_->env, *member_->keeper, options_.stopAsked);
    }
    edge_->seats =
        std::make_unique<NodeSeats>(kMachinesMax, [this](DrillKind kind, const StandStill& still) {
            EngineHost* const engine = edge_->engine;
            if (kind == DrillKind::kDelayBox && engine != nullptr) engine->holdBack(still);
            if (kind != DrillKind::kFreezeNode) return;
            doorStrand_.post([this, still] {
                edge_->seats->freeze(*still.node, doorStrand_.now() + still.span);
            });
        });
    FS_TRY(const RunWords words, options_.readSettings(edge_->roster.settings));
    FS_TRY(const ProvisionerSpec provisioner, parseProvisioner(words.provisioner));
    const MachinePool::Leader leader{options_.folder, now_.self, member_->strand, *member_->keeper,
                                     *edge_->seats};
    edge_->pool = std::make_unique<MachinePool>(leader, provisioner, options.control);
    options.control.provider = edge_->pool.get();
    edge_->admin.emplace(options_.folder, now_.self, *member_->keeper, stopping_);
    options.control.machineAdmin = &*edge_->admin;
    options.edge.mayWriteColumns = [this] { return edge_->writesColumns.load(); };
    options.edge.opened = [this](const BoxEnds& ends) {
        edge_->boxEnds = ends;
        return Status{};
    };
    options.control.onCommand = [this](const Command& command, WallMillis now) {
        member_->auditLog().record(command, now);
    };
    options.control.log = options_.log;
    options.control.member = member_->log;
    options.control.machines = [this] { return member_->keeper->machines(); };
    options.machine = {
        disk_, wires_, door_.get(), &member_->strand, edge_->seats.get(), edge_->roster.cluster};
    awaitSinkFiles(options);
    FS_TRY(std::unique_ptr<EngineHost> engine, EngineHost::start(std::move(options)));
    edge_->engine = engine.release();  // lives as long as the process
    letNodesIn(term, *edge_->engine);
    member_->strand.post([this] { tellAudit(); });
    if (options_.metrics != nullptr)
        edge_->monitor = EngineMonitor::start(*edge_->engine, options_.metrics);
    return {};
}

void MachineHost::letNodesIn(Term term, EngineHost& engine)
{
    MachineDoor::Lead lead{term, engine.nodeJob(), edge_->seats.get(), &engine.partsNetwork()};
    lead.job.repository = edge_->roster.checkpoints;
    lead.job.boxEnds = edge_->boxEnds;
    auto ended = lead.nodeEnded = [&engine](NodeId node) {
        engine.withControl([node](ControlDriver& control) { control.nodeGone(node); });
    };
    lead.trouble = [&engine](const std::string& text) {
        engine.note(EventSeverity::kError, EventCode::kDiskProblem, text);
    };
    lead.countTries = [this, &engine](NodeId node, std::vector<OperatorMark> marks, auto done) {
        engine.withControl([this, node, marks, done](ControlDriver& control) mutable {
            keepMarksOf(node, member_->log->state().assignment, marks);
            if (control.countTries(marks).ok()) done();
        });
    };
    doorStrand_.post([this, lead = std::move(lead)] { door_->lead(lead); });
    // The silence of a machine that went with the last leader need not be waited for once more.
    member_->strand.postAfter(kControlReady, [this, ended = std::move(ended)] {
        std::ranges::for_each(
            nodesSilentFor(kNodeSilence, edge_->roster, member_->keeper->machines()), ended);
    });
}

Status MachineHost::stop()
{
    stopping_ = true;
    CrashHandler::stopRestarting();
    awaitAudit();
    EngineHost* const engine = edge_ ? edge_->engine.load() : nullptr;
    if (engine != nullptr) FS_TRY_STATUS(finishCopy(*engine, edge_->roster, member_->leads));
    const bool led = engine == nullptr && node_ && drainNode(doorStrand_, *door_, options_);
    bool handed = false;
    if (member_) {
        FS_TRY_STATUS(EngineHost::runOn(*member_->env, [&]() -> Status {
            handed = member_->keeper->handOver();
            return {};
        }));
    }
    if (engine != nullptr && !handed) {
        engine->stop();
        waitUntil(kEndMax, [&] { return engine->waitUntilOver(0ms) || !member_->leads; });
    }
    if (member_ && member_->etcd && !handed) {
        FS_TRY_STATUS(EngineHost::runOn(*member_->env, [this]() -> Status {
            member_->etcd->resign();
            return {};
        }));
    }
    if (handed) waitUntil(kHandOverMax, [this] { return !member_->leads; });
    if (engine == nullptr) doorStrand_.post([this] { door_->sayFarewell(); });
    std::this_thread::sleep_for(kLastWords);
    if (led && options_.elastic) leaveElastic(options_.folder, now_, options_.log);
    return engine != nullptr && !handed ? engine->outcome() : Status{};
}

// On control's strand.
void MachineHost::audit(const std::string& text)
{
    const WallMillis now = member_->strand.wallNow();
    member_->auditLog().record(text, {}, now);
    member_->untold.emplace_back(now, text);
    tellAudit();
}

void MachineHost::tellAudit()
{
    EngineHost* const engine = edge_->engine;
    if (engine == nullptr || member_->untold.empty()) return;
    engine->withControl([lines = std::exchange(member_->untold, {})](ControlDriver& control) {
        for (const auto& [wallMs, text] : lines)
            control.note(EventSeverity::kInfo, EventCode::kCommandReceived, text, wallMs);
    });
    edge_->auditWritten = std::chrono::steady_clock::now() + kAuditTakes;
}

// What starts the engine again is what an audit is asked about.
void MachineHost::awaitAudit() const
{
    if (edge_) std::this_thread::sleep_until(edge_->auditWritten.load());
}

void MachineHost::refused(const std::string& text)
{
    bool news = false;
    {
        const std::lock_guard lock(mutex_);
        const Instant now = doorStrand_.now();
        std::erase_if(refusedAt_, [now](const auto& one) { return now - one.second > kSayAgain; });
        news = refusedAt_.size() < kRefusalsKept && refusedAt_.emplace(text, now).second;
    }
    EngineHost* const engine = edge_ ? edge_->engine.load() : nullptr;
    if (engine == nullptr) {
        if (news) options_.log(LogLevel::kWarning, "refused: " + text);
        return;
    }
    engine->withControl(
        [said = news ? text : std::string()](ControlDriver& control) { control.turnedAway(said); });
}

}  // namespace foreshard
