#include "engine/control/run_figures.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr Nanos kRateWindow = 1s;
constexpr Nanos kRateSpanMin = 50ms;

}  // namespace

void RunFigures::begin(ShardId shard, std::uint64_t restored, std::uint64_t replayed)
{
    if (applied_.emplace(shard, restored + replayed).second) replayed_ += replayed;
}

void RunFigures::applied(ShardId shard, std::uint64_t records)
{
    const auto known = applied_.find(shard);
    if (known == applied_.end() || records <= known->second) return;
    recent_ += records - known->second;
    known->second = records;
}

std::uint64_t RunFigures::mostApplied(ShardId shard) const
{
    const auto known = applied_.find(shard);
    return known == applied_.end() ? 0 : known->second;
}

void RunFigures::sample(Instant now, std::uint64_t bytesRead)
{
    // The first report includes all that was read before this control started.
    if (!rates_.empty() && rates_.back().bytes == 0) {
        for (Rate& earlier : rates_)
            earlier.bytes = bytesRead;
    }
    rates_.push_back({now, recent_, bytesRead});
    while (rates_.size() > 2 && now - rates_[1].at >= kRateWindow)
        rates_.pop_front();
    const Rate& then = rates_.front();
    if (now - then.at >= kRateSpanMin && bytesRead >= then.bytes) {
        const double seconds = toSeconds(now - then.at);
        recordsPerSecond_ = static_cast<double>(recent_ - then.records) / seconds;
        bytesPerSecond_ = static_cast<double>(bytesRead - then.bytes) / seconds;
    }
}

}  // namespace foreshard
