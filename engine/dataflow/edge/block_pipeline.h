#pragma once
// BlockPipeline runs the per-record work of the edge on workers and returns the results in stream
// order. One worker at a time reads a block from the source; that worker then parses and cuts the
// block while the next one reads. Lives on the edge's strand.
#include "engine/common/env/workers.h"
#include "engine/dataflow/edge/block_time_check.h"
#include "engine/dataflow/edge/placement_check.h"
#include "engine/dataflow/edge/source_reader.h"
#include "engine/dataflow/edge/stages/block_sizer.h"

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace foreshard {

class BlockPipeline {
public:
    // A block without records is the end of the source, its failure, or has only seeds.
    struct Block {
        Source::Batch batch;
        Status status;
        Instant readAt = {};
        CutBlock cut = {};
        std::shared_ptr<const BlockRecipe> recipe = {};
    };
    // What is known of a read before its block is cut.
    struct ReadNews {
        std::size_t records = 0;
        std::uint64_t bytes = 0;
        bool last = false;    // the source has ended or failed
        std::string heldFor;  // these three as in SourceReader::Read
        std::uint64_t openRowLine = 0;
        bool continues = false;
        std::optional<SourceSight> sight;
        bool hasBacklog = false;
        SourceTiming due = {};
        std::vector<InputTime> times = {};  // of a read without a block
    };
    // Called on the strand.
    struct Heard {
        std::function<void(ReadNews)> read;
        std::function<void()> cut;  // front() may have a block now
    };

    // Both outlive it.
    BlockPipeline(Env& env, const EdgeOptions& options, Heard heard);
    // Waits for the workers.
    ~BlockPipeline();
    BlockPipeline(const BlockPipeline&) = delete;
    BlockPipeline& operator=(const BlockPipeline&) = delete;

    // As SourceReader::open().
    Status open(BoxStore& boxes, PushQueue* pushed, TimeRules time);
    // REQUIRES: !reading().
    SourceReader& reader() { return reader_; }
    bool reading() const { return reading_; }
    // Runs `task` as soon as no worker reads, in the order of the calls. The source, and the queue
    // that producers push into, may only be touched then.
    void betweenReads(Strand::Task task);

    Workers& workers() { return *workers_; }
    // That were read and not taken yet.
    std::size_t blocks() const { return blocks_.size(); }
    // REQUIRES: !reading().
    void read(Routing routing);
    // Routing::arrivalMs of the oldest block that was not taken; kNeverMs if there is none.
    std::int64_t oldestArrivalMs() const;

    // Checks the event times of the oldest block. `over`: nothing more will be read. True if
    // front() has a block that may be taken.
    bool checkFront(bool over);
    // The oldest block waits for rows that have not been read.
    bool needsLookahead() const;
    // The oldest block if it is finished, else null.
    Block* front();
    // REQUIRES, of both: front() is not null.
    std::shared_ptr<Block> take();
    // The routes have changed since the block was cut.
    void cutAgain(Routing routing);
    // Drops all blocks, provided that no worker has one and the next run can read them again.
    bool discard();

private:
    struct Entry {
        std::shared_ptr<Block> block;
        bool finished = false;
        bool checked = false;
        std::int64_t arrivalMs = 0;
        std::uint64_t bytes = 0;
    };

    // On a worker.
    void readBlock(const Routing& routing, std::uint64_t bytesMax);
    // True once, when a job that has never had a record finds all its inputs empty.
    bool areSeedsDue(SourceReader::Read& read, const StageCutter& stages);
    void cut(const std::shared_ptr<Block>& block, const Routing& routing);

    void onRead(ReadNews news, std::shared_ptr<Block> block);
    void onCut(const Block* block);

    Strand& strand_;
    const EdgeOptions& options_;
    Heard heard_;
    BlockTimeCheck times_;
    PlacementCheck placement_;
    Lifetime lifetime_;
    SourceReader reader_;
    std::unique_ptr<Workers> workers_;
    std::deque<Entry> blocks_;
    std::vector<Strand::Task> betweenReads_;
    bool reading_ = false;
    std::int64_t readArrivalMs_ = 0;
    BlockSizer sizer_;
    // These two belong to the worker that reads.
    bool hasHadBlock_ = false;
    std::optional<Instant> emptySince_;
};

}  // namespace foreshard
