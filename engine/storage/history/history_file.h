#pragma once
// Opens a history file. A damaged or foreign file is reported as kCorrupt, a full disk as kNoSpace.
#include "engine/common/sqlite/sqlite.h"

namespace foreshard {

Result<std::unique_ptr<Sqlite>> openHistory(const std::string& path, bool readOnly);

}  // namespace foreshard
