#pragma once
// A data directory keeps to where the members of its control log are: all in the engine's process,
// or the others in processes of their own.
#include "engine/storage/consensus/member_door.h"
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

#include <cstdint>

namespace foreshard {

// How many members there are: `wanted`, or with 0 as many as the directory has. They can become
// more, and not fewer. kInvalid names what to give instead.
Result<std::uint32_t> bindMembers(Disk& disk, const DataDirectory& dataDirectory,
                                  std::uint32_t wanted, bool elsewhere);

// The engine's door for members elsewhere, with the names of their copies, which are kept beside
// their number. `engineIfNew`: the name of its control log. Borrows the disk.
Result<MemberDoor::Options> doorFor(Disk& disk, const DataDirectory& dataDirectory,
                                    std::uint32_t members, std::uint64_t engineIfNew);

}  // namespace foreshard
