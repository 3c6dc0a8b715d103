#include "engine/dataflow/edge/offer_counter.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace foreshard {
namespace {

// A source finds its parts within this time, and an edge that keeps up for so long has caught up.
constexpr Nanos kSourceSettles = 1s;
constexpr Nanos kBlockedAfter = 50ms;
// An edge that has found no input reads rarely, and that pause is no backpressure.
constexpr Nanos kBlockedAfterEmptyRead = 2s;
constexpr double kTrendSeconds = 2;
// An extrapolation that was too high reduces the later reports for this long at most.
constexpr double kCorrectionSecondsMax = 10;
constexpr double kLaggingRowsMin = 1000;
// A pipe holds 64 KiB, so its reads are never full.
constexpr std::uint64_t kFullPipeBytes = 48U << 10U;
constexpr int kFullPipeReads = 8;
// After this time, a saturated stream is taken for live load.
constexpr Nanos kStreamedBackfillMax = 10min;
constexpr double kOfferedRecordsMax = 1e18;

}  // namespace

void OfferCounter::noteRead(Instant now, const Read& read)
{
    const auto rows = static_cast<double>(read.rows);
    if (!start_.firstRow && read.rows > 0) start_.firstRow = start_.behindAt = now;
    paced_ = paced_ || read.due.every > Nanos{0};
    readSinceSight_ += rows;
    foundNothing_ = read.rows == 0;
    const double gained = read.sight != nullptr ? noteSight(now, *read.sight) : 0;
    if (paced_) return notePaced(now, read);
    if (read.sight != nullptr) {
        offered_ = offeredAtSight_ += gained;
        waiting_ = lag_.lag * lag_.rowsPerUnit;
    } else {
        offered_ += std::max(0.0, rows - waiting_);
        waiting_ = std::max(0.0, waiting_ - rows);
    }
    if (read.sight != nullptr || waiting_ <= 0) observedAt_ = now;
    if (start_.firstRow && !start_.over) noteStart(now, read);
}

void OfferCounter::noteStart(Instant now, const Read& read)
{
    if (read.streamed) {
        start_.grows = now - *start_.firstRow >= kStreamedBackfillMax;
        start_.largeReads =
            read.bytes >= kFullPipeBytes ? std::min(start_.largeReads + 1, kFullPipeReads) : 0;
    }
    const bool lags = waiting_ > std::max(static_cast<double>(read.rows), kLaggingRowsMin);
    if (read.full || lags || start_.largeReads == kFullPipeReads) {
        start_.wasBehind = true;
        start_.behindAt = now;
    }
    start_.over = now - start_.behindAt >= kSourceSettles;
}

double OfferCounter::noteSight(Instant now, const SourceSight& sight)
{
    const Lag before = std::exchange(lag_, {sight.parts.size(), 0, 0, lag_.rowsPerUnit});
    for (const SourcePart& part : sight.parts) {
        if (part.skipped) continue;
        lag_.position += static_cast<double>(part.position);
        lag_.lag += static_cast<double>(part.end - std::min(part.end, part.position));
    }
    const double rows = std::exchange(readSinceSight_, 0);
    const bool sameParts = lag_.parts == before.parts;
    if (sameParts && rows > 0 && lag_.position > before.position)
        lag_.rowsPerUnit = rows / (lag_.position - before.position);
    if (before.parts == 0) return 0;
    const double gained = std::max(0.0, rows + (lag_.lag - before.lag) * lag_.rowsPerUnit);
    if (start_.over) return gained;
    // Lag that appears while the source finds its parts is old input.
    if (!sameParts || !start_.firstRow || now - *start_.firstRow < kSourceSettles)
        return std::min(gained, rows);
    const bool endMoved = lag_.position + lag_.lag > before.position + before.lag;
    start_.grows = start_.grows || (endMoved && before.lag > 0);
    return gained;
}

// With --rate, or a generator's own pace, a row is offered when it is due.
void OfferCounter::notePaced(Instant now, const Read& read)
{
    const auto rows = static_cast<double>(read.rows);
    double waiting = 0;
    if (read.full && read.due.every > Nanos{0})
        waiting = std::max(0.0, toSeconds(now - read.due.first) / toSeconds(read.due.every) - rows);
    if (lag_.parts > 0) waiting = std::min(waiting, lag_.lag * lag_.rowsPerUnit);
    offered_ += rows + waiting - std::exchange(waiting_, waiting);
    observedAt_ = now;
    start_.over = true;
}

void OfferCounter::noteBlock(const RecordColumns& rows, std::uint64_t dataRecords)
{
    constexpr double kKept = 0.9;
    recentRows_ = kKept * recentRows_ + static_cast<double>(rows.size());
    recentRecords_ = kKept * recentRecords_ + static_cast<double>(dataRecords);
    if (!backfill_ && !paced_) events_.add(rows, dataRecords);
}

double OfferCounter::extrapolated(Instant now)
{
    if (observedAt_ > trend_.at) {
        const double seconds = toSeconds(observedAt_ - trend_.at);
        const double rate = std::max(0.0, offered_ - trend_.offered) / seconds;
        const double weight = 1 - std::exp(-seconds / kTrendSeconds);
        trend_ = {observedAt_, offered_, std::lerp(trend_.perSecond, rate, weight)};
        reportedRows_ =
            std::min(reportedRows_, offered_ + kCorrectionSecondsMax * trend_.perSecond);
    }
    const Nanos unobserved = now - observedAt_;
    const bool blocked = waiting_ >= kLaggingRowsMin
                         || unobserved > (foundNothing_ ? kBlockedAfterEmptyRead : kBlockedAfter);
    return blocked ? trend_.perSecond * toSeconds(unobserved) : 0;
}

SourceOffer OfferCounter::report(Instant now, bool ended)
{
    if (!began_) began_ = trend_.at = now;
    const double dataShare = recentRows_ > 0 ? recentRecords_ / recentRows_ : 1;
    const double unseen = ended ? 0 : extrapolated(now);
    const double newRows = std::max(0.0, offered_ + unseen - reportedRows_);
    reportedRows_ += newRows;
    reportedRecords_ += newRows * dataShare;
    const auto count = [](double records) {
        return static_cast<std::uint64_t>(std::min(records, kOfferedRecordsMax));
    };
    SourceOffer offer;
    offer.uptimeNanos = (now - *began_).count() + 1;
    offer.records = count(reportedRecords_);
    offer.waiting = ended ? 0 : count((waiting_ + unseen) * dataShare);
    // The report that ends a backfill still contains some of its rows.
    offer.backfilling = start_.wasBehind && !start_.grows && !backfill_;
    if (!backfill_ && (start_.over || ended)) backfill_ = events_.take();
    if (backfill_ && repeatsLeft_ > 0)
        offer.backfill = --repeatsLeft_ > 0 ? *backfill_ : std::exchange(*backfill_, {});
    return offer;
}

}  // namespace foreshard
