#pragma once
// SqlStore is tables as a Store. A transaction replaces the progress only if that is still the one
// that was read: so neither another writer nor a commit that was in doubt can come between.
#include "engine/connectors/sink/sql_tables.h"
#include "engine/connectors/sink/store.h"

#include <memory>

namespace foreshard {

// kGap, behind the database's own words.
Error tableChanged(const std::string& why);

// One connection. Threads and errors are as of Store; kGap: a table or column is not as it was
// made.
class SqlConnection {
public:
    virtual ~SqlConnection() = default;
    virtual SqlDialect dialect() const = 0;
    // A transaction of the former connection is rolled back.
    virtual Status connect() = 0;
    // The first column of the first row, as text; empty: there is none.
    virtual Result<std::string> run(const SqlStatement& statement) = 0;
    virtual Status beginTransaction()
    {
        FS_TRY_STATUS(run({"BEGIN"}));
        return {};
    }
};

class SqlStore final : public Store {
public:
    // `name`: under which the progress is kept. `firstName`: that of partition 0, if the partitions
    // of a cluster share the tables.
    SqlStore(std::unique_ptr<SqlConnection> connection, std::string name, SqlTables tables,
             std::string firstName = {})
        : connection_(std::move(connection)),
          name_(std::move(name)),
          firstName_(std::move(firstName)),
          tables_(std::move(tables))
    {
    }

    Status connect() override { return connection_->connect(); }
    Result<std::string> read() override;
    Status fence() override { return {}; }
    Status begin(Clearing clearing) override;
    Status compare(StoreProgress& progress) override;
    Status commit(std::span<const OutputBatch> batches, StoreProgress& progress) override;

private:
    Result<bool> hasRows(const SqlTable& table);
    SqlStatement onProgressOfPartitions(const std::string& verb) const;
    Result<bool> hasAnyPartitionFilled(std::size_t table);
    Status replaceProgress(const std::string& text);

    std::unique_ptr<SqlConnection> connection_;
    std::string name_;
    std::string firstName_;
    SqlTables tables_;
    std::string known_;  // the progress that was read or committed last
};

}  // namespace foreshard
