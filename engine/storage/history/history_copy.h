#pragma once
// Copies rows between the history files of a cluster. There, a row's id follows from the time of
// writing and exceeds all earlier ids of all tables. A copy keeps its id, so one number says how
// far a file is complete, and a row that arrives twice is stored once.
#include "engine/common/base/time.h"
#include "engine/common/sqlite/sqlite.h"

#include <vector>

namespace foreshard {

constexpr std::int64_t historyIdAt(WallMillis wallMs) { return wallMs * 1024; }

struct HistoryIds {
    // Lower ids were counted by each file for itself, and are not copied.
    static constexpr std::int64_t kFirst = std::int64_t{1} << 40U;
    static constexpr std::int64_t kLast = std::int64_t{1} << 62U;

    std::int64_t after = 0;
    std::int64_t upTo = kLast;
};

struct HistoryTableRows {
    std::string table;
    std::vector<std::string> columns = {};
    std::vector<std::optional<std::string>> cells = {};  // row after row
};

struct HistoryPage {
    static constexpr std::int64_t kRowsMax = 1000;  // of each table

    HistoryIds ids;  // the page has all rows with these
    bool more = false;
    std::vector<HistoryTableRows> tables = {};
};

Result<std::int64_t> newestHistoryId(Sqlite& database);
// These three need a transaction.
Status raiseHistoryIds(Sqlite& database, std::int64_t floor);
Result<HistoryPage> readHistoryPage(Sqlite& database, HistoryIds wanted);
// Skips the tables and columns of a later version.
Status insertHistoryPage(Sqlite& database, const HistoryPage& page);

}  // namespace foreshard
