#pragma once
// SqlConnection is one connection to SQLite or PostgreSQL. Threads and errors are as for Store;
// kGap means that a table or column is missing or has changed.
#include "engine/connectors/sink/sql_tables.h"

namespace foreshard {

// The database's reason for refusing the values of a statement, rather than the statement itself.
struct SqlRefusal {
    std::string message;
    std::string column = {};  // these two only if the database names them
    std::string constraint = {};
};

class SqlConnection {
public:
    virtual ~SqlConnection() = default;
    virtual SqlDialect dialect() const = 0;
    // Rolls back a transaction of the previous connection.
    virtual Status connect() = 0;
    // Returns the first column of the first row as text, or an empty string.
    virtual Result<std::string> run(const SqlStatement& statement) = 0;
    // Appends all rows of the batches at once; see bulk_rows.h. A refusal() names no row.
    // REQUIRES: appendsInBulk() and allowsBulkAppend().
    virtual bool appendsInBulk() const { return false; }
    virtual Status appendRows(const SqlTable& /*table*/, std::span<const OutputBatch> /*batches*/)
    {
        return Error{Errc::kInvalid, "rows cannot be loaded in bulk: insert them"};
    }
    // Set if the last call failed because of a value, a constraint or SqlStatement::expected.
    virtual std::optional<SqlRefusal> refusal() const { return std::nullopt; }
    virtual Status beginTransaction() { return runAll({{"BEGIN"}}); }
    // From now on, a transaction may pause for as long as this process keeps running.
    virtual void allowPauses() {}

    Status runAll(const std::vector<SqlStatement>& statements)
    {
        for (const SqlStatement& statement : statements)
            FS_TRY_STATUS(run(statement));
        return {};
    }
};

}  // namespace foreshard
