#pragma once
// What edge, nodes, control, sinks and predictor say to each other, described: describe.h.
#include "engine/common/model/message.h"
#include "engine/common/wire/describe_command.h"
#include "engine/common/wire/describe_output.h"
#include "engine/common/wire/describe_producer.h"
#include "engine/common/wire/describe_snapshot.h"

namespace foreshard {

FS_MESSAGE(Subscribe)
{
    FS_FIELD(node, Node);
    FS_FIELD(incarnation, Incarnation);
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(fromN, FromN);
    FS_FIELD(window, Window);
    FS_FIELD(fence, Fence);
    FS_FIELD(follows, Follows);
}

FS_MESSAGE(Subscribed)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(lastN, LastN);
    FS_DETAIL(appended, Appended);
}

FS_MESSAGE(Applied)
{
    FS_FIELD(node, Node);
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(n, N);
    FS_DETAIL(wakeMs, WakeMs);
    FS_DETAIL(outputN, OutputN);
    FS_DETAIL(sinkN, SinkN);
}

FS_MESSAGE(RouteTable)
{
    FS_FIELD(version, Version);
    FS_FIELD(routing, Routing);
    FS_FIELD(shards, Shards);
    FS_FIELD(base, Base);
    FS_FIELD(removed, Removed);
}

FS_MESSAGE(Truncate)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(n, N);
    FS_FIELD(savedN, SavedN);
    FS_FIELD(fence, Fence);
}

FS_MESSAGE(Retain)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(fence, Fence);
    FS_FIELD(fromN, FromN);
    FS_FIELD(dryRun, DryRun);
}

FS_MESSAGE(Retained)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(fence, Fence);
    FS_FIELD(lastN, LastN);
    FS_FIELD(missingFirst, MissingFirst);
    FS_FIELD(missingLast, MissingLast);
    FS_FAILURE(failure, Failure);
}

FS_DESCRIBE(EdgeShardReport)
{
    FS_DETAIL(tick, Tick);
    FS_DETAIL(recordsIn, RecordsIn);
    FS_FIELD(lastN, LastN);
    FS_FIELD(nextOffset, NextOffset);
    FS_DETAIL(bufferedBytes, BufferedBytes);
    FS_DETAIL(bufferedRecords, BufferedRecords);
    FS_DETAIL(middleSlot, MiddleSlot);
    FS_DETAIL(hottestSlotPpm, HottestSlotPpm);
    FS_DETAIL(hottestKey, HottestKey);
    FS_DETAIL(deletedN, DeletedN);
    FS_DETAIL(hottestSlot, HottestSlot);
}

FS_MESSAGE(EdgeReport)
{
    FS_FIELD(routeVersion, RouteVersion);
    FS_FIELD(tick, Tick);
    FS_FIELD(source, Source);
    FS_DETAIL(boxBytes, BoxBytes);
    FS_DETAIL(diskFreeBytes, DiskFreeBytes);
    FS_FIELD(drained, Drained);
    FS_FAILURE(failure, Failure);
    FS_DETAIL(shards, Shards);
    FS_DETAIL(offer, Offer);
    FS_DETAIL(holdsVersion, HoldsVersion);
    FS_DETAIL(held, Held);
    FS_DETAIL(stages, Stages);
    FS_DETAIL(awaitsInput, AwaitsInput);
}

FS_DESCRIBE(Seam)
{
    FS_FIELD(since, Since);
    FS_DETAIL(slots, Slots);
    FS_FIELD(births, Births);
    FS_FIELD(takesFrom, TakesFrom);
    FS_DETAIL(takesSince, TakesSince);
    FS_FIELD(taken, Taken);
    FS_DETAIL(shared, Shared);
}

FS_MESSAGE(Assign)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(intervalMs, IntervalMs);
    FS_FIELD(chain, Chain);
    FS_FIELD(cause, Cause);
    FS_FIELD(dead, Dead);
    FS_FIELD(suspects, Suspects);
    FS_FIELD(fence, Fence);
    FS_DETAIL(seam, Seam);
    FS_FIELD(follows, Follows);
    FS_FIELD(incarnation, Incarnation);
    FS_DETAIL(stage, Stage);
    FS_DETAIL(replaysAncestors, ReplaysAncestors);
}

