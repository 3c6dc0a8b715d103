#pragma once
// MachineTable is what one machine knows of the others: the roster, who is behind a name of the
// network, the way back to each, and when it was heard. Pure.
#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/membership/slowdown.h"
#include "engine/common/model/status/machine_snapshot.h"

#include <map>
#include <string>
#include <vector>

namespace foreshard {

inline constexpr Nanos kHelloEvery = 200ms;  // agents send heartbeats of their own

// The name under which every machine dials one with kControl.
std::string dialedName(const Machine& machine);

class MachineTable {
public:
    explicit MachineTable(Roster roster) : roster_(std::move(roster)) {}

    const Roster& roster() const { return roster_; }
    // False: it is of another cluster, or not newer.
    bool adopt(const Roster& roster);
    // Null: none of the roster.
    const Machine* behind(const std::string& from) const;
    // False: another process speaks for this machine, and has done so a moment ago.
    bool heard(const Machine& machine, const std::string& way, const Hello& hello, Instant now);
    void speaks(const Machine& machine, std::uint32_t protocol)
    {
        peers_[machine.key].protocol = protocol;
    }
    // `format`: Hello::dataFormat.
    void reads(const Machine& machine, std::uint32_t format);
    // kUnsupported: its last Hello named a data format that is too old for this cluster.
    Status checkFormat(const Machine& machine) const;
    // False while the cluster awaits its conversion, unless the machine has this program's format.
    bool takesMessagesOf(const Machine& machine) const;
    // By which its last Hello came; empty: none did.
    std::string wayTo(const Machine& machine) const;
    std::vector<MachineSnapshot> snapshot(const std::string& leaderKey, Instant now) const;
    Slowdowns slowdowns(Instant now) const;

private:
    struct Peer {
        MachineUsage usage;
        std::string way;
        Instant heard;
        SlowdownMeter slowdown;
        std::uint64_t process = 0;
        bool ended = false;
        std::string version;
        std::uint32_t protocol = 0;
        std::uint32_t dataFormat = 0;  // 0: not known
    };

    Roster roster_;
    std::map<std::string, Peer> peers_;  // by key
};

}  // namespace foreshard
