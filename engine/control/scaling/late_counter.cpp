#include "engine/control/scaling/late_counter.h"

#include "engine/common/base/latency_histogram.h"

#include <algorithm>
#include <utility>

namespace foreshard {

void LateCounter::heard(const NodeReport& report, double limitMicros)
{
    const std::vector<std::uint64_t>& buckets = report.latencyBuckets;
    if (buckets.empty()) return;
    if (resumes_ && !seen_.contains(report.node))
        seen_[report.node] = {report.incarnation, buckets};
    Seen& seen = seen_[report.node];
    if (seen.incarnation != report.incarnation) seen = {report.incarnation, {}};
    seen.buckets.resize(LatencyHistogram::kBuckets);
    for (std::size_t i = 0; i < std::min(buckets.size(), seen.buckets.size()); ++i) {
        if (buckets[i] <= seen.buckets[i]) continue;
        const std::uint64_t added = buckets[i] - std::exchange(seen.buckets[i], buckets[i]);
        const int bucket = static_cast<int>(i);
        const auto high = static_cast<double>(LatencyHistogram::upperBound(bucket));
        const auto low = static_cast<double>(i == 0 ? 0 : LatencyHistogram::upperBound(bucket - 1));
        records_ += added;
        late_ +=
            static_cast<double>(added) * std::clamp((high - limitMicros) / (high - low), 0.0, 1.0);
    }
}

LateCounter::Counts LateCounter::take()
{
    const auto late = static_cast<std::uint64_t>(std::min(late_, 1e18));
    late_ -= static_cast<double>(late);
    return {std::exchange(records_, 0), late};
}

}  // namespace foreshard
