#pragma once
// RefusedRows finds the rows that a database refuses, and reports them or sets them aside in the
// table foreshard_refused. All changes are part of the caller's transaction, which also stores the
// progress, so each row is set aside exactly once.
#include "engine/connectors/sink/progress_table.h"

namespace foreshard {

class RefusedRows {
public:
    // REQUIRES: `progress` is located.
    RefusedRows(SqlConnection& connection, const ProgressTable& progress, const SqlTables& tables,
                bool setsAside)
        : connection_(connection), progress_(progress), tables_(tables), setsAside_(setsAside)
    {
    }

    // The statements that create foreshard_refused, if it is needed and missing.
    Result<std::vector<SqlStatement>> creation();
    // Deletes this sink's entries.
    Status clear();
    // For a transaction that defers other constraints. A foreign key that fails at the commit names
    // no row.
    Status checkForeignKeysAtOnce(const SqlTable& table);
    // Writes the changes, and bisects those of a refused statement. Returns the number of rows that
    // were set aside. kInvalid names a refused row.
    Result<std::uint64_t> write(const SqlTable& table, std::span<const RowChange> changes);

private:
    // Rolls the statements back if they are refused.
    Result<std::optional<SqlRefusal>> attempt(const std::vector<SqlStatement>& statements);
    Result<std::string> columnOf(const SqlRefusal& refusal, const SqlTable& table,
                                 const RowChange& change);
    Status report(const SqlRefusal& refusal, const SqlTable& table, const RowChange& change);

    SqlConnection& connection_;
    const ProgressTable& progress_;
    const SqlTables& tables_;
    bool setsAside_;
};

}  // namespace foreshard
