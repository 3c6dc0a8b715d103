#pragma once
// TableReader gives a connection the rows of views and system tables: the newest ones, or in a
// REPEATABLE READ transaction those that it has read first.
#include "engine/server/pgwire/cursor.h"
#include "engine/server/pgwire/prepare_query.h"

#include <set>

namespace foreshard::pg {

class TableReader {
public:
    // Borrows the first three.
    TableReader(ViewStore& store, const Settings& settings, QueryMemory& memory, MayWait mayWait)
        : store_(store), settings_(settings), memory_(memory), mayWait_(std::move(mayWait))
    {
    }

    // kNoSpace: a snapshot exceeds the memory of queries.
    Result<sql::RowPages> read(const TableOrigin& table, const Catalog& catalog,
                               const sql::WantedKeys& keys);
    // About the rows that the views have skipped.
    std::set<std::string> takeNotices() { return std::exchange(notices_, {}); }
    // In this transaction.
    bool hasRead() const { return hasRead_; }
    void endTransaction();

private:
    // A view may change completely meanwhile, so a snapshot counts with its full size.
    struct Held {
        explicit Held(QueryMemory& memory) : reservation(memory) {}
        ViewSnapshot rows;
        Cursor reservation;
    };

    Result<sql::RowPages> rowsOf(const TableOrigin& table, const Catalog& catalog,
                                 const sql::WantedKeys& keys);
    Result<ViewSnapshot> snapshotOf(const TableOrigin& table, const Catalog& catalog);

    ViewStore& store_;
    const Settings& settings_;
    QueryMemory& memory_;
    MayWait mayWait_;
    std::set<std::string> notices_;
    std::map<std::pair<std::size_t, std::string>, std::unique_ptr<Held>> snapshots_;
    bool hasRead_ = false;
};

}  // namespace foreshard::pg
