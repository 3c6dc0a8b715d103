#pragma once
// The Drills view: injects a fault into a target that the user chooses, and lists each drill with
// its recovery target, forecast and measured time.
#include "ui/cluster/cluster_panel.h"

#include <vector>

class QComboBox;
class QTableView;

namespace foreshard::ui {

class TextRowsModel;

class DrillsView final : public QWidget {
    Q_OBJECT
public:
    explicit DrillsView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

protected:
    void showEvent(QShowEvent* event) override;

private:
    QWidget* buildForm();
    QWidget* buildResults();
    void offerDrills(bool partitioned);
    DrillCommand chosen() const;
    void presetTarget();
    void refreshForm();
    void refresh();

    EngineBridge& bridge_;
    const Theme& theme_;
    QComboBox* kind_;
    QComboBox* target_;
    QPushButton* run_;
    TextRowsModel* results_;
    QLabel* explanation_ = nullptr;
    QTableView* table_ = nullptr;
    QWidget* empty_ = nullptr;
    bool partitioned_ = false;
    std::vector<std::uint32_t> targets_;  // the items of target_
};

}  // namespace foreshard::ui
