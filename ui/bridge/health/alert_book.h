#pragma once
// What is wrong, since when, and who has taken note of it. Something counts as an alert once it has
// lasted, and is over when it has been gone for a while: what flickers is one alert. Pure.
#include "ui/bridge/health/health.h"

#include <QString>

#include <map>
#include <vector>

namespace foreshard::ui {

struct Alert {
    QString id;  // what is wrong, whatever its figures say
    QString text;
    QString why;  // what it means, and what helps
    Target target;
    WallMillis sinceMs = 0;
    bool acknowledged = false;     // until it is over
    WallMillis silentUntilMs = 0;  // also when it comes again
    HealthTone tone = HealthTone::kFailed;
    bool isLoud(WallMillis nowMs) const { return !acknowledged && silentUntilMs <= nowMs; }
};

class AlertBook {
public:
    static constexpr WallMillis kLastsMs = 2000;
    static constexpr WallMillis kOverAfterMs = 5000;
    static constexpr WallMillis kSilenceMs = 3600'000;

    // Of every snapshot. Returns the alerts that have begun with it and are loud.
    std::vector<Alert> observe(const std::vector<HealthPart>& parts, WallMillis nowMs);
    // Oldest first.
    std::vector<Alert> active() const;
    void acknowledge(const QString& id);
    void silence(const QString& id, WallMillis untilMs);

private:
    struct Entry {
        Alert alert;
        WallMillis lastMs = 0;  // seen
        bool told = false;
        bool isOfEngine = false;  // which decides when it begins and ends
    };

    std::map<QString, Entry> entries_;
    std::map<QString, WallMillis> silent_;
};

}  // namespace foreshard::ui
