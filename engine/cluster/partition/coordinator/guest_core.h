#pragma once
// GuestCore decides which machines are the guests of a partition: those that its owner asks for,
// and those that are lent to it while its operators are overloaded. The core edits rows of the
// coordinator's draft. Pure.
#include "engine/cluster/partition/coordinator/partition_placement.h"

namespace foreshard {

class GuestCore {
public:
    static constexpr Nanos kUnusedFor = 20s;     // then a guest leaves
    static constexpr Ppm kOverloaded = 800'000;  // for each node of the partition
    static constexpr Nanos kOverloadLasts = 3s;
    static constexpr Ppm kCalm = 500'000;  // for each node that would remain
    static constexpr Nanos kCalmLasts = 30s;

    explicit GuestCore(const CoordinatorView& view);

    // Adds the guests that the owner asks for. Returns the wishes that no machine can meet.
    GuestWishes heard(PartitionTable& draft, std::uint32_t partition, const GuestReport& report);
    void decide(PartitionTable& draft, PartitionAssignment& row, std::vector<Say>& events);
    // Also keeps a guest that was leaving. REQUIRES: the view has the machine.
    PartitionGuest& invite(PartitionAssignment& row, const std::string& machine);
    // The owner has seen the committed `row`, and has taken the leaving guest out of service.
    bool isDrained(const PartitionAssignment& row, const PartitionGuest& guest) const;

private:
    struct Partition {
        GuestReport report;
        Nanos heard{0};
        std::map<std::string, Nanos> usedAt;
        Nanos notOverloadedAt{0};
        Nanos notCalmAt{0};
        double nodeSize = 1;  // in processors: less if a limit on CPU time has saturated a node
        bool advised = false;
    };
    using Filter = std::function<bool(const Machine&)>;

    bool mayHost(const PartitionTable& draft, const std::string& machine) const;
    // A present guest that passes the filter, or else a new one.
    bool inviteAny(PartitionTable& draft, PartitionAssignment& row, const Filter& passes);
    bool inviteStandby(PartitionTable& draft, PartitionAssignment& row);
    void release(const PartitionTable& draft, PartitionAssignment& row);
    void lend(PartitionTable& draft, PartitionAssignment& row, std::vector<Say>& events);
    void takeBack(const PartitionTable& draft, PartitionAssignment& row, std::vector<Say>& events);
    // Empty if the owner has sent none lately.
    const GuestReport& currentReport(const PartitionAssignment& row) const;

    const CoordinatorView& view_;
    std::vector<Partition> partitions_;
};

}  // namespace foreshard
