#pragma once
// A shard's references to the row files that hold its older final rows. Splits and merges never
// rewrite a file: each reference lists the slots whose rows belong to the shard. Pure.
#include "engine/common/model/assignment.h"
#include "engine/common/wire/little_endian.h"

#include <functional>
#include <optional>

namespace foreshard {

struct SpilledRows {
    std::uint8_t member = 0;
    std::uint64_t sequence = 0;  // higher for the later rows of any key
    std::string file;
    std::vector<SlotRange> slots;  // ascending
};
using SpilledList = std::vector<SpilledRows>;  // by sequence

void packSpilled(Bytes& out, const SpilledRows& rows);
// Nothing if the bytes are invalid.
std::optional<SpilledRows> unpackSpilled(NumberReader reader);

// Restricts the references to the wanted slots, and drops those that have none left.
SpilledList restrictToSlots(const SpilledList& list,
                            const std::function<bool(std::uint32_t)>& wanted);
// References to the same rows are joined again.
void mergeSpilled(SpilledList& into, const SpilledList& other);

}  // namespace foreshard
