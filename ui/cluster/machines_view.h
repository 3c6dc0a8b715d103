#pragma once
// The Machines view: adds, drains and removes machines, shows their usage and logs, and sets
// autoscaling. For a single process it lists the nodes.
#include "ui/cluster/cluster_panel.h"
#include "ui/cluster/machine_rows.h"

class QTabWidget;
class QTableView;

namespace foreshard::ui {

class AutoscalePanel;
class MachineLogPanel;
class MachineProcessButtons;
class StopPreparationButton;
class TextRowsModel;

class MachinesView final : public QWidget {
    Q_OBJECT
public:
    explicit MachinesView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

protected:
    void showEvent(QShowEvent* event) override;

private:
    // Has neither machine nor node if nothing is selected.
    MachineRow selectedRow() const;
    void addButtons();
    void updateButtons();
    void showDetails();
    void showRows(std::vector<MachineRow> rows);
    void refresh();

    EngineBridge& bridge_;
    const Theme& theme_;
    ClusterPanel* panel_;
    TextRowsModel* model_;
    QTableView* table_;
    QTabWidget* tabs_;
    MachineLogPanel* log_;
    AutoscalePanel* autoscale_;
    MachineProcessButtons* process_ = nullptr;
    StopPreparationButton* prepare_ = nullptr;
    QLabel* usage_ = nullptr;
    QLabel* note_ = nullptr;
    QPushButton* add_ = nullptr;
    QPushButton* invite_ = nullptr;
    QPushButton* drain_ = nullptr;
    QPushButton* cordon_ = nullptr;
    QPushButton* remove_ = nullptr;
    std::vector<MachineRow> rows_;
};

}  // namespace foreshard::ui
