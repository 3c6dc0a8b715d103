#pragma once
// CoordinatorCore decides which machine owns each partition. The core edits a draft of the table;
// agents see a draft only after the driver has committed it to the view. Every rule compares the
// draft with the view, so a new leader continues from the table alone. Pure.
#include "engine/cluster/partition/coordinator/guest_core.h"
#include "engine/cluster/partition/coordinator/machine_wait.h"

namespace foreshard {

class CoordinatorCore {
public:
    // Of the moves that warm up at the same time; only a few of them may have large state.
    static constexpr std::size_t kLiveMovesMax = 8;
    static constexpr std::size_t kLargeMovesMax = 2;
    static constexpr std::uint64_t kLargeStateBytes = 32U << 20U;

    struct Change {
        PartitionTable table;
        std::vector<Say> events;  // to report once the table is committed
    };

    // `awaitedMachines`: see MachineWait.
    CoordinatorCore(CoordinatorView& view, std::uint32_t awaitedMachines);

    // A partition's new worker writes to its log, which fails the switch to another generation. So
    // only necessary moves begin while `preparesGeneration`.
    void decide(bool preparesGeneration);
    // Returns the text of the reply. A dry run or a refusal leaves the draft unchanged.
    Result<std::string> execute(const Command& command);
    // From a partition's worker on `from`. Returns the wishes that no machine can meet.
    GuestWishes heard(const ServicePeer& from, const GuestReport& report);
    void heard(const ServicePeer& from, const HandOver& ready);
    // The next version of the table, if the draft has changed or there are events.
    std::optional<Change> takeChange();
    bool isCommitted() const { return view_.table().version == draft_.version; }
    // A leaving machine has no partition or shard, or no other machine could take them.
    bool isDrained(const std::string& machine) const;
    const PartitionTable& draft() const { return draft_; }

private:
    using Fitness = PartitionPlacement::Fitness;
    struct Timers {
        Nanos moveBegan{0};
        Nanos relocated{0};
        Nanos backOff{0};  // between relocations of a failing partition
    };

    PartitionPlacement placement() const { return {view_, draft_}; }
    Fitness fitness(const std::string& machine) const;
    void forgetAbsentMachines();
    void overtakeEpochs();
    void failOver(PartitionAssignment& row);
    void continueMove(PartitionAssignment& row);
    void continueLiveMove(PartitionAssignment& row);
    bool canMoveLive(std::uint32_t partition) const;
    bool hasBudgetFor(std::uint32_t partition) const;
    void evacuate(PartitionAssignment& row);
    void relocateIfFailing(PartitionAssignment& row);
    void fillNewMachines();
    void balance();
    void beginMove(PartitionAssignment& row, const std::string& to, const std::string& reason);
    void assign(PartitionAssignment& row, std::string owner);
    std::string moveText(std::uint32_t partition, const std::string& to) const;
    Result<std::string> move(const MovePartitionCommand& command);
    Result<std::string> cordon(NodeId node, bool lift, bool drain);
    std::string rebalance();

    CoordinatorView& view_;
    GuestCore guests_{view_};
    MachineWait wait_;
    PartitionTable draft_;
    PartitionTable proposed_;
    std::vector<Say> events_;
    std::vector<Timers> timers_;  // by partition
    Nanos balancedAt_{0};         // when the load was last even, or a partition last moved
    Nanos nextBalance_{0};
    bool advised_ = false;
};

}  // namespace foreshard
