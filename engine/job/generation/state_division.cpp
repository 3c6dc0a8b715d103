#include "engine/job/generation/state_division.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/status/output_error.h"
#include "engine/query/pipeline/operators/idle_keys.h"
#include "engine/query/pipeline/operators/joins/fact_log.h"
#include "engine/query/pipeline/stage/expiry_queues.h"
#include "engine/query/pipeline/stage/stage_tags.h"
#include "engine/query/pipeline/star_join.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kFixedBytes = 2 * sizeof(std::int64_t);  // the timer and the word

std::int64_t wordOf(const KeyStateView& value)
{
    return loadNumber<std::int64_t>(value.fixed + sizeof(std::int64_t));
}

Bytes fixedWithoutTimer(std::int64_t word)
{
    Bytes fixed;
    appendNumber(fixed, std::int64_t{kNeverMs});
    appendNumber(fixed, word);
    return fixed;
}

SlotRange slotsOf(const StateDivision::Stages& stages, std::size_t stage)
{
    return stages.slots.at(stages.placements[stage].stage);
}

Bytes withSlot(BytesView key, std::uint32_t slot)
{
    Bytes moved(key);
    writeSlotPrefix(moved.data(), slot);
    return moved;
}

// The old queues belong to the old slots.
void addExpiryQueues(StateDivision::Shard& shard)
{
    sql::PackedQueues queues = sql::packExpiryQueues(std::exchange(shard.expiries, {}));
    shard.keys += queues.keys;
    shard.state.emplace_back(std::move(queues.state));
}

// A stage's account begins again, with the rows that wait as its input.
void addAccount(StateDivision::Shard& shard)
{
    FinalRows rows(1);
    StageFigures& counts = rows.stageCounts();
    counts.steps.offered = counts.applied = counts.held = static_cast<std::uint64_t>(shard.waiting);
    std::ranges::move(rows.pack(true), std::back_inserter(shard.state));
}

}  // namespace

StateDivision::StateDivision(const sql::Plan* plan, Stages before, Stages after,
                             std::uint32_t partitions, const std::vector<ShardAssignment>& shards)
    : plan_(plan),
      before_(std::move(before)),
      after_(std::move(after)),
      shardOfSlot_(kSlotCount),
      shards_(partitions, std::vector<Shard>(shards.size())),
      viewCopies_(partitions)
{
    for (std::uint32_t i = 0; i < shards.size(); ++i)
        for (const SlotRange slots : shards[i].slots)
            std::fill_n(shardOfSlot_.begin() + slots.first, slots.last - slots.first, i);
    for (std::size_t stage = 0; plan != nullptr && stage < plan->stages.size(); ++stage) {
        const sql::StageInput& input = plan->stages[stage].inputs.front();
        sql::Fields& fields = keys_.emplace_back();
        for (const std::size_t column : input.key)
            fields.push_back(input.columns[column]);
    }
}

StateDivision::Shard& StateDivision::shardAt(Place place)
{
    Shard& shard = shards_[place.partition][shardOfSlot_[place.slot]];
    if (shard.open.size() >= KeyedState::kPartBytes)
        shard.state.emplace_back(std::exchange(shard.open, {}));
    return shard;
}

void StateDivision::put(Place place, BytesView key, BytesView fixed, BytesView rest)
{
    Shard& shard = shardAt(place);
    appendNumber(shard.open, static_cast<std::uint32_t>(key.size()));
    appendNumber(shard.open, static_cast<std::uint32_t>(rest.size()));
    shard.open.append(key).append(fixed).append(rest);
    ++shard.keys;
}

void StateDivision::addRow(Place place, const FinalRows::Row& row)
{
    Bytes& out = shardAt(place).open;
    const std::size_t keyAt =
        out.size() + static_cast<std::size_t>(row.key.data() - row.packed.data());
    out += row.packed;
    if (plan_ != nullptr) writeSlotPrefix(out.data() + keyAt, place.slot);
}

