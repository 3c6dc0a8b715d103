#pragma once
// The source in a status, for programs and for people.
#include "engine/common/model/status/source_snapshot.h"

#include <nlohmann/json_fwd.hpp>

namespace foreshard {

nlohmann::ordered_json sourceJson(const SourceSnapshot& source);
// Each begins with a line feed; escaped.
std::string sourceLines(const SourceSnapshot& source);
// One line for each table whose watermark is held back.
std::string watermarkLines(const SourceSnapshot& source);

}  // namespace foreshard
