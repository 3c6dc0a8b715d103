#include "engine/dataflow/node/shard_runner.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/base/mutant.h"
#include "engine/query/state/state_spill.h"
#include "engine/common/wire/column_codec.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kRepeat = 100ms;   // between two sayings of what was not answered
constexpr Nanos kQuiet = 100ms;    // without a frame: it is not behind
constexpr Nanos kDiskAgain = 1ms;  // after a checkpoint found the disk busy
constexpr int kWaitingAtOnce = 8;  // frames in one task, so that a tick never waits long
constexpr std::uint64_t kEmptyCheckpointBytesMax = 1024;

FrameNo restoredN(const Assign& assign) { return assign.chain.empty() ? 0 : assign.chain.back().n; }
Epoch slotsSinceOf(const Assign& assign)
{
    return assign.chain.empty() ? Epoch{} : assign.chain.back().slotsSince;
}
CheckpointId newestOf(const Assign& assign)
{
    return assign.chain.empty() ? CheckpointId{} : assign.chain.back().id;
}

bool isAfterFailure(const Assign& assign)
{
    return assign.cause == RestoreCause::kNodeKilled || assign.cause == RestoreCause::kNodeSilent;
}

// A full checkpoint would upload unchanged state, or delay committed outputs and the replay of the
// other shards.
bool continuesChain(const NodeContext& context, const Assign& assign, const KeyedState& state)
{
    if (context.env.disk.repository() != nullptr && state.keys() > 0) return true;
    return (assign.follows || isAfterFailure(assign))
           && assign.chain.front().bytes > context.piecesOfBytes;
}

std::uint32_t intervalMsOf(const ShardCore& core)
{
    return static_cast<std::uint32_t>(
        duration_cast<std::chrono::milliseconds>(core.interval()).count());
}

CheckpointInfo describeCheckpoint(const Assign& assign, const ShardCore& core,
                                  const ShardCore::Due& due)
{
    CheckpointInfo info;
    info.shard = assign.shard;
    info.epoch = assign.epoch;
    info.n = core.appliedN();
    info.kind = due.kind;
    info.base = due.base;
    info.intervalMs = intervalMsOf(core);
    info.reason = due.reason;
    return info;
}

// A restore would fetch each delta of a stateless shard from the repository.
void makeFullIfStateless(CheckpointInfo& next, const KeyedState& state,
                         const CheckpointInfo& previous)
{
    if (state.keys() != 0 || previous.kind != CheckpointKind::kFull || previous.bytes == 0
        || previous.bytes > kEmptyCheckpointBytesMax)
        return;
    next.kind = CheckpointKind::kFull;
    next.base = {};
}

// One of these differs after any change that KeyedState::changedKeys() omits. In a flag-defined
// job, even a frame without records can expire final rows.
std::array<std::uint64_t, 2> changeCounts(const Assign& assign, const ShardCore& core,
                                          const KeyedState& state, std::uint64_t records)
{
    return {assign.stage == 0 ? core.appliedN() : records, state.keys()};
}

std::int64_t nextTimerMs(KeyedState& state)
{
    const TimerQueue::Timer* const next = state.timers().next();
    return next == nullptr ? kNeverMs : next->ms;
}

void sendSubscribe(NodeContext& context, const Assign& assign, FrameNo fromN)
{
    Subscribe subscribe{assign, context.node};
    subscribe.incarnation = context.incarnation;
    subscribe.fromN = fromN;
    subscribe.window = context.windowBytes;
    subscribe.fence = assign.fence;
    subscribe.follows = assign.follows;
    context.send("edge", subscribe);
}

void sendApplied(NodeContext& context, const Tenure& tenure, FrameNo n, KeyedState& state,
                 const ShardOutputs& outputs)
{
    context.send("edge", Applied{tenure, context.node, n, nextTimerMs(state),
                                 outputs.newestForEdge(), outputs.newestInRounds(),
                                 context.job.hasOpenFailures(state, outputs.stage())});
    crashPoint("applied.sent");
}

bool isMergedAway(const Assign& assign)
{
    return assign.seam.takesFrom == kNoShard && assign.seam.takesSince != Epoch{};
}

