// FOR SYSTEM_TIME AS OF an event time. A key has its versions, and the rows that wait until the
// watermark rules out a further version for them. See FORMAT.md.
#include "engine/common/base/mutant.h"
#include "engine/query/pipeline/operators/key_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/operators/sorted_map.h"
#include "engine/query/pipeline/scalar/evaluator.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr char kAwaitsVersionTag = 2;

struct TemporalSettings {
    JoinOperator join;
    std::array<StageInput, 2> sides = {};
    std::optional<Evaluator> condition = {};
};

std::int64_t epochMicrosAt(const Column& times, std::size_t row)
{
    return times.type.scale == 0 ? times.cells[row] * 1000 : times.cells[row];
}

std::int64_t millisOfPlace(BytesView place)
{
    return millisOfCell(timeOfSortable(place), preciseType(TypeKind::kTimestamp));
}

// Both maps are ordered by microseconds. An empty version is a deletion.
class KeyVersions {
public:
    KeyVersions(const TemporalSettings& settings, StageWork& work, BytesView key)
        : settings_(settings),
          work_(work),
          versionsKey_(withTag(key, 0)),
          waitingKey_(withTag(key, kAwaitsVersionTag)),
          versions_(work.state, versionsKey_, keyHash(versionsKey_)),
          waiting_(work.state, waitingKey_, keyHash(waitingKey_))
    {
    }

    void addVersions(const RowBatch& input, RowList rows)
    {
        const Column& times = input.columns[*settings_.sides[1].timeColumn];
        const ColumnList columns = allColumns(input.columns.size());
        for (const std::uint32_t row : rows) {
            if (times.isNullAt(row)) continue;
            const std::int64_t micros = epochMicrosAt(times, row);
            if (input.retracts[row] == 0) {
                Bytes packed;
                packRow(input, row, columns, packed);
                addVersion(sortableTime(micros), packed);
            } else if (const auto at = settings_.join.deletedAt;
                       at && !input.columns[*at].isNullAt(row)) {
                versions_.put(
                    sortableTime(std::max(micros + 1, epochMicrosAt(input.columns[*at], row))), {});
            }
        }
        prune(work_.watermarkMs);
    }

    void hold(const RowBatch& input, std::uint32_t row, const ColumnList& columns)
    {
        const Column& times = input.columns[*settings_.sides[0].timeColumn];
        Bytes place = sortableTime(epochMicrosAt(times, row));
        appendSortable(waiting_.nextNumber(), place);
        Bytes packed;
        packRow(input, row, columns, packed);
        waiting_.put(place, packed);
        ++work_.fates.held;
        KeyEntry& root = *waiting_.root();
        work_.state.setTimer(root, std::min(times.millisAt(row) + 1, EntryStore::timer(root)));
    }

    void release(std::int64_t watermarkMs)
    {
        std::vector<Bytes> places;
        std::int64_t nextMs = kNoTime;
        waiting_.scan({}, [&](BytesView place, BytesView packed) {
            nextMs = millisOfPlace(place);
            if (nextMs >= watermarkMs) return false;
            places.emplace_back(place);
            emit(packed, versionAt(timeOfSortable(place)));
            return true;
        });
        for (const Bytes& place : places)
            waiting_.erase(place);
        work_.fates.released += places.size();
        if (waiting_.root() != nullptr) work_.state.setTimer(*waiting_.root(), nextMs + 1);
        prune(watermarkMs);
    }

private:
    static Bytes withTag(BytesView key, char tag)
    {
        Bytes tagged(key);
        tagged[kSlotPrefixBytes] = tag;
        return tagged;
    }

    // A key that is inserted again may have a time before that of its deletion.
    void addVersion(const Bytes& place, BytesView packed)
    {
        Bytes deletion;
        versions_.scanBack(std::nullopt, [&](BytesView last, BytesView version) {
            if (version.empty() && last > place) deletion = last;
            return false;
        });
        versions_.put(place, packed);
        if (!deletion.empty()) versions_.erase(deletion);
    }

    BytesView versionAt(std::int64_t micros) const
    {
        BytesView found;
        versions_.scanBack(sortableTime(micros + 1),
                           [&found](BytesView /*place*/, BytesView packed) {
                               found = packed;
                               return false;
                           });
        return found;
    }

