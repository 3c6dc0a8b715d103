#pragma once
// Commands and their answers, described: describe.h.
#include "engine/common/model/command.h"
#include "engine/common/wire/describe_capacity.h"
#include "engine/common/wire/describe_diagnosis.h"
#include "engine/common/wire/describe_management.h"
#include "engine/common/wire/describe_model.h"
#include "engine/common/wire/describe_partition.h"

namespace foreshard {

FS_DESCRIBE(MoveCommand)
{
    FS_FIELD(shards, Shards);
    FS_FIELD(to, To);
}

FS_DESCRIBE(SplitCommand)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(to, To);
    FS_DETAIL(slots, Slots);
}

FS_DESCRIBE(IsolateCommand)
{
    FS_FIELD(key, Key);
    FS_FIELD(to, To);
    FS_FIELD(over, Over);
    FS_DETAIL(stage, Stage);
}

FS_DESCRIBE(MergeCommand)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(ends, Ends);
}

FS_DESCRIBE(IntervalCommand)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(intervalMs, IntervalMs);
}

FS_DESCRIBE(StandbyCommand)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(standby, Standby);
}

FS_DESCRIBE(LocateCommand)
{
    FS_FIELD(byKey, ByKey);
    FS_FIELD(offset, Offset);
    FS_DETAIL(key, Key);
    FS_DETAIL(partition, Partition);
    FS_DETAIL(trails, Trails);
    FS_DETAIL(inquiry, Inquiry);
}

FS_DESCRIBE(ResultsCommand)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(isView, IsView);
    FS_DETAIL(byKey, ByKey);
    FS_DETAIL(key, Key);
    FS_DETAIL(where, Where);
    FS_DETAIL(orderBy, OrderBy);
    FS_DETAIL(limit, Limit);
    FS_DETAIL(asOf, AsOf);
    FS_DETAIL(streamTimeMs, StreamTimeMs);
    FS_DETAIL(bytesMax, BytesMax);
    FS_DETAIL(withOpenWindows, WithOpenWindows);
}

FS_DESCRIBE(DrillCommand)
{
    FS_FIELD(kind, Kind);
    FS_FIELD(node, Node);
    FS_DETAIL(fault, Fault);
    FS_DETAIL(worker, Worker);
}

FS_DESCRIBE(DecideCommand)
{
    FS_FIELD(proposal, Proposal);
    FS_FIELD(accept, Accept);
}

FS_DESCRIBE(RestoreCommand)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(checkpoint, Checkpoint);
}

FS_DESCRIBE(CordonCommand)
{
    FS_FIELD(node, Node);
    FS_FIELD(lift, Lift);
}

FS_DESCRIBE(CancelCommand)
{
    FS_FIELD(plan, Plan);
    FS_FIELD(shard, Shard);
}

FS_DESCRIBE(MemberCommand)
{
    FS_FIELD(change, Change);
    FS_FIELD(member, Member);
}

FS_DESCRIBE(HistoryCommand)
{
    FS_FIELD(fromMs, FromMs);
    FS_FIELD(toMs, ToMs);
    FS_FIELD(moments, Moments);
    FS_DETAIL(version, Version);
}

FS_DESCRIBE(BalanceCommand) { FS_FIELD(mode, Mode); }

FS_DESCRIBE(StatusCommand) {}

FS_DESCRIBE(SubscribeCommand) {}

FS_DESCRIBE(TailCommand) {}

FS_DESCRIBE(StopCommand) {}

FS_DESCRIBE(InviteMachineCommand) {}

FS_DESCRIBE(RemoveMachineCommand) { FS_FIELD(name, Name); }

FS_DESCRIBE(RebalanceCommand) {}

FS_DESCRIBE(ClusterPlanCommand)
{
    FS_DETAIL(steps, Steps);
    FS_DETAIL(partitions, Partitions);
}

