#pragma once
// Describes the status and the command of partitions: see describe.h.
#include "engine/common/model/scaling/partition_snapshot.h"
#include "engine/common/wire/describe.h"

namespace foreshard {

FS_DESCRIBE(PartitionSnapshot)
{
    FS_DETAIL(id, Id);
    FS_DETAIL(owner, Owner);
    FS_DETAIL(target, Target);
    FS_DETAIL(epoch, Epoch);
    FS_DETAIL(state, State);
    FS_DETAIL(inputs, Inputs);
    FS_DETAIL(inputCount, InputCount);
    FS_DETAIL(recordsPerSecond, RecordsPerSecond);
    FS_DETAIL(lagRecords, LagRecords);
    FS_DETAIL(lagMs, LagMs);
    FS_DETAIL(p99Micros, P99Micros);
    FS_DETAIL(load, Load);
    FS_DETAIL(forecast, Forecast);
    FS_DETAIL(shards, Shards);
    FS_DETAIL(stateBytes, StateBytes);
    FS_DETAIL(recordsApplied, RecordsApplied);
    FS_DETAIL(restores, Restores);
    FS_DETAIL(restarts, Restarts);
    FS_DETAIL(uptimeSeconds, UptimeSeconds);
    FS_DETAIL(problem, Problem);
    FS_DETAIL(logReplicas, LogReplicas);
    FS_DETAIL(recoveryEstimateMs, RecoveryEstimateMs);
    FS_DETAIL(movePauseMs, MovePauseMs);
}

FS_DESCRIBE(MovePartitionCommand)
{
    FS_FIELD(partition, Partition);
    FS_FIELD(machine, Machine);
}

}  // namespace foreshard
