#pragma once
// Refuses a job whose input has numbers with two readings. Reads samples of its files.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"

namespace foreshard {

// For a new job of any kind. kInvalid if a sample of its files has numbers such as 15.000, which
// would be misread without any sign of it. The error names the options.
Status checkNumberForms(const StreamSchema& schema);

}  // namespace foreshard
