// OVER. A key's rows are in a SortedMap, each with the results that were emitted for it. After a
// change, the rows that it can affect are computed again.
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/operators/over_backlog.h"
#include "engine/query/pipeline/operators/over_frames.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/operators/sorted_map.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr char kWaitingTag = 2;
// A row that is computed again is in memory as read, as retracted and as inserted.
constexpr std::size_t kRowCopies = 3;

struct OverSettings {
    OverOperator over;
    StageInput input;
    Fields results;
    bool releasesAtOnce = false;  // all rows before the frame's watermark, and not only a timer's

    // Rows only ever join the end, so old ones can be dropped.
    bool appendsOnly() const { return !input.retracts && (input.timeColumn || over.order.empty()); }
    DataType timeType() const { return input.columns[*input.timeColumn].type; }
    bool waits() const { return appendsOnly() && !over.order.empty(); }
    // The row's hash follows its sort key, so that a retraction finds it among many equal ones.
    bool hashesRows() const { return input.retracts && !over.order.empty(); }
    // What the places of peers in a map begin with.
    BytesView sortKeyOf(BytesView place) const
    {
        return place.substr(0, place.size() - sizeof(std::uint64_t) * (hashesRows() ? 2 : 1));
    }

    // Whether the first sort keys of two places in a map are at most `distance` apart.
    // REQUIRES: the frame is a range, and `earlier` is not after `later`.
    bool areWithin(BytesView earlier, BytesView later, std::uint64_t distance) const
    {
        if (!waits()) {
            if (earlier[0] != later[0]) return false;
            const bool areNull = (earlier[0] == 0) == over.order[0].nullsFirst;
            if (areNull) return true;
            earlier.remove_prefix(1);
            later.remove_prefix(1);
        }
        return static_cast<std::uint64_t>(timeOfSortable(later))
                   - static_cast<std::uint64_t>(timeOfSortable(earlier))
               <= distance;
    }
    bool isInRange(BytesView earlier, BytesView later) const
    {
        return over.range && areWithin(earlier, later, *over.range);
    }
};

// A value of the map: the sizes of the row and of the output row, which begins with the row; then
// the output row and the running state.
struct OverRow {
    static constexpr std::size_t kHeadBytes = 2 * sizeof(std::uint32_t);

    BytesView key;
    BytesView value;

    BytesView packed() const
    {
        return value.substr(kHeadBytes, loadNumber<std::uint32_t>(value.data()));
    }
    // Empty: the row was not emitted yet.
    BytesView emitted() const
    {
        return value.substr(kHeadBytes, loadNumber<std::uint32_t>(value.data() + 4));
    }
    BytesView state() const { return value.substr(kHeadBytes + emitted().size()); }

    static void begin(Bytes& out, BytesView packed)
    {
        out.clear();
        appendNumber(out, std::uint64_t{packed.size()});
        out += packed;
    }
};

// The work of one frame or timer.
class OverRun {
public:
    OverRun(const OverSettings& settings, StageWork& work)
        : settings_(settings),
          work_(work),
          frames_(settings.over, settings.input.columns),
          rows_(settings.input.columns),
          results_(settings.results),
          rowColumns_(allColumns(rows_.columns.size())),
          resultColumns_(allColumns(results_.columns.size()))
    {
    }

    void apply(const RowBatch& input)
    {
        const KeyGroups groups(input, settings_.input.key, settings_.waits() ? kWaitingTag : 0);
        for (std::size_t group = 0; group < groups.size(); ++group) {
            if (work_.budget.deferIfSpent(groups.rows(group))) continue;
            groups.prefetchAfter(group, work_.state.table());
            SortedMap map(work_.state, groups.key(group), groups.hash(group));
            slot_ = slotOfPrefix(groups.key(group));
            applyGroup(map, groups.key(group), input, groups.rows(group));
        }
    }

