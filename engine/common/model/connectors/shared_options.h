#pragma once
// The options that several connectors have in common. Pure.
#include "engine/common/model/connectors/table_option_reader.h"

namespace foreshard {

// The option `format` of a text source: csv, json, jsonl or lines. The format `json` means JSON
// Lines unless `jsonDocuments` is set.
std::string textFormatOfTable(TableOptionReader& table, const std::string& fallback,
                              bool jsonDocuments = false);

// A source and a sink with the options and forms of every message broker. Takes literals.
Connector brokerConnector(const char* title, const char* scheme, std::string_view prefix);
// `servers`, followed by the option `target`, the login and the client settings.
std::string brokerUriOfTable(TableOptionReader& table, std::string servers, const char* target);
void moveBrokerSourceOptions(TableOptionReader& table, std::string& uri);

// A sink with the options of every database.
SinkDescriptor databaseSinkDescriptor();
// The option `place` without JDBC's prefix, followed by the table and its form.
std::string databaseOfTable(TableOptionReader& table, const char* place);

}  // namespace foreshard
