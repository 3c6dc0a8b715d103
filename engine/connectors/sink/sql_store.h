#pragma once
// SqlStore is the tables of one sink as a Store. It commits rows and progress in one transaction.
#include "engine/connectors/sink/refused_rows.h"
#include "engine/connectors/sink/table_plan.h"

#include <memory>

namespace foreshard {

struct SqlStoreOptions {
    std::string schema = {};
    bool quoted = false;       // the table's name
    bool partitioned = false;  // the partitions of a cluster share the tables
    std::string writer = {};   // SinkUri::writerSuffix()
    std::string progressSchema = {};
    bool keepsExistingRows = false;
    std::optional<bool> setsRowsAside = {};  // by default, only `resink` of a sink that has done so
};

class SqlStore final : public Store {
public:
    SqlStore(std::shared_ptr<SqlConnection> connection, std::string name, SqlTables tables,
             SqlStoreOptions options = {});

    Status connect() override;
    Result<std::string> read() override { return progress_.read(); }
    Status fence() override { return {}; }
    Result<std::string> preview(Clearing clearing) override;
    Status begin(Clearing clearing) override;
    Status compare(StoreProgress& progress) override;
    Status commit(std::span<const OutputBatch> batches, StoreProgress& progress) override;
    Result<std::unique_ptr<Store>> joinRewrite(const std::string& writer) override;
    Status endRewrite(bool keep) override;

private:
    using Batches = std::span<const OutputBatch>;
    struct RowCounts {
        std::uint64_t written = 0;
        std::uint64_t deleted = 0;
        std::uint64_t refused = 0;
    };

    RefusedRows refusedRows();
    Result<CatalogTable> readCatalog(const SqlTable& table);
    Result<TablePlan> plan(const SqlTable& table, const std::string& records, Clearing clearing);
    Result<std::uint64_t> countAddedRows(const CatalogTable& table);
    void countRows(Batches batches, StoreProgress& progress) const;
    Status bindTables();
    Status checkNotEmptied();
    Status markFilled(std::size_t table, const RowCounts& rows, StoreProgress& progress);
    Status writeRows(Batches batches, StoreProgress& progress, bool findsRefusedRows);
    Status write(Batches batches, StoreProgress& progress, bool findsRefusedRows);
    Status transact(Batches batches, StoreProgress& progress, bool findsRefusedRows);

    std::shared_ptr<SqlConnection> connection_;
    std::string name_;
    SqlTables tables_;
    SqlStoreOptions options_;
    ProgressTable progress_;
    std::vector<SqlTable> bound_;     // as the database has them; empty: not read yet
    std::vector<SqlStatement> setup_;  // for the next transaction
    bool rewriting_ = false;           // a transaction is open until endRewrite()
    bool hasCleared_ = false;          // begin() has deleted the job's rows, and none was written
};

}  // namespace foreshard
