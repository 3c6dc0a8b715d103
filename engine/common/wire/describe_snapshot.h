#pragma once
// The cluster snapshot and its parts, described: describe.h.
#include "engine/common/model/snapshot_change.h"
#include "engine/common/wire/describe_capacity.h"
#include "engine/common/wire/describe_diagnosis.h"
#include "engine/common/wire/describe_management.h"
#include "engine/common/wire/describe_model.h"
#include "engine/common/wire/describe_partition.h"
#include "engine/common/wire/describe_raft_status.h"
#include "engine/common/wire/describe_source.h"
#include "engine/common/wire/describe_stage.h"

namespace foreshard {

FS_DESCRIBE(ShardSnapshot)
{
    FS_DETAIL(id, Id);
    FS_DETAIL(slots, Slots);
    FS_DETAIL(node, Node);
    FS_DETAIL(box, Box);
    FS_DETAIL(epoch, Epoch);
    FS_DETAIL(state, State);
    FS_DETAIL(loadClass, LoadClass);
    FS_DETAIL(predicted, Predicted);
    FS_DETAIL(predictedP10, PredictedP10);
    FS_DETAIL(predictedP90, PredictedP90);
    FS_DETAIL(actual, Actual);
    FS_DETAIL(intervalMs, IntervalMs);
    FS_DETAIL(intervalReason, IntervalReason);
    FS_DETAIL(bufferedBytes, BufferedBytes);
    FS_DETAIL(bufferedRecords, BufferedRecords);
    FS_DETAIL(recordsIn, RecordsIn);
    FS_DETAIL(recordsApplied, RecordsApplied);
    FS_DETAIL(applied, Applied);
    FS_DETAIL(appliedOffset, AppliedOffset);
    FS_DETAIL(hasCheckpoint, HasCheckpoint);
    FS_DETAIL(lastCheckpoint, LastCheckpoint);
    FS_DETAIL(recoveryEstimateMs, RecoveryEstimateMs);
    FS_DETAIL(recordsPerSecond, RecordsPerSecond);
    FS_DETAIL(bytesPerSecond, BytesPerSecond);
    FS_DETAIL(nanosPerRecord, NanosPerRecord);
    FS_DETAIL(hasStandby, HasStandby);
    FS_DETAIL(standby, Standby);
    FS_DETAIL(standbyReady, StandbyReady);
    FS_DETAIL(hottestKey, HottestKey);
    FS_DETAIL(hottestShare, HottestShare);
    FS_DETAIL(ahead, Ahead);
    FS_DETAIL(waiting, Waiting);
    FS_DETAIL(promiseKept, PromiseKept);
    FS_DETAIL(closing, Closing);
    FS_DETAIL(intervalCode, IntervalCode);
    FS_DETAIL(restorable, Restorable);
    FS_DETAIL(delivered, Delivered);
    FS_DETAIL(stage, Stage);
}

FS_DESCRIBE(NodeSnapshot)
{
    FS_DETAIL(id, Id);
    FS_DETAIL(state, State);
    FS_DETAIL(incarnation, Incarnation);
    FS_DETAIL(cpu, Cpu);
    FS_DETAIL(load, Load);
    FS_DETAIL(predicted, Predicted);
    FS_DETAIL(rssBytes, RssBytes);
    FS_DETAIL(netBytes, NetBytes);
    FS_DETAIL(shards, Shards);
    FS_DETAIL(lastHeardMs, LastHeardMs);
    FS_DETAIL(cordoned, Cordoned);
    FS_DETAIL(place, Place);
    FS_DETAIL(speed, Speed);
    FS_DETAIL(residentBytes, ResidentBytes);
    FS_DETAIL(spilledBytes, SpilledBytes);
}

FS_DESCRIBE(EventSnapshot)
{
    FS_DETAIL(seq, Seq);
    FS_DETAIL(wallMs, WallMs);
    FS_DETAIL(severity, Severity);
    FS_DETAIL(kind, Kind);
    FS_DETAIL(text, Text);
    FS_DETAIL(code, Code);
}

FS_DESCRIBE(RecoverySnapshot)
{
    FS_DETAIL(seq, Seq);
    FS_DETAIL(wallMs, WallMs);
    FS_DETAIL(shard, Shard);
    FS_DETAIL(cause, Cause);
    FS_DETAIL(detectMs, DetectMs);
    FS_DETAIL(loadMs, LoadMs);
    FS_DETAIL(replayMs, ReplayMs);
    FS_DETAIL(totalMs, TotalMs);
    FS_DETAIL(recordsReplayed, RecordsReplayed);
}

FS_DESCRIBE(MoveSnapshot)
{
    FS_DETAIL(plan, Plan);
    FS_DETAIL(shard, Shard);
    FS_DETAIL(from, From);
    FS_DETAIL(to, To);
    FS_DETAIL(phase, Phase);
    FS_DETAIL(startedWallMs, StartedWallMs);
    FS_DETAIL(pauseMs, PauseMs);
    FS_DETAIL(committedAt, CommittedAt);
}

FS_DESCRIBE(LatencySnapshot)
{
    FS_DETAIL(p50, P50);
    FS_DETAIL(p90, P90);
    FS_DETAIL(p99, P99);
    FS_DETAIL(p999, P999);
    FS_DETAIL(max, Max);
}

FS_DESCRIBE(SinkSnapshot)
{
    FS_DETAIL(uri, Uri);
    FS_DETAIL(mode, Mode);
    FS_DETAIL(rows, Rows);
    FS_DETAIL(bytes, Bytes);
    FS_DETAIL(pendingBytes, PendingBytes);
    FS_DETAIL(problem, Problem);
    FS_DETAIL(problemCode, ProblemCode);
    FS_DETAIL(isSlow, IsSlow);
}

FS_DESCRIBE(PlanSnapshot)
{
    FS_FIELD(index, Index);
    FS_DETAIL(actor, Actor);
    FS_DETAIL(reason, Reason);
    FS_DETAIL(wallMs, WallMs);
    FS_DETAIL(obstacle, Obstacle);
    FS_DETAIL(steps, Steps);
    FS_DETAIL(left, Left);
    FS_DETAIL(outcome, Outcome);
    FS_DETAIL(tookMs, TookMs);
    FS_DETAIL(pauseMs, PauseMs);
    FS_DETAIL(expectedMs, ExpectedMs);
    FS_DETAIL(expectedPauseMs, ExpectedPauseMs);
    FS_DETAIL(undoes, Undoes);
}

FS_DESCRIBE(ProposalSnapshot)
{
    FS_FIELD(id, Id);
    FS_DETAIL(wallMs, WallMs);
    FS_FIELD(state, State);
    FS_DETAIL(need, Need);
    FS_DETAIL(command, Command);
    FS_DETAIL(idle, Idle);
    FS_DETAIL(after, After);
    FS_DETAIL(forecast, Forecast);
    FS_DETAIL(has, Has);
    FS_DETAIL(without, Without);
    FS_DETAIL(verdict, Verdict);
    FS_DETAIL(steps, Steps);
    FS_DETAIL(awayMs, AwayMs);
    FS_DETAIL(awayAfterMs, AwayAfterMs);
    FS_DETAIL(withdrawn, Withdrawn);
    FS_DETAIL(prepares, Prepares);
    FS_DETAIL(shard, Shard);
    FS_DETAIL(key, Key);
    FS_DETAIL(over, Over);
}

FS_DESCRIBE(DrillSnapshot)
{
    FS_FIELD(id, Id);
    FS_DETAIL(wallMs, WallMs);
    FS_FIELD(kind, Kind);
    FS_FIELD(target, Target);
    FS_FIELD(over, Over);
    FS_DETAIL(shards, Shards);
    FS_DETAIL(promisedMs, PromisedMs);
    FS_DETAIL(forecastMs, ForecastMs);
    FS_DETAIL(detectMs, DetectMs);
    FS_DETAIL(loadMs, LoadMs);
    FS_DETAIL(replayMs, ReplayMs);
    FS_DETAIL(totalMs, TotalMs);
    FS_DETAIL(recordsReplayed, RecordsReplayed);
    FS_DETAIL(framesLost, FramesLost);
    FS_DETAIL(outcome, Outcome);
    FS_DETAIL(partitions, Partitions);
    FS_DETAIL(worker, Worker);
}

FS_DESCRIBE(OperatorSnapshot)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(text, Text);
    FS_DETAIL(timed, Timed);
    FS_DETAIL(latenessMs, LatenessMs);
    FS_DETAIL(watermarkMs, WatermarkMs);
    FS_DETAIL(lagMs, LagMs);
    FS_DETAIL(figures, Figures);
}

