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

// What a machine's processes use. All 0: not reported.
struct MachineUsage {
    std::uint32_t cpuMillicores = 0;
    std::uint32_t cores = 0;        // of its host
    std::uint64_t memoryBytes = 0;  // resident
    std::uint64_t memoryTotalBytes = 0;
    std::uint64_t diskFreeBytes = 0;  // on the file system of its data directory
    std::uint64_t diskTotalBytes = 0;
};
// The holder of the secret half of `key` may connect to every control machine as a client.
struct ClientInvitation {
    std::string name = {};
    std::string key = {};  // public, in hex
    bool isOperator = false;
    friend bool operator==(const ClientInvitation&, const ClientInvitation&) = default;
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
    std::string key = {};  // public, in hex; empty: not reported
    MachineUsage usage = {};
};

}  // namespace foreshard
