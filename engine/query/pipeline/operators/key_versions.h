#pragma once
// KeyVersions is the history of one key of a temporal join's right side. See FORMAT.md.
#include "engine/query/pipeline/operators/sorted_map.h"
#include "engine/query/pipeline/operators/stage_operator.h"
#include "engine/query/pipeline/scalar/evaluator.h"

#include <array>

namespace foreshard::sql {

struct TemporalSettings {
    JoinOperator join;
    std::array<StageInput, 2> sides = {};
    std::optional<Evaluator> condition = {};
};

// The tag of the map with a key's rows of the left side.
inline constexpr std::uint8_t kTemporalRowsTag = 2;

// NULL precedes all times.
std::int64_t epochMicrosAt(const Column& times, std::size_t row);
// Of a map's key that begins with a time in microseconds.
std::int64_t millisOfPlace(BytesView place);

// Times are in microseconds. A version is a packed row, or empty while the key has none.
class KeyVersions {
public:
    KeyVersions(const TemporalSettings& settings, StageWork& work, BytesView key);

    // Applies a row of the right side, which may be repeated. Returns when its version begins.
    std::optional<std::int64_t> add(const RowBatch& input, std::size_t row);
    BytesView at(std::int64_t micros) const;
    // When the next version begins, or INT64_MAX.
    std::int64_t nextAfter(std::int64_t micros) const;
    // Of the versions before this time, keeps only the newest.
    void prune(std::int64_t beforeMs);
    // Joins a packed row of the left side with a version. False: the join drops the row.
    bool emit(BytesView row, BytesView version, bool retracts, std::uint64_t origin) const;

private:
    void unpackPair(BytesView row, BytesView version, RowBatch& out) const;

    const TemporalSettings& settings_;
    StageWork& work_;
    Bytes key_;
    SortedMap versions_;
};

// See JoinOperator::corrects.
std::unique_ptr<StageOperator> makeCorrectingJoin(TemporalSettings settings);

}  // namespace foreshard::sql
