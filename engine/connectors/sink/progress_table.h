#pragma once
// ProgressTable is one writer's view of foreshard_progress. A transaction replaces the progress
// only if it is still the one that was read, so neither another writer nor a commit whose outcome
// is unknown can come between.
#include "engine/connectors/sink/table_catalog.h"

namespace foreshard {

// Returns the statement that creates one of the sink's own tables, or nothing if the table exists.
// kInvalid names the statements that an administrator must run.
Result<std::string> ownTableCreation(const CatalogTable& table, const std::string& columns);

class ProgressTable {
public:
    // `schema`: of foreshard_progress; empty: see locate(). `writer`: SinkUri::writerSuffix().
    ProgressTable(SqlConnection& connection, SqlTableName sink, std::string schema,
                  std::string writer);

    // Chooses between the sink's schema and the search path: the one that has this sink's progress,
    // or else the first that the role can use.
    Status locate();
    const std::string& schema() const { return table_.schema; }
    // The name of the sink in this table, without the writer's suffix.
    const std::string& sinkName() const { return sinkName_; }
    Result<std::string> creation() const;

    // Empty: there is no progress.
    Result<std::string> read();
    // As read or replaced last.
    const std::string& known() const { return known_; }
    // Undoes the effect of replace() on known().
    void rolledBackTo(std::string text) { known_ = std::move(text); }
    // kUnavailable: another writer has changed the progress.
    Status replace(const std::string& text);
    Status deleteAllPartitions();
    // From one snapshot: nothing if `table` has rows, otherwise the progress of this writer or of
    // all partitions.
    Result<std::vector<std::string>> readIfEmpty(const std::string& table, bool allPartitions);
    // From one snapshot: the number of rows in `table`, and then the progress of all partitions.
    Result<std::vector<std::string>> readWithCount(const std::string& table);

    // The text of TableRecord.
    Result<std::string> readRecords() { return readRow(sinkName_ + ":tables"); }
    Status writeRecords(const std::string& text);

private:
    Result<std::string> readRow(const std::string& name);
    std::string selectAll() const;
    SqlStatement onRows(const std::string& verb, bool allPartitions) const;

    SqlConnection& connection_;
    SqlDialect dialect_;
    SqlTableName sink_;
    std::string chosenSchema_;
    std::string writer_;
    CatalogTable table_;
    std::string sinkName_;
    std::string known_;
};

}  // namespace foreshard
