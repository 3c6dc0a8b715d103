#pragma once
// StateDivision gives each entry of a job's state to its partition and shard under another number
// of partitions. Shuffles add stages, which changes every slot, so the keys of a pipeline are
// hashed again. Holds all of the state in memory. Pure.
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/job/generation/fact_division.h"
#include "engine/query/state/keyed_state.h"

#include <unordered_map>

namespace foreshard {

class StateDivision {
public:
    struct Shard {
        Pieces state;  // a full pack
        std::uint64_t keys = 0;
        Bytes open = {};                                            // the last piece
        std::vector<std::pair<Bytes, std::int64_t>> expiries = {};  // of keys with a time to live
        std::int64_t waiting = 0;  // rows in the windows and buffers of the whole stage
    };
    // How the stages of the unpartitioned plan map to those of a partitioned one.
    struct Stages {
        std::vector<sql::StagePlacement> placements;
        std::vector<SlotRange> slots;  // of the partitioned plan's stages

        std::uint32_t count() const { return static_cast<std::uint32_t>(slots.size()); }
    };

    // `plan` is the unpartitioned one, or null for a job made of flags; it outlives this object.
    // Every partition has these `shards`.
    StateDivision(const sql::Plan* plan, Stages before, Stages after, std::uint32_t partitions,
                  const std::vector<ShardAssignment>& shards);

    // `partition` and `stage` are the old ones. kUnsupported names what cannot be divided.
    Status add(std::size_t partition, std::uint32_t stage, const KeyedState& state);
    // The same without the rows of a view. `stage` is an index into the unpartitioned plan.
    Status addOperatorState(std::size_t stage, const KeyedState& state);
    // REQUIRES: `other` was constructed with the same arguments.
    void merge(StateDivision other);
    // By partition, and in the order of `shards`.
    std::vector<std::vector<Shard>> finish() &&;

private:
    struct Place {
        std::size_t partition = 0;
        std::uint32_t slot = 0;
    };

    void addRecords(const KeyedState& state);
    void addWaiting(std::size_t stage, const KeyedState& state);
    Status addEntry(std::size_t partition, std::size_t stage, BytesView key,
                    const KeyStateView& value);
    void addStarEntry(std::size_t partition, std::size_t stage, BytesView key,
                      const KeyStateView& value);
    Result<Place> placeOf(std::size_t stage, BytesView key) const;
    void addRow(Place place, const FinalRows::Row& row);
    void put(Place place, BytesView key, BytesView fixed, BytesView rest);
    Shard& shardAt(Place place);

    const sql::Plan* plan_;
    Stages before_;
    Stages after_;
    std::vector<sql::Fields> keys_;  // by stage
    std::vector<std::uint32_t> shardOfSlot_;
    std::vector<std::vector<Shard>> shards_;
    // By partition. Equal rows of a view may come from several shards.
    std::vector<std::unordered_map<Bytes, std::int64_t>> viewCopies_;
    FactDivision facts_;
};

}  // namespace foreshard
