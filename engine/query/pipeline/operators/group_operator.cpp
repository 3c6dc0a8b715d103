// GROUP BY without a window. A group emits at most one retraction and one new row per frame.
#include "engine/query/pipeline/operators/collected_values.h"
#include "engine/query/pipeline/operators/key_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/operators/partial_groups.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/operators/sorted_map.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr char kDistinctTag = 1;
constexpr char kExtremeTag = 2;
constexpr char kCollectedTag = 4;
constexpr char kDistinctIndexTag = kCollectedTag + CollectedValues::kTags;

struct GroupSettings {
    GroupSettings(const GroupOperator& group, StageInput from, bool hasTtl)
        : calls(group.calls),
          input(std::move(from)),
          empty(calls, group.argumentsIn(input.columns)),
          merges(group.merges.has_value()),
          expires(hasTtl),
          emptyWord(group.keepsEmpty ? 1 : 0)
    {
        constexpr std::size_t kCallsPerSetMax = 63;
        for (std::size_t call = 0; call < calls.size(); ++call) {
            if (!calls[call].distinct || calls[call].collects || empty[call].isExtreme()) continue;
            const auto shared = std::ranges::find_if(distinctSets, [&](const auto& set) {
                return !input.retracts && set.size() < kCallsPerSetMax
                       && calls[set.front()].arguments == calls[call].arguments;
            });
            (shared == distinctSets.end() ? distinctSets.emplace_back() : *shared).push_back(call);
        }
    }

    std::vector<Aggregation> calls;
    StageInput input;
    Accumulators empty;
    bool merges;
    bool expires;  // DISTINCT values are then listed, so that they can be forgotten
    // A group's word is this plus its number of rows, and 0 if the group does not exist.
    std::int64_t emptyWord;
    // The DISTINCT calls that share one entry for each value.
    std::vector<std::vector<std::size_t>> distinctSets;
};

// The work of one frame.
class GroupRun {
public:
    GroupRun(const GroupSettings& settings, const RowBatch& input, StageWork& work)
        : settings_(settings),
          input_(input),
          work_(work),
          groups_(input, settings.input.key, 0),
          calls_(settings.empty)
    {
    }

    void apply()
    {
        for (group_ = 0; group_ < groups_.size(); ++group_) {
            groups_.prefetchAfter(group_, work_.state.table());
            KeyEntry& entry = work_.state.open(groups_.key(group_), groups_.hash(group_));
            Bytes& stored = EntryStore::bytesToWrite(entry);
            const bool existed = EntryStore::word(entry) > 0;
            calls_.load(stored);
            // The old row's errors were counted when it was emitted.
            const std::uint64_t errors = work_.values.errors.count;
            if (existed) calls_.appendResults(work_.out, work_.values);
            work_.values.errors.count = errors;
            if (!existed) EntryStore::setWord(entry, settings_.emptyWord);
            settings_.merges ? mergePartials(entry) : update(countRows(entry));
            const bool exists = EntryStore::word(entry) > 0;
            if (exists) calls_.appendResults(work_.out, work_.values);
            if (!(existed && exists && dropsEqualResults())) {
                if (existed) endRow(true);
                if (exists) endRow(false);
            }
            stored_.clear();
            calls_.store(stored_);
            stored = stored_;
            if (!exists) work_.state.erase(entry);
        }
    }

private:
    void mergePartials(KeyEntry& entry)
    {
        for (const std::uint32_t row : groups_.rows(group_)) {
            EntryStore::setWord(entry, EntryStore::word(entry) + rowsOfPartial(input_, row));
            calls_.merge(callsOfPartial(input_, row));
        }
    }

    // Returns the group's rows without seeds, and without the retractions that find it empty.
    RowList countRows(KeyEntry& entry)
    {
        RowList rows = groups_.rows(group_);
        if (settings_.emptyWord > 0) rows = withoutSeeds(input_.columns.back(), rows, unseeded_);
        if (!settings_.input.retracts) {
            EntryStore::setWord(entry, EntryStore::word(entry) + std::ssize(rows));
            return rows;
        }
        std::int64_t count = EntryStore::word(entry) - settings_.emptyWord;
        known_.clear();
        for (const std::uint32_t row : rows)
            if (changeCount(count, row)) known_.push_back(row);
        EntryStore::setWord(entry, count + settings_.emptyWord);
        return known_;
    }

    bool changeCount(std::int64_t& count, std::uint32_t row)
    {
        const std::int64_t changed = count + (input_.retracts[row] != 0 ? -1 : 1);
        if (changed < 0)
            ++work_.unmatched;
        else
            count = changed;
        return changed >= 0;
    }

    void update(RowList rows)
    {
        for (std::size_t call = 0; call < calls_.size(); ++call) {
            Accumulator& one = calls_[call];
            if (one.call().collects)
                CollectedValues(work_, groups_.key(group_), kCollectedTag, call, one)
                    .update(input_, rows, settings_.input.retracts);
            else if (one.isExtreme() && settings_.input.retracts)
                updateExtreme(call, rows);
            else if (one.isExtreme() || !one.call().distinct)
                one.add(input_, rows);
        }
        for (const std::vector<std::size_t>& set : settings_.distinctSets)
            updateDistinct(set, rows);
    }

    void beginSideKey(char tag, std::size_t call)
    {
        key_.assign(groups_.key(group_))[kSlotPrefixBytes] = tag;
        appendNumber(key_, static_cast<std::uint16_t>(call));
    }

