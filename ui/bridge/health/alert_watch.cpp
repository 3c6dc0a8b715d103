#include "ui/bridge/health/alert_watch.h"

#include "ui/bridge/health/diagnosis_texts.h"

#include <algorithm>

namespace foreshard::ui {

AlertWatch::AlertWatch(const EngineBridge& bridge, QObject* parent)
    : QObject(parent), bridge_(bridge)
{
}

WallMillis AlertWatch::nowMs() const
{
    if (const SnapshotPtr survivor = bridge_.link().survivor()) return survivor->wallMs;
    return bridge_.newest() ? bridge_.newest()->wallMs : 0;
}

void AlertWatch::setLimits(const HealthLimits& limits)
{
    limits_ = limits;
    Q_EMIT limitsChanged(limits);
}

void AlertWatch::look()
{
    const SnapshotPtr survivor = bridge_.link().survivor();
    if (!survivor && (!bridge_.newest() || bridge_.newestSight() != EngineSight::kLive)) return;
    const std::vector<HealthPart> parts =
        survivor ? alertPartsOf(*survivor) : healthOf(*bridge_.newest(), limits_);
    for (const Alert& alert : book_.observe(parts, nowMs()))
        Q_EMIT raised(alert);
}

std::size_t AlertWatch::loud() const
{
    const std::vector<Alert> active = book_.active();
    return static_cast<std::size_t>(
        std::count_if(active.begin(), active.end(),
                      [this](const Alert& alert) { return alert.isLoud(nowMs()); }));
}

}  // namespace foreshard::ui
