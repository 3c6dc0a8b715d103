#pragma once
// TimerQueue holds the keys of a shard that wait for a stream time, the earliest first, then by the
// key's hash, so that ordering them looks at no entry. New timers enter a heap, which is merged
// into a sorted list when many fire: the list tells which states to prefetch. A timer that its key
// no longer wants stays until its turn. Used on one thread.
#include "engine/common/model/status/operator_figures.h"
#include "engine/query/state/key_table.h"
#include "engine/query/state/keyed_operator.h"

#include <functional>
#include <vector>

namespace foreshard {

class TimerQueue {
public:
    struct Timer {
        std::int64_t ms = 0;
        std::uint64_t hash = 0;
        KeyEntry* entry = nullptr;
    };

    // Borrows the operator.
    explicit TimerQueue(const KeyedOperator& keyed) : operator_(keyed) {}

    // The key, whose keyHash() is given, has come to wait for this time.
    void add(KeyEntry& entry, std::int64_t ms, std::uint64_t hash);
    // The earliest one; null: no key waits. Valid until the next call.
    const Timer* next()
    {
        if (feeder_) feeder_();
        return nextResident();
    }
    // For a spilled state: `feeder` adds the earliest timer, unless nextResident() is that one.
    void setFeeder(std::function<void()> feeder) { feeder_ = std::move(feeder); }
    const Timer* nextResident();
    // Replaces all timers with those of the table's keys.
    void rebuild(const KeyTable& table);
    std::size_t size() const { return heap_.size() + sorted_.size(); }
    std::size_t memoryBytes() const
    {
        return (heap_.capacity() + sorted_.capacity()) * sizeof(Timer);
    }
    void removeIf(const std::function<bool(BytesView key)>& leaves);
    // Fills in nextMs, waiting and sample.
    void describe(TimerReport& report);

private:
    bool wanted(const Timer& timer) const;
    bool heapIsNext() const;
    void pop();

    const KeyedOperator& operator_;
    std::vector<Timer> heap_;
    std::vector<Timer> sorted_;  // the earliest last
    std::function<void()> feeder_;
};

}  // namespace foreshard
