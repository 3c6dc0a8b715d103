#pragma once
// Which shard a record goes to. Pure and deterministic: the same table and the same records in the
// same order give the same shards. Lives on the edge's strand.
#include "engine/base/bytes.h"
#include "engine/base/ids.h"
#include "engine/base/result.h"
#include "engine/model/assignment.h"
#include "engine/model/load.h"
#include "engine/model/record.h"

#include <array>
#include <cstdint>
#include <map>
#include <vector>

namespace foreshard {

// For a key that has not been hashed yet; else use slotOfHash().
std::uint32_t slotOf(BytesView key);

// A slot that several shards have, and whose turn it is.
struct SharedSlot {
    std::vector<ShardId> shards;
    std::size_t next = 0;
};

class Sharder {
public:
    // Replaces the table. kInvalid, and the old table stays, when there is no shard, when a range
    // leaves the slots, or (keyed) when a slot has no owner, or two that have others as well.
    Status assign(const std::vector<ShardAssignment>& shards, RoutingMode mode);

    // Keyed: the owner of the key's slot, or one of them after the other. By class: a shard of the
    // pool of the record's predicted class, by slot inside the pool; counts the record's key.
    // Header and rejected records go by the slot of the empty key (and are low). REQUIRES: assign()
    // has succeeded, `hash` is keyHash() of the record's key, and `costBucket` that of its cost
    // (record_cost.h).
    ShardId shardOf(const RecordView& record, std::uint64_t hash, int costBucket);
    // That is soon asked for a key of the slot.
    void prefetch(std::uint32_t slot) const
    {
        if (!owners_.empty()) __builtin_prefetch(&owners_[slot]);
    }

    // By slot; empty while records are routed by class.
    const std::vector<ShardId>& owners() const { return owners_; }

    // What shardOf() would take a data record for: its cost bucket, one step up while its key makes
    // at least 2 % of the recent records.
    LoadClass classOf(std::uint64_t hash, int costBucket) const;

private:
    // Count-min sketch (Cormode, Muthukrishnan 2005) whose counts halve every kWindow records, so
    // that a share means "recently".
    static constexpr std::size_t kRows = 4;
    static constexpr std::size_t kColumns = 1024;
    static constexpr std::uint32_t kWindow = 1U << 16U;

    struct Pool {  // half open, into shards_
        std::size_t first = 0;
        std::size_t last = 0;
    };

    std::uint32_t recentCount(std::uint64_t hash) const;
    void count(std::uint64_t hash);

    std::uint32_t slotOfNoKey_ = slotOf({});
    RoutingMode mode_ = RoutingMode::kKeyed;
    std::vector<ShardId> owners_;  // by slot; keyed only
    std::map<std::uint32_t, SharedSlot> shared_;
    std::vector<ShardId> shards_;  // ascending; by class only
    std::array<Pool, 3> pools_;    // by LoadClass
    std::array<std::array<std::uint32_t, kColumns>, kRows> sketch_{};
    std::uint32_t counted_ = 0;
};

}  // namespace foreshard
