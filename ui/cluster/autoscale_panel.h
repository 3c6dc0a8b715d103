#pragma once
// Shows the node counts of autoscaling, and edits its mode and limits. Nothing is sent before
// Apply.
#include "ui/cluster/cluster_panel.h"

#include <optional>

class QComboBox;
class QDoubleSpinBox;
class QSpinBox;

namespace foreshard::ui {

class AutoscalePanel final : public ClusterPanel {
public:
    AutoscalePanel(EngineBridge& bridge, const Theme& theme, QWidget* parent);
    // Neither a data directory nor the history has the panel's figures.
    bool hasFigures() const;
    void refresh();

private:
    void addFigures(const Theme& theme);
    void addForm();
    AutoscaleSettings entered() const;
    void fillForm();
    void updateButtons();
    void apply();

    EngineBridge& bridge_;
    QWidget* form_;
    QComboBox* mode_;
    QSpinBox* min_;
    QSpinBox* max_;
    QDoubleSpinBox* wait_;
    QDoubleSpinBox* late_;
    QList<QLabel*> figures_;
    QLabel* note_ = nullptr;
    QLabel* problem_ = nullptr;
    QPushButton* accept_ = nullptr;
    QPushButton* revert_ = nullptr;
    QPushButton* apply_ = nullptr;
    AutoscaleSettings engine_;
    AutoscaleSettings filled_;  // engine_, as the form has rounded it
};

}  // namespace foreshard::ui
