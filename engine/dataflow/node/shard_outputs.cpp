#include "engine/dataflow/node/shard_outputs.h"

namespace foreshard {

ShardOutputs::ShardOutputs(const OutputOptions& options, const CompiledJob& job, NodeId node,
                           const Assign& assign, Send send, LatencyHistogram& latency)
    : send_(std::move(send)), latency_(latency), stage_(assign.stage)
{
    const OutputRoute route = job.routeOf(stage_);
    if (route.to == OutputRoute::To::kEdge) {
        const std::uint64_t bytesMax = 2 * options.pendingBytesMax;
        owed_.reset(new Owed{{}, OutputCore(SinkMode::kImmediate, bytesMax, bytesMax), true});
    } else if (route.to == OutputRoute::To::kSink && options.on) {
        owed_.reset(
            new Owed{{}, OutputCore(options.mode, options.pendingBytesMax, options.windowBytes)});
    } else {
        return;
    }
    OutputBatch& head = owed_->head;
    head.node = node;
    head.stream = options.stream;
    head.shard = assign.shard;
    head.epoch = assign.epoch;
    head.columns = route.columns;
    head.roundStage = route.inRounds ? stage_ : 0;
    owed_->ordered = route.ordered;
}

Status ShardOutputs::restore(BytesView packed, FrameNo n, Instant now)
{
    if (!owed_) return {};
    FS_TRY_STATUS(owed_->core.load(packed));
    checkpointed(n, now);
    return {};
}

void ShardOutputs::applied(FrameNo n, Instant now, Instant dueAt)
{
    if (!owed_) return;
    auto [rows, packed] = owed_->rows.release();
    if (rows == 0) return;
    owed_->core.add(n, rows, std::move(packed));
    if (dueAt.nanos > 0 && !owed_->toEdge) owed_->measured.push_back({n, rows, dueAt});
    sendMore(now);
}

void ShardOutputs::checkpointed(FrameNo n, Instant now)
{
    if (!owed_) return;
    owed_->core.checkpointed(n);
    sendMore(now);
}

bool ShardOutputs::wantsCheckpoint() const
{
    if (!owed_) return false;
    return owed_->draining ? owed_->core.waitsForCheckpoint() : owed_->core.wantsCheckpoint();
}

bool ShardOutputs::drainForBoundary()
{
    if (!owed_ || !owed_->ordered) return true;
    owed_->draining = owed_->core.count() > 0;
    return !owed_->draining;
}

bool ShardOutputs::repeatsApplied(Instant now, bool isBlocked)
{
    if (!owed_ || owed_->head.roundStage == 0 || mute_) return false;
    if ((!isBlocked && owed_->core.count() == 0) || now < owed_->repeatAt) return false;
    owed_->repeatAt = now + OutputCore::kPatienceMin;
    return true;
}

void ShardOutputs::describe(NodeShardReport& report) const
{
    if (!owed_) return;
    report.outputsPending = owed_->core.count();
    report.outputBytes = owed_->core.bytes();
    report.outputsFull = owed_->core.full();
    report.outputFloor = owed_->core.floor();
}

Status ShardOutputs::onTaken(const OutputTaken& taken, Instant now)
{
    if (!owed_) return {};
    if (taken.failure) return *taken.failure;
    if (mute_)
        owed_->core.takenFromOther(taken.n);
    else
        owed_->core.taken(taken.n, now);
    if (!mute_) owed_->core.held(taken.heldN, now);
    measureTaken(now);
    sendMore(now);
    return {};
}

void ShardOutputs::measureTaken(Instant now)
{
    std::deque<Measured>& measured = owed_->measured;
    for (; !measured.empty() && measured.front().n <= owed_->core.floor(); measured.pop_front()) {
        const Measured& taken = measured.front();
        latency_.record((now - taken.dueAt).count() / 1000, taken.rows);
    }
}

void ShardOutputs::sendMore(Instant now)
{
    if (!owed_ || mute_) return;
    while (OutputCore::Pending* next = owed_->core.next(now)) {
        Message message = owed_->head;
        auto& batch = std::get<OutputBatch>(message);
        batch.n = next->n;
        batch.previous = next->previous;
        batch.floor = owed_->core.floor();
        batch.rows = next->rows;
        // The message borrows the bytes.
        batch.packed.swap(next->packed);
        send_(owed_->toEdge ? "edge" : "sink", message);
        batch.packed.swap(next->packed);
    }
}

}  // namespace foreshard