    // Moves the waiting rows before the watermark to the end of the key's rows.
    void release(const Bytes& waitingKey, std::int64_t watermarkMs)
    {
        Bytes rowsKey = waitingKey;
        rowsKey[kSlotPrefixBytes] = 0;
        SortedMap waiting(work_.state, waitingKey, keyHash(waitingKey));
        SortedMap map(work_.state, rowsKey, keyHash(rowsKey));
        slot_ = slotOfPrefix(waitingKey);
        origin_ = work_.lastOrigin;
        std::int64_t nextMs = kNoTime;
        waiting.scan({}, [&](BytesView key, BytesView value) {
            constexpr std::size_t kRowsAtOnce = 32'768;
            const std::int64_t previousMs =
                std::exchange(nextMs, millisOfCell(timeOfSortable(key), settings_.timeType()));
            if (nextMs >= watermarkMs) return false;
            if (settings_.releasesAtOnce && changed_.size() >= kRowsAtOnce && nextMs > previousMs)
                return false;
            map.put(changed_.emplace_back(key), value);
            return true;
        });
        for (const Bytes& key : changed_)
            waiting.erase(key);
        work_.fates.released += changed_.size();
        if (waiting.root() != nullptr) work_.state.setTimer(*waiting.root(), nextMs + 1);
        recomputeChanged(map);
        emitInsertions();
    }

private:
    // A deferred row with progress is in the map already, and stands for its key's backlog.
    void applyGroup(SortedMap& map, BytesView key, const RowBatch& input, RowList rows)
    {
        origin_ = input.origins[rows.back()];
        if (std::exchange(work_.budget.progress, {}).position > 0) {
            changed_ = OverBacklog(work_, key).takePlaces();
            if (!finishKey(map, key, true)) return deferWithBacklog(rows);
            rows = rows.subspan(1);
        }
        for (const std::uint32_t row : rows) {
            packed_.clear();
            packRow(input, row, rowColumns_, packed_);
            settings_.waits() ? hold(map, input, row) : change(map, input, row);
        }
        if (!finishKey(map, key, false)) deferWithBacklog(rows.last(1));
    }

    void deferWithBacklog(RowList rows)
    {
        const bool isDeferred = work_.budget.deferIfSpent(rows);
        FS_CHECK(isDeferred);
        work_.budget.progress.position = 1;
    }

    // False: the budget is spent, and the key has a backlog.
    bool finishKey(SortedMap& map, BytesView key, bool hadBacklog)
    {
        recomputeChanged(map);
        bool isFinished = changed_.empty();
        if (!isFinished || hadBacklog) {
            OverBacklog backlog(work_, key);
            // A sink's key may be a rank, which another row has until that is retracted.
            if (!work_.feedsView) backlog.keepInsertions(std::exchange(inserted_, {}));
            if (isFinished)
                isFinished = backlog.takeInsertions(inserted_);
            else
                backlog.keepPlaces(std::exchange(changed_, {}));
        }
        emitInsertions();
        return isFinished;
    }

    void insert(SortedMap& map, Bytes& key)
    {
        appendSortable(map.nextNumber(), key);
        OverRow::begin(value_, packed_);
        map.put(key, value_);
    }

    void hold(SortedMap& waiting, const RowBatch& input, std::uint32_t row)
    {
        const Column& times = input.columns[*settings_.input.timeColumn];
        const std::int64_t ms = times.millisAt(row);
        if (ms < work_.watermarkAt(input, row)) {
            ++work_.late;
            return;
        }
        Bytes key = sortableTime(times.cells[row]);
        appendSortKey(input, row, std::span(settings_.over.order).subspan(1), key);
        insert(waiting, key);
        ++work_.fates.held;
        KeyEntry& root = *waiting.root();
        work_.state.setTimer(root, std::min(ms + 1, EntryStore::timer(root)));
    }

