#include "engine/dataflow/node/node_driver.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/base/mutant.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/env/repository.h"
#include "engine/common/model/addresses.h"
#include "engine/dataflow/node/parked_shards.h"
#include "engine/query/state/state_spill.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_frame.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/senders.h"
#include "engine/common/base/report_rest.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kTick = 10ms;
// Frames need no tick. A node that only applies them wakes less often.
constexpr Nanos kCalmTick = 100ms;
constexpr Nanos kCalmAfter = 1s;
constexpr std::uint32_t kCalmIntervalMs = 2000;
// A report costs by its shards: with many of them it comes less often, but for news.
constexpr Nanos kReportEvery = 50ms;
constexpr std::size_t kShardsAReport = 16;
constexpr Nanos kReportEveryMax = 500ms;
constexpr Nanos kReportAShard = 200us;  // with thousands: a tenth of it also between two news
constexpr std::size_t kTickedAtOnce = 512;
// What one tick may spend on beginning checkpoints: frames wait behind it.
constexpr Nanos kCheckpointsATick = 1ms;
// Of the time that an idle node uses, the most that counts as the cost of its next frame. Otherwise
// the first record after a pause would seem a hundred times as expensive as it is.
constexpr Nanos kIdleCostMax = 50us;
constexpr Nanos kCostsEvery = 1s;
constexpr std::size_t kAppliedAtOnce = 8;

// A restored shard is still catching up while its frames are older than this.
constexpr WallMillis kReplayedAfterMs = 250;

bool needsQuickTicks(const NodeShardReport& shard)
{
    return shard.intervalMs < kCalmIntervalMs || shard.state != ShardState::kLive
           || shard.outputsFull || shard.unborn;
}

}  // namespace

NodeDriver::NodeDriver(Env& env, NodeOptions options)
    : env_(env),
      options_(std::move(options)),
      address_(nodeAddress(options_.node)),
      clock_(env.strand),
      begin_{env.strand.now(), env.strand.used()}
{
}

NodeDriver::~NodeDriver() { env_.network.close(address_); }

Status NodeDriver::start()
{
    FS_TRY(store_, CheckpointStore::open(env_, options_.dataDirectory, options_.node));
    if (options_.spill) store_->useStateFiles(options_.spill);
    context_.emplace(NodeContext{
        env_,
        options_.node,
        options_.incarnation,
        options_.dataDirectory,
        options_.operatorSpec,
        *options_.job,
        options_.windowBytes,
        options_.watch,
        *store_,
        latency_,
        outputLatency_,
        clock_,
        applying_.costs,
        *applying_.applier,
        [this](const char* to, const Message& message) { say(to, message); },
        [this](const Error& error) { fail(error); },
        [this](std::function<void()> piece, Instant deadline) {
            packing_.queue.push(std::move(piece), deadline);
            packIfDue();
        },
        options_.outputs,
        options_.piecesOfBytes,
        NodeKin{[this](const auto& child, const auto& first, const Pieces& state) {
                    beginBirth(child, first, state);
                },
                [this](const Tenure& ends) {
                    const auto it = shards_.find(ends.shard);
                    return it == shards_.end() ? nullptr : it->second->lastState(ends.epoch);
                }}});
    FS_TRY_STATUS(env_.network.open(address_, env_.strand,
                                    [this](const std::string& from, SharedBytes message) {
                                        onMessage(from, std::move(message));
                                    }));
    sendReport(env_.strand.now());
    tick();
    return {};
}

void NodeDriver::say(const char* to, const Message& message)
{
    if (std::holds_alternative<Recovered>(message)) ticks_.report = {};  // with the next tick
    if (!std::holds_alternative<Applied>(message)) {
        SharedBytes bytes = encode(message);
        if (BytesView(to) == "sink") applying_.recent.addOutputs(bytes);
        return env_.network.send(address_, to, std::move(bytes));
    }
    // Each would wake the edge. Those of the frames that came together go together.
    applied_.push_back(encode(message));
    if (applied_.size() >= kAppliedAtOnce || !inbox_.hasPromptSuccessor()) sayApplied();
}

