// FOR SYSTEM_TIME AS OF an event time. A key has its versions, and the rows that wait until the
// watermark rules out a further version for them. See FORMAT.md.
#include "engine/common/base/mutant.h"
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/key_versions.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/operators/sort_key.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

// One key. Its rows are ordered by microseconds.
class WaitingRows {
public:
    WaitingRows(const TemporalSettings& settings, StageWork& work, BytesView key)
        : settings_(settings),
          work_(work),
          versions_(settings, work, key),
          waitingKey_(withTag(key, kTemporalRowsTag)),
          waiting_(work.state, waitingKey_, keyHash(waitingKey_))
    {
    }

    void addVersions(const RowBatch& input, RowList rows)
    {
        for (const std::uint32_t row : rows)
            addVersion(input, row);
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
            if (!versions_.emit(packed, versions_.at(timeOfSortable(place)), false,
                                work_.lastOrigin))
                ++work_.fates.skipped;
            return true;
        });
        for (const Bytes& place : places)
            waiting_.erase(place);
        work_.fates.released += places.size();
        if (waiting_.root() != nullptr) work_.state.setTimer(*waiting_.root(), nextMs + 1);
        prune(watermarkMs);
    }

private:
    // A repeated snapshot also brings old versions, but none that changes a result.
    void addVersion(const RowBatch& input, std::uint32_t row)
    {
        const Column& times = input.columns[*settings_.sides[1].timeColumn];
        const bool isLate = input.retracts[row] == 0 && !times.isNullAt(row)
                            && times.millisAt(row) < work_.watermarkMs;
        const Bytes before(isLate ? versions_.at(epochMicrosAt(times, row)) : BytesView());
        const std::optional<std::int64_t> micros = versions_.add(input, row);
        if (isLate && micros && versions_.at(*micros) != before)
            work_.values.tolerated.add(
                "a version has arrived after the watermark, so rows may have been joined without "
                "it");
    }

    // Of the versions before any row that can still come, only the newest matters.
    void prune(std::int64_t watermarkMs)
    {
        waiting_.scan({}, [&watermarkMs](BytesView place, BytesView /*packed*/) {
            watermarkMs = std::min(watermarkMs, millisOfPlace(place));
            return false;
        });
        versions_.prune(watermarkMs);
    }

    const TemporalSettings& settings_;
    StageWork& work_;
    KeyVersions versions_;
    Bytes waitingKey_;
    SortedMap waiting_;
};

class TemporalJoin final : public StageOperator {
public:
    explicit TemporalJoin(TemporalSettings settings) : settings_(std::move(settings)) {}

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 2);
        const KeyGroups versions(sides[1], settings_.sides[1].key, 0);
        for (std::size_t group = 0; group < versions.size(); ++group)
            WaitingRows(settings_, work, versions.key(group))
                .addVersions(sides[1], versions.rows(group));
        holdRows(sides[0], work);
    }

    void onTimer(KeyEntry& entry, std::int64_t timerMs, StageWork& work) const override
    {
        work.state.open(entry);
        WaitingRows(settings_, work, entry.key()).release(std::max(timerMs, work.watermarkMs));
    }

private:
    void holdRows(const RowBatch& rows, StageWork& work) const
    {
        const KeyGroups groups(rows, settings_.sides[0].key, 0);
        const ColumnList columns = allColumns(rows.columns.size());
        for (std::size_t group = 0; group < groups.size(); ++group) {
            WaitingRows key(settings_, work, groups.key(group));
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
    if (operation.corrects) return makeCorrectingJoin(std::move(settings));
    return std::unique_ptr<StageOperator>(std::make_unique<TemporalJoin>(std::move(settings)));
}

}  // namespace foreshard::sql
