// A temporal join whose left rows are updated, and may therefore have any time. Each row is stored
// with the version that it was last emitted with. See FORMAT.md.
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/key_versions.h"
#include "engine/query/pipeline/operators/sort_key.h"

namespace foreshard::sql {
namespace {

constexpr std::uint8_t kCorrectionCursorTag = 4;
constexpr std::size_t kCorrectedAtOnce = 64;

struct VersionedRow {
    static VersionedRow decode(BytesView place, BytesView value)
    {
        NumberReader reader(value);
        return {Bytes(place), reader.take<std::int64_t>(), Bytes(reader.rest())};
    }
    BytesView packed() const { return BytesView(place).substr(sizeof(std::int64_t)); }

    Bytes place;  // the time and the packed row
    std::int64_t copies = 0;
    Bytes version;
};

// Applies one input row to its key.
class CorrectedKey {
public:
    CorrectedKey(const TemporalSettings& settings, StageWork& work, BytesView key,
                 std::uint64_t origin)
        : work_(work),
          origin_(origin),
          versions_(settings, work, key),
          key_(withTag(key, kTemporalRowsTag)),
          rows_(work.state, key_, keyHash(key_))
    {
    }

    void changeRow(const RowBatch& input, std::size_t row, std::size_t timeColumn)
    {
        const std::int64_t micros = epochMicrosAt(input.columns[timeColumn], row);
        Bytes place = sortableTime(micros);
        packRow(input, row, allColumns(input.columns.size()), place);
        const std::optional<BytesView> stored = rows_.find(place);
        const std::int64_t change = input.retracts[row] != 0 ? -1 : 1;
        if (!stored && change < 0) {
            ++work_.unmatched;
            return;
        }
        VersionedRow one = stored ? VersionedRow::decode(place, *stored)
                                  : VersionedRow{place, 0, Bytes(versions_.at(micros))};
        emit(one, change);
        one.copies += change;
        store(one);
    }

    // False: the budget is spent, and the same row must be applied again.
    bool changeVersion(const RowBatch& input, std::size_t row)
    {
        const std::optional<std::int64_t> micros = versions_.add(input, row);
        if (!micros) return true;
        const Bytes cursorKey = withTag(key_, kCorrectionCursorTag);
        KeyEntry& entry = work_.state.open(cursorKey, keyHash(cursorKey));
        Bytes& cursor = EntryStore::bytesToWrite(entry);
        if (cursor.empty()) cursor = sortableTime(*micros);
        while (correctSome(cursor, *micros))
            if (work_.budget.isSpent()) return false;
        work_.state.erase(entry);
        return true;
    }

private:
    // Advances the cursor through the rows of the version at `micros`. True: more may follow.
    bool correctSome(Bytes& cursor, std::int64_t micros)
    {
        const BytesView version = versions_.at(micros);
        const std::int64_t end = versions_.nextAfter(micros);
        std::vector<VersionedRow> some;
        rows_.scan(cursor, [&](BytesView place, BytesView value) {
            if (timeOfSortable(place) >= end) return false;
            some.push_back(VersionedRow::decode(place, value));
            work_.budget.steps += place.size() + value.size();
            return some.size() < kCorrectedAtOnce;
        });
        for (VersionedRow& one : some) {
            if (one.version == version) continue;
            emit(one, -one.copies);
            one.version = version;
            emit(one, one.copies);
            store(one);
        }
        if (some.size() < kCorrectedAtOnce) return false;
        cursor = some.back().place + '\0';
        return true;
    }

    // Negative copies are retracted.
    void emit(const VersionedRow& one, std::int64_t copies)
    {
        for (std::int64_t left = std::abs(copies); left > 0; --left)
            if (versions_.emit(one.packed(), one.version, copies < 0, origin_))
                work_.budget.bytes += one.place.size() + one.version.size();
    }

    void store(const VersionedRow& one)
    {
        if (one.copies == 0) return rows_.erase(one.place);
        Bytes value;
        appendNumber(value, one.copies);
        rows_.put(one.place, value + one.version);
    }

    StageWork& work_;
    std::uint64_t origin_;
    KeyVersions versions_;
    Bytes key_;
    SortedMap rows_;
};

class CorrectingJoin final : public StageOperator {
public:
    explicit CorrectingJoin(TemporalSettings settings) : settings_(std::move(settings)) {}

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 2);
        applySide(sides[1], 1, work);
        applySide(sides[0], 0, work);
    }

private:
    void applySide(const RowBatch& rows, std::uint8_t side, StageWork& work) const
    {
        const KeyGroups groups(rows, settings_.sides[side].key, 0);
        std::uint32_t row = 0;
        for (; row < rows.size() && !work.budget.isSpent(); ++row) {
            CorrectedKey key(settings_, work, groups.key(groups.groupOfRow()[row]),
                             rows.origins[row]);
            if (side == 0)
                key.changeRow(rows, row, *settings_.sides[0].timeColumn);
            else if (!key.changeVersion(rows, row))
                break;
        }
        for (; row < rows.size(); ++row)
            work.budget.deferred.push_back({side, row});
    }

    TemporalSettings settings_;
};

}  // namespace

std::unique_ptr<StageOperator> makeCorrectingJoin(TemporalSettings settings)
{
    return std::make_unique<CorrectingJoin>(std::move(settings));
}

}  // namespace foreshard::sql