void NodeDriver::sayApplied()
{
    for (Bytes& message : applied_)
        env_.network.send(address_, "edge", std::move(message));
    applied_.clear();
}

void NodeDriver::onMessage(const std::string& from, SharedBytes message)
{
    netBytes_ += message.size();
    const Result<EnvelopeHead> head = peekEnvelope(message);
    if (!head.ok()) return;  // damaged or foreign: a sender repeats what is not answered
    const auto type = static_cast<WireType>(head->type);
    if (!maySay(from, address_, type)) return;
    // Checkpoints continue long after the last frame, and need no quick ticks.
    if (type != WireType::kCheckpointAnswer && type != WireType::kSetInterval) {
        ticks_.timer.noteWork();
        const Instant now = env_.strand.now();
        if (options_.slowsWhenIdle && !isFrameType(head->type) && type != WireType::kOutputTaken
            && now - std::exchange(ticks_.busy, now) > kCalmAfter)
            ticks_.timer.schedule(kTick);
    }
    if (isFrameType(head->type)) {
        inbox_.push(std::move(message));
        if (inbox_.size() == 1) env_.strand.post(lifetime_.guard([this] { applyNextFrame(); }));
        return;
    }
    const Result<Message> decoded = decode(message);
    if (!decoded.ok()) return;
    const auto with = [this](const Tenure& tenure, auto&& act) {
        if (ShardRunner* runner = runnerOf(tenure)) act(*runner);
    };
    const auto withAny = [&](const Tenure& tenure, auto&& act) {
        const auto loads = loading_.find(tenure.shard);
        if (loads == loading_.end()) return with(tenure, act);
        if (loads->second.runner->epoch() == tenure.epoch) act(*loads->second.runner);
    };
    std::visit(
        Overloaded{
            [&](const Assign& assign) { onAssign(assign); },
            [&](const Subscribed& m) { with(m, [&](auto& r) { r.onSubscribed(m); }); },
            [&](const CheckpointAnswer& m) { onAnswer(m); },
            [&](const SetInterval& m) { withAny(m, [&](auto& r) { r.onInterval(m.intervalMs); }); },
            [&](const CheckpointNow& m) {
                withAny(m, [&](auto& r) { r.onCheckpointNow(m.reason); });
                // The end of the run waits for this node's next report.
                if (m.reason == CheckpointReason::kClose) ticks_.report = {};
            },
            [&](const Quarantined& m) { with(m, [&](auto& r) { r.onQuarantined(m); }); },
            [&](const OutputTaken& m) { with(m, [&](auto& r) { r.onTaken(m); }); },
            [&](const Command& m) { onCommand(m); },
            [&](const Revoke& m) {
                const auto it = shards_.find(m.shard);
                if (it != shards_.end() && it->second->epoch() <= m.epoch) shards_.erase(it);
                const auto loads = loading_.find(m.shard);
                if (loads != loading_.end() && loads->second.runner->epoch() <= m.epoch)
                    loading_.erase(loads);
            },
            [](const auto&) {},  // messages that no node is sent
        },
        *decoded);
}

void NodeDriver::onAnswer(const CheckpointAnswer& answer)
{
    for (const ShardId id : withSeams_) {
        const auto it = shards_.find(id);
        if (it != shards_.end() && it->second->onBirthAnswer(answer)) return;
    }
    if (ShardRunner* runner = runnerOf(answer)) runner->onAnswer(answer);
}

void NodeDriver::onCommand(const Command& command)
{
    if (!std::holds_alternative<TailCommand>(command.body)) return;
    LocateReply answer;
    answer.id = command.id;
    answer.reply.tail = applying_.recent.tail();
    say("control", answer);
}

