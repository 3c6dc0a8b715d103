#pragma once
// The members of the control log, with leadership transfer, the failover drill and membership
// changes.
#include "ui/cluster/cluster_panel.h"

#include <optional>

class QTableView;

namespace foreshard::ui {

class RaftMemberModel;

class MemberPanel final : public ClusterPanel {
public:
    MemberPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent);
    // REQUIRES: the bridge has a snapshot.
    void refresh();

private:
    std::optional<std::uint32_t> selectedMember() const;
    void updateButtons();
    void fillMenu(QMenu& menu);

    EngineBridge& bridge_;
    RaftMemberModel* members_;
    QTableView* table_;
    QPushButton* transfer_ = nullptr;
    QPushButton* failover_ = nullptr;
    QPushButton* membership_ = nullptr;
    QLabel* hint_ = nullptr;
};

}  // namespace foreshard::ui
