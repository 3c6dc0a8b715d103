#pragma once
// What a stream is, as `run` was told.
#include "engine/common/model/rows/record.h"

#include <string>

namespace foreshard {

// "--source csv:in.csv --key id".
std::string describe(const StreamSchema& schema);
// Producers may push to another endpoint than before.
bool isSameStream(StreamSchema stored, const StreamSchema& wanted);

// Its URI, or "a=URI and b=URI".
std::string sourcesOf(const StreamSchema& schema, const std::string& between = " and ");

}  // namespace foreshard
