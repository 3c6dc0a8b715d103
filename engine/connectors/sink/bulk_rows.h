#pragma once
// The rows of a table that a SQL job only appends to, in the forms that databases load fastest.
// They store the same values as the statements of SqlTables. Pure.
#include "engine/common/base/byte_writer.h"
#include "engine/common/wire/output_codec.h"
#include "engine/connectors/sink/sql_tables.h"

namespace foreshard {

// Whether every column takes its values without a cast. REQUIRES: the table is bound.
bool allowsBulkAppend(const SqlTable& table, const SqlDialect& dialect);

// Walks over the rows of sound batches.
class BulkRows {
public:
    BulkRows(const SqlTable& table, std::span<const OutputBatch> batches);

    std::uint64_t left() const { return left_; }
    // Moves to the next row. REQUIRES: left() > 0.
    void next();
    // Of the current row. Texts live as long as the batches.
    const Cell& cell(const SqlTable::Column& column)
    {
        return column.from == SqlTable::From::kCell ? row_.cells[column.place] : tagOf(column);
    }
    // The current row in the text format of PostgreSQL's COPY.
    void writeForCopy(ByteWriter& out);

private:
    const Cell& tagOf(const SqlTable::Column& column);

    const SqlTable& table_;
    std::span<const OutputBatch> batches_;  // from the current one on
    OutputUnpacker unpacker_;
    OutputRow row_;
    Cell tag_;
    std::uint32_t i_ = 0;
    std::uint64_t left_ = 0;
};

}  // namespace foreshard
