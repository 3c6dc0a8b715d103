#pragma once
// An election in one sentence: "member 2 stands in term 4: it has not heard member 0 for 312 ms".
#include "engine/storage/consensus/raft_effects.h"

#include <string>

namespace foreshard {

std::string describe(MemberId member, const RoleChange& change);

}  // namespace foreshard
