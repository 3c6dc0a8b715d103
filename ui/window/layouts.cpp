#include "ui/window/layouts.h"

#include "ui/bridge/console_settings.h"
#include "ui/inspector/inspector_dock.h"
#include "ui/window/status/drawer.h"

#include <QInputDialog>
#include <QMainWindow>
#include <QMenu>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kVersion = 1;  // of the panels' state

QString settingsKey() { return QStringLiteral("layouts"); }

QList<Layout> standard()
{
    return {{QObject::tr("Watch"), QStringLiteral("board"), true, false},
            {QObject::tr("Incident"), QStringLiteral("timeline"), true, true},
            {QObject::tr("Capacity"), QStringLiteral("heatmap"), false, false}};
}

QList<Layout> savedLayouts()
{
    QList<Layout> layouts;
    QSettings kept = consoleSettings();
    const int count = kept.beginReadArray(settingsKey());
    for (int i = 0; i < count; ++i) {
        kept.setArrayIndex(i);
        layouts.append({kept.value(QStringLiteral("name")).toString(),
                        kept.value(QStringLiteral("page")).toString(),
                        kept.value(QStringLiteral("inspector")).toBool(),
                        kept.value(QStringLiteral("drawer")).toBool(),
                        kept.value(QStringLiteral("panels")).toByteArray()});
    }
    return layouts;
}

void keep(const QList<Layout>& layouts)
{
    QSettings kept = consoleSettings();
    kept.beginWriteArray(settingsKey(), static_cast<int>(layouts.size()));
    for (int i = 0; i < layouts.size(); ++i) {
        kept.setArrayIndex(i);
        kept.setValue(QStringLiteral("name"), layouts[i].name);
        kept.setValue(QStringLiteral("page"), layouts[i].page);
        kept.setValue(QStringLiteral("inspector"), layouts[i].inspector);
        kept.setValue(QStringLiteral("drawer"), layouts[i].drawer);
        kept.setValue(QStringLiteral("panels"), layouts[i].panels);
    }
    kept.endArray();
}

}  // namespace

Layouts::Layouts(Parts parts, bool persist, QMenu& menu)
    : QObject(&parts.window), parts_(std::move(parts)), persist_(persist)
{
    if (persist_) saved_ = savedLayouts();
    connect(&menu, &QMenu::aboutToShow, this, [this, &menu] { fill(menu); });
}

QList<Layout> Layouts::all() const { return standard() + saved_; }

void Layouts::fill(QMenu& menu)
{
    menu.clear();
    for (const Layout& layout : all())
        menu.addAction(layout.name, this, [this, layout] { arrange(layout); });
    menu.addSeparator();
    menu.addAction(tr("Save current layout as\u2026"), this, &Layouts::askName);
}

void Layouts::arrange(const Layout& layout)
{
    if (!layout.panels.isEmpty()) parts_.window.restoreState(layout.panels, kVersion);
    parts_.inspector.setAllowed(layout.inspector);
    if (layout.drawer)
        parts_.drawer.open(Drawer::kAlerts);
    else
        parts_.drawer.close();
    parts_.show(layout.page);
}

void Layouts::askName()
{
    const QString name = QInputDialog::getText(&parts_.window, tr("Save the layout"),
                                               tr("Name (replaces a layout with the same name):"));
    if (!name.trimmed().isEmpty()) save(name.trimmed());
}

void Layouts::save(const QString& name)
{
    saved_.erase(std::remove_if(saved_.begin(), saved_.end(),
                                [&name](const Layout& one) { return one.name == name; }),
                 saved_.end());
    saved_.append({name, parts_.page(), parts_.inspector.allowAction()->isChecked(),
                   parts_.drawer.isOpen(), parts_.window.saveState(kVersion)});
    if (persist_) keep(saved_);
}

}  // namespace foreshard::ui
