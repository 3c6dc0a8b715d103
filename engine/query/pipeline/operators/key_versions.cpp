#include "engine/query/pipeline/operators/key_versions.h"

#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/steps/failed_rows.h"

#include <algorithm>

namespace foreshard::sql {

std::int64_t epochMicrosAt(const Column& times, std::size_t row)
{
    return times.type.scale == 0 && !times.isNullAt(row) ? times.cells[row] * 1000
                                                         : times.cells[row];
}

std::int64_t millisOfPlace(BytesView place)
{
    return millisOfCell(timeOfSortable(place), preciseType(TypeKind::kTimestamp));
}

KeyVersions::KeyVersions(const TemporalSettings& settings, StageWork& work, BytesView key)
    : settings_(settings),
      work_(work),
      key_(withTag(key, 0)),
      versions_(work.state, key_, keyHash(key_))
{
}

std::optional<std::int64_t> KeyVersions::add(const RowBatch& input, std::size_t row)
{
    const StageInput& side = settings_.sides[1];
    const auto lacks = [&](std::size_t i) { return input.columns[i].isNullAt(row); };
    if (lacks(*side.timeColumn) || std::ranges::any_of(side.key, lacks)) return std::nullopt;
    std::int64_t micros = epochMicrosAt(input.columns[*side.timeColumn], row);
    if (input.retracts[row] != 0) {
        const std::optional<std::size_t> deletedAt = settings_.join.deletedAt;
        if (!deletedAt || lacks(*deletedAt)) return std::nullopt;
        micros = std::max(micros + 1, epochMicrosAt(input.columns[*deletedAt], row));
        versions_.put(sortableTime(micros), {});
        return micros;
    }
    // A key that is inserted again may have a time before that of its deletion.
    Bytes deletion;
    versions_.scanBack(std::nullopt, [&](BytesView last, BytesView version) {
        if (version.empty() && timeOfSortable(last) > micros) deletion = last;
        return false;
    });
    Bytes packed;
    packRow(input, row, allColumns(input.columns.size()), packed);
    versions_.put(sortableTime(micros), packed);
    if (!deletion.empty()) versions_.erase(deletion);
    return micros;
}

BytesView KeyVersions::at(std::int64_t micros) const
{
    BytesView found;
    versions_.scanBack(sortableTime(micros + 1), [&found](BytesView /*place*/, BytesView packed) {
        found = packed;
        return false;
    });
    return found;
}

std::int64_t KeyVersions::nextAfter(std::int64_t micros) const
{
    std::int64_t next = INT64_MAX;
    versions_.scan(sortableTime(micros + 1), [&next](BytesView place, BytesView /*packed*/) {
        next = timeOfSortable(place);
        return false;
    });
    return next;
}

void KeyVersions::prune(std::int64_t beforeMs)
{
    std::vector<Bytes> places;
    bool isDeleted = false;
    versions_.scan({}, [&](BytesView place, BytesView packed) {
        if (millisOfPlace(place) >= beforeMs) return false;
        places.emplace_back(place);
        isDeleted = packed.empty();
        return true;
    });
    if (!places.empty() && !isDeleted) places.pop_back();
    for (const Bytes& place : places)
        versions_.erase(place);
}

bool KeyVersions::emit(BytesView row, BytesView version, bool retracts, std::uint64_t origin) const
{
    if (!version.empty() && settings_.condition) {
        RowBatch pair = work_.out.select({});
        unpackPair(row, version, pair);
        pair.endRow(retracts, origin, slotOfPrefix(key_));
        if (settings_.condition->matches(pair, work_.values).empty()) version = {};
        if (hasUntracedErrors(work_.values))
            traceErrors(pair, allColumns(pair.columns.size()),
                        std::bind_front(&Evaluator::matches, &*settings_.condition), work_.values);
    }
    if (version.empty() && settings_.join.kind == JoinKind::kInner) return false;
    unpackPair(work_.values.keep(row), work_.values.keep(version), work_.out);
    work_.out.endRow(retracts, origin, slotOfPrefix(key_));
    return true;
}

void KeyVersions::unpackPair(BytesView row, BytesView version, RowBatch& out) const
{
    const std::size_t width = settings_.sides[0].columns.size();
    const std::span right = std::span(out.columns).subspan(width);
    unpackRow(row, std::span(out.columns).first(width));
    if (version.empty())
        std::ranges::for_each(right, &Column::appendNull);
    else
        unpackRow(version, right);
}

}  // namespace foreshard::sql
