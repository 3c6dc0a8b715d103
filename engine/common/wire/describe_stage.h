#pragma once
// The status of stages and timers, described: describe.h.
#include "engine/common/model/operator_figures.h"
#include "engine/common/model/stage_snapshot.h"
#include "engine/common/wire/describe.h"

namespace foreshard {

FS_DESCRIBE(TimerReport)
{
    FS_DETAIL(streamTimeMs, StreamTimeMs);
    FS_DETAIL(nextMs, NextMs);
    FS_DETAIL(waiting, Waiting);
    FS_DETAIL(sample, Sample);
    FS_DETAIL(fired, Fired);
    FS_DETAIL(firedNanos, FiredNanos);
}

FS_DESCRIBE(StepCounts)
{
    FS_DETAIL(offered, Offered);
    FS_DETAIL(added, Added);
    FS_DETAIL(dropped, Dropped);
}

FS_DESCRIBE(StageFigures)
{
    FS_DETAIL(rowsIn, RowsIn);
    FS_DETAIL(rowsOut, RowsOut);
    FS_DETAIL(late, Late);
    FS_DETAIL(unmatched, Unmatched);
    FS_DETAIL(valueErrors, ValueErrors);
    FS_DETAIL(firstError, FirstError);
    FS_DETAIL(stateEntries, StateEntries);
    FS_DETAIL(stateBytes, StateBytes);
    FS_DETAIL(fanOutRows, FanOutRows);
    FS_DETAIL(fanOutKey, FanOutKey);
    FS_DETAIL(steps, Steps);
    FS_DETAIL(skipped, Skipped);
    FS_DETAIL(held, Held);
    FS_DETAIL(released, Released);
    FS_DETAIL(outputsDropped, OutputsDropped);
    FS_DETAIL(deferred, Deferred);
    FS_DETAIL(applied, Applied);
    FS_DETAIL(nextTimerMs, NextTimerMs);
}

FS_DESCRIBE(EdgeStageReport)
{
    FS_DETAIL(watermarkMs, WatermarkMs);
    FS_DETAIL(valueErrors, ValueErrors);
    FS_DETAIL(firstError, FirstError);
    FS_DETAIL(steps, Steps);
}

FS_DESCRIBE(StageInputSnapshot)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(stage, Stage);
}

FS_DESCRIBE(StageSnapshot)
{
    FS_DETAIL(number, Number);
    FS_DETAIL(name, Name);
    FS_DETAIL(summary, Summary);
    FS_DETAIL(inputs, Inputs);
    FS_DETAIL(output, Output);
    FS_DETAIL(materialized, Materialized);
    FS_DETAIL(timed, Timed);
    FS_DETAIL(figures, Figures);
    FS_DETAIL(rowsInPerSecond, RowsInPerSecond);
    FS_DETAIL(rowsOutPerSecond, RowsOutPerSecond);
    FS_DETAIL(watermarkMs, WatermarkMs);
    FS_DETAIL(latencyMicros, LatencyMicros);
    FS_DETAIL(backpressure, Backpressure);
    FS_DETAIL(load, Load);
    FS_DETAIL(shards, Shards);
    FS_DETAIL(joins, Joins);
    FS_DETAIL(holdsOutput, HoldsOutput);
    FS_DETAIL(countsWaiting, CountsWaiting);
    FS_DETAIL(line, Line);
}

}  // namespace foreshard
