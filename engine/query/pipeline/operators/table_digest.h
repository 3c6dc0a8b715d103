#pragma once
// The rows of a changelog table in a form that is the same for its source and for the state of its
// stage, so that the two can be compared. Pure.
#include "engine/query/pipeline/change_rows.h"

#include <unordered_map>

namespace foreshard {
class KeyedState;
}

namespace foreshard::sql {

struct RowDigest {
    friend bool operator==(const RowDigest&, const RowDigest&) = default;

    std::int64_t copies = 0;
    Bytes hashes = {};  // a hashOfCell() for each compared column; empty in a table without a key
};
// By the packed key, or by the packed row in a table without a key.
using TableDigest = std::unordered_map<Bytes, RowDigest>;

// The state of an insert-only table stores these hashes.
std::uint64_t hashOfCell(const RowBatch& rows, std::size_t row, std::size_t column);
// From a row's entry in that state.
RowDigest digestOfInsertedRow(BytesView entry);

// Leaves out the metadata columns, which differ between a snapshot and the stream.
class TableDigester {
public:
    explicit TableDigester(const SourceTable& table);

    // `changes` come from SourceRows, and belong to a snapshot.
    void addSnapshot(const RowBatch& changes, TableDigest& digest) const;
    void addState(const KeyedState& state, TableDigest& digest) const;

    // "id=7, region=eu"
    std::string keyText(BytesView key) const;
    // The names of the columns with different values. REQUIRES: both rows exist.
    std::string differentColumns(const RowDigest& one, const RowDigest& other) const;

private:
    void add(const RowBatch& rows, std::size_t row, std::int64_t copies, TableDigest& digest) const;

    Fields columns_;
    ColumnList key_;
    ColumnList hashed_;
    bool isInsertOnly_;
};

}  // namespace foreshard::sql
