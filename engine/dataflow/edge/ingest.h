#pragma once
// Ingest has workers read the source and cut its blocks into frames, numbers the frames in stream
// order and makes batches of them durable in the buffer boxes. It waits while the disk has no room,
// or too much is durable and not applied. Reading begins with the first table of shards. Lives on
// the edge's strand.
#include "engine/common/base/result.h"
#include "engine/storage/box/box_store.h"
#include "engine/dataflow/edge/backlog_core.h"
#include "engine/dataflow/edge/batch_core.h"
#include "engine/dataflow/edge/batch_pace.h"
#include "engine/dataflow/edge/block_pipeline.h"
#include "engine/dataflow/edge/edge_options.h"
#include "engine/dataflow/edge/offer_counter.h"
#include "engine/dataflow/edge/read_gate.h"
#include "engine/dataflow/edge/rest_timer.h"
#include "engine/dataflow/edge/source_notes.h"
#include "engine/dataflow/edge/source_pause.h"
#include "engine/dataflow/edge/space_watch.h"
#include "engine/dataflow/edge/stages/stage_driver.h"
#include "engine/dataflow/edge/stream_time_core.h"
#include "engine/dataflow/edge/table_clocks.h"
#include "engine/common/env/env.h"
#include "engine/common/model/message.h"
#include "engine/connectors/source/source.h"

#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace foreshard {

class Ingest {
public:
    struct Heard {
        // One more batch is durable, up to this byte of the source, with frames of these shards.
        std::function<void(std::uint64_t, const std::vector<ShardId>&)> durable;
        std::function<void(const Error&)> fail;  // the edge cannot go on
        std::function<void()> finished = {};  // finished() may have become true
        // The next batch begins with the frames of this recipe.
        std::function<void(std::shared_ptr<const BlockRecipe>)> recipe = {};
    };

    // All of them outlive it.
    Ingest(Env& env, const EdgeOptions& options, BoxStore& boxes, BacklogCore& backlog,
           Heard heard);

    // Opens the source behind what the boxes have. `pushed`: see openSource().
    Status open(PushQueue* pushed);
    BatchCore& batches() { return batches_; }
    // Takes the table over and reads on; errors as BatchCore::assign().
    Status assign(const RouteTable& routes);
    // Nothing more is read; what was read is still written.
    void stop()
    {
        stopped_ = true;
        reading_.timer->noteWork();
    }
    // Nothing is read or written any more: the edge has failed.
    void halt() { halted_ = true; }
    // Reports what keeps the edge from reading, and saves the source's memory once all is read.
    void tick(Instant now);

    // The source has ended or reading was stopped, and all that was read is handed to the boxes.
    // At its end, no window is open either.
    bool finished() const;
    // See BlockPipeline.
    void betweenReads(Strand::Task task, bool mayAddInput = false)
    {
        pipeline_.betweenReads(std::move(task));
        if (mayAddInput) reading_.timer->noteInput();
    }
    void heard(const Applied& applied) { time_.heard(applied); }
    // For SourcePause::inspect().
    EdgeRest rest();
    // Null unless the job is a pipeline.
    StageDriver* stages() const { return stages_.get(); }
    const SourceSnapshot& report() const { return notes_.report(); }
    // Adds what arrived in a tick that took `span`, and what the source has offered.
    void closeTick(Nanos span, EdgeReport& report);

private:
    bool isOver() const { return stopped_ || reading_.ended; }
    Routing routing();
    void readSoon(Nanos delay);
    void goOn();
    // True when the disk has no room for more input; says so in the report.
    bool spaceIsLow();
    void onRead(BlockPipeline::ReadNews news);
    // Hands the finished blocks to the boxes, in order.
    void appendBlocks();
    Status append(BlockPipeline::Block& block);
    Status append(BatchCore::Cut cut, const SourceTiming& due, Offset first);
    // Sends frames of time to the shards that wait for them, again and again.
    void bringTime();
    StageDriver::Input stageInput() const;
    // Writes a batch for the stages if they need one before the next block.
    void pollStages();
    // What a batch brought, for when it is durable.
    struct Appended {
        std::uint64_t records = 0;
        SourcePosition after;
        std::vector<ShardId> shards;
    };
    void onDurable(const Status& status, const Appended& batch);
    // Those that reading waits for.
    std::uint64_t batchesInFlight() const;

    struct Reading {
        Nanos gather{0};       // from a batch of few records to the next read
        bool keepsUp = false;  // see ReadState
        bool holds = false;    // see SourceReader::Read::heldFor
        bool ended = false;    // the last block was read
        bool awaitsRound = false;  // the oldest block
        bool shuffled = false;  // the source decides when time passes
        std::uint64_t openRowLine = 0;
        std::uint64_t lastBatch = 0;       // the newest with a block
        std::optional<Instant> blockedAt;  // by backpressure
        Nanos blocked{0};
        std::int64_t pausedAtMs = kNeverMs;  // the arrival clock during a SourcePause
        Instant activeAt;  // of the last read that found records
        TableClocks clocks;
        OfferCounter offer;
        BatchPace pace;
        std::optional<RestTimer> timer;  // always set
    };

    Env& env_;
    const EdgeOptions& options_;
    BoxStore& boxes_;
    BacklogCore& backlog_;
    Heard heard_;
    Lifetime lifetime_;
    BatchCore batches_;
    StreamTimeCore time_;
    SpaceWatch space_;
    SourceNotes notes_;
    SourcePosition position_;          // after the newest batch handed to the boxes
    std::uint64_t compressUntil_ = 0;  // blocks are compressed until this batch is appended
    Instant spaceAsked_;
    Reading reading_;
    bool routed_ = false;
    bool readScheduled_ = false;
    bool stopped_ = false;
    bool halted_ = false;
    std::unique_ptr<StageDriver> stages_;  // outlives the workers of pipeline_
    BlockPipeline pipeline_;
};

}  // namespace foreshard
