#include "engine/edge/block_pipeline.h"

#include "engine/base/crash_point.h"

#include <algorithm>
#include <utility>

namespace foreshard {

BlockPipeline::BlockPipeline(Env& env, const EdgeOptions& options, Heard heard)
    : strand_(env.strand),
      heard_(std::move(heard)),
      reader_(env.disk, options),
      workers_(options.makeWorkers ? options.makeWorkers(env)
                                   : std::make_unique<StrandWorkers>(env.strand))
{
}

BlockPipeline::~BlockPipeline() { workers_->cancel(); }

void BlockPipeline::betweenReads(Strand::Task task)
{
    if (!reading_) return task();
    betweenReads_.push_back(std::move(task));
}

void BlockPipeline::read(Routing routing)
{
    FS_CHECK(!reading_);
    reading_ = true;
    workers_->run([this, routing = std::move(routing)] { readBlock(routing); });
}

void BlockPipeline::readBlock(const Routing& routing)
{
    SourceReader::Read read = reader_.read(strand_.now());
    const std::size_t records = read.status.ok() ? read.batch.parsed.records.size() : 0;
    ReadNews news{records,
                  read.bytes,
                  read.batch.end || !read.status.ok(),
                  std::move(read.heldFor),
                  read.openRowLine,
                  read.continues,
                  std::move(read.batch.sight)};
    std::shared_ptr<Block> block;
    if (records > 0 || news.last)
        block = std::make_shared<Block>(Block{std::move(read.batch), std::move(read.status)});
    if (records > 0) crashPoint("source.taken");
    strand_.post(lifetime_.guard([this, news = std::move(news), block]() mutable {
        onRead(std::move(news), std::move(block));
    }));
    if (records > 0) workers_->continueWith([this, block, routing] { cut(block, routing); });
}

void BlockPipeline::cut(const std::shared_ptr<Block>& block, const Routing& routing)
{
    block->batch.parsed.readFields();
    block->cut = cutBlock(block->batch.parsed.records, routing);
    strand_.post(lifetime_.guard([this, done = block.get()] { onCut(done); }));
}

void BlockPipeline::onRead(ReadNews news, std::shared_ptr<Block> block)
{
    if (block) blocks_.push_back({std::move(block), news.records == 0});
    reading_ = false;
    for (const Strand::Task& task : std::exchange(betweenReads_, {}))
        betweenReads(task);
    heard_.read(std::move(news));
}

void BlockPipeline::onCut(const Block* block)
{
    const auto isIt = [block](const Entry& entry) { return entry.block.get() == block; };
    const auto found = std::ranges::find_if(blocks_, isIt);
    FS_CHECK(found != blocks_.end());
    found->finished = true;
    heard_.cut();
}

BlockPipeline::Block* BlockPipeline::front()
{
    return !blocks_.empty() && blocks_.front().finished ? blocks_.front().block.get() : nullptr;
}

std::shared_ptr<BlockPipeline::Block> BlockPipeline::take()
{
    FS_CHECK(front() != nullptr);
    std::shared_ptr<Block> block = std::move(blocks_.front().block);
    blocks_.pop_front();
    return block;
}

void BlockPipeline::cutAgain(Routing routing)
{
    FS_CHECK(front() != nullptr);
    blocks_.front().finished = false;
    workers_->run([this, block = blocks_.front().block, routing = std::move(routing)] {
        cut(block, routing);
    });
}

}  // namespace foreshard
