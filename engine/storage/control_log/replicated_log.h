#pragma once
// A control log of which several members have a copy, and one of them leads. It outlives every
// control that works on it.
#include "engine/storage/control_log/control_log.h"
#include "engine/storage/control_log/single_control_log.h"

#include <cstdint>

namespace foreshard {

class ReplicatedLog : public ControlLog {
public:
    // The copy of this member.
    virtual SingleControlLog& journal() = 0;
    // While it leads: a number above that of every leader before it.
    virtual std::uint64_t term() const = 0;
    // Starts a leadership transfer, which is abandoned if `member` does not take over in time.
    virtual Status transferLeadership(std::uint32_t member) = 0;
};

}  // namespace foreshard