void NodeDriver::applyNextFrame()
{
    if (inbox_.empty()) return;  // the leader has changed
    SharedBytes message = inbox_.next(env_.strand.now());
    if (inbox_.servesDeferred()) sayApplied();
    Result<SharedFrame> frame = (options_.sharesEdgeMemory ? openOwnFrame : openFrame)(message);
    if (frame.ok()) {  // a frame that was damaged on its way is sent again by the edge
        if (options_.edgeAhead != nullptr) frame->header.dueAt.nanos -= *options_.edgeAhead;
        const auto it = shards_.find(frame->header.shard);
        const bool wanted = it != shards_.end() && !it->second->fenced() && !it->second->gaveUp();
        const bool replayed = wanted && it->second->assigned().cause == RestoreCause::kRestore
                              && frame->header.wallMs < env_.strand.wallNow() - kReplayedAfterMs;
        const bool isSlow =
            replayed || (wanted && options_.job->isFunctionStage(it->second->assigned().stage));
        const bool applies = wanted && !inbox_.defer(it->first, isSlow);
        if (applies) it->second->onFrame(*frame);
        if (wanted && it->second->gone()) return;
        if (applies && frame->header.records > 0) applying_.recent.addFrame(std::move(message));
    }
    inbox_.pop(env_.strand.now());
    if (inbox_.empty()) sayApplied();
    packIfDue();
    if (!inbox_.empty()) env_.strand.post(lifetime_.guard([this] { applyNextFrame(); }));
}

void NodeDriver::packIfDue()
{
    if (packing_.isPosted || !packing_.queue.isDue(env_.strand.now(), !inbox_.empty())) return;
    packing_.isPosted = true;
    env_.strand.post(lifetime_.guard([this] { packNext(); }));
}

void NodeDriver::packNext()
{
    const Instant began = env_.strand.now();
    // Frames may have arrived since this task was posted.
    if (packing_.queue.isDue(began, !inbox_.empty())) {
        packing_.queue.take()();
        packing_.queue.noteRun(began, env_.strand.now());
    }
    packing_.isPosted = false;
    packIfDue();
}

void NodeDriver::onAssign(const Assign& assign)
{
    const bool forAnother = assign.incarnation != 0 && assign.incarnation != options_.incarnation;
    if (forAnother && !mutant(Mutant::kIgnoreEpoch)) return;
    if (assign.seam.since.value != 0) withSeams_.insert(assign.shard);
    if (const auto loads = loading_.find(assign.shard); loads != loading_.end()) {
        if (loads->second.runner->epoch() > assign.epoch) return;
        // What a follower has loaded is of use to the owner that it becomes.
        if (loads->second.runner->epoch() == assign.epoch || loads->second.runner->follows()) {
            loads->second.again = assign;
            return;
        }
        loading_.erase(loads);
    }
    if (const auto it = shards_.find(assign.shard); it != shards_.end()) {
        if (it->second->epoch() == assign.epoch && !mutant(Mutant::kIgnoreEpoch))
            return it->second->onAssignedAgain(assign);
        if (it->second->epoch() > assign.epoch && !mutant(Mutant::kIgnoreEpoch)) return;
        if (it->second->goOn(assign)) {
            ticks_.report = {};
            return;
        }
        shards_.erase(it);
    }
    if (auto kept = options_.parked != nullptr ? options_.parked->resume(assign) : nullptr) {
        shards_[assign.shard] = std::move(kept);
        ticks_.report = {};
        return;
    }
    crashPoint("restore.before");
    auto runner = std::make_unique<ShardRunner>(*context_, assign);
    if (assign.replaysAncestors) {
        // A follower gets the state from the owner's next checkpoint.
        if (assign.follows || !options_.replayAncestors) return;
        return loadLater(std::move(runner), std::bind_front(options_.replayAncestors,
                                                            std::ref(env_.disk), assign.shard));
    }
    std::uint64_t bytes = 0;
    for (const CheckpointInfo& info : assign.chain)
        bytes += info.bytes + info.spilledBytes;
    auto load = [&disk = env_.disk, data = options_.dataDirectory, &keyed = options_.job->keyed(),
                 chain = assign.chain, outputs = options_.outputs.on || assign.stage > 0,
                 spill = options_.spill] {
        return restoreShard(disk, data, keyed, chain, outputs, spill);
    };
    const Nanos pause = bytes > 0 ? options_.operatorSpec.declaredLoading() : Nanos{0};
    const bool mayWait = bytes > 0 && env_.disk.repository() != nullptr;
    if (bytes > options_.piecesOfBytes || pause.count() > 0 || mayWait)
        return loadLater(std::move(runner), std::move(load), pause);
    begin(std::move(runner), load());
}