void StateDivision::addRecords(const KeyedState& state)
{
    const auto placeOfKey = [this](BytesView key) {
        const std::uint64_t hash = keyHash(key);
        return Place{partitionOfHash(hash, shards_.size()), slotOfHash(hash)};
    };
    const std::size_t fixedBytes = state.keyed().initial().size();
    state.forEach([&](BytesView key, const KeyStateView& value) {
        if (!state.keyed().isSpent(value))
            put(placeOfKey(key), key, {value.fixed, fixedBytes}, value.rest);
    });
    state.finalRows().forEach([&](const FinalRows::Row& row) { addRow(placeOfKey(row.key), row); });
}

Result<StateDivision::Place> StateDivision::placeOf(std::size_t stage, BytesView key) const
{
    const SlotRange slots = slotsOf(after_, stage);
    const bool isDivided = shards_.size() > 1;
    if (!isDivided && slots == slotsOf(before_, stage)) return Place{0, slotOfPrefix(key)};
    const sql::Stage& planned = plan_->stages[stage];
    const sql::StagePlacement& placement = after_.placements[stage];
    const bool isView = sql::tagOfKey(key) == sql::kViewTag;
    const std::optional<sql::ColumnList> bySlot =
        isView ? placement.slotColumns : sql::allColumns(keys_[stage].size());
    const std::optional<sql::ColumnList>& byPartition =
        isView ? placement.byOutput : placement.byKey;
    if (!bySlot || (isDivided && !byPartition)) {
        const std::string name =
            planned.output ? plan_->outputs[*planned.output].name : planned.name;
        return Error{Errc::kUnsupported,
                     "the rows of " + printable(name)
                         + " cannot be assigned to partitions: they change, and lack the columns "
                           "of their GROUP BY, PARTITION BY or join key"};
    }
    sql::RowBatch row(isView ? planned.columns : keys_[stage]);
    BytesView cells = key.substr(sql::kKeyHeadBytes);
    sql::unpackRow(cells, row.columns);
    row.endRow(false, 0, 0);
    sql::assignSlots(row, *bySlot, slots.first, slots.last);
    const std::uint64_t hash = isDivided ? sql::hashRows(row, *byPartition).front() : 0;
    return Place{partitionOfHash(hash, shards_.size()), row.slots[0]};
}

// Every partition has the same tables. Facts, and the view's rows of them, stay in their bucket.
void StateDivision::addStarEntry(std::size_t partition, std::size_t stage, BytesView key,
                                 const KeyStateView& value)
{
    const sql::StarJoinOperator& star = *sql::starJoinOf(plan_->stages[stage]);
    const std::uint32_t bucket =
        sql::bucketOfSlot(star, slotOfPrefix(key), slotsOf(before_, stage));
    const Place place{partition % shards_.size(),
                      sql::slotOfBucket(star, bucket, slotsOf(after_, stage))};
    const std::uint8_t tag = sql::tagOfKey(key);
    const Bytes moved = withSlot(key, place.slot);
    if (tag == sql::kViewTag) viewCopies_[place.partition][moved] += wordOf(value);
    if (tag == sql::kFactPageTag)
        facts_.addPage({place.partition, place.slot, star.tables.size()}, value.rest);
    if (partition > 0 || !sql::isTagOfTableRows(tag)) return;
    for (std::size_t to = 0; to < shards_.size(); ++to)
        put({to, place.slot}, moved, {value.fixed, kFixedBytes}, value.rest);
}

Status StateDivision::addEntry(std::size_t partition, std::size_t stage, BytesView key,
                               const KeyStateView& value)
{
    const std::uint8_t tag = sql::tagOfKey(key);
    if (tag == sql::kExpiryQueueTag || tag == sql::kExpiryQueueTag + 1) return {};
    if (tag > sql::kFailureHeadTag) return {};
    // Only the number of the rows that were set aside is kept.
    if (tag == sql::kFailureHeadTag) {
        viewCopies_[0][withSlot(key, slotsOf(after_, stage).first)] += wordOf(value);
        return {};
    }
    if (tag > sql::kViewTag && tag != sql::kExpiryTag)
        return Error{Errc::kBusy, "the job was saved during a large output"}.withAdvice(
            "let it catch up, and save it again");
    if (sql::starJoinOf(plan_->stages[stage]) != nullptr) {
        addStarEntry(partition, stage, key, value);
        return {};
    }
    FS_TRY(const Place place, placeOf(stage, key));
    const std::int64_t word = wordOf(value);
    if (tag == sql::kExpiryTag)
        shardAt(place).expiries.emplace_back(withSlot(key, place.slot), word);
    if (tag == sql::kViewTag)
        viewCopies_[place.partition][withSlot(key, place.slot)] += word;
    else
        put(place, withSlot(key, place.slot), {value.fixed, kFixedBytes}, value.rest);
    return {};
}

