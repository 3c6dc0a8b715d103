#include "engine/simulation/checkers/frame_ledger.h"

#include "engine/common/base/check.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/record_codec.h"
#include "engine/common/wire/stage_mark.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace foreshard::sim {

void FrameLedger::onRoutes(const RouteTable& routes)
{
    if (routes.version <= version_) return;
    version_ = routes.version;
    if (hasStages()) return stages_.onRoutes(routes);
    for (const ShardAssignment& owner : routes.shards)
        owners_[owner.shard] = owner;
}

void FrameLedger::passSeam(ShardId id, Epoch since)
{
    const auto owner = owners_.find(id);
    if (owner == owners_.end() || owner->second.slotsSince > since) return;
    Shard& shard = shards_[id];
    const Epoch reached = owner->second.slotsSince;
    if (shard.keys.rbegin()->first >= reached) return;
    const Keys before = shard.keys.rbegin()->second;
    Keys& after = shard.keys[reached];
    shard.seams[reached] = shard.frames.size() - shard.held.size();
    const auto give = [this](const Keys& from, const KeyFilter& wanted, FrameNo n, Keys& to) {
        for (const auto& [key, changes] : from) {
            if (wanted && !wanted(key)) continue;
            std::vector<Change>& has = to[key];
            Change given{n, changes.back().fixed, changes.back().rest};
            if (!has.empty()) {  // both have had records of it
                auto rest = std::make_unique<Bytes>(has.back().rest);
                operator_.merge(KeyState(has.back().fixed.data(), rest),
                                {given.fixed.data(), given.rest});
                given = {n, has.back().fixed, std::move(*rest)};
            }
            has = {std::move(given)};
        }
    };
    const FrameNo n = shard.frames.size() - shard.held.size();
    const std::vector<SlotRange>& slots = owner->second.slots;
    const bool splits = std::any_of(owners_.begin(), owners_.end(), [&](const auto& other) {
        return other.second.parent == Kin{id, reached};
    });
    const KeyFilter gone = leaving(slots, splits ? owner->second.shared : std::vector<SlotRange>{});
    const KeyFilter own = [&gone](BytesView key) { return !gone(key); };
    give(before, slots.empty() ? KeyFilter{} : own, n, after);
    for (const auto& [otherId, other] : owners_) {
        if (other.into == Kin{id, reached}) {
            passSeam(otherId, other.slotsSince);
            give(shards_[otherId].keys.rbegin()->second, {}, n, after);
        }
        if (other.parent == Kin{id, reached})
            give(before, inSlots(other.slots), 0, shards_[otherId].keys[Epoch{}]);
    }
    for (const Frame& frame : std::exchange(shard.held, {}))
        apply(frame, after);
}

void FrameLedger::passSeamOfParent(ShardId id)
{
    const auto owner = owners_.find(id);
    if (owner == owners_.end() || !owner->second.parent.there()) return;
    if (shards_[id].frames.empty())
        passSeam(owner->second.parent.shard, owner->second.parent.since);
}

bool FrameLedger::takesOver(ShardId id, Epoch epoch) const
{
    const auto owner = owners_.find(id);
    if (owner == owners_.end() || epoch < owner->second.slotsSince) return false;
    const auto shard = shards_.find(id);
    const Epoch since = owner->second.slotsSince;
    if (shard != shards_.end() && shard->second.keys.rbegin()->first >= since) return false;
    return std::any_of(owners_.begin(), owners_.end(), [&](const auto& other) {
        return other.second.into == Kin{id, since};
    });
}

void FrameLedger::add(const Frame& frame, std::uint32_t crc)
{
    const ShardId id = frame.header.shard;
    streamTimeMs_ = std::max(streamTimeMs_, frame.header.eventTimeMs);
    passSeamOfParent(id);
    const bool held = takesOver(id, frame.header.epoch);
    if (!held) passSeam(id, frame.header.epoch);
    Shard& shard = shards_[id];
    FS_CHECK(frame.header.n == shard.frames.size() + 1);
    Facts facts{crc, frame.header.lastOffset, 0};
    if (!shard.frames.empty()) facts.recordsThrough = shard.frames.back().recordsThrough;
    RecordUnpacker records(frame.records);
    RecordView record;
    while (records.next(record))
        if (record.kind == RecordKind::kData && !deadKeys_.contains(Bytes(record.key)))
            ++facts.recordsThrough;
    FS_CHECK(records.status().ok());
    if (!isFailureFrame(frame.records)) facts.recordsThrough += stageRowsOf(frame.records);
    if (isStageFrame(frame.records)) stages_.frames.push_back(frame);
    if (held)
        shard.held.push_back(frame);
    else if (!hasStages())
        apply(frame, shard.keys.rbegin()->second);
    shard.frames.push_back(facts);
}

