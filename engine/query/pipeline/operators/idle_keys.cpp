// Forgets the keys that had no row for Stage::ttlMs. The stage's timers follow event time, so each
// slot has its own queue of keys, which the slot's next rows work off. See FORMAT.md.
#include "engine/query/pipeline/operators/idle_keys.h"

#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/operators/sorted_map.h"

namespace foreshard::sql {
namespace {

// For one slot and frame, in addition to two for each row.
constexpr std::size_t kKeysSweptMax = 256;

Bytes queueKeyOf(std::uint32_t slot)
{
    Bytes key;
    beginKey(key, slot, kExpiryQueueTag);
    return key;
}

class IdleKeys final : public StageOperator {
public:
    IdleKeys(const Stage& stage, std::unique_ptr<StageOperator> inner)
        : inner_(std::move(inner)), ttlMs_(stage.ttlMs)
    {
        for (const StageInput& input : stage.inputs)
            keys_.at(input.side) = input.key;
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        std::map<std::uint32_t, std::size_t> keysBySlot;
        for (std::size_t side = 0; side < sides.size(); ++side) {
            const KeyGroups groups(sides[side], keys_.at(side), kExpiryTag);
            for (std::size_t group = 0; group < groups.size(); ++group) {
                groups.prefetchAfter(group, work.state.table());
                renew(groups.key(group), groups.hash(group), work);
                ++keysBySlot[slotOfPrefix(groups.key(group))];
            }
        }
        for (const auto& [slot, keys] : keysBySlot)
            sweep(slot, kKeysSweptMax + 2 * keys, work);
        inner_->apply(sides, work);
    }

    void onTimer(KeyEntry& entry, std::int64_t timerMs, StageWork& work) const override
    {
        inner_->onTimer(entry, timerMs, work);
    }

private:
    void forgetKey(BytesView expiryKey, StageWork& work) const
    {
        Bytes key(expiryKey);
        key[kSlotPrefixBytes] = 0;
        inner_->forget(key, work);
    }

    // A key keeps its place in the queue until sweep() reaches it.
    void renew(BytesView key, std::uint64_t hash, StageWork& work) const
    {
        KeyEntry& entry = work.state.open(key, hash);
        const std::int64_t expiresMs = EntryStore::word(entry);
        if (expiresMs == 0) {
            queueForExpiry(work.state, key, work.wallMs + ttlMs_);
        } else if (expiresMs <= work.wallMs) {
            forgetKey(key, work);
        }
        EntryStore::setWord(entry, std::max(expiresMs, work.wallMs + ttlMs_));
    }

    void sweep(std::uint32_t slot, std::size_t keysMax, StageWork& work) const
    {
        const Bytes root = queueKeyOf(slot);
        SortedMap queue(work.state, root, keyHash(root));
        std::vector<Bytes> due;
        queue.scan({}, [&](BytesView place, BytesView /*value*/) {
            if (timeOfSortable(place) > work.wallMs) return false;
            due.emplace_back(place);
            return due.size() < keysMax;
        });
        for (const Bytes& place : due) {
            queue.erase(place);
            const BytesView key = BytesView(place).substr(sizeof(std::int64_t));
            KeyEntry& entry = work.state.open(key, keyHash(key));
            if (const std::int64_t expiresMs = EntryStore::word(entry); expiresMs > work.wallMs) {
                queue.put(sortableTime(expiresMs).append(key), {});
                continue;
            }
            work.state.erase(entry);
            forgetKey(key, work);
        }
    }

    std::unique_ptr<StageOperator> inner_;
    std::int64_t ttlMs_;
    std::array<ColumnList, 2> keys_;  // by side
};

}  // namespace

void queueForExpiry(EntryStore& state, BytesView key, std::int64_t expiresMs)
{
    const Bytes root = queueKeyOf(slotOfPrefix(key));
    SortedMap(state, root, keyHash(root)).put(sortableTime(expiresMs).append(key), {});
}

std::unique_ptr<StageOperator> expiringIdleKeys(const Stage& stage,
                                                std::unique_ptr<StageOperator> inner)
{
    return std::make_unique<IdleKeys>(stage, std::move(inner));
}

}  // namespace foreshard::sql