void spillFinalRows(NodeContext& context, const Assign& assign, KeyedState& state)
{
    constexpr std::size_t kPiecesPerFile = 4;
    if (state.spill() != nullptr) state.spill()->store()->setEnabled(true);
    RowFileWriter& files = context.store.rowFiles();
    state.finalRows().spill(kPiecesPerFile * context.piecesOfBytes, [&files, &assign](Bytes rows) {
        return assign.follows ? files.addAsFollower(assign.shard, std::move(rows))
                              : files.add(std::move(rows));
    });
}

}  // namespace

ShardRunner::ShardRunner(NodeContext& context, Assign assign)
    : context_(context),
      assigned_(std::move(assign)),
      core_(restoredN(assigned_), newestOf(assigned_),
            Nanos{std::chrono::milliseconds(assigned_.intervalMs)}, context.env.strand.now()),
      state_(context),
      guard_(context.operatorSpec, context.watch, assigned_),
      outputs_(context.outputs, context.job, context.node, assigned_, context.send,
               context.outputLatency),
      began_(context.env.strand.now()),
      loaded_(began_)
{
    setSeam();
    outputs_.setMute(assigned_.follows);
}

ShardRunner::~ShardRunner() = default;

void ShardRunner::setSeam()
{
    seam_.emplace(
        ShardSeam::Context{context_.env, context_.dataDirectory, context_.node, context_.store,
                           context_.send, context_.fail, context_.kin, context_.piecesOfBytes},
        assigned_);
}

Status ShardRunner::restore(RestoredShard restored)
{
    state_.reset(std::move(restored.state));
    if (!assigned_.chain.empty()) {
        appliedOffset_ = assigned_.chain.back().offset;
        recordsApplied_ = assigned_.chain.back().recordsApplied;
        FS_TRY_STATUS(outputs_.restore(restored.outputs, assigned_.chain.back().n,
                                       context_.env.strand.now()));
        savedCounts_ = changeCounts(assigned_, core_, *state_, recordsApplied_);
        if (continuesChain(context_, assigned_, *state_)) core_.continueChain(assigned_.chain);
        if (assigned_.replaysAncestors) core_.reshaped();
    }
    loaded_ = context_.env.strand.now();
    subscribeAgain(loaded_);
    return {};
}

void ShardRunner::subscribeAgain(Instant now)
{
    lastSubscribe_ = now;
    sendSubscribe(context_, assigned_, core_.appliedN() + 1);
}

void ShardRunner::tick(Instant now, bool mayCheckpoint)
{
    if (fenced_ || gaveUp() || !state_.maintain()) return;
    if (!subscribed_ && now - lastSubscribe_ >= kRepeat) {
        subscribeAgain(now);
        // BoundaryDrain withholds the answer until it has an Applied, even if the job has no sink.
        if (assigned_.stage > 0 && outputs_.rows() == nullptr && !follows())
            sendApplied(context_, assigned_, core_.appliedN(), *state_, outputs_);
    }
    if (announcing_ && now - lastAnnounce_ >= kRepeat) {
        lastAnnounce_ = now;
        context_.send("control", CheckpointDone{context_.node, announced_});
    }
    if (poisoned_ && now - lastPoisoned_ >= kRepeat) sayPoisoned(now);
    outputs_.tick(now);
    seam_->tick(now);
    if (seam_->reachedBy(core_.appliedN())) passSeam();
    applyWaiting();
    if (gone()) return;
    if (outputs_.repeatsApplied(now, !subscribed_ || isMergedAway(assigned_) || !waiting_.empty()))
        sendApplied(context_, assigned_, core_.appliedN(), *state_, outputs_);
    storeIfConfirmed();
    if (outputs_.wantsCheckpoint()) core_.request(CheckpointReason::kOutputs);
    if (!mayCheckpoint || packed_ || !seam_->mayCheckpoint() || follows()) return;
    const bool isUploaded =
        context_.env.disk.repository() != nullptr && state_->changedKeys() == 0
        && savedCounts_ == changeCounts(assigned_, core_, *state_, recordsApplied_);
    if (const auto due = core_.due(now, isUploaded)) startCheckpoint(now, *due);
}

