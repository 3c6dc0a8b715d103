#pragma once
// The members of the group that keeps the control log: role, how far each has the log, when it was
// last heard. As many rows as the engine names, no more.
#include "engine/common/model/status/snapshot.h"

#include <QAbstractTableModel>

#include <vector>

namespace foreshard::ui {

// Glyph and word: "★ leader", "○ follower", "◇ candidate", "□ learner".
QString roleText(RaftRole role);

class RaftMemberModel final : public QAbstractTableModel {
    Q_OBJECT
public:
    enum Column {
        kId,
        kRole,
        kMatch,
        kHeard,
        kColumns
    };

    explicit RaftMemberModel(QObject* parent = nullptr);
    // Rows keep their place: ids are matched, only what differs is announced.
    void observe(const RaftSnapshot& raft, std::vector<MachineSnapshot> machines = {});
    std::uint32_t memberAt(int row) const { return members_.at(static_cast<std::size_t>(row)).id; }

    int rowCount(const QModelIndex& parent = {}) const override;
    int columnCount(const QModelIndex& parent = {}) const override;
    QVariant headerData(int section, Qt::Orientation orientation, int role) const override;
    QVariant data(const QModelIndex& index, int role) const override;

private:
    QString cell(const RaftMemberSnapshot& member, int column) const;

    std::vector<RaftMemberSnapshot> members_;
    std::vector<MachineSnapshot> machines_;
    std::uint32_t leader_ = 0;
};

}  // namespace foreshard::ui