void FrameLedger::apply(const Frame& frame, Keys& keys) const
{
    const FrameNo n = frame.header.n;
    RecordUnpacker records(frame.records);
    RecordView record;
    while (records.next(record)) {
        if (record.kind != RecordKind::kData || deadKeys_.contains(Bytes(record.key))) continue;
        auto key = keys.find(record.key);
        if (key == keys.end()) key = keys.try_emplace(Bytes(record.key)).first;
        std::vector<Change>& changes = key->second;
        if (changes.empty())
            changes.push_back({n, Bytes(operator_.initial()), {}});
        else if (changes.back().n != n)
            changes.push_back({n, changes.back().fixed, changes.back().rest});
        Change& change = changes.back();
        auto rest = std::make_unique<Bytes>(change.rest);
        const KeyState state(change.fixed.data(), rest);
        catchUp(operator_, state, record.streamTimeMs, nullptr);
        operator_.apply(state, record, nullptr);
        change.rest = std::move(*rest);
    }
}

bool FrameLedger::comesTo(Change change, const KeyStateView& state) const
{
    auto rest = std::make_unique<Bytes>(std::move(change.rest));
    const KeyState own(change.fixed.data(), rest);
    while (change.fixed != BytesView(state.fixed, change.fixed.size()) || *rest != state.rest) {
        const std::int64_t ms = operator_.wakeAt(own.view());
        if (ms > streamTimeMs_) return false;
        operator_.onTime(own, ms, nullptr);
    }
    return true;
}

FrameNo FrameLedger::newest(ShardId id) const
{
    const auto shard = shards_.find(id);
    return shard == shards_.end() ? 0 : shard->second.frames.size();
}

const FrameLedger::Facts* FrameLedger::find(ShardId id, FrameNo n) const
{
    const auto shard = shards_.find(id);
    if (shard == shards_.end() || n == 0 || n > shard->second.frames.size()) return nullptr;
    return &shard->second.frames[n - 1];
}

std::optional<ShardId> FrameLedger::shardOfKey(BytesView key) const
{
    for (const auto& [id, shard] : shards_) {
        for (const auto& [since, keys] : shard.keys)
            if (keys.contains(key)) return id;
    }
    return std::nullopt;
}

std::string FrameLedger::differs(ShardId id, FrameNo n, FrameNo since, Epoch slotsSince,
                                 const KeyedState& state) const
{
    std::map<BytesView, KeyStateView> got;
    state.forEach([&got](BytesView key, const KeyStateView& value) { got[key] = value; });
    const auto shard = shards_.find(id);
    std::size_t known = 0;
    if (shard != shards_.end()) {
        const auto keys = shard->second.keys.find(slotsSince);
        if (keys == shard->second.keys.end())
            return "is of slots since epoch " + std::to_string(slotsSince.value)
                   + ", which it never had";
        // Replayed over more than one seam, it is worked on at the last one only.
        const auto seam = shard->second.seams.upper_bound(slotsSince);
        if (seam != shard->second.seams.end() && n > seam->second) return "";
        for (const auto& [key, changes] : keys->second) {
            // The newest change up to n.
            const auto behind =
                std::upper_bound(changes.begin(), changes.end(), n,
                                 [](FrameNo at, const Change& change) { return at < change.n; });
            if (behind == changes.begin()) continue;
            const Change& wanted = *(behind - 1);
            const auto found = got.find(key);
            if (found == got.end()) {
                if (wanted.n > since && !comesTo(wanted, {operator_.initial().data(), {}}))
                    return "lacks key " + key;
                continue;
            }
            ++known;
            if (!comesTo(wanted, found->second))
                return "has " + describe(operator_, found->second) + " for key " + key + ", not "
                       + describe(operator_, {wanted.fixed.data(), wanted.rest});
        }
    }
    return known == got.size() ? "" : "has a key that none of its records has";
}

std::string describe(const KeyedOperator& keyed, const KeyStateView& state)
{
    std::vector<Cell> cells;
    keyed.result(state, cells);
    std::string text;
    for (std::size_t i = 0; i < cells.size(); ++i)
        text += (i == 0 ? "" : " ") + keyed.columns()[i] + ' ' + csvCell(cells[i]);
    return text;
}

}  // namespace foreshard::sim
