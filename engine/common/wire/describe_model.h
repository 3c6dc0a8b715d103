#pragma once
// What boxes, checkpoints and logs keep, described: describe.h.
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/control_entry.h"
#include "engine/common/model/dead_letter.h"
#include "engine/common/model/frame.h"
#include "engine/common/model/load.h"
#include "engine/common/model/operator_figures.h"
#include "engine/common/model/plan_forecast.h"
#include "engine/common/model/record.h"
#include "engine/common/wire/describe_assignment.h"
#include "engine/common/wire/describe_checkpoint.h"

namespace foreshard {

// Of StreamSchema; a directory with a newer one is refused.
inline constexpr std::uint32_t kSchemaVersion = 3;

FS_DESCRIBE(LoadForecast)
{
    FS_FIELD(shard, Shard);
    FS_DETAIL(p10, P10);
    FS_DETAIL(p50, P50);
    FS_DETAIL(p90, P90);
    FS_DETAIL(horizon, Horizon);
}

FS_DESCRIBE(NodeForecast)
{
    FS_FIELD(node, Node);
    FS_DETAIL(before, Before);
    FS_DETAIL(after, After);
    FS_DETAIL(afterP10, AfterP10);
    FS_DETAIL(afterP90, AfterP90);
}

FS_DESCRIBE(PlanForecast)
{
    FS_FIELD(steps, Steps);
    FS_DETAIL(nodes, Nodes);
    FS_DETAIL(bytes, Bytes);
    FS_DETAIL(records, Records);
    FS_DETAIL(pauseMs, PauseMs);
    FS_DETAIL(durationMs, DurationMs);
}

FS_DESCRIBE(OperatorFigures)
{
    FS_DETAIL(open, Open);
    FS_DETAIL(closed, Closed);
    FS_DETAIL(late, Late);
    FS_DETAIL(dropped, Dropped);
    FS_DETAIL(bytes, Bytes);
}

FS_DESCRIBE(ShardTick)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(records, Records);
    FS_DETAIL(bytes, Bytes);
    FS_DETAIL(types, Types);
    FS_DETAIL(typeBytes, TypeBytes);
    FS_DETAIL(actual, Actual);
    FS_DETAIL(backlog, Backlog);
    FS_DETAIL(topKeyShare, TopKeyShare);
    FS_DETAIL(nodeCpu, NodeCpu);
    FS_DETAIL(nodeMemory, NodeMemory);
    FS_DETAIL(nodeNetwork, NodeNetwork);
}

FS_DESCRIBE(PredictorStatus)
{
    FS_DETAIL(model, Model);
    FS_DETAIL(gate, Gate);
    FS_DETAIL(maeRatio, MaeRatio);
    FS_DETAIL(coverageP90, CoverageP90);
    FS_DETAIL(batchMs, BatchMs);
    FS_DETAIL(answered, Answered);
    FS_DETAIL(missed, Missed);
    FS_DETAIL(errorRatio, ErrorRatio);
    FS_DETAIL(experts, Experts);
    FS_DETAIL(gateCode, GateCode);
}

FS_DESCRIBE(RecordPlace)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(n, N);
    FS_FIELD(index, Index);
    FS_FIELD(offset, Offset);
}

FS_MESSAGE(DeadLetter)
{
    FS_FIELD(place, Place);
    FS_DETAIL(key, Key);
    FS_DETAIL(raw, Raw);
    FS_DETAIL(crc, Crc);
    FS_FIELD(reason, Reason);
    FS_FIELD(tries, Tries);
    FS_DETAIL(wallMs, WallMs);
}

FS_DESCRIBE(CheckpointsJudged)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(ids, Ids);
    FS_FIELD(state, State);
}

FS_DESCRIBE(CheckpointsReinstated)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(chain, Chain);
}

FS_DESCRIBE(BlobWritten)
{
    FS_FIELD(key, Key);
    FS_DETAIL(value, Value);
}

FS_DESCRIBE(ControlChange)
{
    FS_CHOICE(AssignmentEntry, Assignment, one);
    FS_CHOICE(CheckpointListed, Listed, one.info);
    FS_CHOICE(CheckpointsJudged, Judged, one);
    FS_CHOICE(CheckpointsReinstated, Reinstated, one);
    FS_CHOICE(DeadLetter, Letter, one);
    FS_CHOICE(FenceRaised, FenceRaised, one.shard);
    FS_CHOICE(RosterChanged, Roster, one.roster);
    FS_CHOICE(BlobWritten, Blob, one);
    FS_CHOICE(SavepointChanged, Savepoint, one);
}

