#pragma once
// InspectorDock shows the inspector while something is selected, and takes no room otherwise.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QDockWidget>
#include <QTimer>

namespace foreshard::ui {

class InspectorPanel;

class InspectorDock final : public QDockWidget {
    Q_OBJECT

public:
    static constexpr int kWidth = 288;

    InspectorDock(EngineBridge& bridge, const Theme& theme, QWidget* parent);

    InspectorPanel* panel() const { return panel_; }
    // Checkable. While it is unchecked, a selection does not open the dock.
    QAction* allowAction() const { return allow_; }
    // Also call this after QMainWindow::restoreState(), which overrides the visibility.
    void setAllowed(bool allowed);
    // Hides the dock for a page that needs the whole width, until the selection changes.
    void setSuspended(bool suspended);

protected:
    // Clears the selection, so that the next one opens the dock again.
    void closeEvent(QCloseEvent* event) override;

private:
    void followSelection();

    EngineBridge& bridge_;
    InspectorPanel* panel_ = nullptr;
    QAction* allow_ = nullptr;
    QTimer retry_;
    bool suspended_ = false;
};

}  // namespace foreshard::ui
