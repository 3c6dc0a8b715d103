#include "ui/bridge/health/outages.h"

#include "ui/theme/formatting.h"

#include <QObject>

#include <algorithm>

namespace foreshard::ui {
namespace {

const Outage* firstOverlap(const std::vector<Outage>& outages, WallMillis fromMs, WallMillis toMs)
{
    const auto next = std::ranges::upper_bound(outages, fromMs, {}, &Outage::toMs);
    return next != outages.end() && next->fromMs < toMs ? &*next : nullptr;
}

// Empty if samples cover most of the outage.
std::optional<Outage> withoutSamples(const Outage& outage, const std::deque<ClusterSample>& samples)
{
    Outage longest{outage.fromMs, outage.fromMs, outage.kind};
    auto next = std::ranges::upper_bound(samples, outage.fromMs, {}, &ClusterSample::wallMs);
    for (WallMillis from = outage.fromMs; from < outage.toMs;) {
        const WallMillis to =
            next == samples.end() ? outage.toMs : std::min((next++)->wallMs, outage.toMs);
        if (to - from > longest.toMs - longest.fromMs) longest = {from, to, outage.kind};
        from = to;
    }
    if (3 * (longest.toMs - longest.fromMs) <= outage.toMs - outage.fromMs) return std::nullopt;
    return longest;
}

}  // namespace

const Outage* outageAt(const std::vector<Outage>& outages, WallMillis at)
{
    return firstOverlap(outages, at, at);
}

bool crossesOutage(const std::vector<Outage>& outages, WallMillis fromMs, WallMillis toMs)
{
    return firstOverlap(outages, fromMs, toMs) != nullptr;
}

QString outageText(const Outage& outage)
{
    const QString length = formatAge(outage.toMs - outage.fromMs);
    switch (outage.kind) {
        case OutageKind::kEngineDown:
            return QObject::tr("Engine down for %1").arg(length);
        case OutageKind::kNotRecorded:
            return QObject::tr("Not recorded for %1").arg(length);
        case OutageKind::kNoContact:
            return QObject::tr("No contact for %1").arg(length);
    }
    return {};
}

std::vector<Outage> mergedOutages(const std::vector<Outage>& stored,
                                  const std::vector<Outage>& known,
                                  const std::deque<ClusterSample>& samples)
{
    std::vector<Outage> all;
    for (const std::vector<Outage>* list : {&stored, &known}) {
        for (const Outage& one : *list) {
            const std::optional<Outage> gap = withoutSamples(one, samples);
            if (!gap || crossesOutage(all, gap->fromMs, gap->toMs)) continue;
            all.insert(std::ranges::upper_bound(all, gap->fromMs, {}, &Outage::fromMs), *gap);
        }
    }
    return all;
}

}  // namespace foreshard::ui
