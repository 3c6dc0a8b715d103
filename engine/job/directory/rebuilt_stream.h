#pragma once
// The stream of a data directory once more, with its proof: for the command line and the console.
// Any thread.
#include "engine/job/archive/archive.h"
#include "engine/common/base/work_count.h"
#include "engine/common/env/real/files/whole_file.h"

#include <functional>
#include <limits>
#include <optional>
#include <string>

namespace foreshard {

struct RebuildWish {
    Offset from = 0;
    Offset to = std::numeric_limits<Offset>::max();
    std::optional<std::uint8_t> source = {};  // of several, this one alone
    WholeFile* proof = nullptr;               // is written and finished; null: none
};

// Gives `out` the bytes, also those in front of an error; returns the offset behind the last
// record. Errors are those of Archive::rebuild(), of `out` and of the proof's file. `watch` is told
// in bytes.
Result<Offset> writeRebuilt(Disk& disk, const DataDirectory& data, const Archive& archive,
                            const RebuildWish& wish, const std::function<Status(BytesView)>& out,
                            const WorkWatch& watch);

// All that is still kept, into `path`, and its proof into "`path`.proof.json"; a sentence on it.
Result<std::string> rebuildInto(const std::string& data, const std::string& path,
                                const WorkWatch& watch);

}  // namespace foreshard