    // A value's word counts its rows or, without retractions, has a bit for each call of the set.
    void updateDistinct(const std::vector<std::size_t>& set, RowList rows)
    {
        beginSideKey(kDistinctTag, set.front());
        const std::size_t headBytes = key_.size();
        for (const std::uint32_t row : rows) {
            std::int64_t calls = 0;
            for (std::size_t i = 0; i < set.size(); ++i)
                calls |= std::int64_t{calls_[set[i]].accepts(input_, row)} << i;
            if (calls == 0) continue;
            key_.resize(headBytes);
            packRow(input_, row, settings_.calls[set.front()].arguments, key_);
            const std::uint64_t hash = keyHash(key_);
            const KeyEntry* const found = work_.state.find(key_, hash);
            const std::int64_t before = found == nullptr ? 0 : EntryStore::word(*found);
            std::int64_t after = before;
            if (settings_.input.retracts)
                changeCount(after, row);
            else
                after |= calls;
            if (after == before) continue;
            KeyEntry& entry = work_.state.open(key_, hash);
            after == 0 ? work_.state.erase(entry) : EntryStore::setWord(entry, after);
            if (settings_.expires && (before == 0 || after == 0)) indexDistinct(after != 0);
            if (settings_.input.retracts && before > 0 && after > 0) continue;
            for (std::size_t i = 0; i < set.size(); ++i)
                if (((before ^ after) >> i & 1) != 0) calls_[set[i]].add(input_, {&row, 1});
        }
    }

    // Lists the entry of key_, or removes it from the list.
    void indexDistinct(bool exists)
    {
        Bytes root(groups_.key(group_));
        root[kSlotPrefixBytes] = kDistinctIndexTag;
        SortedMap index(work_.state, root, keyHash(root));
        exists ? index.put(key_, {}) : index.erase(key_);
    }

    // All values are kept in order, each with its count, because the best one may be retracted.
    void updateExtreme(std::size_t call, RowList rows)
    {
        Accumulator& one = calls_[call];
        const SortKey order{one.call().arguments[0], one.reduction() == Reduction::kMax};
        beginSideKey(kExtremeTag, call);
        SortedMap values(work_.state, key_, keyHash(key_));
        Bytes place;
        for (const std::uint32_t row : rows) {
            if (!one.accepts(input_, row)) continue;
            place.clear();
            appendSortKey(input_, row, {&order, 1}, place);
            const std::optional<BytesView> found = values.find(place);
            std::int64_t count = found ? loadNumber<std::int64_t>(found->data()) : 0;
            changeCount(count, row);
            stored_.clear();
            appendNumber(stored_, count);
            packRow(input_, row, one.call().arguments, stored_);
            count == 0 ? values.erase(place) : values.put(place, stored_);
        }
        one.reset();
        values.scan({}, [&one](BytesView /*place*/, BytesView value) {
            one.addPacked(value.substr(sizeof(std::int64_t)));
            return false;
        });
    }

    // Removes the old and the new results from the output if they are the same.
    bool dropsEqualResults()
    {
        const std::size_t row = work_.out.size();
        const auto results = std::span(work_.out.columns).last(calls_.size());
        for (const Column& column : results)
            if (!column.isEqualAt(row, row + 1)) return false;
        for (Column& column : results)
            column.type.isText() ? column.texts.resize(row) : column.cells.resize(row);
        return true;
    }

    void endRow(bool retraction)
    {
        const std::uint32_t row = groups_.rows(group_).back();
        Column* to = work_.out.columns.data();
        for (const std::size_t i : settings_.input.key)
            (to++)->append(input_.columns[i], row);
        work_.out.endRow(retraction, input_.origins[row], input_.slots[row]);
    }

    const GroupSettings& settings_;
    const RowBatch& input_;
    StageWork& work_;
    const KeyGroups groups_;
    std::size_t group_ = 0;
    Accumulators calls_;
    std::vector<std::uint32_t> unseeded_;
    std::vector<std::uint32_t> known_;
    Bytes key_;
    Bytes stored_;
};

class Groups final : public StageOperator {
public:
    Groups(const GroupOperator& group, const StageInput& input, bool hasTtl)
        : settings_(group, input, hasTtl)
    {
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        GroupRun(settings_, sides.front(), work).apply();
    }

    void forget(BytesView key, StageWork& work) const override
    {
        const auto erase = [&work](BytesView entry, BytesView /*value*/) {
            work.state.erase(work.state.open(entry, keyHash(entry)));
            return true;
        };
        erase(key, {});
        Bytes root(key);
        root[kSlotPrefixBytes] = kDistinctIndexTag;
        SortedMap index(work.state, root, keyHash(root));
        index.scan({}, erase);
        index.clear();
        Accumulators calls = settings_.empty;
        for (std::size_t call = 0; call < calls.size(); ++call) {
            if (calls[call].call().collects)
                CollectedValues(work, key, kCollectedTag, call, calls[call]).clear();
            if (!calls[call].isExtreme()) continue;
            root.assign(key)[kSlotPrefixBytes] = kExtremeTag;
            appendNumber(root, static_cast<std::uint16_t>(call));
            SortedMap(work.state, root, keyHash(root)).clear();
        }
    }

private:
    GroupSettings settings_;
};

}  // namespace

MadeOperator makeGroupOperator(const Stage& stage, const GroupOperator& operation)
{
    const StageInput input = unitedInput(stage);
    FS_TRY_STATUS(
        Accumulators::check(operation.calls, operation.argumentsIn(input.columns), false));
    if (operation.partial) return makePartialGroups(stage, operation);
    if (operation.window) return makeWindowGroups(stage, operation);
    return std::unique_ptr<StageOperator>(
        std::make_unique<Groups>(operation, input, stage.ttlMs > 0));
}

}  // namespace foreshard::sql
