#pragma once
// What the console asks of a history file beyond its newest minutes. Also beside an engine.
#include "ui/bridge/insight.h"

#include <string>

namespace foreshard {

// Reads all of it. kCorrupt when it is damaged; that there is none is no error.
Status checkHistory(const std::string& path);

// Errors as HistoryReader::open().
Result<ui::KeptHistory> readKeptHistory(const std::string& path, ui::WallRange range);
// The same from a running engine, with fewer samples. Blocks.
Result<ui::KeptHistory> fetchKeptHistory(const ui::AskEngine& ask, ui::WallRange range);

}  // namespace foreshard
