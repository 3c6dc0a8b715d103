#pragma once
// TableRecord is what a sink has recorded about one of its tables: who created it, and which of its
// rows and columns are the job's. FORMAT.md lists the facts. Pure.
#include <set>
#include <string>

namespace foreshard {

class TableRecord {
public:
    static constexpr const char* kName = "name";        // with CatalogTable::sql()
    static constexpr const char* kCreated = "created";  // with CatalogTable::identity
    static constexpr const char* kFound = "found";      // the table existed before the job
    static constexpr const char* kUnknown =
        "unknown";                                    // first written by a release without records
    static constexpr const char* kColumn = "column";  // with the name of a column of the job
    static constexpr const char* kType = "type";      // with that column's declaration
    static constexpr const char* kKey = "key";        // with the key's columns
    static constexpr const char* kPrimary = "primary";  // the job created the primary key
    static constexpr const char* kShared = "shared";    // some rows are not the job's
    static constexpr const char* kMarker = "marker";    // with a column that only the job sets
    static constexpr const char* kLedger = "ledger";    // a second table lists the job's keys
    static constexpr const char* kWritten = "written";  // with a column of a found table
    static constexpr const char* kByValues = "by-values";
    static constexpr const char* kWholeKeys = "whole-keys";

    // `records`: the text for all tables of the sink.
    TableRecord(const std::string& records, const std::string& table);

    bool empty() const { return facts_.empty(); }
    bool has(const char* fact, const std::string& value = {}) const;
    void add(const char* fact, const std::string& value = {});
    // Returns `records` with this table's lines replaced.
    std::string replaceIn(const std::string& records) const;

private:
    std::string prefix_;
    std::set<std::string> facts_;
};

}  // namespace foreshard
