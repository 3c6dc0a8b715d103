#include "engine/server/sql/table_comparison.h"

namespace foreshard {
namespace {

// A row may change and change back between two reads, but rarely in each round.
constexpr int kComparisonRounds = 3;

sql::RowDigest rowOfKey(const sql::TableDigest& table, const Bytes& key)
{
    const auto found = table.find(key);
    return found == table.end() ? sql::RowDigest{} : found->second;
}

Result<TableComparison> compareOnce(const ComparedSides& sides)
{
    FS_TRY(const sql::TableDigest database, sides.readDatabase());
    FS_TRY(const sql::TableDigest job, sides.readJob());
    TableComparison found;
    for (const auto& [key, row] : database) {
        found.rows += row.copies;
        if (row != rowOfKey(job, key)) found.differences.push_back({key, row, rowOfKey(job, key)});
    }
    for (const auto& [key, row] : job)
        if (!database.contains(key)) found.differences.push_back({key, {}, row});
    return found;
}

Status compareAgain(const ComparedSides& sides, TableComparison& found)
{
    FS_TRY(const sql::TableDigest job, sides.readJob());
    FS_TRY(const sql::TableDigest database, sides.readDatabase());
    for (RowDifference& row : found.differences)
        row.inJob = rowOfKey(job, row.key);
    std::erase_if(found.differences, [&](const RowDifference& row) {
        const sql::RowDigest now = rowOfKey(database, row.key);
        if (row.inJob == row.inDatabase || row.inJob == now) return true;
        if (now != row.inDatabase) ++found.changing;
        return now != row.inDatabase;
    });
    return {};
}

}  // namespace

Result<TableComparison> compareTable(const ComparedSides& sides)
{
    FS_TRY(TableComparison found, compareOnce(sides));
    for (int round = 0; round < kComparisonRounds && !found.differences.empty(); ++round) {
        FS_TRY(const bool isRunning, sides.awaitJob());
        found.isJobStopped = !isRunning;
        if (!isRunning) break;
        FS_TRY_STATUS(compareAgain(sides, found));
    }
    return found;
}

}  // namespace foreshard
