#include "tests/support/scripted_link.h"

#include "engine/common/base/overloaded.h"

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

constexpr std::int64_t kStepMs = 100;
constexpr double kTwoPi = 6.283185307179586;

LoadClass classOf(Ppm predicted)
{
    if (predicted >= 240'000) return LoadClass::kHigh;
    return predicted >= 110'000 ? LoadClass::kMedium : LoadClass::kLow;
}

std::uint32_t intervalOf(LoadClass loadClass)
{
    switch (loadClass) {
        case LoadClass::kHigh:
            return 100;
        case LoadClass::kMedium:
            return 500;
        case LoadClass::kLow:
            return 1000;
    }
    return 1000;
}

template <class T>
void bounded(std::deque<T>& all, std::size_t max)
{
    while (all.size() > max)
        all.pop_front();
}

std::string shardText(ShardId shard) { return "shard " + std::to_string(shard.value); }

std::string nodeText(NodeId node) { return "node " + std::to_string(node.value); }

void addFiles(SourceSnapshot& source)
{
    constexpr auto kReason = RejectReason::kValueNotANumber;
    const std::string newest = "/var/log/shop/orders.csv";
    source.uri = "csv:" + newest;
    const std::uint64_t half = source.bytesIn / 2;
    source.sight = {
        {{newest + ".1", half, half, "at its end"}, {newest, half, half + 2'400'000, "reading"}},
        "bytes",
        {},
        2,
        2'400'000};
    source.rejectsByReason.resize(kRejectReasonCount);
    source.recordsRejected = source.rejectedLines =
        source.rejectsByReason[static_cast<std::size_t>(kReason)] = 14;
    source.firstReject = {212, kReason};
    source.newestReject = {80'417, kReason};
    source.rejectSamples = {
        {211, 212, kReason, newest + ".1", "2015-05-17 10:05:03,C-104,north,N/A"},
        {190'002, 80'417, kReason, newest, "2015-05-17 11:41:52,C-109,south,<b>12</b>"}};
}

// A minute of event time passes in a second; two records in a hundred are late for the first.
void addWindows(ClusterSnapshot& snapshot, std::int64_t nowMs)
{
    const std::int64_t timeMs = snapshot.source.streamTimeMs = 1'431'857'100'000 + 60 * nowMs;
    const std::int64_t lagMs = 6000 + nowMs % 7000 / 1000 * 2000;
    const std::uint64_t records = snapshot.recordsApplied;
    const auto open = static_cast<std::uint64_t>(400 + nowMs % 10'000 / 4);
    snapshot.source.recordsFiltered = records / 7;
    addFiles(snapshot.source);
    snapshot.operators.insert(snapshot.operators.begin(),
                              {{"visits",
                                "window:tumbling?size=10m&lateness=30s",
                                true,
                                30'000,
                                timeMs - lagMs - 30'000,
                                lagMs,
                                {open, records / 40, records / 50, 0, 90 * open + records}},
                               {"once",
                                "dedup?within=1m",
                                true,
                                60'000,
                                timeMs - lagMs - 60'000,
                                lagMs,
                                {open / 3, records / 4, 0, records - records / 4, 9 * records}}});
    for (ShardSnapshot& shard : snapshot.shards)
        shard.closing = shard.predicted / 20;
}

}  // namespace

ScriptedLink::ScriptedLink(Options options) : options_(options), random_(options.seed)
{
    nodeUpAtMs_.assign(options_.nodes, 0);
    incarnations_.assign(options_.nodes, 1);
    const std::uint32_t width = kSlotCount / options_.shards;
    for (std::uint32_t i = 0; i < options_.shards; ++i) {
        Shard shard;
        shard.now.id = {i};
        shard.now.slots = {{i * width, i + 1 == options_.shards ? kSlotCount : (i + 1) * width}};
        shard.now.node = {i % options_.nodes};
        shard.now.box = {i % options_.nodes};
        shard.now.epoch = {1};
        shard.now.state = ShardState::kLive;
        // A few busy shards, the rest quiet.
        shard.base = i % 7 == 3 ? 250 : 50 + static_cast<double>(random_.below(130));
        shard.swing = shard.base * (0.2 + random_.unit() * 0.4);
        shard.periodS = 12 + random_.unit() * 40;
        shard.phase = random_.unit();
        if (i % 3 == 1) {
            shard.now.hottestKey = "C-10" + std::to_string(i % 90 + 10);
            shard.now.hottestShare = 80'000 + 45'000 * static_cast<Ppm>(i % 7);
        }
        shards_.push_back(shard);
    }
    addEntry(AssignmentEntryKind::kBootstrap, nullptr, "start", "first start");
    addEvent(EventSeverity::kInfo, EventKind::kSource, "reading synth:mixed");
}

void ScriptedLink::setState(LinkState state, std::string description)
{
    state_ = state;
    description_ = std::move(description);
    wake();
}

void ScriptedLink::refuseNext(Errc code, std::string message)
{
    refuseNext_ = true;
    refusal_ = {};
    refusal_.ok = false;
    refusal_.code = code;
    refusal_.message = std::move(message);
}

void ScriptedLink::wake()
{
    if (listener_) listener_();
}

void ScriptedLink::advance(std::int64_t ms)
{
    for (std::int64_t done = 0; done < ms; done += kStepMs) {
        step();
        publish();
        wake();
    }
}

void ScriptedLink::step()
{
    nowMs_ += kStepMs;
    recordsPerSecond_ = 0;
    for (auto& shard : shards_)
        stepShard(shard);
    for (std::size_t i = 0; i < nodeUpAtMs_.size(); ++i) {
        if (nodeUpAtMs_[i] == 0 || nowMs_ < nodeUpAtMs_[i]) continue;
        nodeUpAtMs_[i] = 0;
        addEvent(EventSeverity::kInfo, EventKind::kRecovery,
                 nodeText({static_cast<std::uint32_t>(i)}) + " is up again");
    }
    if (nowMs_ % 45'000 == 0)
        addEvent(EventSeverity::kWarning, EventKind::kPredictor,
                 "an answer came late; reactive for one tick");
}

void ScriptedLink::stepShard(Shard& shard)
{
    stepLoad(shard);
    ShardSnapshot& now = shard.now;
    const auto arrived = static_cast<std::uint64_t>(now.actual) * 9 / 10'000 + random_.below(8);
    recordsPerSecond_ += static_cast<double>(arrived) * 10;
    now.recordsIn += arrived;
    now.recordsPerSecond = static_cast<double>(arrived) * 10;
    now.bytesPerSecond = now.recordsPerSecond * 118;
    now.nanosPerRecord = arrived > 0 ? now.actual * 100.0 / static_cast<double>(arrived) : 0;
    now.bufferedRecords += arrived;
    now.bufferedBytes += arrived * 118;
    records_ += arrived;
    shard.sinceCheckpointMs += kStepMs;
    if (shard.restoredAtMs != 0) {
        if (nowMs_ >= shard.restoredAtMs) finishRestore(shard);
    } else {
        now.recordsApplied = now.recordsIn;
        now.applied += 4;
        now.appliedOffset = records_;
        if (shard.sinceCheckpointMs >= now.intervalMs)
            checkpoint(shard, CheckpointReason::kInterval);
    }
    now.recoveryEstimateMs = 24 + static_cast<std::int64_t>(now.bufferedRecords / 12);
}

void ScriptedLink::stepLoad(Shard& shard)
{
    ShardSnapshot& now = shard.now;
    const auto loadAt = [&](double seconds) {
        return shard.base
               + shard.swing * std::sin(kTwoPi * (seconds / shard.periodS + shard.phase));
    };
    const double seconds = static_cast<double>(nowMs_) / 1000;
    const double noise = (random_.unit() - 0.5) * (8 + shard.base * 0.12);
    now.actual = static_cast<Ppm>(1000 * std::max(2.0, loadAt(seconds) + noise));
    now.predicted = static_cast<Ppm>(1000 * std::max(2.0, loadAt(seconds + 0.6)));
    const auto spread = static_cast<Ppm>(8000 + now.predicted / 9);
    now.predictedP10 = std::max(0, now.predicted - spread);
    now.predictedP90 = now.predicted + spread;
    const LoadClass before = now.loadClass;
    now.loadClass = classOf(now.predicted);
    now.intervalMs = shard.overrideMs != 0 ? shard.overrideMs : intervalOf(now.loadClass);
    now.intervalCode = shard.overrideMs != 0 ? IntervalCode::kOverride : IntervalCode::kLoadClass;
    now.intervalReason = shard.overrideMs != 0
                             ? "override: set manually"
                             : std::string(nameOf(now.loadClass)) + ": predicted "
                                   + std::to_string(now.predicted / 10'000) + " % of a node";
    if (before != now.loadClass && nowMs_ > kStepMs) {
        addEvent(EventSeverity::kInfo, EventKind::kCheckpoint,
                 shardText(now.id) + " is " + nameOf(now.loadClass) + " now: interval "
                     + std::to_string(now.intervalMs) + " ms");
    }
}

void ScriptedLink::checkpoint(Shard& shard, CheckpointReason reason)
{
    ShardSnapshot& now = shard.now;
    CheckpointInfo info;
    info.id = {++checkpointCount_};
    info.shard = now.id;
    info.epoch = now.epoch;
    info.n = now.applied;
    info.offset = now.appliedOffset;
    info.kind = shard.checkpoints++ % 12 == 0 ? CheckpointKind::kFull : CheckpointKind::kDelta;
    const bool full = info.kind == CheckpointKind::kFull;
    info.base = full ? CheckpointId{} : now.lastCheckpoint.id;
    info.node = now.node;
    info.file = "checkpoints/node-" + std::to_string(now.node.value) + ".log";
    info.keys = full ? 1800 + random_.below(400) : 20 + random_.below(200);
    info.bytes = info.keys * 41 + 96;
    info.position = checkpointBytes_;
    info.recordsApplied = now.recordsApplied;
    info.wallMs = wallMs();
    info.snapshotMicros = static_cast<std::int64_t>(120 + info.keys * 2);
    info.storeMicros = static_cast<std::int64_t>(3000 + random_.below(9000) + info.keys * 9);
    info.intervalMs = now.intervalMs;
    info.reason = reason;
    checkpointBytes_ += info.bytes;
    now.hasCheckpoint = true;
    now.lastCheckpoint = info;
    if (now.restorable.size() == 6) now.restorable.erase(now.restorable.begin());
    now.restorable.push_back(info.id);
    now.bufferedBytes = 0;
    now.bufferedRecords = 0;
    shard.sinceCheckpointMs = 0;
    checkpoints_.push_back(info);
    bounded(checkpoints_, 512);
}

void ScriptedLink::startRestore(Shard& shard, NodeId to, std::int64_t inMs, RestoreCause cause)
{
    shard.target = to;
    shard.cause = cause;
    shard.restoredAtMs = nowMs_ + inMs;
    shard.now.state = cause == RestoreCause::kMove ? ShardState::kMoving : ShardState::kRestoring;
}

void ScriptedLink::finishRestore(Shard& shard)
{
    ShardSnapshot& now = shard.now;
    RecoverySnapshot recovery;
    recovery.seq = ++recoveryCount_;
    recovery.wallMs = wallMs();
    recovery.shard = now.id;
    recovery.cause = shard.cause;
    recovery.detectMs = shard.cause == RestoreCause::kMove ? 0 : 150;
    recovery.loadMs = 12;
    recovery.replayMs = static_cast<std::int64_t>(4 + now.bufferedRecords / 40);
    recovery.totalMs = recovery.detectMs + recovery.loadMs + recovery.replayMs;
    recovery.recordsReplayed = now.bufferedRecords;
    recoveries_.push_back(recovery);
    bounded(recoveries_, 256);
    const NodeId from = now.node;
    now.node = shard.target;
    now.box = {shard.target.value};
    now.epoch = {now.epoch.value + 1};
    now.state = ShardState::kLive;
    shard.restoredAtMs = 0;
    addEntry(AssignmentEntryKind::kAssign, &shard,
             shard.cause == RestoreCause::kMove ? "operator" : "recovery", nameOf(shard.cause));
    for (auto& move : moves_) {
        if (move.shard != now.id || move.phase == MovePhase::kDone) continue;
        move.phase = MovePhase::kDone;
        move.pauseMs = 38;
        move.committedAt = entries_.back().index;
        ++movesDone_;
    }
    addEvent(EventSeverity::kInfo,
             shard.cause == RestoreCause::kMove ? EventKind::kMove : EventKind::kRecovery,
             shardText(now.id) + ": " + nodeText(from) + " -> " + nodeText(now.node) + ", replayed "
                 + std::to_string(recovery.recordsReplayed) + " records");
}

void ScriptedLink::addEvent(EventSeverity severity, EventKind kind, std::string text)
{
    events_.push_back({++eventCount_, wallMs(), severity, kind, std::move(text)});
    bounded(events_, 256);
}

void ScriptedLink::addEntry(AssignmentEntryKind kind, const Shard* shard, std::string actor,
                            std::string reason)
{
    AssignmentEntry entry;
    entry.index = entries_.empty() ? 1 : entries_.back().index + 1;
    entry.kind = kind;
    entry.policy = policy_;
    entry.nodes = options_.nodes;
    for (const Shard& one : shards_) {
        if (shard != &one && kind != AssignmentEntryKind::kBootstrap) continue;
        entry.shards.push_back({one.now.id,
                                one.now.slots,
                                one.now.node,
                                one.now.box,
                                one.now.epoch,
                                one.overrideMs,
                                {},
                                {},
                                {}});
    }
    entry.plan = {planCount_};
    entry.actor = std::move(actor);
    entry.reason = std::move(reason);
    entry.wallMs = wallMs();
    entries_.push_back(std::move(entry));
    bounded(entries_, 64);
}

// One proposal of each outcome, the last one open, and two drills.
void ScriptedLink::addDecisions(ClusterSnapshot& snapshot)
{
    const WallMillis start = options_.startWallMs;
    ProposalSnapshot made{1,
                          start,
                          ProposalState::kGood,
                          "node 2 is forecast to reach 91 % of capacity",
                          "rebalance",
                          910'000,
                          620'000};
    made.has = 600'000;
    made.without = 930'000;
    made.verdict =
        "the busiest node is at 60 % (predicted: 62 %); without the plan it would be at 93 %";
    ProposalSnapshot open{2,
                          start + 60'000,
                          ProposalState::kOpen,
                          "node 1 is forecast to reach 84 % of capacity",
                          "split 5",
                          840'000,
                          510'000};
    open.steps = {{PlanStepKind::kSplit, ShardId{5}, NodeId{2}}};
    open.state = proposal_;
    snapshot.proposals = {made, open};
    DrillSnapshot killed{1,   start, DrillKind::kKillNode, 1, true, 4, 1000, 212, 2, 9, 180,
                         204, 4210};
    DrillSnapshot frozen{2, start + 30'000, DrillKind::kFreezeNode, 0, true};
    frozen.totalMs = 2337;
    frozen.outcome = "backlog cleared 337 ms after the fault ended";
    snapshot.drills = {killed, frozen};
}

void ScriptedLink::publish()
{
    auto snapshot = std::make_shared<ClusterSnapshot>();
    snapshot->seq = ++seq_;
    snapshot->wallMs = wallMs();
    snapshot->uptimeSeconds = static_cast<double>(nowMs_) / 1000;
    snapshot->state = engine_;
    if (engine_ == EngineState::kFailed)
        snapshot->failure = "write the journal: the disk is full: free some space and restart";
    snapshot->source.end = sourceEnd_;
    snapshot->dataDirectory = "demo";
    snapshot->policy = policy_;
    snapshot->source.uri = "synth:mixed";
    snapshot->source.bytesIn = records_ * 118;
    snapshot->source.recordsIn = records_;
    snapshot->source.nextOffset = records_;
    snapshot->recordsApplied = records_;
    snapshot->recordsPerSecond = sourceEnd_ ? 0 : recordsPerSecond_;
    snapshot->bytesPerSecond = recordsPerSecond_ * 118;
    snapshot->latency = {1600, 3100, 6200, 11'500, 19'000};
    snapshot->latencyOfRun = {1700, 3300, 6900, 12'000, 24'000};
    for (const auto& shard : shards_)
        snapshot->shards.push_back(shard.now);
    snapshot->operators = {{.name = "aggregate",
                            .text = "aggregate",
                            .figures = {.open = records_ / 100, .bytes = records_}}};
    if (options_.windows) addWindows(*snapshot, nowMs_);
    addNodes(*snapshot);
    addRaft(*snapshot);
    snapshot->listsRestorable = true;
    snapshot->checkpointCount = checkpointCount_;
    snapshot->checkpointBytes = checkpointBytes_;
    snapshot->checkpointOverhead = 0.021;
    snapshot->checkpoints.assign(checkpoints_.begin(), checkpoints_.end());
    snapshot->events.assign(events_.begin(), events_.end());
    snapshot->recoveries.assign(recoveries_.begin(), recoveries_.end());
    snapshot->moves.assign(moves_.begin(), moves_.end());
    snapshot->movesDone = movesDone_;
    snapshot->balance = BalanceMode::kPropose;
    addDecisions(*snapshot);
    snapshot->predictor = {"shard_predictor 1",
                           "model",
                           0.81,
                           0.72,
                           "median15 41 %, model 30 %, ewma 12 %",
                           0.91,
                           0.46,
                           seq_,
                           seq_ / 450};
    snapshot->boxBytes = 3'000'000 + records_ * 4;
    snapshot->diskFreeBytes = 48'000'000'000;
    if (edit_) edit_(*snapshot);
    latest_ = std::move(snapshot);
}

void ScriptedLink::addNodes(ClusterSnapshot& snapshot) const
{
    for (std::uint32_t i = 0; i < options_.nodes; ++i) {
        NodeSnapshot node;
        node.id = {i};
        node.state = nodeUpAtMs_[i] != 0 ? NodeState::kDead : NodeState::kUp;
        node.incarnation = incarnations_[i];
        for (const auto& shard : shards_) {
            if (shard.now.node != node.id) continue;
            ++node.shards;
            node.load += shard.now.actual;
            node.predicted += shard.now.predicted;
            node.netBytes += shard.now.recordsIn * 118;
        }
        node.cpu = node.state == NodeState::kDead ? 0 : node.load / 10 * 9 + 12'000;
        node.rssBytes = 42'000'000;
        node.lastHeardMs = node.state == NodeState::kDead ? 900 : 20;
        snapshot.nodes.push_back(node);
    }
}

void ScriptedLink::addRaft(ClusterSnapshot& snapshot) const
{
    snapshot.raft.term = term_;
    snapshot.raft.leader = 0;
    snapshot.raft.commit = entries_.back().index;
    snapshot.raft.applied = entries_.back().index;
    snapshot.raft.members = {{0, RaftRole::kLeader, entries_.back().index, 0}};
    snapshot.raft.recent.assign(entries_.begin(), entries_.end());
}

std::uint64_t ScriptedLink::send(Command command)
{
    if (queueFull_) {
        queueFull_ = false;
        return 0;
    }
    command.id = nextCommand_++;
    if (std::exchange(ignoreNext_, false)) {
        sent_.push_back(std::move(command));
        return sent_.back().id;
    }
    const bool plans = command.dryRun && !std::holds_alternative<TailCommand>(command.body);
    CommandReply reply = refuseNext_ ? refusal_ : plans ? forecast() : answer(command);
    refuseNext_ = false;
    reply.id = command.id;
    reply.version = entries_.back().index;
    replies_.push_back(std::move(reply));
    sent_.push_back(std::move(command));
    wake();
    return sent_.back().id;
}

std::vector<CommandReply> ScriptedLink::takeReplies() { return std::exchange(replies_, {}); }

CommandReply ScriptedLink::forecast()
{
    CommandReply reply;
    reply.message = "dry run: 4 moves, about 280 ms";
    reply.forecast = {4, {}, 12'400'000, 8120, 5, 280};
    reply.forecast.nodes = {{NodeId{0}, 620'000, 450'000, 400'000, 520'000},
                            {NodeId{1}, 310'000, 480'000, 430'000, 560'000}};
    return reply;
}

CommandReply ScriptedLink::answer(const Command& command)
{
    CommandReply reply;
    std::visit(
        Overloaded{[](const auto&) {},  // nothing here changes by it
                   [&](const MoveCommand& move) { reply = answerMove(move); },
                   [&](const IntervalCommand& interval) {
                       auto& shard = shards_.at(interval.shard.value);
                       shard.overrideMs = interval.intervalMs;
                       addEntry(AssignmentEntryKind::kInterval, &shard, "operator", "interval set");
                       reply.message = "interval set";
                   },
                   [&](const CheckpointCommand& asked) {
                       checkpoint(shards_.at(asked.shard.value), CheckpointReason::kCommand);
                       reply.message = "checkpoint asked for";
                   },
                   [&](const PolicyCommand& asked) {
                       policy_ = asked.policy;
                       addEntry(AssignmentEntryKind::kPolicy, nullptr, "operator", "policy set");
                       reply.message = "policy set";
                   },
                   [&](const DecideCommand& decided) {
                       proposal_ = decided.accept ? ProposalState::kMade : ProposalState::kRejected;
                   },
                   [&](const DrillCommand& drill) { reply = answerKill(drill); },
                   [&](const TailCommand&) {
                       reply.tail.input = {{records_, ShardId{0}, "ann", "ann,5"}};
                       reply.tail.output = {{records_, ShardId{0}, "ann", "count=3"}};
                   },
                   [&](const LocateCommand& locate) { reply = answerLocate(locate); }},
        command.body);
    return reply;
}

CommandReply ScriptedLink::answerMove(const MoveCommand& move)
{
    ++planCount_;
    for (const ShardId id : move.shards) {
        auto& shard = shards_.at(id.value);
        moves_.push_back(
            {{planCount_}, id, shard.now.node, move.to, MovePhase::kFollowing, wallMs(), 0, 0});
        startRestore(shard, move.to, options_.moveMs, RestoreCause::kMove);
        addEntry(AssignmentEntryKind::kMoveStarted, &shard, "operator", "to " + nodeText(move.to));
    }
    bounded(moves_, 64);
    CommandReply reply;
    reply.message = "plan " + std::to_string(planCount_) + " committed";
    return reply;
}

CommandReply ScriptedLink::answerKill(const DrillCommand& drill)
{
    nodeUpAtMs_.at(drill.node.value) = nowMs_ + 2000;
    ++incarnations_.at(drill.node.value);
    addEvent(EventSeverity::kWarning, EventKind::kRecovery,
             nodeText(drill.node) + " killed (drill)");
    std::uint32_t next = 0;
    for (auto& shard : shards_) {
        if (shard.now.node != drill.node) continue;
        next = (next + 1) % options_.nodes;
        if (next == drill.node.value) next = (next + 1) % options_.nodes;
        startRestore(shard, {next}, 600, RestoreCause::kNodeKilled);
    }
    CommandReply reply;
    reply.message = nodeText(drill.node) + " killed";
    return reply;
}

CommandReply ScriptedLink::answerLocate(const LocateCommand& locate) const
{
    CommandReply reply;
    reply.segments.asked = 24;
    if (locate.byKey && locate.key.empty()) return reply;
    reply.segments.maybe = 3;
    for (std::uint32_t i = 0; i < 3; ++i) {
        LocateHit hit;
        hit.verified = i != 2;
        hit.shard = {locate.byKey ? 5U : (5 + i) % options_.shards};
        hit.box = {1};
        hit.file = "boxes/box-1/000000000" + std::to_string(i) + ".seg";
        hit.position = 4096ULL * (i + 1);
        hit.n = 40 + i;
        hit.firstOffset = locate.byKey ? 8000 + 700 * i : locate.offset;
        hit.lastOffset = hit.firstOffset + (locate.byKey ? 12 : 0);
        hit.records = hit.verified ? (locate.byKey ? 3 : 1) : 0;
        hit.checkpoint = {hit.verified ? 17ULL + i : 0};
        hit.line = "order," + (locate.byKey ? locate.key : "C-1017") + ",2026-01-01T09:11:0"
                   + std::to_string(i) + "Z,12.50,card";
        reply.hits.push_back(hit);
    }
    reply.message = "3 places";
    return reply;
}

}  // namespace foreshard::ui
