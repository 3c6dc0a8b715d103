#include "engine/dataflow/edge/block_time_check.h"

namespace foreshard {
namespace {

constexpr Nanos kLookaheadPatience = 200ms;  // with a live source

}  // namespace

bool BlockTimeCheck::check(ParsedBatch& parsed, CutBlock& cut, TimeCheck::Outlook outlook,
                           Instant now)
{
    const BlockTimes& times = cut.times;
    const std::int64_t stepMs = std::max(times.stepMaxMs, times.firstMs - check_.latestMs());
    if (!begun_ && !check_.isJump(stepMs) && parsed.repeated.times.empty()) {
        check_.setLatest(std::max(check_.latestMs(), times.latestMs));
        return true;
    }
    if (!begun_) begun_ = Begun{now, check_.changes()};
    if (!waitsForEnd_ && sourceIsQuiet_ && now - begun_->at >= kLookaheadPatience)
        outlook.complete = true;
    RecordColumns& records = parsed.records;
    begun_->row = check_.check(parsed, begun_->row, records.size(), outlook);
    if (begun_->row < records.size()) return false;
    if (check_.changes() != begun_->changesBefore) {
        // The cut has turned the stream times into their running maximum.
        for (std::size_t row = 0; row < records.size(); ++row)
            records.streamTimes.set(row, records.timeOf(row));
        cut.sharder = nullptr;
    }
    begun_.reset();
    return true;
}

}  // namespace foreshard
