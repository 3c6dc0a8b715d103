#include "engine/dataflow/edge/stages/output_pipeline.h"

#include <utility>

namespace foreshard {

OutputPipeline::OutputPipeline(Strand& strand, Workers& workers, std::size_t stage,
                               Strand::Task finished)
    : strand_(strand), workers_(workers), stage_(stage), finished_(std::move(finished))
{
}

void OutputPipeline::start(std::vector<StageOutput> outputs, const Routing& routing)
{
    FS_CHECK(!outputs.empty());
    blocks_.push_back(std::make_shared<Block>(Block{std::move(outputs), routing.arrivalMs}));
    cut(blocks_.back(), routing);
}

void OutputPipeline::cut(const std::shared_ptr<Block>& block, Routing routing)
{
    FS_CHECK(routing.stages != nullptr);
    block->finished = false;
    routing.arrivalMs = block->arrivalMs;
    workers_.run([this, block, routing = std::move(routing)] {
        block->cut = routing.stages->cutOutputs(stage_, block->outputs, routing);
        strand_.post(lifetime_.guard([this, block] {
            block->finished = true;
            finished_();
        }));
    });
}

Status OutputPipeline::repairFront(const Routing& routing)
{
    if (blocks_.empty() || !blocks_.front()->finished || isReady(routing)) return {};
    const Status& status = blocks_.front()->cut.status;
    if (!status.ok() && status.error().code != Errc::kUnavailable) return status;
    if (status.ok() || retry_.failed(status.error(), strand_.now())) cut(blocks_.front(), routing);
    return {};
}

bool OutputPipeline::isReady(const Routing& routing) const
{
    if (blocks_.empty()) return false;
    const Block& block = *blocks_.front();
    return block.finished && block.cut.status.ok() && block.cut.sharder == routing.sharder;
}

std::shared_ptr<OutputPipeline::Block> OutputPipeline::take()
{
    FS_CHECK(!blocks_.empty() && blocks_.front()->finished);
    FS_CHECK(blocks_.front()->cut.status.ok());
    std::shared_ptr<Block> block = std::move(blocks_.front());
    blocks_.pop_front();
    retry_.succeeded();
    std::uint64_t bytes = 0;
    for (const StageOutput& output : block->outputs)
        bytes += output.packed.size() + output.rows * sizeof(Offset);
    sizer_.note(bytes, block->cut);
    return block;
}

}  // namespace foreshard
