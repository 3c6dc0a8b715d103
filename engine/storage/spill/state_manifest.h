#pragma once
// A StateManifest lists the state files of a shard; its checkpoints store the manifest instead of
// the keys. Splits and merges rewrite no file: a reference names the slots that count. Pure.
#include "engine/common/model/assignment.h"
#include "engine/storage/spill/state_file.h"

namespace foreshard {

using SlotRanges = std::vector<SlotRange>;  // ascending
bool hasSlot(const SlotRanges& slots, std::uint32_t slot);
// Divides all slots into `parts` groups.
std::vector<SlotRanges> groupSlots(std::size_t parts,
                                   const std::function<std::size_t(std::uint32_t)>& partOf);

struct StateFileRef {
    std::string name;
    std::string object;  // its copy in the repository; only in a stored manifest
    std::uint64_t bytes = 0;
    SlotRanges slots;                     // never empty
    TimerPosition timersFrom = kNoTimer;  // the shard has consumed the file's earlier timers
    std::shared_ptr<StateFile> file;      // null until it is opened
};
using SortedRun = std::vector<StateFileRef>;  // files with disjoint, ascending hashes
using SortedRuns = std::vector<SortedRun>;    // a later run overrides an earlier one

std::uint64_t fileBytesOf(const SortedRun& run);
std::uint64_t fileBytesOf(const SortedRuns& runs);
SortedRuns restrictRuns(const SortedRuns& runs, const SlotRanges& slots);
// Joins the runs of two shards pairwise where their hashes do not overlap, so that a lookup probes
// no more files than before. REQUIRES: the files are open, and no slot counts in both.
SortedRuns joinRuns(const SortedRuns& ours, const SortedRuns& theirs);

struct StateManifest {
    std::vector<std::uint64_t> totals;  // of the keys in the files; see FORMAT.md
    SortedRuns runs;

    // A manifest is always a part of its own in a checkpoint.
    static bool isOne(BytesView part);
    static Result<StateManifest> decode(BytesView part);
    Bytes encode() const;
    // The oldest first.
    std::vector<StateFileRef*> files();
};

}  // namespace foreshard
