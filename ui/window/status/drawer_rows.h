#pragma once
// What the drawer lists under each of its tabs, newest first; each row knows where it leads. Pure.
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/health/alert_book.h"
#include "ui/bridge/commands/command_ledger.h"
#include "ui/bridge/health/health.h"
#include "ui/bridge/snapshot_history.h"

#include <QString>

#include <cstddef>
#include <vector>

namespace foreshard::ui {

struct DrawerRow {
    WallMillis wallMs = 0;  // 0: it holds now
    QString text;
    QString state;
    Target target;
    QString alert = {};  // its id; empty: it is none, or over
};
inline constexpr std::size_t kDrawerRowsMax = 200;

// What is wrong now, the incidents, and the warnings and errors outside them. Times are local.
std::vector<DrawerRow> alertRows(const std::vector<Alert>& active, WallMillis nowMs,
                                 const SnapshotHistory& history,
                                 const std::vector<Incident>& incidents = {});
// What was wrong at a past moment.
std::vector<DrawerRow> alertRowsOf(const ClusterSnapshot& past, const SnapshotHistory& history);
// What is under way: commands without an answer, plans, moves, drills.
std::vector<DrawerRow> taskRows(const ClusterSnapshot& snapshot, const CommandLedger& commands);
// Who has asked for what, and what became of it.
std::vector<DrawerRow> auditRows(const ClusterSnapshot& snapshot, const SnapshotHistory& history,
                                 const CommandLedger& commands);
std::vector<DrawerRow> eventRows(const ClusterSnapshot& snapshot, const SnapshotHistory& history);

}  // namespace foreshard::ui