    void change(SortedMap& map, const RowBatch& input, std::uint32_t row)
    {
        Bytes key;
        appendSortKey(input, row, settings_.over.order, key);
        if (settings_.over.withPeers && !key.empty()) changed_.push_back(key);
        if (settings_.hashesRows()) appendSortable(textHash(packed_), key);
        if (input.retracts[row] == 0) return insert(map, changed_.emplace_back(std::move(key)));
        std::optional<OverRow> found;
        map.scan(key, [&](BytesView other, BytesView value) {
            if (OverRow{other, value}.packed() == packed_) found = {other, value};
            return !found && other.starts_with(key);
        });
        if (!found) {
            ++work_.unmatched;
            return;
        }
        emit(found->emitted(), true);
        map.erase(changed_.emplace_back(found->key));
    }

    void recomputeChanged(SortedMap& map)
    {
        std::sort(changed_.begin(), changed_.end(), std::greater<>());
        while (!changed_.empty() && !work_.budget.isSpent())
            recompute(map, readAffected(map));
    }

    void emitInsertions()
    {
        for (BytesView row : std::exchange(inserted_, {})) {
            unpackRow(row, work_.out.columns);
            work_.out.endRow(false, origin_, slot_);
        }
    }

    // Reads the rows that the first change affects, with further changes among them, after the
    // rows that they look back at. Returns the number of the latter. If the budget ends first, the
    // next row counts as changed.
    std::uint32_t readAffected(const SortedMap& map)
    {
        read_.clear();
        copies_ = {};
        const auto read = [this](BytesView key, BytesView value) {
            read_.push_back({copies_.store(key), copies_.store(value)});
            work_.budget.steps += kRowCopies * (key.size() + value.size());
        };
        const Bytes from = changed_.back();
        map.scanBack(from, [&](BytesView key, BytesView value) {
            read(key, value);
            // Rows that have left the range are read once more, to be dropped.
            return read_.size() < frames_.lookBack() || settings_.isInRange(key, from)
                   || (settings_.over.range && settings_.appendsOnly());
        });
        std::reverse(read_.begin(), read_.end());
        const auto before = static_cast<std::uint32_t>(read_.size());
        std::uint64_t distance = 0;
        bool continues = true;
        Bytes lastChange;
        map.scan(from, [&](BytesView key, BytesView value) {
            for (; !changed_.empty() && changed_.back() <= key; changed_.pop_back()) {
                distance = 0;
                lastChange = std::move(changed_.back());
            }
            const bool isNear = frames_.isRunning() || distance++ < frames_.lookBack();
            // A row in a range cannot be computed without all its peers.
            const bool isPeer = settings_.over.range && !read_.empty()
                                && settings_.areWithin(read_.back().key, key, 0);
            continues = isNear || isPeer || settings_.isInRange(lastChange, key);
            if (continues && !isPeer && work_.budget.isSpent() && read_.size() > 2UL * before) {
                if (frames_.isRunning()) changed_.clear();
                changed_.emplace_back(key);
                return continues = false;
            }
            if (continues || !settings_.over.range) read(key, value);
            return continues;
        });
        if (continues) changed_.clear();
        return before;
    }

    // The results of a portion's last rows depend on their peers after the portion. Once the
    // running state has those, only last_value() still needs one.
    void addUnreadPeers(const SortedMap& map, std::uint32_t first)
    {
        const BytesView sortKey = settings_.sortKeyOf(read_.back().key);
        if (!changed_.back().starts_with(sortKey)) return;
        const bool areCounted = first > 0 && read_[first - 1].key.starts_with(sortKey);
        const auto add = [&](BytesView key, BytesView value) {
            if (!key.starts_with(sortKey)) return false;
            BytesView packed = copies_.store(OverRow{key, value}.packed());
            unpackRow(packed, rows_.columns);
            rows_.origins.push_back(0);
            return !areCounted;
        };
        const Bytes afterPeers = Bytes(sortKey).append(2 * sizeof(std::uint64_t), '\xFF');
        areCounted ? map.scanBack(afterPeers, add) : map.scan(changed_.back(), add);
    }

