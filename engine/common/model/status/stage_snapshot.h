#pragma once
// The status of a pipeline's stages. Stage numbers are those of stage_slots.h: lists of stages omit
// stage 0, so stage n is at index n - 1.
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/load.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace foreshard {

// What the steps before a stage's operator have done with its input. The edge counts them.
struct StepCounts {
    std::uint64_t offered = 0;  // by the sources and the earlier stages
    std::uint64_t added = 0;    // further copies, for windows, array elements or lookup matches
    std::uint64_t dropped = 0;

    void add(const StepCounts& other)
    {
        offered += other.offered;
        added += other.added;
        dropped += other.dropped;
    }
    friend bool operator==(const StepCounts&, const StepCounts&) = default;
};

// Of one shard or of a whole stage. A shard's counts are in its checkpoints; a split leaves them
// with the old shard, and a merge adds them up.
struct StageFigures {
    std::uint64_t rowsIn = 0;  // insertions and retractions
    std::uint64_t rowsOut = 0;
    std::uint64_t late = 0;         // rows that were dropped
    std::uint64_t unmatched = 0;    // retractions of unknown rows, which were ignored
    std::uint64_t valueErrors = 0;  // values that could not be computed and became NULL
    std::string firstError = {};
    std::uint64_t stateEntries = 0;
    std::uint64_t stateBytes = 0;
    // Of a join: the most rows that one input row has caused since the state was loaded, from 100
    // on, and that row's key.
    std::uint64_t fanOutRows = 0;
    std::string fanOutKey = {};
    // See row_account.h. A row may be released by another shard than the one that has held it.
    StepCounts steps = {};
    std::uint64_t skipped = 0;         // input rows that the operator has no use for
    std::uint64_t held = 0;            // input rows that have begun to wait for the watermark
    std::uint64_t released = 0;        // those of them that wait no longer
    std::uint64_t outputsDropped = 0;  // by the steps after the operator
    std::uint64_t deferred = 0;        // input rows that have entered the shard's queue
    std::uint64_t applied = 0;         // input rows; a deferred one counts again when it resumes
    std::int64_t nextTimerMs = kNeverMs;
    // Of an output: the cause and the row of one failure that puts it in error, or nothing.
    std::string failure = {};
    std::uint64_t failedRows = 0;
    std::uint64_t setAsideRows = 0;

    friend bool operator==(const StageFigures&, const StageFigures&) = default;
};

inline bool isMultiplying(const StageFigures& figures)
{
    constexpr std::uint64_t kRowsMin = 100'000;
    return figures.fanOutRows >= kRowsMin
           || (figures.rowsOut >= kRowsMin && figures.rowsOut / 10 >= figures.rowsIn);
}

inline void addStageFigures(StageFigures& sum, const StageFigures& other)
{
    sum.rowsIn += other.rowsIn;
    sum.rowsOut += other.rowsOut;
    sum.late += other.late;
    sum.unmatched += other.unmatched;
    sum.valueErrors += other.valueErrors;
    if (sum.firstError.empty()) sum.firstError = other.firstError;
    sum.stateEntries += other.stateEntries;
    sum.stateBytes += other.stateBytes;
    sum.steps.add(other.steps);
    sum.skipped += other.skipped;
    sum.held += other.held;
    sum.released += other.released;
    sum.outputsDropped += other.outputsDropped;
    sum.deferred += other.deferred;
    sum.applied += other.applied;
    sum.nextTimerMs = std::min(sum.nextTimerMs, other.nextTimerMs);
    if (sum.failure.empty()) sum.failure = other.failure;
    sum.failedRows += other.failedRows;
    sum.setAsideRows += other.setAsideRows;
    if (other.fanOutRows <= sum.fanOutRows) return;
    sum.fanOutRows = other.fanOutRows;
    sum.fanOutKey = other.fanOutKey;
}

// What the edge knows of a stage's inputs.
struct EdgeStageReport {
    std::int64_t watermarkMs = kNoTime;
    std::uint64_t valueErrors = 0;  // in the inputs' steps
    std::string firstError = {};
    StepCounts steps = {};
};

struct StageInputSnapshot {
    std::string name;         // of the source table or the stage
    std::uint32_t stage = 0;  // 0: a source table
    friend bool operator==(const StageInputSnapshot&, const StageInputSnapshot&) = default;
};

// The part of a stage's status that changes. The history stores it.
struct StageSample {
    StageFigures figures = {};
    double rowsInPerSecond = 0;
    double rowsOutPerSecond = 0;
    std::int64_t watermarkMs = kNoTime;  // kNoTime: none yet, or the stage has no clock
    // From the arrival of the newest rows until the slowest shard had applied them; 0: idle.
    std::int64_t latencyMicros = 0;
    // The share of the last seconds in which a shard waited for the next stage or the sink.
    Ppm backpressure = 0;
    Ppm load = 0;  // of all its shards
    std::uint32_t shards = 0;
    friend bool operator==(const StageSample&, const StageSample&) = default;
};

struct StageSnapshot : StageSample {
    std::uint32_t number = 0;
    std::string name = {};
    std::string summary = {};
    std::vector<StageInputSnapshot> inputs = {};
    std::string output = {};    // a view or sink table; empty: the stage feeds later stages
    bool materialized = false;  // the output is a view
    bool timed = false;         // the stage has a watermark
    bool joins = false;
    bool holdsOutput = false;    // results appear only when the watermark passes them
    bool countsWaiting = false;  // false for plans of earlier releases
    std::uint32_t line = 0;      // of the stage's statement in the job's SQL; 0: unknown

    bool isInError() const { return !figures.failure.empty(); }
    friend bool operator==(const StageSnapshot&, const StageSnapshot&) = default;
};

// A call of a user-defined function in the job's SQL.
struct FunctionUse {
    std::string name;
    std::uint32_t line = 0;
};

// The outputs of this stage go to the edge, not to a sink.
inline bool feedsStages(std::span<const StageSnapshot> stages, std::uint32_t stage)
{
    return stage > 0 && stage <= stages.size() && stages[stage - 1].output.empty();
}

}  // namespace foreshard
