#pragma once
// Names the servers that reading a table would contact, so that a half-typed address is never
// tried. The names have no secrets. Pure.
#include "engine/query/pipeline/plan.h"

namespace foreshard {

// Such as "kafka host:9092", followed by a schema registry.
std::vector<std::string> serversOfAddress(const std::string& uri);
// Of a source or a lookup table.
std::vector<std::string> serversOfTable(const sql::Options& options);

}  // namespace foreshard
