#pragma once
// StageDriver connects the stages of a pipeline. It receives their outputs, has workers cut them,
// and adds the frames, the watermarks and its progress to the batches that Ingest writes. Lives on
// the edge's strand.
#include "engine/dataflow/edge/backlog_core.h"
#include "engine/dataflow/edge/batch_core.h"
#include "engine/dataflow/edge/edge_options.h"
#include "engine/dataflow/edge/shuffle/shuffle_pace.h"
#include "engine/dataflow/edge/shuffle/stage_shuffles.h"
#include "engine/dataflow/edge/stages/batch_gathering.h"
#include "engine/dataflow/edge/stages/buffered_rows.h"
#include "engine/dataflow/edge/stages/output_pipeline.h"
#include "engine/dataflow/edge/stages/table_meter.h"
#include "engine/dataflow/edge/stages/watermark_core.h"

namespace foreshard {

// False while a stage that gets rows of this source block waits for an earlier round.
bool admitsSourceBlock(const RoundCore& rounds, const CutBlock& block);

class StageDriver {
public:
    struct Context {
        Env& env;
        const EdgeOptions& options;
        const BoxCore& boxes;
        const BacklogCore& backlog;
        BatchCore& batches;
        Workers& workers;
        Strand::Task poll;  // runs when advance() may have work
    };
    // How far the source's rows are appended.
    struct Input {
        std::int64_t streamMs = kNoTime;
        std::int64_t oldestArrivalMs = kNeverMs;  // of the blocks that are not
        bool closesWindows = false;
        bool over = false;  // no block will follow
        bool stopped = false;
        std::int64_t latestMs = kNoTime;             // event time
        std::span<const std::int64_t> tableMs = {};  // streamMs is the least of these
    };

    StageDriver(Context context, StageCutter cutter, StageProgress progress);
    // Null for a job that is not a pipeline. `position` is that of the newest batch.
    static Result<std::unique_ptr<StageDriver>> open(Context context,
                                                     const SourcePosition& position);

    Status assign(const RouteTable& routes);
    Status onOutput(OutputBatch batch);
    void onApplied(const Applied& applied);
    void onTruncate(const Truncate& truncate);
    // Sets aside the failures of the output with this name, or else of all.
    void setAside(const std::string& output);
    // Tells the shard's owner which of its outputs are durable.
    void confirm(ShardId shard);

    const StageCutter& cutter() const { return cutter_; }
    // Null unless the plan has a shuffle.
    StageShuffles* shuffles() const { return shuffles_.get(); }
    // The wall clock, but never earlier than before.
    std::int64_t arrivalMs();
    // For the source's oldest block.
    LookupRetry& sourceRetry() { return sourceRetry_; }
    // Notes the counts and the arrival time of a block that is about to be appended.
    void noteBlock(const CutBlock& block);
    StageProgress& progress() { return progress_; }
    const RoundCore& rounds() const { return rounds_; }

    // Advances the watermarks and gives the workers what has gathered.
    Status advance(const Input& input, const Routing& routing);
    // True if fill() has something to add. Frames of time can wait unless the disk is idle.
    bool wantsBatch(const Routing& routing, bool diskIsIdle) const;
    // Completes every batch, which is empty or has the frames of a block that was due at `dueAt`.
    void fill(BatchCore::Cut& batch, Instant dueAt, const Input& input, SourcePosition& position);
    // The oldest of those batches is durable.
    void onDurable();
    // A shard holds outputs in its state, or an inbox is full, so the source has to wait.
    // `canWait`: the source keeps its input meanwhile.
    bool overflows(Instant now, bool canWait)
    {
        if (canWait && progress_.rounds.mayEndRound() && rounds_.pace().isOverdue(now)) return true;
        return watermarks_.overflowsFrom(0) || (shuffles_ && shuffles_->isFull());
    }
    // The input is over, and every stage has applied and passed on all its rows.
    bool finished() const { return finished_; }
    // As of the last advance(), no stage has a row or a due timer.
    bool isQuiet() const
    {
        if (!finished_ && nextBatch_.isWaiting()) return false;
        if (!finished_ && (!rounds_.isIdle() || !progress_.rounds.mayEndRound())) return false;
        if (!shuffles_) return progress_.arrivalMs == kNoTime || watermarks_.settled();
        return finished_ || (watermarks_.settled() && shuffles_->isDrained(true));
    }

    void closeTick(EdgeReport& report);

private:
    // The outputs in one batch.
    struct Appended {
        std::map<ShardId, FrameNo> outputs;
        StageSet stages;  // that they come from
    };

    void pollSoon();
    bool mayCut(std::size_t stage);
    Status cutOutputs(std::size_t stage, const Input& input, Routing routing);
    // Advances the watermarks and the rounds, which depend on each other.
    void advanceTime(const Input& input);
    Appended addOutputs(BatchCore::Cut& batch, const SourcePosition& position);
    // Tracks and stamps the stage frames among these.
    void track(std::span<BoxFrame> frames, Instant dueAt, const SourcePosition& position);

    Context context_;
    StageCutter cutter_;
    StageProgress progress_;
    ExchangeCore exchange_;
    WatermarkCore watermarks_;
    RoundCore rounds_;
    ShufflePace pace_;
    std::deque<OutputPipeline> pipelines_;  // by stage
    std::deque<Appended> inFlight_;
    std::map<ShardId, BufferedRows> buffered_;
    std::set<std::size_t> setsAside_;  // the stages that the next batch does that for
    LookupRetry sourceRetry_;
    Lifetime lifetime_;
    std::unique_ptr<StageShuffles> shuffles_;
    std::int64_t clockMs_;
    TableMeter tables_;
    BatchGathering nextBatch_;
    bool pollPosted_ = false;
    bool gathering_ = false;
    bool finished_ = false;
};

}  // namespace foreshard