FS_DESCRIBE(CommandBody)
{
    FS_CHOICE(StatusCommand, Status, one);
    FS_CHOICE(MoveCommand, Move, one);
    FS_CHOICE(IntervalCommand, Interval, one);
    FS_CHOICE(CheckpointCommand, CheckpointShard, one.shard);
    FS_CHOICE(PolicyCommand, Policy, one.policy);
    FS_CHOICE(DrillCommand, Drill, one);
    FS_CHOICE(LocateCommand, Locate, one);
    FS_CHOICE(SubscribeCommand, Subscribe, one);
    FS_CHOICE(StopCommand, Stop, one);
    FS_CHOICE(RestoreCommand, Restore, one);
    FS_CHOICE(SplitCommand, Split, one);
    FS_CHOICE(MergeCommand, Merge, one);
    FS_CHOICE(IsolateCommand, Isolate, one);
    FS_CHOICE(DrainCommand, Drain, one.node);
    FS_CHOICE(UndoCommand, Undo, one.plan);
    FS_CHOICE(CordonCommand, Cordon, one);
    FS_CHOICE(RebalanceCommand, Rebalance, one);
    FS_CHOICE(RescaleCommand, Rescale, one.shards);
    FS_CHOICE(CancelCommand, Cancel, one);
    FS_CHOICE(MemberCommand, Member, one);
    FS_CHOICE(PlanCommand, Plan, one.steps);
    FS_CHOICE(FollowCommand, Follow, one.has);
    FS_CHOICE(BalanceCommand, Balance, one);
    FS_CHOICE(DecideCommand, Decide, one);
    FS_CHOICE(StandbyCommand, Standby, one);
    FS_CHOICE(AutoscaleCommand, Autoscale, one);
    FS_CHOICE(ExpectCommand, Expect, one);
    FS_CHOICE(SeedLoadCommand, SeedLoad, one);
    FS_CHOICE(LoadHistoryCommand, LoadHistory, one);
    FS_CHOICE(HistoryCommand, History, one);
    FS_CHOICE(TransferLeaderCommand, TransferLeader, one.member);
    FS_CHOICE(InviteMachineCommand, InviteMachine, one);
    FS_CHOICE(RemoveMachineCommand, RemoveMachine, one);
    FS_CHOICE(TailCommand, Tail, one);
    FS_CHOICE(SavepointCommand, Savepoint, one);
    FS_CHOICE(MovePartitionCommand, MovePartition, one);
    FS_CHOICE(ResultsCommand, Results, one);
    FS_CHOICE(ClusterPlanCommand, ClusterPlan, one);
    FS_CHOICE(ManageJobCommand, ManageJob, one);
    FS_CHOICE(JobVersionsCommand, JobVersions, one);
    FS_CHOICE(MachineLogCommand, MachineLog, one);
    FS_CHOICE(InvitationCommand, Invitation, one);
    FS_CHOICE(TestAlertCommand, TestAlert, one);
}

FS_MESSAGE(Command)
{
    FS_FIELD(id, Id);
    FS_FIELD(dryRun, DryRun);
    FS_DETAIL(expectVersion, ExpectVersion);
    FS_DETAIL(actor, Actor);
    FS_FIELD(body, Body);
    FS_DETAIL(protocol, Protocol);
    FS_DETAIL(partition, Partition);
    FS_DETAIL(withoutLeader, WithoutLeader);
    FS_DETAIL(job, Job);
}

FS_DESCRIBE(LocateHit)
{
    FS_FIELD(verified, Verified);
    FS_FIELD(shard, Shard);
    FS_FIELD(box, Box);
    FS_DETAIL(file, File);
    FS_DETAIL(position, Position);
    FS_FIELD(n, N);
    FS_DETAIL(firstOffset, FirstOffset);
    FS_DETAIL(lastOffset, LastOffset);
    FS_DETAIL(records, Records);
    FS_DETAIL(checkpoint, Checkpoint);
    FS_DETAIL(line, Line);
    FS_DETAIL(stage, Stage);
    FS_DETAIL(stageName, StageName);
}

FS_DESCRIBE(TailRow)
{
    FS_DETAIL(offset, Offset);
    FS_DETAIL(shard, Shard);
    FS_DETAIL(key, Key);
    FS_DETAIL(text, Text);
    FS_DETAIL(rejected, Rejected);
}

FS_DESCRIBE(Tail)
{
    FS_DETAIL(input, Input);
    FS_DETAIL(output, Output);
}

FS_MESSAGE(CommandReply)
{
    FS_FIELD(id, Id);
    FS_FIELD(ok, Ok);
    FS_DETAIL(code, Code);
    FS_FIELD(message, Message);
    FS_FIELD(version, Version);
    FS_DETAIL(hits, Hits);
    FS_DETAIL(segmentsAsked, SegmentsAsked);
    FS_DETAIL(segmentsMaybe, SegmentsMaybe);
    FS_DETAIL(forecast, Forecast);
    FS_DETAIL(steps, Steps);
    FS_DETAIL(series, Series);
    FS_DETAIL(history, History);
    FS_DETAIL(joinToken, JoinToken);
    FS_DETAIL(tail, Tail);
    FS_DETAIL(results, Results);
    FS_DETAIL(trails, Trails);
    FS_DETAIL(partitions, Partitions);
    FS_DETAIL(plan, Plan);
    FS_DETAIL(job, Job);
    FS_DETAIL(log, Log);
}

FS_MESSAGE(LocateRequest)
{
    FS_FIELD(id, Id);
    FS_FIELD(replyTo, ReplyTo);
    FS_FIELD(what, What);
}

FS_MESSAGE(LocateReply)
{
    FS_FIELD(id, Id);
    FS_FIELD(reply, Reply);
}

}  // namespace foreshard
