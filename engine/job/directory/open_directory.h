#pragma once
// Opens a data directory for an engine, and seals it when the engine has ended.
#include "engine/common/base/log.h"
#include "engine/job/directory/sink_binding.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace foreshard {

class PosixDisk;

// In a data directory that `cluster init` has begun to take over.
inline constexpr char kTakeOverNote[] = "cluster.takeover";

// What the user has asked for.
struct DirectorySettings {
    SinkSettings job;
    bool adoptSource = false;                   // the source has another name now
    LogSink log;                                // may be empty
    std::optional<std::uint32_t> shards = {};   // empty: as many as the directory has
    std::optional<std::uint64_t> cluster = {};  // empty: the engine is one process
    // Only prepareDirectory() reads the rest.
    std::string repository = {};  // empty: none, or the one that the directory has
    std::uint32_t members = 0;    // of the control log; 0: as many as the directory has
    bool membersElsewhere = false;
    std::uint64_t reserveBytes = 0;
};

// What the directory holds.
struct OpenDirectory {
    std::shared_ptr<void> lock;
    bool wasSealed = false;
    StreamSchema schema;       // the job to run: see bindSource()
    std::uint64_t stream = 0;  // by which the sink knows the directory; 0: there is no sink
    std::uint32_t members = 0;
    // All three are 0 in a directory that has no shard map yet.
    std::uint32_t shards = 0;
    std::uint32_t nodes = 0;
    std::uint32_t boxes = 0;
};

// Binds the directory to the stream, sink and shard count. kInvalid: it was made with others.
Status bindDirectory(Disk& disk, Random& random, const DirectorySettings& wanted,
                     OpenDirectory& directory);

// Creates or migrates the directory, locks it, removes its seal and binds it. After a failure
// `directory` still tells whether it is locked and has to be sealed again.
Status prepareDirectory(PosixDisk& disk, Random& random, const DirectorySettings& wanted,
                        OpenDirectory& directory);

// `unsynced`: some writes were not synced. If `compressWhile` is not empty, all box segments are
// then compressed for as long as it returns true. REQUIRES: the lock is held and nothing writes.
void sealDirectory(const std::string& data, bool unsynced, const LogSink& log,
                   const std::function<bool()>& compressWhile, bool onlyShortFrames = false);

}  // namespace foreshard
