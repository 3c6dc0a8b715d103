#pragma once
// What happened, as it is kept for later: written by control as it happens, and never needed by it.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/status/snapshot.h"

#include <optional>
#include <string>
#include <variant>

namespace foreshard {

// One line of the log, a command with who asked, a change of the shard map, a decision with
// what it was made from.
struct HistoryEvent {
    WallMillis wallMs = 0;
    EventSeverity severity = EventSeverity::kInfo;
    EventKind kind = EventKind::kEngine;
    std::string text;
    std::optional<ShardId> shard;
    std::optional<NodeId> node;
    std::string actor;
    std::string detail;  // one JSON object, or empty
    EventCode code = EventCode::kUnknown;
};

using HistoryEntry = std::variant<HistoryEvent, CheckpointInfo, RecoverySnapshot, MoveSnapshot>;

}  // namespace foreshard
