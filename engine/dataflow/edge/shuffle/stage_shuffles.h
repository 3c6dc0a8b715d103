#pragma once
// StageShuffles sends and receives the rows of the stages that end in a shuffle
// (docs/internals/shuffle.md). Stages are indexes into Plan::stages. Lives on the edge's strand.
#include "engine/dataflow/edge/edge_options.h"
#include "engine/dataflow/edge/rounds/round_core.h"
#include "engine/dataflow/edge/shuffle/round_alignment.h"
#include "engine/dataflow/edge/shuffle/stage_sender.h"
#include "engine/dataflow/edge/stages/watermark_core.h"
#include "engine/dataflow/shuffle/inbox.h"

namespace foreshard {

class StageShuffles {
public:
    // All outlive it.
    struct Context {
        Env& env;
        const EdgeOptions& options;
        const sql::Plan& plan;
        Workers& workers;
        ExchangeCore& exchange;
        WatermarkCore& watermarks;
        RoundCore& rounds;
        StageProgress& progress;
        Strand::Task wake;
    };

    // Completes the progress of a new job. kUnsupported: the progress is that of another plan.
    static Status bind(const sql::Plan& plan, const EdgeOptions& options, StageProgress& progress);
    explicit StageShuffles(Context context);

    // Takes the outputs for the next rounds. Call WatermarkCore::advance() and then send().
    Status poll();
    // `streamMs`: see SenderMark.
    void send(std::int64_t streamMs, bool inputEnded, bool stopped);

    // The next block of rows for the readers of the stage; may be empty. `onlyFull`: a small
    // block waits for more rows. The topic's part exceeds `bytesMax` by less than one parcel.
    Result<std::vector<StageOutput>> receive(std::size_t stage, bool onlyFull,
                                             std::uint64_t bytesMax);
    // The stage's oldest block joins the batch.
    void appended(std::size_t stage);

    // A receiver is too far behind, so the source has to wait.
    bool isFull() const;
    bool wantsBatch() const;
    // Some partitions have sent their rows of a round, so those of the others should follow soon.
    bool awaitsSenders() const;
    // Adds the outputs that the inboxes have stored. Call it for every batch.
    void addStored(std::map<ShardId, FrameNo>& outputs);
    // The batch has the current progress.
    void closeBatch();
    void onDurable();

    // Limits the arrival clock, so that it causes few messages, and none once all windows are
    // closed.
    std::int64_t arrivalClock(std::int64_t ms) const;
    // The highest stream time of all senders.
    std::int64_t sendersMs() const { return others_.streamMs; }
    // No rows are on their way through this edge. After a stop, the inboxes keep the rest.
    bool isDrained(bool stopped) const;
    void describe(SourceSnapshot& source, bool finished) const;

private:
    // What a batch has of one shuffle.
    struct Logged {
        InboxPosition inbox;
        std::uint64_t rowsSent = 0;
        std::uint64_t rowsReceived = 0;
        std::int64_t watermarkMs = kNoTime;  // of the stage that sends
        std::uint64_t reservedRound = 0;
    };
    // After a block that is being cut.
    struct Received {
        ShuffleProgress progress;
        std::uint64_t ownParcels = 0;
    };
    struct Shuffle {
        Shuffle(const Context& context, const ShuffleLink& link);
        const ShuffleProgress& newest() const
        {
            return blocks.empty() ? progress : blocks.back().progress;
        }

        ShuffleProgress& progress;
        StageSender sender;
        Inbox inbox;
        RoundAlignment alignment;
        SenderMark mark;
        std::vector<StageOutput> taken;  // between poll() and send()
        std::deque<Received> blocks;
        std::deque<Logged> batches;  // the newest durable one and those after it
    };

    Logged loggedOf(std::size_t stage) const;
    void noteSenders(std::size_t stage);
    void noteRounds();
    void takeStored(std::size_t stage);
    bool mayKeepOwnRows(const Shuffle& shuffle) const;
    bool awaitsEndOfRound(std::size_t stage) const;
    bool hasUnloggedProgress() const;

    Context context_;
    std::map<std::size_t, Shuffle> shuffles_;
    std::map<ShardId, FrameNo> stored_;  // in the inboxes, but in no batch
    std::uint64_t storedBytes_ = 0;
    Instant batchAt_;
    SenderMark others_;
    bool usesArrival_ = false;
    bool trailsOthers_ = false;
};

}  // namespace foreshard
