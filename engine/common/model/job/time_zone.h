#pragma once
// TimeZone converts between instants and local clock readings, both in milliseconds since 1970.
// named() reads the system's zone database; everything else is pure, for any number of threads.
#include "engine/common/base/result.h"

#include <cctz/time_zone.h>
#include <cstdint>
#include <string>

namespace foreshard {

class TimeZone {
public:
    // "Europe/Berlin", "+05:30" or "UTC+2"; empty for UTC. kInvalid: the cause and next step.
    static Result<TimeZone> named(const std::string& name);

    const cctz::time_zone& rules() const { return rules_; }
    std::int64_t localOf(std::int64_t ms) const;
    // The first instant at which the clock shows `localMs` or later.
    std::int64_t firstInstantAt(std::int64_t localMs) const;
    // A repeated reading is the earlier instant; a skipped one uses the offset before the change.
    std::int64_t instantOf(std::int64_t localMs) const;
    // The span after which the clock shows the reading of `ms` again; 0 if it never does.
    std::int64_t repeatsAfter(std::int64_t ms) const;

private:
    cctz::time_zone rules_;
};

}  // namespace foreshard
