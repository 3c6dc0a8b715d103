#pragma once
// EntryWatch notices when a job or cluster that was running falls silent or dies, and when one that
// is not open has an alert. Pure.
#include "ui/tree/entry_tree.h"

#include <map>
#include <optional>

namespace foreshard::ui {

class EntryWatch {
public:
    // Longer than an election, or the restart of the machines for a new job.
    static constexpr std::int64_t kSilentForMs = 10'000;

    struct Notice {
        QString title;
        QString text;
    };

    std::optional<Notice> observe(const TreeEntry& entry, std::int64_t nowMs)
    {
        Seen& seen = seen_[entry.cluster.where];
        const QString& name =
            entry.cluster.name.isEmpty() ? entry.cluster.where : entry.cluster.name;
        if (entry.pulse == Pulse::kStopped) seen = {};
        if (entry.pulse == Pulse::kAlive) {
            seen.aliveMs = nowMs;
            if (std::exchange(seen.hasAlert, !entry.alert.isEmpty()) || !seen.hasAlert) return {};
            return Notice{QObject::tr("%1: %2").arg(name, entry.alert), {}};
        }
        if (entry.pulse != Pulse::kSilent || !seen.aliveMs || nowMs - *seen.aliveMs < kSilentForMs)
            return {};
        seen = {};
        return Notice{QObject::tr("%1 has stopped responding").arg(name), entry.details};
    }

private:
    struct Seen {
        std::optional<std::int64_t> aliveMs;
        bool hasAlert = false;
    };

    std::map<QString, Seen> seen_;
};

}  // namespace foreshard::ui
