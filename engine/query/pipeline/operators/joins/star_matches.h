#pragma once
// StarMatches looks up a batch of facts in the tables of a star join, and emits the joined rows.
#include "engine/query/pipeline/operators/joins/join_rows.h"
#include "engine/query/pipeline/operators/stage_operator.h"

namespace foreshard::sql {

struct StarTableLayout {
    ColumnList factKey;
    ColumnList key;
    Fields columns;
    std::size_t firstOutput = 0;
    JoinLayout rows;  // hashed if the table retracts
    bool isOuter = false;
    Bytes nulls = {};  // the packed row of an outer table without a match
};

class StarMatches {
public:
    // A row of a table, in place of the stored rows of its key.
    struct Change {
        std::size_t table = 0;
        BytesView packed;
        bool isRetraction = false;
        bool replacesNulls = false;  // it is the only row of its key in an outer table
    };

    // Borrows all. The tables must not change before flush().
    StarMatches(std::span<const StarTableLayout> tables, const RowBatch& facts, StageWork& work);

    // Lists the rows that each table has for this fact. Facts are looked up in ascending order.
    void lookUp(std::uint32_t fact, std::size_t skippedTable = SIZE_MAX);
    // These describe the fact that was looked up last.
    bool hasMatch(std::size_t table) const { return !tables_[table].rows.empty(); }
    bool hasNullKey(std::size_t table) const;
    BytesView keyIn(std::size_t table) const { return tables_[table].keys[fact_]; }

    // Emits that fact with each combination of its rows, from the combination `next` on. False: the
    // budget is spent, and `next` tells where to resume.
    bool emit(std::uint64_t& next, const Change* change = nullptr);
    // Moves the emitted rows into the output.
    void flush();

private:
    struct Table {
        PackedRows keys;
        BytesView nulls;
        std::vector<std::uint64_t> hashes = {};
        std::vector<BytesView> rows = {};
        std::vector<BytesView> emitted = {};
    };

    std::uint64_t countCombinations(const Change* change);
    void add(std::uint64_t combination, bool isRetraction);

    std::span<const StarTableLayout> layouts_;
    const RowBatch& facts_;
    StageWork& work_;
    std::vector<Table> tables_;
    std::vector<std::span<const BytesView>> choices_;  // by table
    std::vector<KeyEntry*> entries_;
    std::vector<std::uint32_t> emittedFacts_;
    std::uint32_t fact_ = 0;
};

}  // namespace foreshard::sql
