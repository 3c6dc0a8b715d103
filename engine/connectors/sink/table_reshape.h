#pragma once
// The statements that create a job's table, and that change it for a changed job. Pure.
#include "engine/connectors/sink/table_catalog.h"
#include "engine/connectors/sink/table_record.h"

namespace foreshard {

struct TableShapes {
    const SqlTable& wanted;
    const CatalogTable& stored;
    const TableRecord& record;
    const SqlDialect& dialect;
};

// `userColumns`: further declarations, each after a comma and a blank.
std::vector<std::string> tableCreation(const TableShapes& shapes,
                                       const std::string& userColumns = {});
// The index on the key or the row hash; empty if the table has neither.
std::string keyIndexCreation(const TableShapes& shapes);
// The other indexes. Existing ones stay.
std::vector<std::string> sessionIndexCreation(const TableShapes& shapes);
std::string fullReplicaIdentity(const std::string& table);

// The quoted names of the previous job's columns that the new job does not write.
std::string obsoleteColumns(const TableShapes& shapes);
// Empty if the job's columns and key are as recorded. Everything that the user added stays.
// kInvalid: an object of the user depends on a column that would be removed.
// REQUIRES: the job created the table, and the table is empty when the statements run.
Result<std::vector<std::string>> tableReshaping(const TableShapes& shapes);
// Records the columns and the key that the table has after its creation or reshaping.
void recordShape(const TableShapes& shapes, TableRecord& next);

}  // namespace foreshard
