#pragma once
// Describes failures, elections, moves, savepoints, backups and deployments, for the timeline's
// event row, the time strip and reports. Pure.
#include "ui/bridge/snapshot_history.h"

#include <QString>
#include <QVector>

namespace foreshard::ui {

// Where labels compete for room, the earlier kind wins.
enum class MarkKind : std::uint8_t {
    kFailure,
    kDeployment,
    kElection,
    kSavepoint,
    kMove,
    kReturn
};

struct ClusterMark {
    MarkKind kind = MarkKind::kFailure;
    WallRange time;
    QString label;  // "m0 failed, recovered in 2.9 s"
    QVector<std::pair<QString, QString>> facts = {};
    friend bool operator==(const ClusterMark&, const ClusterMark&) = default;
};

// The milestones and elections that overlap `range`, by time. Empty for an engine of one process.
std::vector<ClusterMark> machineMarks(const ClusterSnapshot& newest, WallRange range);
// The savepoints of single shards, and one mark for the shard moves of each recent plan.
std::vector<ClusterMark> shardMarks(const ClusterSnapshot& newest, const SnapshotHistory& history,
                                    WallRange range);
// For a node that was lost at about that time, with the recoveries that followed.
ClusterMark nodeLossMark(const ClusterSnapshot& newest, const SnapshotHistory& history, NodeId node,
                         WallMillis at);

QString glyphOf(MarkKind kind);
// "Machine: m0; Detected after: 1.1 s".
QString factsText(const ClusterMark& mark);

}  // namespace foreshard::ui
