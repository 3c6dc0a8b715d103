#pragma once
// KeyedRows holds rows of a lookup table in memory, with a hash index on their key.
#include "engine/query/pipeline/steps/cell_reader.h"
#include "engine/query/pipeline/steps/step_chain.h"

namespace foreshard::sql {

// Appends a row of the table from the texts of its columns. An unusable value is NULL, and counted.
// `cells` reads numbers and times in a file's dialect.
void appendLookupRow(RowBatch& rows, const LookupStep& step, std::span<const BytesView> texts,
                     ValueContext& context, const CellReader* cells = nullptr);
// The key columns of rows of the table.
RowBatch lookupKeysOf(const RowBatch& rows, const ColumnList& key);

class KeyedRows {
public:
    KeyedRows(const Fields& columns, ColumnList key) : rows_(columns), key_(std::move(key)) {}

    std::size_t size() const { return rows_.size(); }
    std::size_t textBytes() const { return textBytes_; }
    void clear();
    // Copies the rows and their texts.
    void add(const RowBatch& from, RowList rows);

    // A key with a NULL matches nothing. Texts are copied into `context`.
    // Returns the first `columnsMax` columns.
    LookupTable::Matches find(const RowBatch& keys, ValueContext& context,
                              std::size_t columnsMax = SIZE_MAX) const;
    // Only Matches::rows.
    std::vector<std::uint32_t> matchedKeys(const RowBatch& keys) const { return match(keys).keys; }

private:
    static constexpr std::uint32_t kEnd = UINT32_MAX;
    struct Pairs {
        std::vector<std::uint32_t> keys;
        std::vector<std::uint32_t> rows;
    };
    // Stops after the key that exceeds `pairsMax`.
    Pairs match(const RowBatch& keys, std::size_t pairsMax = SIZE_MAX) const;
    bool hasKey(std::size_t row, const RowBatch& keys, std::size_t keyRow) const;

    RowBatch rows_;
    ColumnList key_;
    ValueContext owner_;  // of the texts
    std::size_t textBytes_ = 0;
    std::vector<std::uint64_t> hashes_;
    std::vector<std::uint32_t> newest_ = {kEnd};  // row of each bucket
    std::vector<std::uint32_t> older_;            // row in the same bucket
};

}  // namespace foreshard::sql
