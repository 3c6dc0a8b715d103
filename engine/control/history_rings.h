#pragma once
// The bounded recent past that a snapshot carries: events, recoveries, moves, checkpoints. Older
// entries fall off; sequence numbers tell a reader what it has missed.
#include "engine/common/base/time.h"
#include "engine/common/model/status/snapshot.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {

template <class T>
class BoundedRing {
public:
    explicit BoundedRing(std::size_t max) : max_(max) {}

    void push(T value)
    {
        items_.push_back(std::move(value));
        if (items_.size() > max_) items_.pop_front();
    }
    std::vector<T> copy() const { return {items_.begin(), items_.end()}; }
    std::deque<T>& items() { return items_; }
    const std::deque<T>& items() const { return items_; }

private:
    std::size_t max_;
    std::deque<T> items_;
};

// Done in this run.
struct RunTotals {
    std::uint64_t moves = 0;
    std::uint64_t recoveries = 0;
    std::uint64_t restores = 0;
    std::uint64_t checkpoints = 0;
    std::uint64_t checkpointBytes = 0;
};

struct HistoryRings {
    BoundedRing<EventSnapshot> events{256};
    BoundedRing<RecoverySnapshot> recoveries{256};
    BoundedRing<MoveSnapshot> moves{64};
    BoundedRing<CheckpointInfo> checkpoints{512};
    BoundedRing<ProposalSnapshot> proposals{32};
    BoundedRing<DrillSnapshot> drills{32};
    std::uint64_t eventSeq = 0;
    std::uint64_t recoverySeq = 0;
    RunTotals before;                    // by earlier controls
    Instant began;                       // the first of them; 0: there was none
    std::optional<BalanceMode> balance;  // as it was set last
};

// What a control leaves to the one that follows it in the same engine, on another strand.
class PastOfRun {
public:
    PastOfRun() = default;
    ~PastOfRun() { take(); }
    PastOfRun(const PastOfRun&) = delete;
    PastOfRun& operator=(const PastOfRun&) = delete;

    void leave(HistoryRings past)
    {
        auto mine = std::make_unique<HistoryRings>(std::move(past));
        mine.reset(past_.exchange(mine.release()));
    }
    // Nothing when the last one has not come to an end yet.
    std::optional<HistoryRings> take()
    {
        const std::unique_ptr<HistoryRings> past(past_.exchange(nullptr));
        return past ? std::optional(std::move(*past)) : std::nullopt;
    }

private:
    std::atomic<HistoryRings*> past_{nullptr};
};

}  // namespace foreshard
