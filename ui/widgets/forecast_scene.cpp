#include "ui/widgets/forecast_scene.h"

#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/health/outages.h"
#include "ui/theme/formatting.h"

#include <algorithm>
#include <map>

namespace foreshard::ui {
namespace {

struct MeasuredMoment {
    Ppm actual = 0;
    FuturePoint forecast;
    double nodes = 0;
};

void forSamplesIn(const auto& samples, WallRange range, const auto& take)
{
    auto one = std::partition_point(samples.begin(), samples.end(), [&](const auto& sample) {
        return sample.wallMs < range.fromMs;
    });
    for (; one != samples.end() && one->wallMs <= range.toMs; ++one)
        take(*one);
}

std::map<WallMillis, MeasuredMoment> measuredMoments(const SnapshotHistory& history,
                                                     const ClusterSnapshot& now,
                                                     LoadSubject subject, WallRange range)
{
    std::map<WallMillis, MeasuredMoment> moments;
    if (subject.shard) {
        forSamplesIn(history.samples(*subject.shard), range, [&](const LoadSample& one) {
            moments[one.wallMs] = {one.actual, {0, one.p10, one.predicted, one.p90}, 1};
        });
        return moments;
    }
    for (const NodeSnapshot& node : now.nodes) {
        if (subject.node && node.id != *subject.node) continue;
        forSamplesIn(history.samples(node.id), range, [&](const NodeSample& one) {
            MeasuredMoment& sum = moments[one.wallMs];
            sum.actual = clampPpm(static_cast<double>(sum.actual) + one.load);
            const Ppm median = clampPpm(static_cast<double>(sum.forecast.p50) + one.predicted);
            sum.forecast = {0, median, median, median};
            sum.nodes += one.state == NodeState::kUp ? 1 : 0;
        });
    }
    return moments;
}

}  // namespace

ForecastScene secondsScene(const EngineBridge& bridge, LoadSubject subject, std::int64_t pastMs)
{
    const ClusterSnapshot& now = *(bridge.showsFuture() ? bridge.newest() : bridge.snapshot());
    ForecastScene scene;
    scene.nowMs = now.wallMs;
    scene.range = {now.wallMs - pastMs, now.wallMs + kHorizonMs.back()};
    scene.outages = bridge.history().outages();
    if (subject.shard || subject.node) {
        scene.title = QObject::tr("Load of %1")
                          .arg(subject.shard ? shardName(*subject.shard) : nodeName(*subject.node));
        scene.future = subject.shard ? shardFuture(now, *subject.shard, ForecastReach::kSeconds)
                                     : nodeFuture(now, *subject.node, ForecastReach::kSeconds);
    } else {
        scene.title = QObject::tr("Job load and capacity");
        scene.future = clusterFuture(now, ForecastReach::kSeconds);
    }
    const WallMillis aheadMs = kHorizonMs[kOneSecond];
    const WallRange measured{scene.range.fromMs - aheadMs, now.wallMs};
    for (auto& [at, moment] : measuredMoments(bridge.history(), now, subject, measured)) {
        if (!scene.actual.empty() && crossesOutage(scene.outages, scene.actual.back().atMs, at))
            scene.actual.push_back({scene.actual.back().atMs});
        scene.actual.push_back({at, moment.actual});
        scene.capacity.push_back({at, clampPpm(moment.nodes * kOneNode)});
        // A forecast is drawn at the end of the second that it describes.
        moment.forecast.wallMs = at + aheadMs;
        if (at + aheadMs <= now.wallMs) scene.earlier.push_back(moment.forecast);
    }
    if (!scene.capacity.empty())
        scene.capacity.push_back({scene.range.toMs, scene.capacity.back().value});
    return scene;
}

QString sceneValueText(const ForecastScene& scene, Ppm value)
{
    return scene.ratePerValue > 0 ? fineRateText(value * scene.ratePerValue) : nodeLoadText(value);
}

Ppm sceneValueAt(const SceneLine& line, std::int64_t atMs)
{
    const auto after = std::ranges::upper_bound(line, atMs, {}, &ScenePoint::atMs);
    return after == line.begin() || atMs > line.back().atMs ? ScenePoint::kGap
                                                            : std::prev(after)->value;
}

}  // namespace foreshard::ui
