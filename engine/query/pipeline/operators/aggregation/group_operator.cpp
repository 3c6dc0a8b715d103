// GROUP BY without a window. A group emits at most one retraction and one new row per frame.
#include "engine/common/model/rows/key_hashes.h"
#include "engine/query/pipeline/operators/aggregation/collected_values.h"
#include "engine/query/pipeline/operators/aggregation/group_entries.h"
#include "engine/query/pipeline/operators/aggregation/partial_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/operators/sorted_map.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/pipeline/steps/failed_rows.h"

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
          entries_(groups_, settings.empty, settings.input.retracts, work.state),
          existed_(groups_.size())
    {
    }

    void apply()
    {
        for (std::size_t group = 0; group < existed_.size(); ++group) {
            existed_[group] = entries_.words[group] > 0 ? 1 : 0;
            if (existed_[group] == 0) entries_.words[group] = settings_.emptyWord;
        }
        for (const Aggregation& call : settings_.calls)
            results_.push_back({call.type});
        // The errors of the old rows were counted when those were emitted.
        const std::uint64_t errors = work_.values.errors.count;
        addResults();
        work_.values.errors.count = errors;
        const bool merges = settings_.merges || isPreaggregated(input_, settings_.input);
        merges ? entries_.mergePartials(input_) : update(countRows());
        entries_.store();
        addResults();
        if (work_.values.tracking != FailureTracking::kOff) traceFailedResults();
        emit();
    }

