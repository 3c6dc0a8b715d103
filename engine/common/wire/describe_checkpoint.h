#pragma once
// Wire descriptions of checkpoints and savepoints; see describe.h.
#include "engine/common/model/savepoint.h"
#include "engine/common/wire/describe.h"

namespace foreshard {

FS_MESSAGE(CheckpointInfo)
{
    FS_FIELD(id, Id);
    FS_FIELD(shard, Shard);
    FS_FIELD(epoch, Epoch);
    FS_FIELD(n, N);
    FS_DETAIL(offset, Offset);
    FS_FIELD(kind, Kind);
    FS_FIELD(base, Base);
    FS_DETAIL(node, Node);
    FS_FIELD(file, File);
    FS_FIELD(position, Position);
    FS_DETAIL(bytes, Bytes);
    FS_DETAIL(crc, Crc);
    FS_DETAIL(keys, Keys);
    FS_DETAIL(recordsApplied, RecordsApplied);
    FS_DETAIL(wallMs, WallMs);
    FS_DETAIL(snapshotMicros, SnapshotMicros);
    FS_DETAIL(storeMicros, StoreMicros);
    FS_DETAIL(intervalMs, IntervalMs);
    FS_DETAIL(reason, Reason);
    FS_DETAIL(setsBack, SetsBack);
    FS_FIELD(state, State);
    FS_DETAIL(keepMin, KeepMin);
    FS_DETAIL(slotsSince, SlotsSince);
    FS_DETAIL(spilledBytes, SpilledBytes);
}

FS_DESCRIBE(Savepoint)
{
    FS_FIELD(name, Name);
    FS_FIELD(createdMs, CreatedMs);
    FS_FIELD(checkpoint, Checkpoint);
    FS_FIELD(bases, Bases);
}

FS_DESCRIBE(SavepointChanged)
{
    FS_FIELD(name, Name);
    FS_FIELD(shard, Shard);
    FS_FIELD(checkpoint, Checkpoint);
}

FS_DESCRIBE(SavepointCommand)
{
    FS_FIELD(action, Action);
    FS_FIELD(name, Name);
    FS_FIELD(shard, Shard);
    FS_FIELD(checkpoint, Checkpoint);
}

FS_DESCRIBE(SavepointSnapshot)
{
    FS_FIELD(name, Name);
    FS_FIELD(createdMs, CreatedMs);
    FS_FIELD(checkpoint, Checkpoint);
    FS_FIELD(state, State);
    FS_FIELD(stateBytes, StateBytes);
    FS_FIELD(boxBytes, BoxBytes);
}

FS_DESCRIBE(FrameHold)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(n, N);
}

FS_MESSAGE(HoldFrames)
{
    FS_FIELD(version, Version);
    FS_FIELD(holds, Holds);
}

FS_DESCRIBE(HeldFrames)
{
    FS_FIELD(hold, Hold);
    FS_FIELD(bytes, Bytes);
}

}  // namespace foreshard