void ShardRunner::startCheckpoint(Instant now, const ShardCore::Due& due)
{
    CheckpointInfo info = describeCheckpoint(assigned_, core_, due);
    if (context_.env.disk.repository() != nullptr) makeFullIfStateless(info, *state_, announced_);
    info.offset = appliedOffset_;
    info.recordsApplied = recordsApplied_;
    info.wallMs = context_.env.strand.wallNow();
    info.slotsSince = seam_->stateSince();
    packed_ = std::make_unique<CheckpointPack>(context_, state_, std::move(info), outputs_.last());
    savedCounts_ = changeCounts(assigned_, core_, *state_, recordsApplied_);
    core_.started(now, packed_->info().kind, due.isEmpty);
    packSome();
}

void ShardRunner::packSome()
{
    // The shard came to a seam, where all of it had to be packed.
    if (!packed_ || packed_->isComplete() || gone()) return;
    const auto again = lifetime_.guard([this] { packSome(); });
    if (packed_->isBackedUp()) return context_.env.strand.postAfter(kDiskAgain, again);
    if (packed_->packPiece()) storeIfConfirmed();
    if (!packed_) return;
    checkpointNanos_ += context_.clock.lap().count();
    if (packed_->isComplete()) return;
    context_.packLater(again, packed_->delaysOthers() ? Instant{} : core_.packDeadline());
}

void ShardRunner::storeIfConfirmed()
{
    if (!packed_ || !packed_->isComplete()) return;
    const bool mayWait = context_.env.strand.now() < core_.outputDeadline()
                         && !packed_->delaysOthers() && !mutant(Mutant::kOmitUnconfirmedOutputs);
    if (!mayWait || !outputs_.expectsConfirmation(packed_->lastOutputN())) storePacked();
}

void ShardRunner::storePacked()
{
    const std::unique_ptr<CheckpointPack> packed = std::move(packed_);
    if (state_.failed()) return;
    storeStarted_ = context_.env.strand.now();
    const auto back = [this, epoch = packed->info().epoch](const Result<CheckpointInfo>& done) {
        if (done.ok() || done.error().code != Errc::kUnavailable) return stored(done);
        if (epoch != assigned_.epoch) return;
        // The repository has not taken it: a full one follows, after a pause that grows.
        core_.failed();
        core_.rebase(context_.env.strand.now());
    };
    packed->store(assigned_, outputs_.pack(packed->lastOutputN()), lifetime_.guard(back));
    checkpointNanos_ += context_.clock.lap().count();
}

void ShardRunner::stored(const Result<CheckpointInfo>& info)
{
    if (!info.ok()) {
        core_.failed();
        context_.fail(info.error().during("store a checkpoint of shard "
                                          + std::to_string(assigned_.shard.value)));
        return;
    }
    if (info->epoch != assigned_.epoch) return;
    crashPoint("checkpoint.store.after");
    const Instant now = context_.env.strand.now();
    announced_ = *info;
    announced_.storeMicros = (now - storeStarted_).count() / 1000;
    announcing_ = true;
    lastAnnounce_ = now;
    context_.send("control", CheckpointDone{context_.node, announced_});
    crashPoint("checkpoint.announced");
}

void ShardRunner::onAnswer(const CheckpointAnswer& answer)
{
    const Instant now = context_.env.strand.now();
    state_.noteAnswer(answer);
    if (!announcing_) {
        const bool damaged = answer.outcome == CheckpointOutcome::kFullWanted
                             || answer.outcome == CheckpointOutcome::kInvalidated;
        if (damaged) core_.rebase(now);
        // With an id: another one is wanted, and nothing is damaged.
        if (answer.outcome == CheckpointOutcome::kFullWanted && answer.id != CheckpointId{})
            core_.request(CheckpointReason::kReshard);
        return;
    }
    // Ids grow: a late or doubled answer to an earlier checkpoint must not pass for this one's.
    const bool late = answer.id <= std::max(core_.newest(), invalidated_);
    switch (answer.outcome) {
        case CheckpointOutcome::kFenced:
            fenced_ = true;
            return;
        case CheckpointOutcome::kFullWanted:
            // A full one that is announced needs no base, and with an id this is no answer, but
            // asks for another one: that of what is announced is still to come.
            if (announced_.kind == CheckpointKind::kDelta && answer.id == CheckpointId{})
                giveUpAnnounced();
            return core_.rebase(now);
        case CheckpointOutcome::kInvalidated:
            if (late) return;
            invalidated_ = answer.id;
            giveUpAnnounced();
            return core_.rebase(now);
        case CheckpointOutcome::kListed:
            if (!late) listed(answer.id, now);
            return;
    }
}