void NodeDriver::beginBirth(const ShardAssignment& child, const CheckpointInfo& first,
                            const Pieces& state)
{
    // Its parent came to the seam once more, after a restore.
    const auto has = shards_.find(child.shard);
    const bool there = has != shards_.end() && has->second->epoch() >= child.epoch;
    if (there || loading_.contains(child.shard)) return;
    Assign assign;
    assign.shard = child.shard;
    assign.epoch = child.epoch;
    assign.stage = child.stage;
    assign.chain = {first};
    auto load = [&keyed = options_.job->keyed(), keys = first.keys, state, spill = options_.spill,
                 &disk = env_.disk] {
        RestoredShard restored;
        restored.state = std::make_unique<KeyedState>(keyed);
        if (!spill) restored.state->reserve(keys);
        StateSpill::attach(*restored.state, spill, disk);
        for (const SharedBytes& piece : state)
            if (restored.status.ok()) restored.status = restored.state->load(piece);
        return restored;
    };
    auto runner = std::make_unique<ShardRunner>(*context_, std::move(assign));
    if (sizeOf(state) > options_.piecesOfBytes)
        return loadLater(std::move(runner), std::move(load));
    begin(std::move(runner), load());
}

void NodeDriver::loadLater(std::unique_ptr<ShardRunner> runner, std::function<RestoredShard()> load,
                           Nanos pause)
{
    ticks_.report = {};
    const ShardId shard = runner->shard();
    Loading& loading = loading_[shard] = {std::move(runner)};
    auto back = loading.lifetime.guard(
        [this, shard](RestoredShard& restored) { loaded(shard, std::move(restored)); });
    auto work = [load = std::move(load), back]() mutable -> Disk::Then {
        const auto restored = std::make_shared<RestoredShard>(load());
        return [restored, back]() mutable { back(*restored); };
    };
    // A cluster's stages load on the repository's threads, so that their round trips overlap.
    const bool overlaps = options_.parked != nullptr && !options_.spill
                          && loading.runner->assigned().stage > 0 && !loading.runner->follows();
    auto begin = [this, work, overlaps]() mutable {
        Repository* const repository = overlaps ? env_.disk.repository() : nullptr;
        if (repository == nullptr) return env_.disk.workLater(work, env_.strand);
        repository->workLater([work](Repository&) mutable { return work(); }, env_.strand);
    };
    if (pause.count() == 0) return begin();
    env_.strand.postAfter(pause, loading.lifetime.guard(std::move(begin)));
}

void NodeDriver::loaded(ShardId shard, RestoredShard restored)
{
    Loading loading = std::move(loading_.extract(shard).mapped());
    begin(std::move(loading.runner), std::move(restored));
    if (loading.again && shards_.contains(shard)) onAssign(*loading.again);
}

void NodeDriver::begin(std::unique_ptr<ShardRunner> runner, RestoredShard restored)
{
    if (runner->assigned().replaysAncestors) {
        Assign replayed = runner->assigned();
        replayed.chain = {restored.replayed};
        runner = std::make_unique<ShardRunner>(*context_, std::move(replayed));
    }
    const Assign& assign = runner->assigned();
    const CheckpointId bad = restored.bad;
    Status status = restored.status;
    if (status.ok()) status = runner->restore(std::move(restored));
    // The repository is away. Control sees that the shard is not here, and assigns it again.
    if (!status.ok() && status.error().code == Errc::kUnavailable) return;
    if (!status.ok()) {
        const Error error =
            status.error().during("restore shard " + std::to_string(assign.shard.value));
        const bool damaged = error.code == Errc::kCorrupt || error.code == Errc::kNotFound
                             || error.code == Errc::kGap || error.code == Errc::kUnsupported;
        if (!damaged || bad.value == 0) return fail(error);
        // The runner is thrown away. Control invalidates the damaged checkpoint and assigns the
        // shard again with another chain.
        return context_->send("control",
                              RestoreFailed{assign, options_.node, bad, error.code, error.message});
    }
    crashPoint("restore.after");
    const ShardId shard = assign.shard;
    shards_[shard] = std::move(runner);
    ticks_.report = {};
}

