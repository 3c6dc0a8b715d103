#pragma once
// Moves the secrets of an address into a file, so that the address can be saved. Any thread.
#include "engine/common/base/result.h"
#include "engine/common/model/connectors/registry.h"

#include <functional>

namespace foreshard {

// Stores a text and returns the path of its file.
using StoreSecret = std::function<Result<std::string>(const std::string& text)>;

// Returns an equivalent address without secrets. An address that cannot be parsed is an error,
// because it may hide a password.
Result<std::string> withStoredSecrets(const std::string& uri, ConnectorRole role,
                                      const StoreSecret& store);

}  // namespace foreshard
