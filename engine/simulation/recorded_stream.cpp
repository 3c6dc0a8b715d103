#include "engine/simulation/recorded_stream.h"

#include "engine/connectors/source/warped_source.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace foreshard::sim {
namespace {

constexpr double kRowsMax = 400'000;
constexpr double kMicrosMin = 200;  // that a record costs

// Records that are to be there after so many seconds.
double rowsAt(double seconds, const std::vector<double>& until, double rate)
{
    const auto whole = static_cast<std::size_t>(seconds);
    // What the rate has rounded off comes in the end.
    if (whole >= until.size()) return until.back() + 1 + seconds * rate;
    const double before = whole == 0 ? 0 : until[whole - 1];
    return before + (until[whole] - before) * (seconds - std::floor(seconds));
}

}  // namespace

RecordedStream::RecordedStream(const Loads& loads, const KeyOf& keyOf)
{
    double work = 0;
    for (const auto& second : loads)
        for (const auto& [shard, load] : second)
            work += load;
    const double micros = std::ceil(std::max(kMicrosMin, work * 1e6 / kRowsMax));
    const std::string cost = "," + std::to_string(static_cast<std::int64_t>(micros)) + "\n";
    std::map<ShardId, double> owed;  // records that a shard is behind
    std::map<ShardId, std::uint64_t> given;
    std::vector<std::pair<double, ShardId>> rows;  // by place in the second
    double count = 0;
    text_ = "key,cost\n";
    for (const auto& second : loads) {
        rows.clear();
        for (const auto& [shard, load] : second) {
            double& behind = owed[shard];
            behind += load * 1e6 / micros;
            const double whole = std::floor(behind);
            behind -= whole;
            for (double row = 0; row < whole; ++row)
                rows.emplace_back((row + 0.5) / whole, shard);
        }
        std::sort(rows.begin(), rows.end());
        for (const auto& [place, shard] : rows)
            text_ += keyOf(shard, given[shard]++) + cost;
        count += static_cast<double>(rows.size());
        until_.push_back(count);
    }
    rate_ = std::max(1.0, count / static_cast<double>(std::max<std::size_t>(1, loads.size())));
}

std::unique_ptr<Source> RecordedStream::paced(std::unique_ptr<Source> source) const
{
    return warpedSource(std::move(source), [until = until_, rate = rate_](double seconds) {
        return rowsAt(seconds, until, rate) / rate;
    });
}

}  // namespace foreshard::sim
