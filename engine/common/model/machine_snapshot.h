#pragma once
// The machines of a cluster, as a part of the cluster snapshot.
#include <cstdint>
#include <string>

namespace foreshard {

// What fails together with a node.
struct NodePlace {
    std::string host;  // empty: the engine's own process
    std::string zone;  // a rack, a room; empty: none was named
    friend bool operator==(const NodePlace&, const NodePlace&) = default;
};

struct MachineSnapshot {
    std::string name;
    std::string address;  // where the others reach it; empty: it only dials
    NodePlace place;
    std::string roles;    // "control,edge,node"
    std::string version;  // of its program; empty: it was not heard yet
    std::uint32_t protocol = 0;
    std::int64_t lastHeardMs = -1;  // -1: never
    bool leads = false;             // edge and control run there
    std::uint32_t dataFormat = 0;   // the newest that it reads; 0: not known
    std::int64_t member = -1;       // of the control log; -1: none, or not reported
    std::int64_t node = -1;         // likewise
    bool leaving = false;           // a RemoveMachineCommand is in progress
};

}  // namespace foreshard
