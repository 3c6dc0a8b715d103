#include "engine/connectors/broker/feed_queue.h"

#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kFullAtBytes = 8U << 20U;

std::size_t bytesOf(const FeedChunk& chunk)
{
    return chunk.rows.capacity() + chunk.entries.capacity() * sizeof(FeedChunk::Entry);
}

}  // namespace

void FeedQueue::push(FeedChunk chunk)
{
    const std::lock_guard lock(mutex_);
    bytes_ += bytesOf(chunks_.emplace_back(std::move(chunk)));
    arrived_.notify_one();
    if (notice_ && chunks_.size() == 1) notice_();
}

void FeedQueue::publish(FeedState state)
{
    const std::lock_guard lock(mutex_);
    state_ = std::move(state);
    arrived_.notify_one();
}

void FeedQueue::waitForChunk(Nanos patience)
{
    std::unique_lock lock(mutex_);
    arrived_.wait_for(lock, patience,
                      [this] { return !chunks_.empty() || (state_ && state_->outcome); });
}

bool FeedQueue::waitForRoom(Nanos patience)
{
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, patience, [this] { return bytes_ < kFullAtBytes; });
}

bool FeedQueue::waitForClose(Nanos patience)
{
    std::unique_lock lock(mutex_);
    if (patience == Nanos{0}) return closed_;
    return changed_.wait_for(lock, patience, [this] { return closed_; });
}

std::optional<SourcePosition> FeedQueue::takeDurable()
{
    const std::lock_guard lock(mutex_);
    return std::exchange(durable_, std::nullopt);
}

void FeedQueue::leave()
{
    const std::lock_guard lock(mutex_);
    left_ = true;
    changed_.notify_all();
}

FeedQueue::Taken FeedQueue::take(bool withChunk)
{
    const std::lock_guard lock(mutex_);
    Taken taken;
    taken.state.swap(state_);
    if (!withChunk || chunks_.empty()) return taken;
    bytes_ -= bytesOf(chunks_.front());
    taken.chunk = std::move(chunks_.front());
    chunks_.pop_front();
    if (bytes_ < kFullAtBytes) changed_.notify_all();
    return taken;
}

void FeedQueue::announceArrivals(std::function<void()> notice)
{
    const std::lock_guard lock(mutex_);
    notice_ = std::move(notice);
}

void FeedQueue::setDurable(const SourcePosition& position)
{
    const std::lock_guard lock(mutex_);
    durable_ = position;
}

bool FeedQueue::close(Nanos patience)
{
    std::unique_lock lock(mutex_);
    closed_ = true;
    notice_ = nullptr;
    changed_.notify_all();
    return changed_.wait_for(lock, patience, [this] { return left_; });
}

}  // namespace foreshard
