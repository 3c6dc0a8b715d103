#include "ui/window/window_settings.h"

#include "ui/bridge/console_settings.h"
#include "ui/inspector/inspector_dock.h"
#include "ui/window/main_window.h"

#include <QAction>
#include <QApplication>
#include <QSettings>

namespace foreshard::ui {
namespace {

constexpr int kLayoutVersion = 1;

}  // namespace

void loadWindowSettings(const WindowParts& parts, bool withView)
{
    const QSettings kept = consoleSettings();
    QWidget* frame = parts.window.window();
    const bool first = !frame->isVisible();  // a further cluster keeps the geometry and the theme
    if (first) frame->restoreGeometry(kept.value(QStringLiteral("window/geometry")).toByteArray());
    const bool restored = parts.window.restoreState(
        kept.value(QStringLiteral("window/state")).toByteArray(), kLayoutVersion);
    // Settings of older releases record a closed inspector only in the window state.
    const bool open = !restored || !parts.inspector->isHidden();
    parts.inspector->setAllowed(kept.value(QStringLiteral("window/inspector"), open).toBool());
    if (withView) parts.window.showView(kept.value(QStringLiteral("window/view")).toString());
    const QString theme = kept.value(QStringLiteral("window/theme")).toString();
    if (first && !theme.isEmpty() && theme != themeKindName(parts.theme.kind()))
        parts.theme.apply(*qApp, themeKindFromName(theme));
}

void saveWindowSettings(const WindowParts& parts)
{
    QSettings kept = consoleSettings();
    kept.setValue(QStringLiteral("window/geometry"), parts.window.window()->saveGeometry());
    kept.setValue(QStringLiteral("window/state"), parts.window.saveState(kLayoutVersion));
    kept.setValue(QStringLiteral("window/inspector"), parts.inspector->allowAction()->isChecked());
    kept.setValue(QStringLiteral("window/theme"), themeKindName(parts.theme.kind()));
    kept.setValue(QStringLiteral("window/view"), parts.window.currentView());
}

}  // namespace foreshard::ui
