#pragma once
// OutputPipeline has workers cut the outputs of one stage into frames of later stages, and returns
// the results in order. Lives on the edge's strand; its workers must be cancelled before it ends.
#include "engine/common/env/workers.h"
#include "engine/dataflow/edge/stages/block_sizer.h"
#include "engine/dataflow/edge/stages/lookup_retry.h"
#include "engine/dataflow/edge/stages/stage_cutter.h"

namespace foreshard {

class OutputPipeline {
public:
    struct Block {
        std::vector<StageOutput> outputs;
        std::int64_t arrivalMs = 0;
        CutBlock cut = {};
        bool finished = false;
    };

    // `finished` runs on the strand after each cut.
    OutputPipeline(Strand& strand, Workers& workers, std::size_t stage, Strand::Task finished);

    // How many bytes of outputs the next block should have.
    std::uint64_t blockBytes(std::uint64_t usualBytes, const StageCutter& cutter) const
    {
        return cutter.multiplies(stage_) ? sizer_.limit(usualBytes) : usualBytes;
    }
    void start(std::vector<StageOutput> outputs, const Routing& routing);
    // Cuts the oldest block again if its lookup has failed or the routes have changed. Returns any
    // other failure.
    Status repairFront(const Routing& routing);
    bool isReady(const Routing& routing) const;
    // REQUIRES: isReady().
    const Block& front() const { return *blocks_.front(); }
    std::shared_ptr<Block> take();

    std::size_t blocks() const { return blocks_.size(); }
    bool isFull() const { return blocks() >= workers_.count(); }
    std::int64_t oldestArrivalMs() const
    {
        return blocks_.empty() ? kNeverMs : blocks_.front()->arrivalMs;
    }
    const std::string& problem() const { return retry_.problem(); }

private:
    void cut(const std::shared_ptr<Block>& block, Routing routing);

    Strand& strand_;
    Workers& workers_;
    std::size_t stage_;
    Strand::Task finished_;
    Lifetime lifetime_;
    std::deque<std::shared_ptr<Block>> blocks_;
    LookupRetry retry_;
    BlockSizer sizer_;
};

}  // namespace foreshard
