#pragma once
// What the drivers of databases share.
#include "engine/connectors/drivers/driver.h"
#include "engine/connectors/sink/sql_store.h"

namespace foreshard {

// Checks the options, and returns the table and its form as the end of SinkUri::uri.
Result<std::string> resolveTable(const SinkUri& uri, const std::string& table);

Result<std::unique_ptr<Store>> databaseStore(std::unique_ptr<SqlConnection> connection,
                                             const SinkUri& uri, const std::string& table,
                                             const OutputLayout& layout, const std::string& writer);

}  // namespace foreshard
