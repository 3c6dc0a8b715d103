#pragma once
// What workers and machines exchange to find and repair data that the broker has lost
// (docs/internals/repair.md). Values only.
#include <algorithm>
#include <compare>
#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

// Orders the parcels from one partition to one inbox, across the partition's owners.
struct ParcelNumber {
    std::uint64_t claim = 0;  // entries in the sender's log after its claim; 0: no parcel
    std::uint64_t count = 0;  // from 1 for each claim
    friend auto operator<=>(const ParcelNumber&, const ParcelNumber&) = default;
};

// Asks every machine for the log entries of a partition, or else for its parcels or objects.
struct RepairRequest {
    std::uint32_t partition = 0;  // that wrote the lost data
    std::uint64_t id = 0;         // tells successive losses apart
    bool objects = false;
    std::string inbox = {};  // not empty: the parcels in (after, last]
    ParcelNumber after = {};
    ParcelNumber last = {};
    friend auto operator<=>(const RepairRequest&, const RepairRequest&) = default;
};

// By partition: how many entries its log is known to have had.
using LogEnds = std::vector<std::uint64_t>;

inline void raiseLogEnds(LogEnds& ends, const LogEnds& others)
{
    ends.resize(std::max(ends.size(), others.size()));
    for (std::size_t i = 0; i < others.size(); ++i)
        ends[i] = std::max(ends[i], others[i]);
}

struct LossReport {
    LogEnds logEnds = {};
    std::vector<RepairRequest> requests = {};
    std::vector<std::string> repairs = {};  // the texts of recent events
};

}  // namespace foreshard
