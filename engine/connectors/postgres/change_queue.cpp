#include "engine/connectors/postgres/change_queue.h"

#include <utility>

namespace foreshard::cdc {

ChangeQueue::Taken ChangeQueue::take(std::size_t bytesMax)
{
    const std::lock_guard lock(mutex_);
    std::size_t count = 0;
    std::size_t committed = 0;
    for (std::size_t bytes = 0; count < chunks_.size() && bytes < bytesMax; ++count) {
        bytes += chunks_[count].bytes;
        if (!chunks_[count].after.isInTransaction()) committed = count + 1;
    }
    Taken taken{.sight = sight_};
    for (; taken.chunks.size() < (committed > 0 ? committed : count); chunks_.pop_front())
        bytes_ -= taken.chunks.emplace_back(std::move(chunks_.front())).bytes;
    taken.hasMore = !chunks_.empty();
    if (chunks_.empty()) taken.outcome = outcome_;
    if (count > 0) wakeReader();
    return taken;
}

ChangeQueue::Notes ChangeQueue::takeNotes()
{
    const std::lock_guard lock(mutex_);
    if (isClosed_ && !farewell_.empty())
        notes_.emplace_back(LogLevel::kInfo, std::exchange(farewell_, {}));
    return std::exchange(notes_, {});
}

void ChangeQueue::announceArrivals(std::function<void()> notice)
{
    const std::lock_guard lock(mutex_);
    notice_ = std::move(notice);
}

void ChangeQueue::setDurable(Progress progress)
{
    const std::lock_guard lock(mutex_);
    if (std::exchange(durable_, progress) != progress) wakeReader();
}

bool ChangeQueue::close(Nanos patience)
{
    std::unique_lock lock(mutex_);
    isClosed_ = true;
    wakeReader();
    return changed_.wait_for(lock, patience, [this] { return hasLeft_; });
}

void ChangeQueue::push(EventChunk chunk)
{
    const std::lock_guard lock(mutex_);
    bytes_ += chunks_.emplace_back(std::move(chunk)).bytes;
    if (notice_ && !isClosed_ && chunks_.size() == 1) notice_();
}

bool ChangeQueue::isFull() const
{
    constexpr std::size_t kBytesMax = 4U << 20U;
    const std::lock_guard lock(mutex_);
    return bytes_ >= kBytesMax;
}

void ChangeQueue::report(SourceSight sight)
{
    const std::lock_guard lock(mutex_);
    sight_ = std::move(sight);
}

void ChangeQueue::note(LogLevel level, std::string text)
{
    constexpr std::size_t kNotesMax = 256;
    const std::lock_guard lock(mutex_);
    if (notes_.size() < kNotesMax) notes_.emplace_back(level, std::move(text));
}

void ChangeQueue::setFarewell(std::string text)
{
    const std::lock_guard lock(mutex_);
    farewell_ = std::move(text);
}

void ChangeQueue::finish(const Status& outcome)
{
    const std::lock_guard lock(mutex_);
    if (!outcome_) outcome_ = outcome;
}

std::optional<ChangeQueue::Progress> ChangeQueue::durable() const
{
    const std::lock_guard lock(mutex_);
    return durable_;
}

bool ChangeQueue::isClosed() const
{
    const std::lock_guard lock(mutex_);
    return isClosed_;
}

void ChangeQueue::wait(Nanos patience)
{
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, patience, [this] { return hasNews_ || isClosed_; });
    hasNews_ = false;
}

void ChangeQueue::leave()
{
    const std::lock_guard lock(mutex_);
    hasLeft_ = true;
    changed_.notify_all();
}

void ChangeQueue::wakeReader()
{
    hasNews_ = true;
    changed_.notify_all();
}

}  // namespace foreshard::cdc
