#pragma once
// The Partitions view: moves and balances the partitions of a cluster, and opens one of them.
#include "ui/cluster/cluster_panel.h"

namespace foreshard::ui {

class PartitionBoard;

class PartitionsView final : public QWidget {
    Q_OBJECT

public:
    explicit PartitionsView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

protected:
    void showEvent(QShowEvent* event) override;

private:
    QString whyEmpty() const;
    void refresh();
    void updateControls();

    EngineBridge& bridge_;
    ClusterPanel* panel_;
    PartitionBoard* board_;
    QLabel* empty_;
    QLabel* details_ = nullptr;
    QLabel* hint_ = nullptr;
    QPushButton* open_ = nullptr;
    QPushButton* move_ = nullptr;
    QPushButton* rebalance_ = nullptr;
    QPushButton* automatic_ = nullptr;
};

}  // namespace foreshard::ui