private:
    // The failure of a group's old row is retracted with that row.
    void traceFailedResults()
    {
        ValueContext& values = work_.values;
        const ColumnList& key = settings_.input.key;
        for (const std::uint32_t place : std::exchange(values.failedResults, {})) {
            const bool isOld = place < groups_.size();
            const std::uint32_t row = groups_.lastRows()[place % groups_.size()];
            std::string text = "an aggregate is out of range for its type";
            if (!key.empty()) text += ", in the group " + failedRowText(input_, key, row);
            values.failures.push_back(failureOf(std::move(text), SqlState::kOutOfRange, isOld));
            values.failures.back().slot = input_.slots[row];
            if (!isOld) --values.errors.count;
        }
    }

    void addResults()
    {
        for (std::size_t call = 0; call < results_.size(); ++call)
            entries_.calls[call].appendResults(results_[call], work_.values);
    }

    // Returns the rows without seeds, and without the retractions that find their group empty.
    std::vector<std::uint32_t> countRows()
    {
        std::vector<std::uint32_t> rows = allRows(input_.size());
        const RowList groupOf = groups_.groupOfRow();
        if (settings_.emptyWord == 0 && input_.retracts.empty()) {
            for (const std::uint32_t group : groupOf)
                ++entries_.words[group];
            return rows;
        }
        std::erase_if(rows, [&](std::uint32_t row) {
            return (settings_.emptyWord > 0 && input_.columns.back().isNullAt(row))
                   || !changeCount(entries_.words[groupOf[row]], row, settings_.emptyWord);
        });
        return rows;
    }

    bool changeCount(std::int64_t& count, std::uint32_t row, std::int64_t least = 0)
    {
        const std::int64_t changed = count + (input_.retracts[row] != 0 ? -1 : 1);
        if (changed < least)
            ++work_.unmatched;
        else
            count = changed;
        return changed >= least;
    }

    void update(RowList rows)
    {
        for (std::size_t call = 0; call < results_.size(); ++call) {
            const Accumulator& one = settings_.empty[call];
            if (one.call().collects || (one.isExtreme() && settings_.input.retracts))
                updateEachGroup(call, rows);
            else if (one.isExtreme() || !one.call().distinct)
                entries_.calls[call].add(input_, acceptedRows(one, input_, rows, accepted_),
                                         groups_.groupOfRow());
        }
        for (const std::vector<std::size_t>& set : settings_.distinctSets)
            updateDistinct(set, rows);
    }

    // For a call that keeps its values in further entries.
    void updateEachGroup(std::size_t call, RowList rows)
    {
        std::vector<bool> counts(input_.size());
        for (const std::uint32_t row : rows)
            counts[row] = true;
        for (std::size_t group = 0; group < groups_.size(); ++group) {
            accepted_.clear();
            std::ranges::copy_if(groups_.rows(group), std::back_inserter(accepted_),
                                 [&counts](std::uint32_t row) { return counts[row]; });
            Accumulator* const one = entries_.calls[call].accumulatorOf(group);
            FS_CHECK(one != nullptr);
            if (one->call().collects)
                CollectedValues(work_, groups_.key(group), kCollectedTag, call, *one)
                    .update(input_, accepted_, settings_.input.retracts);
            else
                updateExtreme(*one, sideKey(group, kExtremeTag, call), accepted_);
        }
    }

    Bytes sideKey(std::size_t group, char tag, std::size_t call) const
    {
        Bytes key(groups_.key(group));
        key[kSlotPrefixBytes] = tag;
        appendNumber(key, static_cast<std::uint16_t>(call));
        return key;
    }

    // The keys of the DISTINCT entries of these rows, stored in `bytes`.
    std::vector<BytesView> distinctKeys(std::size_t call, RowList rows, ByteArena& bytes) const
    {
        const PackedRows values(input_, settings_.calls[call].arguments, sizeof(std::uint16_t));
        std::vector<BytesView> keys(rows.size());
        for (std::size_t i = 0; i < rows.size(); ++i) {
            const BytesView group = groups_.key(groups_.groupOfRow()[rows[i]]);
            const BytesView value = values[rows[i]];
            char* const key = bytes.allocate(group.size() + value.size());
            keys[i] = {key, copyShort(copyShort(key, group), value)};
            key[kSlotPrefixBytes] = kDistinctTag;
            storeNumber(key + group.size(), static_cast<std::uint16_t>(call));
        }
        return keys;
    }

    // A value's word counts its rows or, without retractions, has a bit for each call of the set.
    void updateDistinct(const std::vector<std::size_t>& set, RowList all)
    {
        std::vector<std::int64_t> calls(input_.size());
        for (std::size_t i = 0; i < set.size(); ++i)
            for (const auto row : acceptedRows(settings_.empty[set[i]], input_, all, accepted_))
                calls[row] |= std::int64_t{1} << i;
        std::vector<std::uint32_t> rows(all.begin(), all.end());
        std::erase_if(rows, [&calls](std::uint32_t row) { return calls[row] == 0; });
        ByteArena bytes;
        const std::vector<BytesView> keys = distinctKeys(set.front(), rows, bytes);
        const std::vector<std::uint64_t> hashes = keyHashes(keys);
        std::vector<std::vector<std::uint32_t>> changing(set.size());
        const KeyTable& table = work_.state.table();
        for (std::size_t i = 0; i < rows.size(); ++i) {
            constexpr std::size_t kAhead = 10;
            if (i + 2 * kAhead < rows.size()) {
                table.fetchPlace(hashes[i + 2 * kAhead]);
                table.fetchEntry(hashes[i + kAhead]);
            }
            for (auto changed = changeValue(keys[i], hashes[i], rows[i], calls[rows[i]]);
                 changed != 0; changed &= changed - 1)
                changing[static_cast<std::size_t>(std::countr_zero(changed))].push_back(rows[i]);
        }
        for (std::size_t i = 0; i < set.size(); ++i)
            entries_.calls[set[i]].add(input_, changing[i], groups_.groupOfRow());
    }

    // Returns a bit for each call that gains or loses the value.
    std::uint64_t changeValue(BytesView key, std::uint64_t hash, std::uint32_t row,
                              std::int64_t calls)
    {
        KeyEntry* entry = work_.state.find(key, hash);
        const std::int64_t before = entry == nullptr ? 0 : EntryStore::word(*entry);
        std::int64_t after = settings_.input.retracts ? before : before | calls;
        if (settings_.input.retracts) changeCount(after, row);
        if (after == before) return 0;
        if (entry == nullptr) entry = &work_.state.add(key, hash, 0);
        work_.state.open(*entry);
        after == 0 ? work_.state.erase(*entry) : EntryStore::setWord(*entry, after);
        const bool appearsOrEnds = before == 0 || after == 0;
        if (settings_.expires && appearsOrEnds) {
            Bytes root(groups_.key(groups_.groupOfRow()[row]));
            root[kSlotPrefixBytes] = kDistinctIndexTag;
            SortedMap index(work_.state, root, keyHash(root));
            after != 0 ? index.put(key, {}) : index.erase(key);
        }
        if (settings_.input.retracts) return appearsOrEnds ? 1 : 0;
        return static_cast<std::uint64_t>(before ^ after);
    }

    // All values are kept in order, each with its count, because the best one may be retracted.
    void updateExtreme(Accumulator& one, const Bytes& key, RowList rows)
    {
        const SortKey order{one.call().arguments[0], one.reduction() == Reduction::kMax};
        SortedMap values(work_.state, key, keyHash(key));
        Bytes place;
        Bytes stored;
        for (const std::uint32_t row : rows) {
            if (!one.accepts(input_, row)) continue;
            place.clear();
            appendSortKey(input_, row, {&order, 1}, place);
            const std::optional<BytesView> found = values.find(place);
            std::int64_t count = found ? loadNumber<std::int64_t>(found->data()) : 0;
            changeCount(count, row);
            stored.clear();
            appendNumber(stored, count);
            packRow(input_, row, one.call().arguments, stored);
            count == 0 ? values.erase(place) : values.put(place, stored);
        }
        one.reset();
        values.scan({}, [&one](BytesView /*place*/, BytesView value) {
            one.addPacked(value.substr(sizeof(std::int64_t)));
            return false;
        });
    }

    // The old and the new row of each group, unless they are the same.
    void emit()
    {
        const auto groups = static_cast<std::uint32_t>(groups_.size());
        std::vector<std::uint32_t> picked(std::size_t{2} * groups);
        std::vector<std::uint32_t> causes(picked.size());
        std::size_t count = 0;
        for (std::uint32_t group = 0; group < groups; ++group) {
            const bool exists = entries_.words[group] > 0;
            const auto isSame = [&](const Column& one) {
                return one.isEqualAt(group, groups + group);
            };
            if (exists && existed_[group] != 0 && std::ranges::all_of(results_, isSame)) continue;
            picked[count] = group;
            causes[count] = causes[count + 1] = groups_.lastRows()[group];
            count += existed_[group];
            picked[count] = groups + group;
            count += exists ? 1 : 0;
        }
        picked.resize(count);
        causes.resize(count);
        RowBatch& out = work_.out;
        Column* to = out.columns.data();
        for (const std::size_t i : settings_.input.key)
            (to++)->append(input_.columns[i], causes);
        for (const Column& column : results_)
            (to++)->append(column, picked);
        const std::size_t first = out.size();
        out.endRows(input_, causes);
        const auto isOld = [groups](std::uint32_t row) -> std::uint8_t { return row < groups; };
        if (!out.retracts.empty() || std::ranges::any_of(picked, isOld))
            std::ranges::transform(picked, out.retracts.materialize(out.size()) + first, isOld);
    }

    const GroupSettings& settings_;
    const RowBatch& input_;
    StageWork& work_;
    const KeyGroups groups_;
    GroupEntries entries_;
    std::vector<std::uint8_t> existed_;
    std::vector<Column> results_;  // of all groups before the frame, and then after it
    std::vector<std::uint32_t> accepted_;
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

    void readRow(const KeyEntry& entry, RowBatch& out, ValueContext& values,
                 std::any& scratch) const override
    {
        if (tagOfKey(entry.key()) != 0 || EntryStore::word(entry) <= 0) return;
        if (!scratch.has_value()) scratch = settings_.empty;
        auto& calls = std::any_cast<Accumulators&>(scratch);
        BytesView key = entry.key().substr(kKeyHeadBytes);
        unpackRow(key, std::span(out.columns).first(settings_.input.key.size()));
        calls.load(EntryStore::bytes(entry));
        calls.appendResults(out, values);
        out.endRow(false, 0, 0);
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
    if (hasOneEntryPerWindow(stage, operation)) return makeTumblingGroups(stage, operation);
    if (operation.window) return makeWindowGroups(stage, operation);
    return std::unique_ptr<StageOperator>(
        std::make_unique<Groups>(operation, input, stage.ttlMs > 0));
}

}  // namespace foreshard::sql
