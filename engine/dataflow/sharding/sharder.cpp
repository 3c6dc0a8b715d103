#include "engine/dataflow/sharding/sharder.h"

#include "engine/common/base/mutant.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/common/model/slot_cover.h"

#include <algorithm>
#include <string>
#include <utility>

namespace foreshard {
namespace {

constexpr std::uint32_t kHotPerMille = 20;
constexpr std::uint32_t kHotCountMin = 64;  // fewer sightings say nothing about a share
constexpr std::uint32_t kGroupSlots = 32;

Error tableError(const std::string& cause)
{
    return {Errc::kInvalid,
            "routing table refused: " + cause + ": the previous table stays in effect"};
}

struct SlotTable {
    std::vector<ShardId> owners;
    std::map<std::uint32_t, std::vector<ShardId>> shared;
};

Result<SlotTable> slotTable(const std::vector<ShardAssignment>& shards)
{
    std::vector<const ShardAssignment*> all;
    for (const ShardAssignment& shard : shards) {
        all.push_back(&shard);
        for (const SlotRange& range : shard.slots)
            if (range.first > range.last || range.last > kSlotCount)
                return tableError(nameOf(shard.shard) + " has a range outside the slots");
    }
    if (const std::optional<SlotFault> fault = slotFault(all)) {
        const std::string slot = "slot " + std::to_string(fault->slot);
        if (fault->first == nullptr) return tableError(slot + " has no shard");
        return tableError(slot + " belongs to " + nameOf(fault->first->shard) + " and "
                          + nameOf(fault->second->shard));
    }
    SlotTable table;
    table.owners.assign(kSlotCount, kNoShard);
    for (const ShardAssignment& shard : shards) {
        for (const SlotRange& range : shard.slots) {
            if (range.first == range.last) continue;
            ShardId& first = table.owners[range.first];
            if (first == kNoShard) {
                std::fill(&first, &first + (range.last - range.first), shard.shard);
                continue;
            }
            std::vector<ShardId>& inTurn = table.shared[range.first];
            if (inTurn.empty()) inTurn.push_back(first);
            inTurn.push_back(shard.shard);
        }
    }
    return table;
}

std::vector<ShardId> groupOwners(const SlotTable& table)
{
    std::vector<ShardId> groups;
    for (auto first = table.owners.begin(); first != table.owners.end(); first += kGroupSlots) {
        const bool one = std::count(first, first + kGroupSlots, *first) == kGroupSlots;
        groups.push_back(one ? *first : kNoShard);
    }
    for (const auto& [slot, shards] : table.shared)
        groups[slot / kGroupSlots] = kNoShard;
    return groups;
}

}  // namespace

std::uint32_t slotOf(BytesView key) { return slotOfHash(keyHash(key)); }

Status Sharder::assign(const std::vector<ShardAssignment>& shards, RoutingMode mode)
{
    if (shards.empty()) return tableError("it has no shard");
    if (mode == RoutingMode::kKeyed) {
        FS_TRY(SlotTable table, slotTable(shards));
        highest_ =
            std::ranges::max(shards, {}, [](const auto& one) { return one.shard.value; }).shard;
        groupOwners_ = groupOwners(table);
        owners_ = std::move(table.owners);
        shared_ = std::move(table.shared);
        mode_ = mode;
        return {};
    }
    std::vector<ShardId> ids;
    for (const ShardAssignment& assignment : shards)
        ids.push_back(assignment.shard);
    std::sort(ids.begin(), ids.end());
    if (std::adjacent_find(ids.begin(), ids.end()) != ids.end())
        return tableError("a shard is listed twice");
    const std::size_t n = ids.size();
    const std::size_t low = n < 3 ? 1 : n / 3;
    const std::size_t medium = n < 3 ? n : 2 * n / 3;
    const Pool rest{n == 1 ? 0 : low, n};  // of one or two shards
    pools_ = {Pool{0, low}, n < 3 ? rest : Pool{low, medium}, n < 3 ? rest : Pool{medium, n}};
    highest_ = ids.back();
    shards_ = std::move(ids);
    mode_ = mode;
    return {};
}

void Sharder::route(const Rows& rows, std::span<ShardId> shards)
{
    if (mode_ == RoutingMode::kKeyed) return routeByKey(rows, shards);
    FS_CHECK(!shards_.empty());
    for (std::size_t row = 0; row < shards.size(); ++row)
        shards[row] = routeByClass(rows, row);
}

void Sharder::routeByKey(const Rows& rows, std::span<ShardId> shards) const
{
    FS_CHECK(owners_.size() == kSlotCount);
    std::map<std::uint32_t, std::uint64_t> turns;  // taken, by slot
    const auto ownerOf = [&](std::uint32_t slot) {
        const auto shared = shared_.find(slot);
        if (shared == shared_.end()) return owners_[slot];
        return shared->second[(rows.firstTurn + turns[slot]++) % shared->second.size()];
    };
    rows.kinds.withReader(shards.size(), [&](auto kindOf) {
        const std::uint64_t* const hashes = rows.hashes.data();
        const ShardId* const groups = groupOwners_.data();
        const std::uint32_t noKey = slotOfNoKey_;
        for (std::size_t row = 0; row < shards.size(); ++row) {
            // Without a branch, because a filter's decisions are hard to predict.
            const std::uint32_t data = kindOf(row) == RecordKind::kData ? UINT32_MAX : 0;
            std::uint32_t slot = noKey ^ ((noKey ^ slotOfHash(hashes[row])) & data);
            if (mutant(Mutant::kSlotOffByOne) && slot > 0) --slot;
            const ShardId owner = groups[slot / kGroupSlots];
            shards[row] = owner != kNoShard ? owner : ownerOf(slot);
        }
    });
}

ShardId Sharder::routeByClass(const Rows& rows, std::size_t row)
{
    const bool data = rows.kinds[row] == RecordKind::kData;
    const std::uint64_t hash = rows.hashes[row];
    const std::uint32_t slot = data ? slotOfHash(hash) : slotOfNoKey_;
    LoadClass loadClass = LoadClass::kLow;
    if (data) {
        count(hash);
        loadClass = classOf(hash, rows.costs[row].bucket);
    }
    const Pool pool = pools_[static_cast<std::size_t>(loadClass)];
    return shards_[pool.first + std::size_t{slot} * (pool.last - pool.first) / kSlotCount];
}

LoadClass Sharder::classOf(std::uint64_t hash, int costBucket) const
{
    int step = costBucket;
    const std::uint32_t seen = recentCount(hash);
    if (seen >= kHotCountMin
        && std::uint64_t{seen} * 1000 >= std::uint64_t{counted_} * kHotPerMille)
        ++step;
    return step == 0 ? LoadClass::kLow : step == 1 ? LoadClass::kMedium : LoadClass::kHigh;
}

std::uint32_t Sharder::recentCount(std::uint64_t hash) const
{
    std::uint32_t least = UINT32_MAX;
    for (std::size_t row = 0; row < kRows; ++row)
        least = std::min(least, sketch_[row][(hash >> (row * 13 + 12)) % kColumns]);
    return least;
}

void Sharder::count(std::uint64_t hash)
{
    for (std::size_t row = 0; row < kRows; ++row)
        ++sketch_[row][(hash >> (row * 13 + 12)) % kColumns];
    if (++counted_ < kWindow) return;
    for (auto& row : sketch_)
        for (std::uint32_t& cell : row)
            cell /= 2;
    counted_ /= 2;
}

}  // namespace foreshard
