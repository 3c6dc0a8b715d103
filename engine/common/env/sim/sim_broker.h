#pragma once
// SimBroker is a broker in virtual time: the logs of broker_log.h and checkpoint repositories, with
// every fault that their contracts allow. A direct call takes no virtual time. workLater() takes a
// round trip; after a read that found nothing, it also waits for a message or the end of `wait`.
// Handles may outlive the broker, but not the world.
#include "engine/common/env/broker_log.h"
#include "engine/common/env/repository.h"
#include "engine/common/env/sim/world.h"

namespace foreshard::sim {

struct BrokerFaults {
    Nanos delayMin = 100us;  // each way
    Nanos delayMax = 500us;
    std::uint32_t slowPerMille = 0;  // delayed by up to `lateMax`
    // Each message of a failed append is lost, stored at once, or stored up to `lateMax` later.
    std::uint32_t failPerMille = 0;
    std::uint32_t shortReadPerMille = 0;  // returns only one of the stored messages, or none
    Nanos lateMax = 2s;
};

struct BrokerCounts {
    std::uint64_t failedAppends = 0;
    std::uint64_t lateMessages = 0;
    std::uint64_t lostMessages = 0;
    std::uint64_t lostObjects = 0;
    std::string overwritten;  // a repository object that was written again with other content
};

class SimBroker {
public:
    SimBroker(World& world, std::uint64_t seed, const BrokerFaults& faults = {});

    // The clients of a process on a machine. They have no effect after the process has crashed.
    std::shared_ptr<BrokerLogs> logs(ProcessId process = World::kOwnProcess,
                                     std::uint32_t machine = 0);
    std::shared_ptr<Repository> repository(std::uint64_t stream,
                                           ProcessId process = World::kOwnProcess,
                                           std::uint32_t machine = 0);

    void setFaults(const BrokerFaults& faults);
    // All calls from the machine fail for `span`; 0 ends the outage. Their messages may be stored
    // after it.
    void cutOff(std::uint32_t machine, Nanos span);
    bool isReachable(std::uint32_t machine) const;
    void removeLog(const std::string& name);
    // As after a power cut: each log and repository forgets its newest writes, with this
    // probability and independently of the others. `span` bounds their age.
    void loseTails(std::uint32_t perMille, Nanos span);
    // Sees every message when it is stored.
    void setTap(std::function<void(const std::string& log, BytesView message)> tap);
    const BrokerCounts& counts() const;

    struct State;

private:
    std::shared_ptr<State> state_;
};

}  // namespace foreshard::sim
