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
    // Set if the last run() failed because of a value, a constraint or SqlStatement::expected.
    virtual std::optional<SqlRefusal> refusal() const { return std::nullopt; }
    virtual Status beginTransaction() { return runAll({{"BEGIN"}}); }

    Status runAll(const std::vector<SqlStatement>& statements)
    {
        for (const SqlStatement& statement : statements)
            FS_TRY_STATUS(run(statement));
        return {};
    }
};

}  // namespace foreshard
