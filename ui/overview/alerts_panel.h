#pragma once
// AlertsPanel lists the most urgent alerts. Each leads to its cause.
#include "ui/bridge/health/alert_watch.h"
#include "ui/overview/titled_panel.h"

#include <array>
#include <vector>

class QLabel;
class QToolButton;

namespace foreshard::ui {

class AlertsPanel final : public TitledPanel {
    Q_OBJECT

public:
    AlertsPanel(const EngineBridge& bridge, const Theme& theme, QWidget* parent);

    // REQUIRES: the bridge has a snapshot.
    void refresh(const AlertWatch& alerts);

Q_SIGNALS:
    void jumpWanted(const foreshard::ui::Target& target);

private:
    struct Row {
        QLabel* text = nullptr;
        QToolButton* show = nullptr;
    };

    std::vector<Alert> urgent(const AlertWatch& alerts) const;
    QString footnote(const AlertWatch& alerts) const;

    const EngineBridge& bridge_;
    const Theme& theme_;
    std::array<Row, 3> rows_;
    QLabel* footnote_ = nullptr;
    std::vector<Alert> shown_;
};

}  // namespace foreshard::ui
