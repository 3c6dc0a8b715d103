#pragma once
// Checks the files that the address of a source or sink names: its data, socket, settings, keys and
// certificates. Reads a settings file, and connects to nothing. Internal to this folder.
#include "engine/common/base/result.h"
#include "engine/common/model/connectors/connector.h"

namespace foreshard {

// `place`: the path or endpoint, if the connector has one. `uri`: the whole address. kInvalid: a
// file is in a cluster's folder. parsePostgres() checks the files of a PostgreSQL address.
Status checkAddressFiles(const Connector& connector, const std::string& place,
                         const std::string& uri);

}  // namespace foreshard
