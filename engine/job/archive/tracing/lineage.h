#pragma once
// Lineage holds the states of all shards during a replay, and cuts and unites them at their seams
// as their owners did. The shard map has only the newest slots, and which shard came from or went
// into which: the earlier slots follow backwards.
#include "engine/job/archive/archive.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/query/state/keyed_state.h"
#include "engine/storage/control_log/control_state.h"

#include <bitset>

namespace foreshard {

class SpillStore;

class Lineage {
public:
    using MakeState = std::function<std::unique_ptr<KeyedState>()>;

    Lineage(const AssignmentState& assignment, MakeState makeState);

    // For a frame of that epoch. REQUIRES: all frames of earlier batches are applied.
    KeyedState& stateAt(ShardId id, Epoch epoch);
    std::unique_ptr<KeyedState> take(ShardId id, Epoch epoch);
    // The shards whose frames lead to that state, each with the epoch at which these frames end.
    std::map<ShardId, Epoch> ancestorsOf(ShardId id, Epoch epoch) const;
    // Whether several shards may have had parts of one hot key.
    bool mayShareSlots() const;

private:
    using Slots = std::bitset<kSlotCount>;
    struct Change {
        ShardId other;
        bool splits = false;  // the other shard begins; otherwise it ends
    };
    struct Shard {
        ShardAssignment now;
        std::multimap<Epoch, Change> seams;  // that are ahead
        Slots first;
        std::unique_ptr<KeyedState> state;  // null: the shard has not begun
    };

    static Slots lastSlotsOf(const ShardAssignment& shard);
    void pass(KeyedState& state, Change change);

    MakeState makeState_;
    std::map<ShardId, Shard> shards_;
};

struct InheritedState {
    std::unique_ptr<KeyedState> state;
    CheckpointInfo place;  // what a checkpoint of the state would say
    FrameNo lastOutputN = 0;
};
// Recomputes the state that a shard had after its last merge, or else at its split, from the buffer
// boxes. `spill` may be null. kGap: retention has deleted frames.
Result<InheritedState> replayAncestors(Disk& disk, const DataDirectory& data,
                                       const CompiledJob& job, ShardId shard,
                                       const std::shared_ptr<SpillStore>& spill);

}  // namespace foreshard
