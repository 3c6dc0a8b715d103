#pragma once
// Finds the format and the columns of files or messages from a sample. Blocks; any thread.
#include "engine/connectors/drivers/catalogs.h"
#include "engine/query/pipeline/data_type.h"

namespace foreshard {

struct TableShape {
    ListedTable table = {};
    sql::Fields fields = {};
    // False: options cannot express how the file is written, so the engine has to infer it again.
    bool declaresFields = true;
    std::vector<std::string> times = {};  // the fields that could be the event time
    bool isStream = false;
    bool isChangelog = false;
    std::vector<std::string> doubts = {};
};

// Of a file, folder or pattern.
Result<TableShape> shapeOfFiles(const std::string& path);
Result<TableShape> shapeOfMessages(const ListedTable& topic);

}  // namespace foreshard
