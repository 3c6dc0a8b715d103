#include "engine/server/report/period_report.h"

#include "engine/server/report/report_json.h"
#include "engine/server/report/stage_report.h"

#include <iomanip>
#include <nlohmann/json.hpp>
#include <sstream>

namespace foreshard {
namespace {

bool overlapsRange(const Outage& outage, WallRange range)
{
    return outage.toMs > range.fromMs && outage.fromMs < range.toMs;
}

std::string sampleCells(const ClusterSample& sample)
{
    std::ostringstream line;
    const auto cell = [&line](double value, int decimals) {
        line << ' ' << std::fixed << std::setprecision(decimals) << std::setw(10) << value;
    };
    cell(sample.recordsPerSecond, 0);
    if (sample.flow.measured)
        cell(static_cast<double>(sample.flow.lagMs) / 1000, 1);
    else
        line << std::setw(11) << '-';
    cell(static_cast<double>(sample.latency.p99) / 1000, 1);
    cell(100.0 * sample.load / kOneNode, 1);
    cell(sample.nodesUp, 0);
    return line.str();
}

}  // namespace

std::string periodText(const HistoryPeriod& period, WallRange range)
{
    std::multimap<WallMillis, std::string> lines;
    for (const ClusterSample& sample : period.cluster)
        if (range.has(sample.wallMs)) lines.emplace(sample.wallMs, sampleCells(sample));
    for (const Outage& outage : period.outages) {
        if (!overlapsRange(outage, range)) continue;
        const char* what = outage.kind == OutageKind::kEngineDown ? "  engine down until "
                                                                  : "  not recorded until ";
        lines.emplace(outage.fromMs, what + timeText(outage.toMs));
    }
    if (lines.empty()) return "no samples in this period\n";
    std::string text = "time";
    text.resize(timeText(0).size(), ' ');
    text += "  records/s      lag s     p99 ms     load %      nodes\n";
    for (const auto& [at, line] : lines)
        text.append(timeText(at)).append(line).append("\n");
    return text;
}

std::string periodJson(const HistoryPeriod& period, WallRange range)
{
    auto samples = nlohmann::ordered_json::array();
    for (const ClusterSample& one : period.cluster) {
        if (!range.has(one.wallMs)) continue;
        samples.push_back({{"wall_ms", one.wallMs},
                           {"records_per_second", one.recordsPerSecond},
                           {"lag_ms", one.flow.lagMs},
                           {"latency_p99_us", one.latency.p99},
                           {"load_ppm", one.load},
                           {"nodes", one.nodesUp},
                           {"term", one.term},
                           {"leader", one.leader}});
        if (!one.flow.measured) samples.back()["lag_ms"] = nullptr;
        for (const StageSample& stage : one.stages)
            samples.back()["stages"].push_back(stageSampleJson(stage));
    }
    auto outages = nlohmann::ordered_json::array();
    for (const Outage& one : period.outages)
        if (overlapsRange(one, range))
            outages.push_back(
                {{"from_ms", one.fromMs}, {"to_ms", one.toMs}, {"kind", nameOf(one.kind)}});
    return nlohmann::ordered_json{{"samples", samples}, {"outages", outages}}.dump(2) + "\n";
}

}  // namespace foreshard