FS_MESSAGE(Revoke)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
}

FS_MESSAGE(SetInterval)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(intervalMs, IntervalMs);
}

FS_MESSAGE(CheckpointNow)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(reason, Reason);
}

FS_MESSAGE(CheckpointAnswer)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(id, Id);
    FS_FIELD(outcome, Outcome);
}

FS_MESSAGE(CheckpointDone)
{
    FS_FIELD(node, Node);
    FS_FIELD(info, Info);
}

FS_MESSAGE(Recovered)
{
    FS_FIELD(node, Node);
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(cause, Cause);
    FS_DETAIL(loadMicros, LoadMicros);
    FS_DETAIL(replayMicros, ReplayMicros);
    FS_FIELD(recordsReplayed, RecordsReplayed);
}

FS_MESSAGE(Poisoned)
{
    FS_FIELD(node, Node);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(letter, Letter);
}

FS_MESSAGE(Quarantined)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(offset, Offset);
}

FS_DESCRIBE(NodeShardReport)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(state, State);
    FS_FIELD(applied, Applied);
    FS_DETAIL(appliedOffset, AppliedOffset);
    FS_DETAIL(recordsApplied, RecordsApplied);
    FS_DETAIL(busyNanos, BusyNanos);
    FS_DETAIL(checkpointNanos, CheckpointNanos);
    FS_DETAIL(intervalMs, IntervalMs);
    FS_FIELD(outputsPending, OutputsPending);
    FS_DETAIL(outputBytes, OutputBytes);
    FS_DETAIL(outputsFull, OutputsFull);
    FS_DETAIL(outputFloor, OutputFloor);
    FS_DETAIL(lagMicros, LagMicros);
    FS_DETAIL(unborn, Unborn);
    FS_DETAIL(operators, Operators);
    FS_DETAIL(timers, Timers);
    FS_DETAIL(stage, Stage);
}

FS_DESCRIBE(RecordCost)
{
    FS_DETAIL(recordClass, RecordClass);
    FS_DETAIL(nanos, Nanos);
    FS_DETAIL(records, Records);
}

FS_MESSAGE(RecordCosts) { FS_DETAIL(costs, Costs); }

FS_MESSAGE(NodeReport)
{
    FS_FIELD(node, Node);
    FS_FIELD(incarnation, Incarnation);
    FS_DETAIL(uptimeNanos, UptimeNanos);
    FS_DETAIL(busyNanos, BusyNanos);
    FS_DETAIL(rssBytes, RssBytes);
    FS_DETAIL(netBytes, NetBytes);
    FS_DETAIL(latencyBuckets, LatencyBuckets);
    FS_FIELD(shards, Shards);
    FS_FAILURE(failure, Failure);
    FS_DETAIL(costs, Costs);
    FS_DETAIL(outputLatencyBuckets, OutputLatencyBuckets);
    FS_FIELD(followers, Followers);
    FS_DETAIL(residentBytes, ResidentBytes);
    FS_DETAIL(spilledBytes, SpilledBytes);
    FS_DETAIL(time, Time);
}

FS_MESSAGE(PredictRequest)
{
    FS_FIELD(tick, Tick);
    FS_DETAIL(shards, Shards);
}

FS_MESSAGE(PredictReply)
{
    FS_FIELD(tick, Tick);
    FS_FIELD(model, Model);
    FS_DETAIL(batchMs, BatchMs);
    FS_FIELD(failure, Failure);
    FS_DETAIL(loads, Loads);
}

FS_MESSAGE(RestoreFailed)
{
    FS_FIELD(node, Node);
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(id, Id);
    FS_FIELD(code, Code);
    FS_FIELD(text, Text);
}

FS_MESSAGE(ScrubRequest)
{
    FS_FIELD(id, Id);
    FS_FIELD(chain, Chain);
}

FS_MESSAGE(ScrubReply)
{
    FS_FIELD(id, Id);
    FS_FIELD(bad, Bad);
    FS_FIELD(code, Code);
    FS_FIELD(text, Text);
}

FS_MESSAGE(Stop) {}

}  // namespace foreshard