ShardRunner* NodeDriver::runnerOf(const Tenure& tenure)
{
    const auto it = shards_.find(tenure.shard);
    return it != shards_.end() && it->second->epoch() == tenure.epoch ? it->second.get() : nullptr;
}

void NodeDriver::tick()
{
    const Instant now = env_.strand.now();
    const Nanos open = clock_.lap();
    if (options_.beat != nullptr) options_.beat->fetch_add(1, std::memory_order_relaxed);
    if (!tickShards(now)) return;
    sayApplied();  // also when the next frame takes long
    const Nanos every = kReportEvery * (1 + shards_.size() / kShardsAReport);
    const Nanos most =
        std::max(kReportEveryMax, kReportAShard * static_cast<std::int64_t>(shards_.size()));
    const bool due = now - ticks_.report >= std::min(every, most);
    if (due && now - ticks_.sent >= most / 10 - kReportEveryMax / 10) sendReport(now);
    clock_.resume(inbox_.empty() ? std::min(open, kIdleCostMax) : open);
    if (!inbox_.empty() || !loading_.empty()) ticks_.timer.noteWork();
    const bool isCalm = options_.slowsWhenIdle && !options_.spill && loading_.empty()
                        && now - ticks_.busy > kCalmAfter && shards_.size() <= kTickedAtOnce / 4
                        && env_.strand.now() - now < kCheckpointsATick;
    ticks_.timer.schedule(isCalm ? kCalmTick : kTick);
}

bool NodeDriver::tickShards(Instant now)
{
    // Begins with the first shard that the last tick did not get to, or had no time to save.
    const ShardId first = ticks_.next;
    bool timeLeft = true;
    const std::size_t most = std::clamp(shards_.size() / 4, kTickedAtOnce / 4, kTickedAtOnce);
    std::size_t left = std::min(shards_.size(), most);
    for (auto it = shards_.lower_bound(first); left > 0 && !shards_.empty(); --left) {
        if (it == shards_.end()) it = shards_.begin();
        const auto shard = it++;
        const bool had = std::exchange(timeLeft, env_.strand.now() - now < kCheckpointsATick);
        if (had && !timeLeft) ticks_.next = shard->first;
        shard->second->tick(now, timeLeft);
        if (shard->second->gone()) return false;
        if (timeLeft) ticks_.next = it == shards_.end() ? ShardId{} : it->first;
        if (!shard->second->fenced() && !shard->second->gaveUp()) continue;
        shards_.erase(shard);
        ticks_.report = {};
    }
    return true;
}

void NodeDriver::fail(const Error& error)
{
    if (!failure_) failure_ = error;  // the first failure is the cause of the others
}

void NodeDriver::sendReport(Instant now)
{
    ticks_.report = now;
    NodeReport report;
    report.node = options_.node;
    report.incarnation = options_.incarnation;
    report.uptimeNanos = (now - begin_.at).count();
    report.busyNanos = (env_.strand.used() - begin_.used).count();
    report.rssBytes = options_.rssBytes ? options_.rssBytes() : 0;
    report.netBytes = netBytes_;
    report.latencyBuckets = latency_.counts();
    if (options_.outputs.on) report.outputLatencyBuckets = outputLatency_.counts();
    for (const auto& [id, runner] : shards_) {
        (runner->follows() ? report.followers : report.shards).push_back(runner->report());
        runner->state().addSizesTo(report);
    }
    if (!report.followers.empty() || std::ranges::any_of(report.shards, needsQuickTicks))
        ticks_.busy = now;
    // Control lets the boxes keep what they need next.
    for (const auto& [id, loading] : loading_) {
        if (!loading.runner->follows()) continue;
        report.followers.push_back(loading.runner->report());
        report.followers.back().state = ShardState::kRestoring;
    }
    if (now - ticks_.costs >= kCostsEvery) {
        ticks_.costs = now;
        report.costs = applying_.costs.costs();
        if (options_.readTime) report.time = options_.readTime();
    }
    report.failure = failure_;
    env_.network.send(address_, "control", encode(report));
    // The rest counts as part of sending.
    ticks_.sent = now + restAfterReport(shards_.size(), env_.strand.now() - now);
}

}  // namespace foreshard
