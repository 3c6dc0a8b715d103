#pragma once
// The operations on a cluster's machines that control offers to operators. Called on the control
// strand of the leader; callbacks come on the same strand.
#include "engine/common/base/result.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace foreshard {

class MachineAdmin {
public:
    virtual ~MachineAdmin() = default;
    // Whether this member, or any other if none is given, can take over without losing records.
    virtual Status checkSuccessor(std::optional<std::uint32_t> member) const = 0;
    // Ends this process abruptly. The machine returns after the others have had time to elect.
    virtual void killLeader() = 0;
    // Creates a join token for the role node.
    virtual void invite(std::function<void(const Result<std::string>&)> done) = 0;
    virtual Status checkRemoval(const std::string& machine) const = 0;
    virtual void remove(const std::string& machine, std::function<void(const Status&)> done) = 0;
};

}  // namespace foreshard
