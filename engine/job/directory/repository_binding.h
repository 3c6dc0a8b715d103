#pragma once
// A data directory remembers the repository of its checkpoints (FORMAT.md), so that whoever reads
// it finds them. Nothing here asks a server. Call before any strand uses the disk.
#include "engine/common/base/result.h"

#include <cstdint>
#include <string>

namespace foreshard {

class PosixDisk;

// Opens the repository, notes it in the data directory, which exists, and gives it to `disk`.
// Another URI takes the place of the one that is noted. kInvalid: the URI, or the directory is of
// another cluster.
Status bindRepository(PosixDisk& disk, const std::string& dataDirectory, const std::string& uri,
                      std::uint64_t cluster);

// Gives `disk` the repository that is noted, if there is one. kCorrupt: the note is damaged.
Status attachRepository(PosixDisk& disk, const std::string& dataDirectory);

// For an engine by itself, whose `uri` is that of `run --checkpoints`; empty: what is noted counts.
// `fresh`, not 0, is its cluster unless it has one. kInvalid: its checkpoints are elsewhere.
Status bindOwnRepository(PosixDisk& disk, const std::string& dataDirectory, const std::string& uri,
                         std::uint64_t fresh);

}  // namespace foreshard
