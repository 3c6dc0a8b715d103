#pragma once
// What happened within a range of time, as Markdown for a ticket or a colleague. Pure.
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/insight.h"
#include "ui/bridge/notes.h"
#include "ui/bridge/snapshot_history.h"

#include <QString>

namespace foreshard::ui {

// `kept` tells of the time before what `history` remembers, `newest` of plans and drills. Text of
// the engine's cannot become markup.
QString incidentReport(const SnapshotHistory& history, const KeptHistory& kept,
                       const ClusterSnapshot& newest, const std::vector<Note>& notes,
                       WallRange range);

// The same as a PNG, black on white. A very long one is drawn smaller.
QByteArray pictureOfReport(const QString& markdown);

}  // namespace foreshard::ui
