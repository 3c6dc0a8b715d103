#pragma once
// ProvisionOrders tracks the requests to a provisioner: one at a time, repeated with back-off after
// a failure or a late delivery. It also measures the lead. Pure.
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace foreshard {

class ProvisionOrders {
public:
    static constexpr Nanos kFirstPause = 1s;
    static constexpr Nanos kLongestPause = 1min;

    // The sets contain ordinals.
    struct Demand {
        std::uint32_t scale = 0;
        std::set<std::uint32_t> missing;    // wanted, and not up
        std::set<std::uint32_t> absent;     // missing, and not merely restarting
        std::set<std::uint32_t> lingering;  // released, and still running
    };

    explicit ProvisionOrders(Nanos timeout) : timeout_(timeout) {}

    // `outcome`: of the newest request. Returns the scale to request now.
    std::optional<std::uint32_t> step(Instant now, const Demand& demand,
                                      const std::optional<Status>& outcome);
    // Drops all orders, and keeps the measurements.
    void suspend() { open_ = {}; }
    // The node has its first live shard. Returns the lead, if it was ordered.
    std::optional<Nanos> delivered(Instant now, std::uint32_t ordinal);

    bool isRequested(std::uint32_t ordinal) const { return ordinal < open_.requested; }
    // The provisioner has accepted a scale that excludes this ordinal.
    bool isReleased(std::uint32_t ordinal) const { return open_.accepted && !isRequested(ordinal); }
    const std::string& problem() const
    {
        return open_.failure.empty() ? open_.late : open_.failure;
    }
    std::optional<Nanos> lead() const;
    std::uint64_t leadsMeasured() const { return leadsMeasured_; }

private:
    using Since = std::map<std::uint32_t, Instant>;
    struct Open {
        std::uint32_t requested = 0;
        bool accepted = false;
        std::optional<Instant> sentAt;  // while a request is in progress
        Instant retryAt;
        Nanos pause = kFirstPause;
        Since ordered;
        Since missing;
        Since lingering;
        std::string failure;
        std::string late;
    };

    void finishRequest(Instant now, const Status& outcome);
    std::string lateness(Instant now) const;

    Nanos timeout_;
    Open open_;
    std::deque<Nanos> leads_;
    std::uint64_t leadsMeasured_ = 0;
};

}  // namespace foreshard
