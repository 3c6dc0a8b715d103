#include "engine/operator/timer_queue.h"

#include "engine/model/key_hash.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kSampled = 32;

constexpr auto kLater = [](const TimerQueue::Timer& a, const TimerQueue::Timer& b) {
    return a.ms != b.ms ? a.ms > b.ms : a.hash > b.hash;
};

}  // namespace

void TimerQueue::add(KeyEntry& entry, std::int64_t ms, std::uint64_t hash)
{
    heap_.push_back({ms, hash, &entry});
    std::push_heap(heap_.begin(), heap_.end(), kLater);
}

bool TimerQueue::wanted(const Timer& timer) const
{
    // The entry may be another key's by now.
    const KeyEntry& entry = *timer.entry;
    return !entry.gone && operator_.wakeAt(entry.state()) == timer.ms
           && keyHash(entry.key()) == timer.hash;
}

const TimerQueue::Timer* TimerQueue::next()
{
    while (!heap_.empty() && !wanted(heap_.front())) {
        std::pop_heap(heap_.begin(), heap_.end(), kLater);
        heap_.pop_back();
    }
    return heap_.empty() ? nullptr : &heap_.front();
}

void TimerQueue::removeIf(const std::function<bool(BytesView key)>& leaves)
{
    std::erase_if(heap_, [&](const Timer& timer) { return leaves(timer.entry->key()); });
    std::make_heap(heap_.begin(), heap_.end(), kLater);
}

void TimerQueue::describe(TimerReport& report)
{
    if (next() == nullptr) return;
    report.nextMs = heap_.front().ms;
    const std::size_t looks = std::min(kSampled, heap_.size());
    for (std::size_t i = 0; i < looks; ++i) {
        const Timer& timer = heap_[(2 * i + 1) * heap_.size() / (2 * looks)];
        if (wanted(timer)) report.sample.push_back(timer.ms);
    }
    report.waiting = heap_.size() * report.sample.size() / looks;
}

}  // namespace foreshard
