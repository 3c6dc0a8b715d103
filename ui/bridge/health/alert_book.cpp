#include "ui/bridge/health/alert_book.h"

#include <algorithm>

namespace foreshard::ui {

std::vector<Alert> AlertBook::observe(const std::vector<HealthPart>& parts, WallMillis nowMs)
{
    std::erase_if(silent_, [nowMs](const auto& one) { return one.second <= nowMs; });
    std::vector<Alert> begun;
    for (const HealthPart& part : parts) {
        if (!part.wrong) continue;
        Entry& entry = entries_[part.id];
        if (entry.lastMs == 0) entry.alert.sinceMs = part.sinceMs != 0 ? part.sinceMs : nowMs;
        entry.lastMs = nowMs;
        entry.isOfEngine = part.sinceMs != 0;
        entry.alert.id = part.id;
        entry.alert.text = part.text;
        entry.alert.why = part.why;
        entry.alert.tone = part.tone;
        entry.alert.target = part.target;
        const auto silent = silent_.find(part.id);
        entry.alert.silentUntilMs = silent == silent_.end() ? 0 : silent->second;
        if (entry.told || (part.sinceMs == 0 && nowMs - entry.alert.sinceMs < kLastsMs)) continue;
        entry.told = true;
        if (entry.alert.isLoud(nowMs)) begun.push_back(entry.alert);
    }
    std::erase_if(entries_, [nowMs](const auto& one) {
        // Also when the clock went back.
        const WallMillis graceMs = one.second.isOfEngine ? 0 : kOverAfterMs;
        return nowMs - one.second.lastMs > graceMs || nowMs < one.second.lastMs;
    });
    return begun;
}

std::vector<Alert> AlertBook::active() const
{
    std::vector<Alert> active;
    for (const auto& [id, entry] : entries_)
        if (entry.told) active.push_back(entry.alert);
    std::stable_sort(active.begin(), active.end(),
                     [](const Alert& a, const Alert& b) { return a.sinceMs < b.sinceMs; });
    return active;
}

void AlertBook::acknowledge(const QString& id)
{
    if (const auto found = entries_.find(id); found != entries_.end())
        found->second.alert.acknowledged = true;
}

void AlertBook::silence(const QString& id, WallMillis untilMs)
{
    silent_[id] = untilMs;
    if (const auto found = entries_.find(id); found != entries_.end())
        found->second.alert.silentUntilMs = untilMs;
}

}  // namespace foreshard::ui
