#pragma once
// Compares a job's copy of a table with the table, while both may be changing. It knows neither
// the database nor the data directory.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/operators/table_digest.h"

#include <functional>

namespace foreshard {

struct ComparedSides {
    std::function<Result<sql::TableDigest>()> readDatabase;
    std::function<Result<sql::TableDigest>()> readJob;
    // Returns when the job has every commit so far. False: the job is not running.
    std::function<Result<bool>()> awaitJob;
};

struct RowDifference {
    Bytes key;
    sql::RowDigest inDatabase;
    sql::RowDigest inJob;
};

struct TableComparison {
    std::int64_t rows = 0;  // in the database
    std::vector<RowDifference> differences = {};
    std::size_t changing = 0;  // keys that changed too often to be compared
    bool isJobStopped = false;
};

// While the job runs, a row counts as different only if the job lacks a value that the database had
// both before and after the job was read.
Result<TableComparison> compareTable(const ComparedSides& sides);

}  // namespace foreshard
