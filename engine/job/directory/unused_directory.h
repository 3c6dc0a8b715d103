#pragma once
// A data directory into which no record was ever taken: a start that failed has made it and written
// down what it was asked for, which must not bind the corrected start.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

#include <string>

namespace foreshard {

// Whether no box has or ever had a record and no checkpoint is listed. What cannot be read counts
// as used.
bool holdsNothing(Disk& disk, const DataDirectory& dataDirectory);

// Whether a single process has only computed the results of an empty input, and has written them to
// no sink or repository.
bool holdsOnlyEmptyResults(Disk& disk, const DataDirectory& data);

// Whether no engine ever took a stream in: it holds nothing, and none came to the end of an empty
// stream in it.
bool tookNoStream(Disk& disk, const DataDirectory& dataDirectory);

// Removes everything that start left in it, but for the lock, the history and the secret. REQUIRES:
// holdsNothing() or holdsOnlyEmptyResults(), and nobody uses it.
Status forgetStart(Disk& disk, const DataDirectory& dataDirectory);

}  // namespace foreshard