FS_MESSAGE(ControlEntry)
{
    FS_FIELD(index, Index);
    FS_DETAIL(term, Term);
    FS_DETAIL(wallMs, WallMs);
    FS_FIELD(change, Change);
}

FS_DESCRIBE(ShardFence)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(fence, Fence);
}

FS_MESSAGE(ControlSnapshot)
{
    FS_FIELD(index, Index);
    FS_DETAIL(term, Term);
    FS_DETAIL(wallMs, WallMs);
    FS_FIELD(version, Version);
    FS_DETAIL(routing, Routing);
    FS_DETAIL(policy, Policy);
    FS_DETAIL(nodes, Nodes);
    FS_DETAIL(shards, Shards);
    FS_DETAIL(fences, Fences);
    FS_FIELD(lastCheckpoint, LastCheckpoint);
    FS_DETAIL(keepMin, KeepMin);
    FS_FIELD(parts, Parts);
    FS_FIELD(replaces, Replaces);
    FS_DETAIL(ended, Ended);
    FS_DETAIL(recordsOfEnded, RecordsOfEnded);
    FS_DETAIL(plans, Plans);
    FS_DETAIL(open, Open);
    FS_DETAIL(cordoned, Cordoned);
    FS_DETAIL(balance, Balance);
    FS_DETAIL(roster, Roster);
    FS_DETAIL(blobs, Blobs);
    FS_DETAIL(savepoints, Savepoints);
}

FS_DESCRIBE(Suspect)
{
    FS_FIELD(place, Place);
    FS_FIELD(tries, Tries);
    FS_DETAIL(life, Life);
    FS_DETAIL(reason, Reason);
}

FS_MESSAGE(SuspectList) { FS_FIELD(suspects, Suspects); }

FS_DESCRIBE(SourcePosition)
{
    FS_DETAIL(byte, Byte);
    FS_DETAIL(line, Line);
    FS_DETAIL(nextOffset, NextOffset);
    FS_DETAIL(hash, Hash);
    FS_DETAIL(cursor, Cursor);
    FS_DETAIL(latestMs, LatestMs);
    FS_DETAIL(streamTimeMs, StreamTimeMs);
}

FS_DESCRIBE(FrameHeader)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(n, N);
    FS_FIELD(batch, Batch);
    FS_FIELD(part, Part);
    FS_FIELD(parts, Parts);
    FS_FIELD(firstOffset, FirstOffset);
    FS_FIELD(lastOffset, LastOffset);
    FS_FIELD(records, Records);
    FS_DETAIL(sourceAfter, SourceAfter);
    FS_DETAIL(wallMs, WallMs);
    FS_DETAIL(dueAt, DueAt);
    FS_DETAIL(eventTimeMs, EventTimeMs);
    FS_DETAIL(timers, Timers);
}

FS_MESSAGE(Frame)
{
    FS_FIELD(header, Header);
    FS_DETAIL(records, Records);
}

FS_MESSAGE(CheckpointData)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(n, N);
    FS_FIELD(kind, Kind);
    FS_DETAIL(state, State);
    FS_DETAIL(outputs, Outputs);
}

FS_DESCRIBE(NamedSource)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(uri, Uri);
    FS_DETAIL(options, Options);
}

FS_DESCRIBE(OperatorText)
{
    FS_DETAIL(text, Text);
    FS_DETAIL(code, Code);
    FS_DETAIL(numbers, Numbers);
    FS_DETAIL(texts, Texts);
}

FS_MESSAGE(StreamSchema)
{
    FS_FIELD(source, Source);
    FS_DETAIL(pattern, Pattern);
    FS_DETAIL(keyField, KeyField);
    FS_DETAIL(timeField, TimeField);
    FS_DETAIL(typeField, TypeField);
    FS_DETAIL(valueField, ValueField);
    FS_DETAIL(recordBytesMax, RecordBytesMax);
    FS_DETAIL(aggregates, Aggregates);
    FS_VERSION(Version, kSchemaVersion);
    FS_DETAIL(where, Where);
    FS_DETAIL(lets, Lets);
    FS_DETAIL(operators, Operators);
    FS_DETAIL(sources, Sources);
    FS_DETAIL(dialect, Dialect);
}

}  // namespace foreshard
