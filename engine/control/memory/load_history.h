#pragma once
// LoadHistory stores the load by the minute, one blob an hour. Hours expire by count and not by
// age, so a clock that jumps hides the history only until the clock is corrected. Pure.
#include "engine/common/model/scaling/slot_profile.h"
#include "engine/control/memory/blob_store.h"
#include "engine/control/memory/hour_codec.h"

#include <optional>
#include <set>

namespace foreshard {

class LoadHistory {
public:
    static constexpr std::size_t kHoursMax = kLoadHistoryMinutes / 60 + 1;

    explicit LoadHistory(BlobStore& blobs);

    // A minute that was already measured keeps its value. REQUIRES: minute >= series().end().
    void record(Minute minute, StoredMinute measured);
    // Makes `end` the end of series().
    void advance(Minute end);
    // Takes the minutes that lie in the last five weeks, unless their stored origin has precedence.
    // Returns their number.
    Minute seed(const LoadSeries& loads, MinuteOrigin origin, bool dryRun = false);

    // At most five weeks, from the oldest known minute on.
    const LoadSeries& series() const { return series_; }
    std::uint64_t revision() const { return revision_; }
    // The end of the newest stored minute, whatever the clock shows.
    std::optional<Minute> storedEnd() const;
    // The mean distribution at the same time of earlier days, or else of earlier hours. Empty if
    // none was measured.
    SlotProfile usualProfile(Minute minute) const;

private:
    StoredHour read(Minute hour) const;
    void write(Minute hour, const StoredHour& minutes);
    void rebuild(Minute end);
    void extend(Minute end);

    BlobStore& blobs_;
    std::set<Minute> hours_;  // their first minutes
    LoadSeries series_;
    std::uint64_t revision_ = 0;
};

// The shift, in whole weeks, that brings a recording of [first, end) into the history at `now`.
Minute seasonalShift(Minute first, Minute end, Minute now);

}  // namespace foreshard
