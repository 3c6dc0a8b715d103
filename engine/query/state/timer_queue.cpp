#include "engine/query/state/timer_queue.h"

#include "engine/common/model/rows/key_hash.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kSampled = 32;

constexpr auto kLater = [](const TimerQueue::Timer& a, const TimerQueue::Timer& b) {
    return (a.ms > b.ms) | ((a.ms == b.ms) & (a.hash > b.hash));
};

// Each step needs the memory that the one before it has fetched.
[[gnu::always_inline]] inline void prefetchStates(const std::vector<TimerQueue::Timer>& sorted)
{
    constexpr std::size_t kStep = 4;
    constexpr std::size_t kCacheLine = 64;
    if (sorted.size() < 3 * kStep) return;
    const auto entryAt = [&](std::size_t steps) {
        return sorted[sorted.size() - steps * kStep].entry;
    };
    __builtin_prefetch(entryAt(3));
    __builtin_prefetch(reinterpret_cast<const char*>(entryAt(3)) + kCacheLine);
    __builtin_prefetch(entryAt(2)->rest.get());
    entryAt(1)->prefetchRest();
}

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

bool TimerQueue::heapIsNext() const
{
    return !heap_.empty() && (sorted_.empty() || kLater(sorted_.back(), heap_.front()));
}

void TimerQueue::pop()
{
    // With a share of the list at least, each timer is moved a constant number of times.
    constexpr std::size_t kMergedMin = 32;
    constexpr std::size_t kMergedShare = 8;
    if (!heapIsNext()) {
        sorted_.pop_back();
        return prefetchStates(sorted_);
    }
    std::pop_heap(heap_.begin(), heap_.end(), kLater);
    heap_.pop_back();
    if (heap_.size() < std::max(kMergedMin, sorted_.size() / kMergedShare)) return;
    std::sort(heap_.rbegin(), heap_.rend(), kLater);
    const auto middle = sorted_.insert(sorted_.end(), heap_.rbegin(), heap_.rend());
    std::inplace_merge(sorted_.begin(), middle, sorted_.end(), kLater);
    heap_.clear();
}

void TimerQueue::rebuild(const KeyTable& table)
{
    if (size() == 0) return;
    heap_ = std::vector<Timer>();
    sorted_ = std::vector<Timer>();
    table.forEach([this](KeyEntry& entry) {
        const std::int64_t ms = operator_.wakeAt(entry.state());
        if (ms != kNeverMs) add(entry, ms, keyHash(entry.key()));
    });
}

const TimerQueue::Timer* TimerQueue::nextResident()
{
    for (; size() > 0; pop()) {
        const Timer& first = heapIsNext() ? heap_.front() : sorted_.back();
        if (wanted(first)) return &first;
    }
    return nullptr;
}

void TimerQueue::removeIf(const std::function<bool(BytesView key)>& leaves)
{
    for (std::vector<Timer>* timers : {&heap_, &sorted_})
        std::erase_if(*timers, [&](const Timer& timer) { return leaves(timer.entry->key()); });
    std::make_heap(heap_.begin(), heap_.end(), kLater);
}

void TimerQueue::describe(TimerReport& report)
{
    const Timer* const first = next();
    if (first == nullptr) return;
    report.nextMs = first->ms;
    const std::size_t looks = std::min(kSampled, size());
    for (std::size_t i = 0; i < looks; ++i) {
        const std::size_t at = (2 * i + 1) * size() / (2 * looks);
        const Timer& timer = at < heap_.size() ? heap_[at] : sorted_[at - heap_.size()];
        if (wanted(timer)) report.sample.push_back(timer.ms);
    }
    report.waiting = size() * report.sample.size() / looks;
}

}  // namespace foreshard
