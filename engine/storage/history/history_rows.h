#pragma once
// What happened as rows of the history file, and back. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/status/history.h"
#include "engine/common/model/status/interval_change.h"

#include <cstdint>
#include <string>

namespace foreshard {

struct HistoryRow {
    std::int64_t id = 0;
    HistoryEvent event;
    std::string kind = {};  // as written: a sample's and a later version's are no EventKind
};

// A checkpoint, recovery or move becomes an event of that kind whose detail holds every member.
HistoryEvent eventOf(const HistoryEntry& entry);
// kCorrupt when the detail is not of that kind.
Result<CheckpointInfo> checkpointOf(const HistoryRow& row);
Result<RecoverySnapshot> recoveryOf(const HistoryRow& row);
Result<MoveSnapshot> moveOf(const HistoryRow& row);
Result<IntervalChange> decisionOf(const HistoryRow& row);

}  // namespace foreshard
