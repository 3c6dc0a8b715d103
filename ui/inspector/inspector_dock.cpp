#include "ui/inspector/inspector_dock.h"

#include "ui/inspector/inspector_panel.h"
#include "ui/theme/icons.h"

#include <QAction>
#include <QApplication>

namespace foreshard::ui {

InspectorDock::InspectorDock(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QDockWidget(tr("Inspector"), parent),
      bridge_(bridge),
      panel_(new InspectorPanel(bridge, theme, this)),
      allow_(new QAction(tr("Inspector"), this))
{
    constexpr int kRetryMs = 20;
    setObjectName(QStringLiteral("inspector"));
    setFeatures(QDockWidget::DockWidgetClosable);
    toggleViewAction()->setVisible(false);
    panel_->setMinimumWidth(kWidth);
    panel_->setMaximumWidth(kWidth * 3 / 2);
    setWidget(panel_);
    allow_->setCheckable(true);
    allow_->setChecked(true);
    allow_->setShortcut(QKeySequence(QStringLiteral("Ctrl+I")));
    setThemedIcon(allow_, QStringLiteral("inspector"), theme);
    retry_.setSingleShot(true);
    retry_.setInterval(kRetryMs);
    connect(&retry_, &QTimer::timeout, this, &InspectorDock::followSelection);
    connect(allow_, &QAction::toggled, this, [this] { setSuspended(false); });
    connect(&bridge, &EngineBridge::selectionChanged, this, [this] { setSuspended(false); });
    connect(panel_, &InspectorPanel::contentChanged, this, &InspectorDock::followSelection);
    connect(&theme, &Theme::changed, panel_, &InspectorPanel::applyTheme);
    setVisible(panel_->hasContent());
}

void InspectorDock::setAllowed(bool allowed)
{
    allow_->setChecked(allowed);
    followSelection();
}

void InspectorDock::setSuspended(bool suspended)
{
    suspended_ = suspended;
    followSelection();
}

void InspectorDock::followSelection()
{
    // Resizing the page would move a card from under a press that may become a drag.
    const bool pointerBusy = QApplication::mouseButtons() != Qt::NoButton
                             || QApplication::activePopupWidget() != nullptr;
    if (pointerBusy && window()->isVisible()) return retry_.start();
    setVisible(allow_->isChecked() && !suspended_ && panel_->hasContent());
}

void InspectorDock::closeEvent(QCloseEvent* event)
{
    bridge_.clearSelection();
    panel_->showLent(false);
    QDockWidget::closeEvent(event);
}

}  // namespace foreshard::ui
