#pragma once
// Decides how a table is prepared for a job's first row, and whether that is allowed. Only reads
// the database, so a dry run uses the same decisions as the real one.
#include "engine/connectors/sink/store.h"
#include "engine/connectors/sink/table_reshape.h"

namespace foreshard {

struct TableRequest {
    Clearing clearing = Clearing::kNothing;
    bool keepsExistingRows = false;
    bool predatesRecords = false;  // an earlier release wrote the table
    std::uint64_t addedRows = 0;   // that the table is known to have besides the job's
};

struct TablePlan {
    TableRecord record;  // without kCreated, whose value is known only after the statements
    bool createdByJob = false;
    std::vector<SqlStatement> statements = {};
    std::string deletions = {};  // for the user: "deletes 3 rows of table T"; empty: nothing
};

// kInvalid: the table does not fit, or has rows that must stay.
Result<TablePlan> planTable(SqlConnection& connection, const TableShapes& shapes,
                            const TableRequest& request);

}  // namespace foreshard
