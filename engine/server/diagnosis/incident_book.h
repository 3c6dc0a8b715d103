#pragma once
// IncidentBook folds alerts into incidents, and knows which of them still need a notification.
// Every machine of a cluster has a copy, and copies can be merged in any order. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/status/diagnosis.h"

#include <optional>
#include <span>

namespace foreshard {

class IncidentBook {
public:
    // Further incidents are kept while they are open or recent, since many jobs can fail at once.
    static constexpr std::size_t kIncidentsKept = 40;
    static constexpr std::size_t kIncidentsMax = 500;
    static constexpr std::size_t kCausesMax = 6;
    // An alert that returns sooner continues its incident.
    static constexpr WallMillis kQuietMs = 15'000;

    // Of one job.
    struct Observation {
        WallMillis nowMs = 0;
        std::span<const Finding> findings = {};
        std::int64_t lagMs = 0;
        std::uint64_t missingRows = 0;  // since the last observation
        std::uint64_t newId = 0;        // random
        bool isComplete = true;  // false: the observer cannot tell whether other causes have ended
    };

    void observe(const Observation& seen);
    // False: `others` has nothing that this book lacked.
    bool merge(std::span<const Incident> others);
    // The oldest incident whose newest revision has not been delivered.
    std::optional<Incident> nextNotification(WallMillis nowMs) const;
    void noteNotified(std::uint64_t id, std::uint32_t revision);
    const std::vector<Incident>& incidents() const { return incidents_; }

    // See FORMAT.md.
    Bytes encode() const;
    static Result<IncidentBook> decode(BytesView stored);

private:
    Incident& incidentFor(const Finding& finding, const Observation& seen);
    void trim();

    std::vector<Incident> incidents_;  // by their beginning
    WallMillis observedMs_ = 0;
    WallMillis observingSinceMs_ = 0;
};

}  // namespace foreshard
