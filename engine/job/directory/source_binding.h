#pragma once
// A data directory keeps to one stream. Its files may be named in any way that leads to where they
// were; whether they still hold what was read, the source finds out.
#include "engine/common/env/env.h"
#include "engine/common/model/rows/record.h"

namespace foreshard {

// `adopt`: they lie somewhere else from now on. kInvalid: it was made with other words; kCorrupt.
// Returns the job that the engine has to run: see resumedJob().
Result<StreamSchema> bindSource(Disk& disk, const std::string& data, const StreamSchema& wanted,
                                bool adopt);

// `stored` with the absolute paths at which its files were last found.
StreamSchema withLastPlaces(Disk& disk, const std::string& data, StreamSchema stored);

// Stores a changed lateness or keep, if nothing else differs. The new values apply after the stream
// time that the buffer boxes have reached. REQUIRES: the directory is locked and not sealed.
Status bindTimeLimits(Disk& disk, const std::string& data, const StreamSchema& wanted, bool adopt);

}  // namespace foreshard
