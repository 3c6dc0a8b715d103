#pragma once
// Lists the topics, streams or tables of a server or database, and describes them as SQL tables.
// Each `uri` is the address of a sink, whose own topic or table is ignored. The calls may block for
// seconds, and change nothing. Any thread.
#include "engine/common/base/result.h"
#include "engine/common/model/connectors/table_role.h"

#include <vector>

namespace foreshard {

struct ListedTable {
    // Of CREATE TABLE, in the order of writing. They have the secrets that `uri` has.
    std::vector<std::pair<std::string, std::string>> options = {};
    std::vector<std::string> columns = {};  // and the key, as SQL; empty: the server knows none
};

struct CatalogFunctions {
    Result<std::vector<std::string>> (*list)(const std::string& uri) = nullptr;
    // Contacts no server for a sink.
    Result<ListedTable> (*describe)(const std::string& uri, const std::string& name,
                                    TableRole role) = nullptr;
    std::vector<TableRole> roles = {};  // the usual one first
};

CatalogFunctions kafkaCatalog();
CatalogFunctions natsCatalog();
CatalogFunctions postgresCatalog();
CatalogFunctions sqliteCatalog();

// Null if the connector has no catalog.
const CatalogFunctions* catalogOf(const std::string& uri);

}  // namespace foreshard
