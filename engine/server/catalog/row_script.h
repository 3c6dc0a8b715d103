#pragma once
// RowScript writes the statements that repeat a table's changes, in their order. They mean the same
// in every time zone. Pure.
#include "engine/server/catalog/catalog_script.h"
#include "engine/server/tables/row_codec.h"

#include <set>

namespace foreshard::catalog {

class RowScript {
public:
    // `table` is the name in SQL. Borrows the other two.
    RowScript(std::string table, const RowCodec& codec, const ScriptOutput& write)
        : table_(std::move(table)), codec_(codec), write_(write)
    {
    }

    // As RowCodec::editOf() returns it. Adjacent changes with the same idempotency key, unless that
    // is empty, become one statement.
    Status add(const RowEdit& edit, const std::string& idempotencyKey = {});
    Status finish();

private:
    Status flush();
    std::string copyStatement() const;
    std::string upsertStatement() const;
    std::string deleteStatement() const;
    std::string namesOf(const sql::ColumnList& columns) const;
    std::string tuplesOf(const sql::ColumnList& columns) const;

    std::string table_;
    const RowCodec& codec_;
    const ScriptOutput& write_;
    std::string idempotencyKey_;
    std::set<Bytes> storedKeys_;
    // Of the open statement.
    std::vector<Bytes> rows_;
    std::set<Bytes> keys_;
    std::size_t bytes_ = 0;
    bool deletes_ = false;
    bool replaces_ = false;
};

}  // namespace foreshard::catalog