    void emit(BytesView row, BytesView version)
    {
        if (!version.empty() && settings_.condition) {
            RowBatch pair = work_.out.select({});
            unpackPair(row, version, pair);
            if (settings_.condition->matches(pair, work_.values).empty()) version = {};
        }
        if (version.empty() && settings_.join.kind == JoinKind::kInner) {
            ++work_.fates.skipped;
            return;
        }
        unpackPair(work_.values.keep(row), work_.values.keep(version), work_.out);
    }

    void unpackPair(BytesView row, BytesView version, RowBatch& out) const
    {
        const std::size_t width = settings_.sides[0].columns.size();
        const std::span right = std::span(out.columns).subspan(width);
        unpackRow(row, std::span(out.columns).first(width));
        if (version.empty())
            std::ranges::for_each(right, &Column::appendNull);
        else
            unpackRow(version, right);
        out.endRow(false, work_.lastOrigin, slotOfPrefix(versionsKey_));
    }

    // Of the versions before any row that can still come, only the newest matters.
    void prune(std::int64_t watermarkMs)
    {
        waiting_.scan({}, [&watermarkMs](BytesView place, BytesView /*packed*/) {
            watermarkMs = std::min(watermarkMs, millisOfPlace(place));
            return false;
        });
        std::vector<Bytes> places;
        bool isDeleted = false;
        versions_.scan({}, [&](BytesView place, BytesView packed) {
            if (millisOfPlace(place) >= watermarkMs) return false;
            places.emplace_back(place);
            isDeleted = packed.empty();
            return true;
        });
        if (!places.empty() && !isDeleted) places.pop_back();
        for (const Bytes& place : places)
            versions_.erase(place);
    }

    const TemporalSettings& settings_;
    StageWork& work_;
    Bytes versionsKey_;
    Bytes waitingKey_;
    SortedMap versions_;
    SortedMap waiting_;
};

class TemporalJoin final : public StageOperator {
public:
    explicit TemporalJoin(TemporalSettings settings) : settings_(std::move(settings)) {}

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 2);
        const KeyGroups versions(sides[1], settings_.sides[1].key, 0);
        for (std::size_t group = 0; group < versions.size(); ++group) {
            const RowList rows = versions.rows(group);
            const auto isNull = [&](std::size_t i) {
                return sides[1].columns[i].isNullAt(rows[0]);
            };
            if (std::ranges::none_of(settings_.sides[1].key, isNull))
                KeyVersions(settings_, work, versions.key(group)).addVersions(sides[1], rows);
        }
        holdRows(sides[0], work);
    }

    void onTimer(KeyEntry& entry, std::int64_t timerMs, StageWork& work) const override
    {
        work.state.open(entry);
        KeyVersions(settings_, work, entry.key()).release(std::max(timerMs, work.watermarkMs));
    }

private:
    void holdRows(const RowBatch& rows, StageWork& work) const
    {
        const KeyGroups groups(rows, settings_.sides[0].key, 0);
        const ColumnList columns = allColumns(rows.columns.size());
        for (std::size_t group = 0; group < groups.size(); ++group) {
            KeyVersions key(settings_, work, groups.key(group));
            const Column& times = rows.columns[*settings_.sides[0].timeColumn];
            for (const std::uint32_t row : groups.rows(group)) {
                if (times.millisAt(row) < work.watermarkAt(rows, row))
                    ++work.late;
                else
                    key.hold(rows, row, columns);
            }
            if (mutant(Mutant::kJoinBeforeWatermark)) key.release(kNeverMs);
        }
    }

    TemporalSettings settings_;
};

}  // namespace

MadeOperator makeTemporalJoin(const Stage& stage, const JoinOperator& operation)
{
    TemporalSettings settings{operation};
    for (const StageInput& input : stage.inputs)
        settings.sides.at(input.side) = input;
    if (operation.condition) {
        FS_TRY(settings.condition, Evaluator::compile(*operation.condition));
    }
    return std::unique_ptr<StageOperator>(std::make_unique<TemporalJoin>(std::move(settings)));
}

}  // namespace foreshard::sql