void ShardRunner::giveUpAnnounced()
{
    announcing_ = false;
    core_.failed();
}

void ShardRunner::listed(CheckpointId id, Instant now)
{
    crashPoint("checkpoint.committed");
    announcing_ = false;
    core_.committed(id, announced_.bytes, announced_.keys, state_->keys());
    state_.noteCommitted(announced_);
    outputs_.checkpointed(announced_.n, now);
}

void ShardRunner::onSubscribed(const Subscribed& subscribed)
{
    subscribed_ = true;
    core_.subscribed(subscribed.lastN);
    seam_->onSubscribed(subscribed);
    if (seam_->reachedBy(core_.appliedN())) passSeam();
    reportRecovery(context_.env.strand.now());
}

void ShardRunner::onTaken(const OutputTaken& taken)
{
    const Status status = outputs_.onTaken(taken, context_.env.strand.now());
    if (!status.ok()) return context_.fail(status.error());
    storeIfConfirmed();
    if (assigned_.stage > 0 && seam_->reachedBy(core_.appliedN())) passSeam();
    applyWaiting();
}

void ShardRunner::onCheckpointNow(CheckpointReason reason)
{
    core_.request(reason);
    if (reason == CheckpointReason::kClose) core_.hurry(context_.env.strand.now());
}

void ShardRunner::onInterval(std::uint32_t intervalMs)
{
    core_.setInterval(std::chrono::milliseconds(intervalMs), context_.env.strand.now());
}

void ShardRunner::onFrame(const SharedFrame& frame)
{
    const ShardCore::Verdict verdict = core_.judge(frame.header.n);
    const bool atSeam =
        verdict == ShardCore::Verdict::kApply && seam_->isBefore(frame.header.epoch) && !passSeam();
    const bool waits =
        outputs_.full() || state_.stalls() || poisoned_ || !waiting_.empty() || atSeam;
    if (!waits || verdict == ShardCore::Verdict::kDuplicate) return applyFrame(frame);
    keepWaiting(frame);
    // Else the shard would be only as fast as its ticks for as long as frames come.
    if (!atSeam) applyWaiting();
}

bool ShardRunner::passSeam()
{
    if (follows()) return false;  // the owner does what is due there
    if (!outputs_.drainForBoundary()) return false;
    while (seam_->takes() && packed_ && !gone())
        if (packed_->isComplete() || packed_->packPiece()) storePacked();
    if (seam_->passEarlier(*state_, assigned_.seam.since)) core_.reshaped();
    CheckpointId bad;
    const Result<bool> passed = seam_->pass(*state_, appliedOffset_, bad);
    if (passed.ok() && *passed) core_.reshaped();
    if (passed.ok()) return *passed;
    const Error error = passed.error().during("take over the state of another shard");
    if (bad.value == 0) {
        context_.fail(error);
    } else {
        // Control invalidates it; that shard makes another one.
        context_.send("control",
                      RestoreFailed{assigned_, context_.node, bad, error.code, error.message});
    }
    return false;
}

void ShardRunner::onAssignedAgain(const Assign& assign)
{
    if (assign.seam.taken.empty() && !seam_->isUnborn()) return;
    seam_->onAssign(assign);
    tick(context_.env.strand.now());
}

