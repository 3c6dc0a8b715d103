#pragma once
// When a backlog is cleared, a disk is full, or a broker deletes unread input. Pure.
#include "engine/forecast/warnings/warning_scores.h"
#include "engine/server/diagnosis/flow_trend.h"

namespace foreshard {

inline constexpr WallMillis kOutlookMinuteMs = 60'000;

struct InputForecast {
    WallMillis nowMs = 0;
    Minute historyMinutes = 0;
    std::optional<SeasonalForecast::Curve> curve = {};  // nothing: there is too little history
    WarningScores scores = {};

    // In records per second.
    double at(Minute ahead, double current) const { return curve ? curve->at(ahead) : current; }
    std::string shortHistoryText() const;
};

std::optional<Outlook> backlogOutlook(const FlowTrend& trend, const InputForecast& input);

// Of the disk that is full first.
class DiskOutlook {
public:
    std::optional<Outlook> observe(const ClusterSnapshot& status, const InputForecast& input);

private:
    struct Sample {
        WallMillis wallMs = 0;
        double freeBytes = 0;
        double records = 0;
    };

    static std::optional<Outlook> project(const std::string& machine,
                                          const std::deque<Sample>& samples,
                                          const InputForecast& input);

    std::map<std::string, std::deque<Sample>> machines_;
    WallMillis sampledMs_ = 0;
    std::optional<Outlook> outlook_;
};

class ExpiryOutlook {
public:
    std::optional<Outlook> observe(const ClusterSnapshot& status);

private:
    std::deque<std::pair<WallMillis, double>> margins_;  // in minutes, until the deletion
};

}  // namespace foreshard
