#pragma once
// Names the members of the control log, and explains which leader changes are possible. Pure.
#include "engine/common/model/status/snapshot.h"

#include <QString>

#include <optional>

namespace foreshard::ui {

// "member 1", or "member 1 (shop-2)" in a cluster.
QString memberName(const ClusterSnapshot& snapshot, std::uint32_t member);
// What the number of members means for a commit.
QString membershipText(const RaftSnapshot& raft);
// Both are empty if the console knows of no obstacle. The engine checks again.
QString transferObstacle(const ClusterSnapshot& snapshot, std::optional<std::uint32_t> member);
QString failoverObstacle(const ClusterSnapshot& snapshot);

}  // namespace foreshard::ui