    void recompute(SortedMap& map, std::uint32_t first)
    {
        rows_.clear();
        for (const OverRow& row : read_) {
            BytesView packed = row.packed();
            unpackRow(packed, rows_.columns);
        }
        rows_.origins.resize(read_.size());
        if (!changed_.empty() && settings_.over.withPeers && !settings_.over.range)
            addUnreadPeers(map, first);
        frames_.resume(first == 0 ? BytesView() : read_[first - 1].state(),
                       !settings_.appendsOnly());
        for (std::uint32_t row = first; row < read_.size(); ++row) {
            const OverRow& old = read_[row];
            results_.clear();
            packed_.clear();
            frames_.next(rows_, row, results_, packed_, work_.values);
            OverRow::begin(value_, old.packed());
            packRow(results_, 0, resultColumns_, value_);
            const BytesView output = BytesView(value_).substr(OverRow::kHeadBytes);
            storeNumber(value_.data() + 4, static_cast<std::uint32_t>(output.size()));
            if (output != old.emitted()) {
                emit(old.emitted(), true);
                emit(output, false);
            }
            if ((value_ += packed_) != old.value) map.put(old.key, value_);
        }
        for (std::size_t row = 0; settings_.appendsOnly() && row + frames_.lookBack() < read_.size()
                                  && !settings_.isInRange(read_[row].key, read_.back().key);
             ++row)
            map.erase(read_[row].key);
    }

    // A key's insertions follow its retractions.
    void emit(BytesView row, bool retraction)
    {
        if (row.empty()) return;
        row = work_.values.keep(row);
        if (!retraction) return inserted_.push_back(row);
        unpackRow(row, work_.out.columns);
        work_.out.endRow(true, origin_, slot_);
    }

    const OverSettings& settings_;
    StageWork& work_;
    OverFrames frames_;
    RowBatch rows_;
    RowBatch results_;
    const ColumnList rowColumns_;
    const ColumnList resultColumns_;
    // Of the current key.
    std::uint32_t slot_ = 0;
    std::uint64_t origin_ = 0;
    std::vector<Bytes> changed_;  // places in the map
    std::vector<OverRow> read_;
    ByteArena copies_;
    std::vector<BytesView> inserted_;
    Bytes packed_;
    Bytes value_;
};

class OverRows final : public StageOperator {
public:
    explicit OverRows(OverSettings settings) : settings_(std::move(settings)) {}

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        OverRun(settings_, work).apply(sides.front());
    }
    void onTimer(KeyEntry& entry, std::int64_t timerMs, StageWork& work) const override
    {
        work.state.open(entry);
        const std::int64_t reachedMs =
            settings_.releasesAtOnce ? work.nextWatermarkMs : work.watermarkMs;
        OverRun(settings_, work).release(Bytes(entry.key()), std::max(timerMs, reachedMs));
    }
    void emitRowsOf(BytesView key, StageWork& work) const override
    {
        SortedMap(work.state, key, keyHash(key)).scan({}, [&](BytesView place, BytesView value) {
            BytesView row = work.values.keep(OverRow{place, value}.emitted());
            unpackRow(row, work.out.columns);
            work.out.endRow(false, work.lastOrigin, slotOfPrefix(key));
            return true;
        });
    }
    // Rows that wait for the watermark stay.
    void forget(BytesView key, StageWork& work) const override
    {
        SortedMap(work.state, key, keyHash(key)).clear();
    }

private:
    OverSettings settings_;
};

}  // namespace

MadeOperator makeOverOperator(const Stage& stage, const OverOperator& operation)
{
    OverSettings settings{operation, unitedInput(stage), {}, stage.isRevised};
    FS_TRY_STATUS(Accumulators::check(operation.calls, settings.input.columns, true));
    for (const Aggregation& call : operation.calls)
        settings.results.push_back({call.function, call.type});
    return std::unique_ptr<StageOperator>(std::make_unique<OverRows>(std::move(settings)));
}

}  // namespace foreshard::sql