bool ShardRunner::goOn(const Assign& assign)
{
    // Nobody else has had the shard between the two epochs.
    const bool reslotted = !follows() && assign.seam.since == assign.epoch
                           && assign.epoch.value == assigned_.epoch.value + 1;
    // A follower's state is that of the frames, whoever owned the shard; but a record that was
    // given up meanwhile may be in it.
    // And frames in front of the newest checkpoint may be gone by now.
    const bool sound = !fenced_ && !gone() && !poisoned_ && guard_.knowsAll(assign.dead)
                       && core_.appliedN() >= restoredN(assign) && !seam_->cuts();
    // Where the shard's slots have changed meanwhile, only its owner has worked on the state.
    const bool ofSlots = follows() && slotsSinceOf(assign) == seam_->stateSince();
    if (!sound || (!reslotted && !ofSlots)) return false;
    assigned_ = assign;
    if (!follows()) context_.store.rowFiles().promote(assign.shard);
    setSeam();
    if (reslotted) seam_->noteClean();
    outputs_.setMute(assign.follows);
    // A checkpoint that is not listed by now is one of the former epoch, and never will be.
    announcing_ = false;
    const bool hasBase = std::ranges::count(assign.chain, core_.newest(), &CheckpointInfo::id) > 0;
    core_.goOn(restoredN(assign), hasBase && !reslotted);
    onInterval(assign.intervalMs);
    outputs_.goOn(assign.epoch);
    const Instant now = context_.env.strand.now();
    outputs_.checkpointed(restoredN(assign), now);
    subscribed_ = false;
    subscribeAgain(now);
    return true;
}

void ShardRunner::keepWaiting(const SharedFrame& frame)
{
    const FrameNo behind = core_.appliedN() + (poisoned_ ? 1 : 0) + waiting_.size();
    if (frame.header.n == behind + 1) waiting_.push_back(frame);
}

void ShardRunner::applyWaiting()
{
    for (int left = kWaitingAtOnce; left > 0 && !waiting_.empty(); --left) {
        if (outputs_.full() || state_.stalls() || poisoned_) return;
        if (seam_->isBefore(waiting_.front().header.epoch) && !passSeam()) return;
        const SharedFrame frame = std::move(waiting_.front());
        waiting_.pop_front();
        applyFrame(frame);
    }
    if ((assigned_.stage > 0 || state_->spill() != nullptr) && !waiting_.empty())
        context_.env.strand.post(lifetime_.guard([this] { applyWaiting(); }));
}

void ShardRunner::applyFrame(const SharedFrame& frame)
{
    const auto verdict = core_.judge(frame.header.n);
    if (verdict == ShardCore::Verdict::kAhead)
        return;  // the edge sends the missing frame and this one again
    if (verdict == ShardCore::Verdict::kApply) {
        if (poisoned_) return;
        crashPoint("frame.apply.before");
        if (seam_->passEarlier(*state_, frame.header.epoch)) core_.reshaped();
        const bool live = core_.state() == ShardState::kLive && !follows();
        if (!applyInTurn(frame)) return;
        // With what it took to receive the frame.
        const Nanos cost = context_.clock.lap();
        busyNanos_ += cost.count();
        context_.costs.end(cost);
        core_.applied(frame.header.n);
        // What is replayed was due before the failure, in another process perhaps.
        const Instant due = live ? frame.header.dueAt : Instant{};
        outputs_.applied(frame.header.n, context_.env.strand.now(), due);
        appliedOffset_ = frame.header.lastOffset + 1;
        const Instant after = context_.env.strand.now();
        lastFrame_ = {frame.header.dueAt, after, frame.header.epoch};
        if (live && after >= frame.header.dueAt) {
            context_.latency.record((after - frame.header.dueAt).count() / 1000,
                                    context_.applier.latencyWeight());
        }
        reportRecovery(after);
        crashPoint("frame.apply.after");
    }
    sendApplied(context_, assigned_, core_.appliedN(), *state_, outputs_);
}

bool ShardRunner::applyInTurn(const SharedFrame& frame)
{
#ifdef FORESHARD_MUTANTS
    if (mutant(Mutant::kSwapFrames) && frame.header.n % 7 == 3) {
        late_ = frame;
        return true;
    }
#endif
    if (!applyRecords(frame)) return false;
    const bool again = mutant(Mutant::kApplyTwice) && frame.header.n == restoredN(assigned_) + 1;
    if (again && !assigned_.chain.empty()) static_cast<void>(applyRecords(frame));
#ifdef FORESHARD_MUTANTS
    if (const auto late = std::exchange(late_, std::nullopt))
        static_cast<void>(applyRecords(*late));
#endif
    return true;
}

