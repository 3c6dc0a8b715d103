#pragma once
// What has happened, as marks on one line of time: for the strip under the views and the drawer.
// Pure.
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/health/health.h"
#include "ui/bridge/notes.h"
#include "ui/bridge/snapshot_history.h"

#include <QString>

#include <cstdint>
#include <vector>

namespace foreshard::ui {

enum class HappeningKind : std::uint8_t {
    kAlert,     // a warning or an error
    kPlan,      // shards were moved, split or merged
    kFailure,   // a node fell out
    kElection,  // another member leads the control log
    kNote,      // somebody has written something down
    kSavepoint,
    kDeployment
};

struct Happening {
    WallMillis wallMs = 0;
    HappeningKind kind = HappeningKind::kAlert;
    QString text;
    Target target;
};

// By time. `newest` tells of plans.
std::vector<Happening> happeningsOf(const SnapshotHistory& history, const ClusterSnapshot& newest,
                                    const std::vector<Note>& notes = {});

// "✕", "⇄": none is told from another by its colour alone.
QString glyphOf(HappeningKind kind);

}  // namespace foreshard::ui
