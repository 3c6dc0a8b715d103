#pragma once
// BatchGathering lets the rows that follow from one batch share the next one. Otherwise each shard
// and each sender of a shuffle would cause a batch, with its append and sync. Pure.
#include "engine/common/base/time.h"

#include <utility>

namespace foreshard {

class BatchGathering {
public:
    // `patience`: how long after a batch the next one may wait for late rows.
    explicit BatchGathering(Nanos patience) : patience_(patience) {}

    // Batches of the source do not extend a wait.
    void noteBatch(Instant now)
    {
        if (patience_ > 0ns && !std::exchange(isWaiting_, true)) deadline_ = now + patience_;
    }
    // Once this has returned false, nothing waits until the next batch.
    bool keepWaiting(Instant now, bool expectsRows)
    {
        return isWaiting_ = isWaiting_ && expectsRows && hasTime(now);
    }
    bool isWaiting() const { return isWaiting_; }
    bool hasTime(Instant now) const { return now < deadline_; }

private:
    Nanos patience_;
    Instant deadline_;
    bool isWaiting_ = false;
};

}  // namespace foreshard
