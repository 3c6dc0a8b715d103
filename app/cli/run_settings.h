#pragma once
// The settings of a cluster's engine are the section [run] of a --config file: the same that one
// process is run with.
#include "app/settings/engine_flags.h"

#include <string>
#include <vector>

namespace foreshard {

// Ends the settings of a cluster whose job has the current rules, so that all its edges agree.
inline constexpr char kCurrentRulesLine[] = "#rules=2";

// `unused` gets the keys that mean nothing in a cluster; may be null. kInvalid names line and key.
Result<RunWords> runWordsOf(const Bytes& settings, std::vector<std::string>* unused = nullptr);

}  // namespace foreshard
