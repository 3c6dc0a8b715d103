#pragma once
// RecordSender reads a partition's share of a job made of flags, and sends each block's records to
// the partitions that own their keys. A receiver holds such a round until the sender reports that
// its source position is durable (docs/internals/shuffle.md). One thread at a time uses it.
#include "engine/connectors/source/source_cursors.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/connectors/source/time_check.h"
#include "engine/dataflow/edge/source_pause.h"
#include "engine/dataflow/edge/table_clocks.h"
#include "engine/dataflow/shuffle/outbox.h"
#include "engine/dataflow/shuffle/shuffle_progress.h"

namespace foreshard {

struct ShuffleRound {
    std::uint64_t generation = 0;  // rises with each start of the sender
    std::uint64_t number = 0;      // from 1 in each generation

    void write(Bytes& out) const;
    static ShuffleRound read(NumberReader& in);
    friend auto operator<=>(const ShuffleRound&, const ShuffleRound&) = default;
};

class RecordSender {
public:
    // What the batches store.
    struct State {
        std::uint64_t generation = 0;
        ShuffleRound round = {};  // the newest that all inboxes have
        SourceCursor source = {};
    };
    struct Block {
        ParsedBatch parsed = {};
        std::vector<std::uint32_t> kept = {};  // the rows that stay in this partition
        std::uint64_t rowsSent = 0;
        SourceCursor after = {};
        SourceTiming due = {};
    };

    RecordSender(const ShuffleLink& link, const State& stored, const ShuffleProgress& logged);
    // Errors as openSource().
    Status open(const SourceRequest& request, Disk& disk, const EdgeOptions& options);

    // Returns a block once it is sent, or null. The next batch must store it with state().
    Result<std::shared_ptr<Block>> poll(std::size_t bytesMax, Instant now);
    // The highest stream time of all senders.
    void heardSenders(std::int64_t ms) { input_.sendersMs = ms; }
    const State& state() const { return state_; }
    void durable(State state);

    SenderMark mark() const;
    bool isBusy() const;
    SourceSight sight() const;
    const Outbox& outbox() const { return outbox_; }
    const Source& source() const { return *input_.source; }

private:
    struct Input {
        StoredStream stored;
        std::unique_ptr<Source> source;
        std::function<WallMillis()> wallNow;
        TimeCheck check;
        TableClocks time;
        std::int64_t sendersMs = kNoTime;
        SourceSight sight;
        std::shared_ptr<const SourcePause> pause;
        bool ended = false;
    };
    struct Destination {
        std::optional<SenderMark> mark;  // the last that was sent
        ShuffleRound withRows;
        ShuffleRound committed;  // as far as it knows
    };

    Status readBlock(std::size_t bytesMax, Instant now);
    void takeTimes(Source::Batch& batch, Instant now);
    std::vector<Bytes> divide(Block& block) const;
    void send(std::vector<Bytes> payloads, Instant now);
    bool isCommitted() const { return !block_ && durable_.round == state_.round; }

    PartitionShare partition_;
    State state_;
    State durable_;
    ShuffleRound round_;  // the newest that was begun
    Input input_;
    Outbox outbox_;
    std::vector<Destination> destinations_;
    std::shared_ptr<Block> block_;  // that is being sent
    Instant roundAt_;
    Instant marksAt_;
};

}  // namespace foreshard
