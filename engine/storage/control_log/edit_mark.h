#pragma once
// An edit of the job leaves its directory without a seal, but the next start is no recovery. Pure.
#include "engine/storage/control_log/control_state.h"

namespace foreshard {

// Holds the version of the shard map that the edit left, which the next start raises.
inline constexpr char kEditedVersionBlob[] = "edited-version";

inline bool isFreshlyEdited(const ControlState& state)
{
    const auto blob = state.blobs.find(kEditedVersionBlob);
    return blob != state.blobs.end() && blob->second == std::to_string(state.assignment.version);
}

}  // namespace foreshard
