#include "engine/dataflow/edge/block_pipeline.h"

#include "engine/common/base/crash_point.h"
#include "engine/dataflow/edge/block_recipe.h"
#include "engine/dataflow/edge/stages/stage_cutter.h"
#include "engine/query/pipeline/pushed_sources.h"

#include <algorithm>
#include <utility>

namespace foreshard {

BlockPipeline::BlockPipeline(Env& env, const EdgeOptions& options, Heard heard)
    : strand_(env.strand),
      options_(options),
      heard_(std::move(heard)),
      reader_(env, options),
      workers_(options.makeWorkers ? options.makeWorkers(env)
                                   : std::make_unique<StrandWorkers>(env.strand))
{
}

BlockPipeline::~BlockPipeline() { workers_->cancel(); }

Status BlockPipeline::open(BoxStore& boxes, PushQueue* pushed, TimeRules time)
{
    FS_TRY_STATUS(reader_.open(boxes, {.pushed = pushed,
                                       .wallNow = [this] { return strand_.wallNow(); },
                                       .time = std::move(time)}));
    hasHadBlock_ = boxes.sourcePosition().nextOffset > 0;
    FS_TRY(placement_, PlacementCheck::of(options_.schema, options_.partition));
    FS_TRY(TimeCheck check, TimeCheck::of(options_.schema));
    check.setLatest(boxes.sourcePosition().latestMs);
    times_ = BlockTimeCheck(check, options_.finishAtEnd && reader_.replayable());
    return {};
}

void BlockPipeline::betweenReads(Strand::Task task)
{
    if (!reading_) return task();
    betweenReads_.push_back(std::move(task));
}

void BlockPipeline::read(Routing routing)
{
    FS_CHECK(!reading_);
    reading_ = true;
    readArrivalMs_ = routing.arrivalMs;
    const bool multiplies = routing.stages != nullptr && routing.stages->multiplies(std::nullopt);
    const std::uint64_t bytes =
        multiplies ? sizer_.limit(options_.batchBytes) : options_.batchBytes;
    workers_->run([this, bytes, routing = std::move(routing)] { readBlock(routing, bytes); });
}

std::int64_t BlockPipeline::oldestArrivalMs() const
{
    if (!blocks_.empty()) return blocks_.front().arrivalMs;
    return reading_ ? readArrivalMs_ : kNeverMs;
}

bool BlockPipeline::areSeedsDue(SourceReader::Read& read, const StageCutter& stages)
{
    // A pipe or a producer that is just starting should not look empty.
    constexpr Nanos kEmptyAfter = 2s;
    Source::Batch& batch = read.batch;
    if (!batch.parsed.records.empty() || !read.heldFor.empty()) hasHadBlock_ = true;
    if (hasHadBlock_ || !read.status.ok()) return false;
    batch.times = batch.takeTimes();
    const bool waits = batch.sight && !batch.sight->waitingFor.empty();
    const bool isEmpty = !waits && std::ranges::all_of(batch.times, &InputTime::caughtUp);
    if (!emptySince_ || !isEmpty) emptySince_ = strand_.now();
    hasHadBlock_ = batch.end || strand_.now() - *emptySince_ >= kEmptyAfter
                   || (isEmpty && sql::readsOnlyPushedTables(stages.plan()));
    return hasHadBlock_;
}

void BlockPipeline::readBlock(const Routing& routing, std::uint64_t bytesMax)
{
    SourceReader::Read read = reader_.read(strand_.now(), bytesMax);
    const bool seeds = routing.stages != nullptr && areSeedsDue(read, *routing.stages)
                       && routing.stages->needsSeeds();
    const std::size_t records = read.status.ok() ? read.batch.parsed.records.size() : 0;
    ReadNews news{records,
                  read.bytes,
                  read.batch.end || !read.status.ok(),
                  std::move(read.heldFor),
                  read.openRowLine,
                  read.continues,
                  std::move(read.batch.sight),
                  read.batch.hasBacklog,
                  read.batch.due};
    std::shared_ptr<Block> block;
    if (records > 0 || news.last || seeds)
        block = std::make_shared<Block>(Block{std::move(read.batch), read.status, strand_.now()});
    else
        news.times = read.batch.takeTimes();
    if (seeds) block->cut = routing.stages->cutSource(block->batch.parsed, routing);
    if (records > 0) crashPoint("source.taken");
    strand_.post(lifetime_.guard([this, news = std::move(news), block]() mutable {
        onRead(std::move(news), std::move(block));
    }));
    if (records > 0) workers_->continueWith([this, block, routing] { cut(block, routing); });
}

void BlockPipeline::cut(const std::shared_ptr<Block>& block, const Routing& routing)
{
    ParsedBatch& parsed = block->batch.parsed;
    parsed.readFields();
    placement_.check(parsed);
    block->cut = routing.stages != nullptr
                     ? routing.stages->cutSource(parsed, routing, block->batch.limitsMs)
                     : cutBlock(parsed.records, routing);
    block->recipe = BlockRecipe::take(parsed, block->cut, routing);
    strand_.post(lifetime_.guard([this, done = block.get()] { onCut(done); }));
}

void BlockPipeline::onRead(ReadNews news, std::shared_ptr<Block> block)
{
    const bool empty = news.records == 0;
    if (block) blocks_.push_back({std::move(block), empty, empty, readArrivalMs_, news.bytes});
    times_.noteRead(empty);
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
    if (block->cut.status.ok()) sizer_.note(found->bytes, block->cut);
    heard_.cut();
}

bool BlockPipeline::checkFront(bool over)
{
    Block* const block = front();
    if (block == nullptr) return false;
    bool& checked = blocks_.front().checked;
    if (checked || block->batch.timesChecked) return true;
    std::vector<const RecordColumns*> following;
    for (std::size_t i = 1; i < blocks_.size() && blocks_[i].finished; ++i)
        following.push_back(&blocks_[i].block->batch.parsed.records);
    const bool complete = over && !reading_ && following.size() + 1 == blocks_.size();
    // After a failed read, the next run decides with the rows that this one lacks.
    const bool failed = complete && !blocks_.back().block->status.ok() && reader_.replayable();
    checked = times_.check(block->batch.parsed, block->cut,
                           {following, complete && !failed, strand_.wallNow()}, strand_.now());
    if (checked || !failed) return checked;
    blocks_.erase(blocks_.begin(), blocks_.end() - 1);
    return true;
}

bool BlockPipeline::needsLookahead() const
{
    return times_.isWaiting() && !reading_ && std::ranges::all_of(blocks_, &Entry::finished);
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
    routing.arrivalMs = blocks_.front().arrivalMs;
    workers_->run([this, block = blocks_.front().block, routing = std::move(routing)] {
        cut(block, routing);
    });
}

bool BlockPipeline::discard()
{
    if (reading_ || !reader_.replayable() || !std::ranges::all_of(blocks_, &Entry::finished))
        return false;
    blocks_.clear();
    return true;
}

}  // namespace foreshard
