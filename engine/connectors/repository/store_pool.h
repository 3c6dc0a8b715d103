#pragma once
// The Repository on any ObjectStore: threads, kept connections, tries, bounds. Internal to this
// folder.
#include "engine/common/env/repository.h"
#include "engine/connectors/repository/object_store.h"

#include <memory>
#include <string>

namespace foreshard {

// A put that the store keeps refusing with kUnsupported ends with that error.
// `place` stands in front of every error. kIo: no thread can be started.
Result<std::shared_ptr<Repository>> poolOf(std::string place, MakeStore make);

}  // namespace foreshard
