#include "engine/storage/history/history_copy.h"

#include <algorithm>
#include <array>

namespace foreshard {
namespace {

struct CopiedTable {
    const char* name;
    std::int64_t rowsMax;  // of a page
};

// A row of totals has the figures of all partitions and stages.
constexpr std::array kCopiedTables = {CopiedTable{"event", HistoryPage::kRowsMax / 4},
                                      CopiedTable{"checkpoint", HistoryPage::kRowsMax / 4},
                                      CopiedTable{"sample_shard", HistoryPage::kRowsMax},
                                      CopiedTable{"sample_node", HistoryPage::kRowsMax},
                                      CopiedTable{"sample_total", HistoryPage::kRowsMax / 20},
                                      CopiedTable{"outage", HistoryPage::kRowsMax}};

Result<std::vector<std::string>> columnsOfTable(Sqlite& database, const std::string& table)
{
    std::vector<std::string> names;
    FS_TRY(SqliteStatement rows, database.prepare("PRAGMA table_info(" + table + ")"));
    FS_TRY_STATUS(rows.eachRow([&] { names.push_back(rows.text(1)); }));
    return names;
}

std::string rowsWithIds(const std::string& table, HistoryIds ids)
{
    return " FROM " + table + " WHERE id > "
           + std::to_string(std::max(ids.after, HistoryIds::kFirst))
           + " AND id <= " + std::to_string(ids.upTo) + " ORDER BY id";
}

// The columns' affinities turn the texts back into numbers.
Status insertTableRows(Sqlite& database, const HistoryTableRows& rows)
{
    FS_TRY(std::vector<std::string> own, columnsOfTable(database, rows.table));
    std::vector<std::size_t> places;
    std::string names;
    std::string marks;
    for (std::size_t i = 0; i < rows.columns.size(); ++i) {
        if (std::erase(own, rows.columns[i]) == 0) continue;
        places.push_back(i);
        names.append(rows.columns[i]).append(",");
        marks += "?,";
    }
    if (places.empty()) return {};
    names.back() = marks.back() = ')';
    FS_TRY(SqliteStatement insert, database.prepare("INSERT OR IGNORE INTO " + rows.table + "("
                                                    + names + " VALUES(" + marks));
    const std::size_t width = rows.columns.size();
    for (std::size_t first = 0; first + width <= rows.cells.size(); first += width) {
        for (const std::size_t place : places) {
            const std::optional<std::string>& cell = rows.cells[first + place];
            cell ? insert.bindBorrowed(*cell) : insert.bindNull();
        }
        FS_TRY_STATUS(insert.run());
    }
    return {};
}

}  // namespace

Result<std::int64_t> newestHistoryId(Sqlite& database)
{
    return database.number(
        "SELECT max(seq) FROM (SELECT seq FROM sqlite_sequence UNION ALL SELECT max(id) FROM "
        "outage)");
}

Status raiseHistoryIds(Sqlite& database, std::int64_t floor)
{
    FS_TRY(const std::int64_t newest, newestHistoryId(database));
    const std::string id = std::to_string(std::max(newest, floor));
    std::string sql = "DELETE FROM sqlite_sequence; INSERT INTO sqlite_sequence VALUES";
    for (const CopiedTable& table : kCopiedTables)
        sql.append("('").append(table.name).append("',").append(id).append("),");
    sql.pop_back();
    return database.execute(sql);
}

Result<HistoryPage> readHistoryPage(Sqlite& database, HistoryIds wanted)
{
    FS_TRY(const std::int64_t newest, newestHistoryId(database));
    HistoryPage page{{wanted.after, std::max(wanted.after, std::min(newest, wanted.upTo))}};
    for (const CopiedTable& table : kCopiedTables) {
        FS_TRY(const std::int64_t beyond,
               database.number("SELECT id" + rowsWithIds(table.name, page.ids) + " LIMIT 1 OFFSET "
                               + std::to_string(table.rowsMax)));
        if (beyond == 0) continue;
        page.ids.upTo = beyond - 1;
        page.more = true;
    }
    for (const CopiedTable& table : kCopiedTables) {
        HistoryTableRows copy{table.name};
        FS_TRY(copy.columns, columnsOfTable(database, copy.table));
        FS_TRY(SqliteStatement rows,
               database.prepare("SELECT *" + rowsWithIds(copy.table, page.ids)));
        FS_TRY_STATUS(rows.eachRow([&] {
            for (int i = 0; i < std::ssize(copy.columns); ++i)
                copy.cells.push_back(rows.isNull(i) ? std::nullopt : std::optional(rows.text(i)));
        }));
        if (!copy.cells.empty()) page.tables.push_back(std::move(copy));
    }
    return page;
}

Status insertHistoryPage(Sqlite& database, const HistoryPage& page)
{
    for (const HistoryTableRows& rows : page.tables) {
        const auto isIt = [&rows](const CopiedTable& one) { return rows.table == one.name; };
        if (std::ranges::any_of(kCopiedTables, isIt))
            FS_TRY_STATUS(insertTableRows(database, rows));
    }
    return {};
}

}  // namespace foreshard
