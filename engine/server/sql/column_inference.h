#pragma once
// Reads samples of a file table, to find how its values are written and, if it declares no columns,
// which ones it has.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/table/table_inference.h"

namespace foreshard {

struct InspectedTable {
    DetectedForms forms = {};
    sql::InferredColumns inferred = {};
};

// For a table without columns. kInvalid: it is no CSV or JSON file, or has no rows.
Result<InspectedTable> inferTable(sql::Options options);
// Finds nothing if the table is no such file, or cannot be read.
InspectedTable inspectTable(const sql::SourceTable& table);
InspectedTable inspectLookup(const sql::LookupStep& lookup);

// Gives the columns their InferredColumns::plainTypes.
void usePlainTypes(InspectedTable& table);

// With quotes if SQL needs them.
std::string writtenName(const std::string& name);
// The name and the type, in a spelling that means the same in both dialects.
std::string writtenColumn(const sql::Field& column);
// Messages for the user, with the CREATE TABLE of inferred columns.
std::vector<std::string> notesOnTable(const sql::SourceTable& table, const InspectedTable& found);
// The numbers and dates of a lookup file that could be read in two ways.
std::vector<std::string> notesOnLookup(const sql::LookupStep& lookup);

}  // namespace foreshard