FS_DESCRIBE(IntervalGain)
{
    FS_DETAIL(bytesPerSecond, BytesPerSecond);
    FS_DETAIL(singleBytesPerSecond, SingleBytesPerSecond);
    FS_DETAIL(singleIntervalMs, SingleIntervalMs);
    FS_DETAIL(checkpointsPerSecond, CheckpointsPerSecond);
    FS_DETAIL(singleCheckpointsPerSecond, SingleCheckpointsPerSecond);
    FS_DETAIL(replayMs, ReplayMs);
    FS_DETAIL(singleReplayMs, SingleReplayMs);
}

FS_MESSAGE(ClusterSnapshot)
{
    FS_FIELD(seq, Seq);
    FS_DETAIL(wallMs, WallMs);
    FS_DETAIL(uptimeSeconds, UptimeSeconds);
    FS_FIELD(state, State);
    FS_FIELD(failure, Failure);
    FS_DETAIL(dataDirectory, DataDirectory);
    FS_DETAIL(routing, Routing);
    FS_DETAIL(policy, Policy);
    FS_DETAIL(source, Source);
    FS_DETAIL(recordsApplied, RecordsApplied);
    FS_DETAIL(recordsPerSecond, RecordsPerSecond);
    FS_DETAIL(bytesPerSecond, BytesPerSecond);
    FS_DETAIL(latency, Latency);
    FS_DETAIL(shards, Shards);
    FS_DETAIL(nodes, Nodes);
    FS_DETAIL(raft, Raft);
    FS_DETAIL(checkpointCount, CheckpointCount);
    FS_DETAIL(checkpointBytes, CheckpointBytes);
    FS_DETAIL(checkpointOverhead, CheckpointOverhead);
    FS_DETAIL(checkpoints, Checkpoints);
    FS_DETAIL(events, Events);
    FS_DETAIL(recoveries, Recoveries);
    FS_DETAIL(moves, Moves);
    FS_DETAIL(movesDone, MovesDone);
    FS_DETAIL(predictor, Predictor);
    FS_DETAIL(boxBytes, BoxBytes);
    FS_DETAIL(diskFreeBytes, DiskFreeBytes);
    FS_DETAIL(sink, Sink);
    FS_DETAIL(deadLetters, DeadLetters);
    FS_DETAIL(refusedMessages, RefusedMessages);
    FS_DETAIL(recordsPerSecondOfRun, RecordsPerSecondOfRun);
    FS_DETAIL(latencyOfRun, LatencyOfRun);
    FS_DETAIL(recoveriesDone, RecoveriesDone);
    FS_DETAIL(restoresDone, RestoresDone);
    FS_DETAIL(outputLatency, OutputLatency);
    FS_DETAIL(outputLatencyOfRun, OutputLatencyOfRun);
    FS_DETAIL(plans, Plans);
    FS_DETAIL(balance, Balance);
    FS_DETAIL(proposals, Proposals);
    FS_DETAIL(drills, Drills);
    FS_DETAIL(operators, Operators);
    FS_DETAIL(machines, Machines);
    FS_DETAIL(protocol, Protocol);
    FS_DETAIL(capacity, Capacity);
    FS_DETAIL(servesHistory, ServesHistory);
    FS_DETAIL(flow, Flow);
    FS_DETAIL(savepoints, Savepoints);
    FS_DETAIL(listsRestorable, ListsRestorable);
    FS_DETAIL(stages, Stages);
    FS_DETAIL(partitions, Partitions);
    FS_DETAIL(partition, Partition);
    FS_DETAIL(servesResults, ServesResults);
    FS_DETAIL(intervalGain, IntervalGain);
    FS_DETAIL(movePauseMs, MovePauseMs);
    FS_DETAIL(job, Job);
    FS_DETAIL(milestones, Milestones);
    FS_DETAIL(usage, Usage);
    FS_DETAIL(invitations, Invitations);
    FS_DETAIL(servesLogs, ServesLogs);
    FS_DETAIL(time, Time);
    FS_DETAIL(hotKeys, HotKeys);
    FS_DETAIL(diagnosis, Diagnosis);
    FS_DETAIL(catalog, Catalog);
    FS_DETAIL(jobName, JobName);
}

FS_DESCRIBE(ListChange)
{
    FS_DETAIL(gone, Gone);
    FS_DETAIL(size, Size);
    FS_DETAIL(places, Places);
}

FS_MESSAGE(SnapshotChange)
{
    FS_FIELD(base, Base);
    FS_DETAIL(now, Now);
    FS_DETAIL(lists, Lists);
}

}  // namespace foreshard
