#pragma once
// What a data directory's files hold at this moment, as a snapshot: read without an engine, also
// beside one, changing nothing. It says what is on disk; what only a running engine knows (loads,
// rates, times to come back) is left as in a new snapshot.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/status/engine_sight.h"
#include "engine/common/model/status/history_picture.h"
#include "engine/common/model/status/snapshot.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// Whether an engine runs on it, and how the last one ended.
struct DirectorySight {
    EngineSight sight = EngineSight::kEnded;
    std::string holder;    // "process 1234", when an engine runs
    std::string endpoint;  // where that one listens; empty: nowhere, or nobody has looked

    friend bool operator==(const DirectorySight&, const DirectorySight&) = default;
};
// `holder` is who holds the lock of the directory, if anybody does.
DirectorySight sightOf(Disk& disk, const DataDirectory& dataDirectory,
                       const std::optional<std::string>& holder);

struct DirectoryPicture {
    // Its wallMs is the newest moment that left a trace; 0 when nothing in the files is dated.
    ClusterSnapshot snapshot;
};
// Errors as Archive::open().
Result<DirectoryPicture> readPicture(Disk& disk, const DataDirectory& dataDirectory,
                                     EngineSight sight, HistoryPicture told);

}  // namespace foreshard
