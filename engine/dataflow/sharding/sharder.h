#pragma once
// Which shard a record goes to. Pure and deterministic: the same table and the same records in the
// same order give the same shards. Between two assign() calls, several threads may route by key at
// once.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/load.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/rows/record_cost.h"
#include "engine/common/model/rows/sparse_column.h"

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

namespace foreshard {

// For a key that has not been hashed yet; else use slotOfHash().
std::uint32_t slotOf(BytesView key);

class Sharder {
public:
    // Replaces the table. kInvalid, and the old table stays, when there is no shard, when a range
    // leaves the slots, or (keyed) when a slot has no owner, or two that have others as well.
    Status assign(const std::vector<ShardAssignment>& shards, RoutingMode mode);

    struct Rows {
        std::span<const std::uint64_t> hashes;   // keyHash() of each key
        std::span<const CostTable::Cost> costs;  // read only if isSequential()
        const SparseColumn<RecordKind>& kinds;
        std::uint64_t firstTurn = 0;  // for slots that several shards have
    };
    // Keyed: the owner of the key's slot, or one of them after the other. By class: a shard of the
    // pool of the record's predicted class, by slot inside the pool; counts the record's key.
    // Header and rejected records go by the slot of the empty key (and are low). REQUIRES: assign()
    // has succeeded.
    void route(const Rows& rows, std::span<ShardId> shards);
    // True when route() changes the sharder, so that blocks must be routed one after the other.
    bool isSequential() const { return mode_ != RoutingMode::kKeyed; }
    ShardId highestShard() const { return highest_; }

    // By slot; empty while records are routed by class.
    const std::vector<ShardId>& owners() const { return owners_; }

    // What route() would take a data record for: its cost bucket, one step up while its key makes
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

    void routeByKey(const Rows& rows, std::span<ShardId> shards) const;
    ShardId routeByClass(const Rows& rows, std::size_t row);
    std::uint32_t recentCount(std::uint64_t hash) const;
    void count(std::uint64_t hash);

    std::uint32_t slotOfNoKey_ = slotOf({});
    RoutingMode mode_ = RoutingMode::kKeyed;
    std::vector<ShardId> owners_;  // by slot; keyed only
    // The owner of each group of slots, which fits the nearest cache; kNoShard: there are several.
    std::vector<ShardId> groupOwners_;
    std::map<std::uint32_t, std::vector<ShardId>> shared_;  // slots that several shards have
    ShardId highest_;
    std::vector<ShardId> shards_;  // ascending; by class only
    std::array<Pool, 3> pools_;    // by LoadClass
    std::array<std::array<std::uint32_t, kColumns>, kRows> sketch_{};
    std::uint32_t counted_ = 0;
};

}  // namespace foreshard
