#pragma once
// CompiledJob is a job that is ready to run, whether flags or SQL defined it. Nodes and the readers
// of a data directory use only this interface, and call it per frame or table, never per record.
// Immutable, so threads may share it. Stages are numbered as in model/stage_slots.h.
#include "engine/common/model/job/job_description.h"
#include "engine/common/model/rows/output_layout.h"
#include "engine/query/compiled/frame_applier.h"
#include "engine/query/compiled/job_result.h"

namespace foreshard {

class CostMeter;
struct NodeShardReport;
struct OperatorSpec;

// Where the shards of a stage send their rows.
struct OutputRoute {
    enum class To : std::uint8_t {
        kNowhere,
        kEdge,  // for a later stage
        kSink   // if the job has one
    };
    To to = To::kNowhere;
    std::string columns = {};  // OutputBatch::columns
    // After a split or merge, the rows of a key's new shard must not overtake those of the old one.
    bool ordered = false;
    bool inRounds = false;  // the sink commits them by rounds
};

struct SinkOutput {
    OutputLayout layout;
    std::uint32_t stage = 0;  // whose shards send the rows
};

// Whether the record at an offset is a dead letter. Empty if there are none.
using DeadOffsets = std::function<bool(Offset)>;

// Selects the input for CompiledJob::replayState(). The functions may be empty.
struct ReplayScope {
    KeyFilter gone = {};     // keys that a split has moved to another shard
    KeyFilter wanted = {};   // only with JobCommand::kResultsOfKey
    Offset to = UINT64_MAX;  // exclusive; only with JobCommand::kResultsAsOf
    DeadOffsets dead = {};
};

class CompiledJob {
public:
    virtual ~CompiledJob() = default;

    // The stages, the outputs and the supported commands.
    virtual const JobDescription& description() const = 0;
    // As the status shows them, without figures.
    virtual std::vector<OperatorSnapshot> operators() const = 0;
    // Every KeyedState of this job is constructed with this operator.
    virtual const KeyedOperator& keyed() const = 0;

    // The job and both arguments must outlive the applier.
    virtual std::unique_ptr<FrameApplier> makeApplier(const OperatorSpec& spec,
                                                      CostMeter& costs) const = 0;
    virtual void reportFigures(KeyedState& state, std::uint32_t stage,
                               NodeShardReport& report) const = 0;
    // Applied::hasFailures.
    virtual bool hasOpenFailures(KeyedState& /*state*/, std::uint32_t /*stage*/) const
    {
        return false;
    }
    // Applies a stored frame with its timers, and returns the same output as the node did.
    virtual Result<PackedOutput> replayFrame(KeyedState& state, std::uint32_t stage,
                                             const Frame& frame, const DeadOffsets& dead) const = 0;
    // Applies a stored frame without its timers and discards the output, so `state` may unite
    // several shards. Call advanceTime() once all of them have reached a time.
    virtual Status replayState(KeyedState& state, std::uint32_t stage, const Frame& frame,
                               const ReplayScope& scope) const = 0;
    // Fires all timers up to `timeMs`. Their rows belong to the record at `offset`.
    virtual void advanceTime(KeyedState& state, std::uint32_t stage, std::int64_t timeMs,
                             Offset offset) const = 0;
    // In place of advanceTime() for a stage: `last` has the time and the sql::OutputMode.
    virtual void finishBatch(KeyedState& /*state*/, std::uint32_t /*stage*/,
                             const FrameHeader& /*last*/) const
    {
    }
    // Whether the state has changes that wait for the end of a round.
    virtual bool holdsChanges(KeyedState& /*state*/) const { return false; }
    // Puts the rows of the open windows into a view, as if the input ended now. `stateOf` gives the
    // united state of an earlier stage. REQUIRES: `state` is that of all shards of the stage.
    using StateOfStage = std::function<Result<std::unique_ptr<KeyedState>>(std::uint32_t)>;
    virtual Status closeOpenWindows(KeyedState& /*state*/, std::uint32_t /*stage*/,
                                    const StateOfStage& /*stateOf*/) const
    {
        return {};
    }
    // Whether the job has this stage, and the stage can decode the payload.
    virtual bool acceptsFrame(std::uint32_t stage, BytesView payload) const = 0;
    virtual bool isFunctionStage(std::uint32_t /*stage*/) const { return false; }

    virtual OutputRoute routeOf(std::uint32_t stage) const = 0;
    // `name` selects one of description().outputs, if there are any. kInvalid.
    virtual Result<SinkOutput> sinkOutput(const std::string& name) const = 0;
    // The results in a state as rows for a sink. `offset` is that of the state's last record.
    virtual Result<PackedOutput> resultsForSink(KeyedState& state, std::uint32_t stage,
                                                const OutputLayout& layout,
                                                Offset offset) const = 0;

    virtual const std::vector<JobResult>& results() const = 0;
    // An index into results(); the empty name selects the first. kInvalid lists the choices.
    virtual Result<std::size_t> findResult(const std::string& name) const = 0;
    // Omits final rows that have expired by `streamTimeMs`.
    virtual ResultContent readResult(std::size_t index, ShardStates states,
                                     std::int64_t streamTimeMs) const = 0;
};

// Loads the job's scripts and plug-ins. A `frameOutputBytes` other than 0 replaces the limit of
// sql::CompiledPlan, for simulations.
Result<std::unique_ptr<CompiledJob>> compileJob(const StreamSchema& schema,
                                                std::size_t frameOutputBytes = 0);

}  // namespace foreshard