void StateDivision::addWaiting(std::size_t stage, const KeyedState& state)
{
    const StageFigures& counts = state.finalRows().stageCounts();
    if (counts.held == counts.released) return;
    shardAt({0, slotsOf(after_, stage).first}).waiting +=
        static_cast<std::int64_t>(counts.held - counts.released);
}

Status StateDivision::add(std::size_t partition, std::uint32_t stage, const KeyedState& state)
{
    if (plan_ == nullptr) {
        addRecords(state);
        return {};
    }
    const auto found =
        std::ranges::find(before_.placements, std::size_t{stage} - 1, &sql::StagePlacement::stage);
    const auto original = static_cast<std::size_t>(found - before_.placements.begin());
    addWaiting(original, state);
    Status status;
    state.forEach([&](BytesView key, const KeyStateView& value) {
        if (sql::tagOfKey(key) == sql::kFailureHeadTag && !value.rest.empty())
            status =
                Error{Errc::kBusy, "the job was saved while an output was in error"}.withAdvice(
                    kOutputErrorAdvice);
        if (!status.ok() || state.keyed().isSpent(value)) return;
        // A stage that only sends has no entries, except those of a large output.
        FS_CHECK(original < keys_.size() || sql::tagOfKey(key) > sql::kViewTag);
        status = addEntry(partition, original, key, value);
    });
    // The rows of an append-only view are never looked up, so they may lie anywhere.
    state.finalRows().forEach([&](const FinalRows::Row& row) {
        const SlotRange slots = slotsOf(after_, original);
        const std::uint32_t old = slotOfPrefix(row.key);
        addRow({old % shards_.size(), slots.first + old % (slots.last - slots.first)}, row);
    });
    return status;
}

Status StateDivision::addOperatorState(std::size_t stage, const KeyedState& state)
{
    addWaiting(stage, state);
    Status status;
    state.forEach([&](BytesView key, const KeyStateView& value) {
        if (status.ok() && !state.keyed().isSpent(value) && sql::tagOfKey(key) != sql::kViewTag
            && sql::tagOfKey(key) < sql::kFailureHeadTag)
            status = addEntry(0, stage, key, value);
    });
    return status;
}

void StateDivision::merge(StateDivision other)
{
    facts_.merge(std::move(other.facts_));
    for (std::size_t partition = 0; partition < shards_.size(); ++partition) {
        // Leaves the keys that both have.
        viewCopies_[partition].merge(other.viewCopies_[partition]);
        for (const auto& [key, copies] : other.viewCopies_[partition])
            viewCopies_[partition][key] += copies;
        for (std::size_t i = 0; i < shards_[partition].size(); ++i) {
            Shard& shard = shards_[partition][i];
            Shard& added = other.shards_[partition][i];
            shard.state.insert(shard.state.end(), added.state.begin(), added.state.end());
            if (!added.open.empty()) shard.state.emplace_back(std::move(added.open));
            shard.keys += added.keys;
            shard.waiting += added.waiting;
            std::ranges::move(added.expiries, std::back_inserter(shard.expiries));
        }
    }
}

std::vector<std::vector<StateDivision::Shard>> StateDivision::finish() &&
{
    std::move(facts_).finish(
        [this](const FactDivision::Bucket& to, BytesView key, std::int64_t word, BytesView bytes) {
            put({to.partition, to.slot}, key, fixedWithoutTimer(word), bytes);
        });
    for (std::size_t partition = 0; partition < shards_.size(); ++partition) {
        for (const auto& [key, copies] : std::exchange(viewCopies_[partition], {}))
            put({partition, slotOfPrefix(key)}, key, fixedWithoutTimer(copies), {});
        for (Shard& shard : shards_[partition]) {
            shard.state.emplace_back(std::exchange(shard.open, {}));
            if (!shard.expiries.empty()) addExpiryQueues(shard);
            if (shard.waiting > 0) addAccount(shard);
        }
    }
    return std::move(shards_);
}

}  // namespace foreshard
