#pragma once
// GenerationNote lists what a change may create in the broker and the repository. Its file
// (FORMAT.md) lets the next command delete what a killed one has left. Calls block.
#include "engine/server/generation/generation_switch.h"

namespace foreshard {

struct GenerationNote {
    std::uint64_t previous = 0;  // as storageOf()
    std::uint64_t generation = 0;
    std::uint32_t partitions = 0;
    std::vector<std::uint32_t> shuffles = {};  // the stages that have inboxes

    static Result<GenerationNote> of(const NextGeneration& next);
    // Nothing: there is no file, or it is damaged.
    static std::optional<GenerationNote> read(const MachineFolder& folder);
    static Status remove(const MachineFolder& folder);
    Status write(const MachineFolder& folder) const;

    // From the broker and the repository of `roster`. REQUIRES: the change was abandoned.
    Status deleteGeneration(const Roster& roster) const;
};

}  // namespace foreshard