bool ShardRunner::applyRecords(const SharedFrame& frame)
{
    while (!tryRecords(frame)) {
        if (state_.failed()) return false;
        state_->takeBack();
        if (guard_.mayTryAgain()) continue;
        poisoned_ = frame;
        sayPoisoned(context_.env.strand.now());
        return false;
    }
    return true;
}

void ShardRunner::sayPoisoned(Instant now)
{
    if (guard_.gone() || follows()) return;
    lastPoisoned_ = now;
    DeadLetter letter = guard_.letter();
    letter.wallMs = context_.env.strand.wallNow();
    context_.send("control", Poisoned{context_.node, assigned_.epoch, std::move(letter)});
}

void ShardRunner::onQuarantined(const Quarantined& quarantined)
{
    guard_.skip(quarantined.offset);
    if (!poisoned_ || guard_.letter().place.offset != quarantined.offset) return;
    const SharedFrame frame = std::move(*poisoned_);
    poisoned_.reset();
    applyFrame(frame);
    applyWaiting();
}

bool ShardRunner::tryRecords(const SharedFrame& frame)
{
    const auto done =
        context_.applier.apply(frame, {*state_, guard_, outputs_.stage(), outputs_.rows()});
    if (!done) return false;
    passTime(frame.header, done->timersLeft);
    if (!state_.maintain()) return false;
    // Columnar frames show that every machine of the cluster can read row files.
    if (isColumnar(frame.records)) spillFinalRows(context_, assigned_, *state_);
    timers_.fired += done->timersFired;
    recordsApplied_ += done->records;
    if (core_.state() == ShardState::kReplaying) replayed_ += done->records;
    if (done->declaredCost.count() > 0)
        context_.env.strand.spend(done->declaredCost, context_.operatorSpec.workBusy);
    return true;
}

void ShardRunner::passTime(const FrameHeader& frame, std::uint32_t timers)
{
    if (frame.timers > 0) timers_.streamTimeMs = frame.eventTimeMs;
    if (timers == 0) return;
    // What closing costs is forecast by itself, and no part of what a record costs.
    const bool closes = nextTimerMs(*state_) <= frame.eventTimeMs;
    const Nanos records = closes ? context_.clock.lap() : Nanos{0};
    timers_.fired += state_->passTime(frame.eventTimeMs, frame.lastOffset, outputs_.rows(), timers);
    state_->beginFrame();  // forgets the keys that are spent
    if (!closes) return;
    timers_.firedNanos += context_.clock.lap().count();
    context_.clock.resume(records);
}

void ShardRunner::reportRecovery(Instant now)
{
    if (!core_.takeCaughtUp() || follows()) return;
    Recovered recovered{assigned_, context_.node, assigned_.cause};
    recovered.loadMicros = (loaded_ - began_).count() / 1000;
    recovered.replayMicros = (now - loaded_).count() / 1000;
    recovered.recordsReplayed = replayed_;
    context_.send("control", recovered);
}

const KeyedState* ShardRunner::lastState(Epoch since) const
{
    const bool complete =
        !follows() && !fenced_ && !poisoned_ && !seam_->cuts() && seam_->stateSince() >= since;
    return complete ? &*state_ : nullptr;
}

NodeShardReport ShardRunner::report() const
{
    NodeShardReport report{assigned_, core_.state()};
    // Nothing takes a follower's outputs: with so many it can only wait to be the owner.
    if (follows() && outputs_.full()) report.state = ShardState::kLive;
    report.applied = core_.appliedN();
    report.appliedOffset = appliedOffset_;
    report.recordsApplied = recordsApplied_;
    report.busyNanos = busyNanos_;
    report.checkpointNanos = checkpointNanos_;
    report.intervalMs = intervalMsOf(core_);
    outputs_.describe(report);
    report.unborn = seam_->isUnborn();
    context_.job.reportFigures(*state_, assigned_.stage, report);
    report.timers = timers_;
    state_->timers().describe(report.timers);
    const bool lately = context_.env.strand.now() - lastFrame_.applied < kQuiet;
    if (lately && lastFrame_.due.nanos > 0)
        report.lagMicros = std::max(Nanos{0}, lastFrame_.applied - lastFrame_.due) / 1us;
    return report;
}

}  // namespace foreshard
