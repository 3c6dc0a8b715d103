#include "ui/window/status/state_bar.h"

#include <QLabel>
#include <QToolBar>
#include <QToolButton>

namespace foreshard::ui {
namespace {

QWidget* makeClusterMark(const SavedCluster& cluster, QWidget* parent)
{
    auto* mark = new QLabel(cluster.name, parent);
    mark->setTextFormat(Qt::PlainText);
    mark->setAccessibleName(QObject::tr("Cluster"));
    const char* const roles[] = {"mark", "mark-production", "mark-staging", "mark-test"};
    mark->setProperty("role", QLatin1String(roles[static_cast<std::size_t>(cluster.colour)]));
    return mark;
}

}  // namespace

QToolBar* makeStateBar(const SavedCluster& cluster, bool readOnly, QWidget* health,
                       QAction* palette, QWidget* parent)
{
    auto* bar = new QToolBar(QObject::tr("State"), parent);
    bar->setObjectName(QStringLiteral("stateBar"));
    bar->setMovable(false);
    bar->setIconSize(QSize(16, 16));
    bar->setContextMenuPolicy(Qt::PreventContextMenu);
    if (!cluster.name.isEmpty()) bar->addWidget(makeClusterMark(cluster, bar));
    bar->addWidget(health);
    if (readOnly) {
        auto* lock = new QLabel(QObject::tr("read-only"), bar);
        lock->setProperty("role", QStringLiteral("accent"));
        bar->addWidget(lock);
    }
    auto* button = new QToolButton(bar);
    button->setObjectName(QStringLiteral("paletteButton"));
    button->setDefaultAction(palette);
    bar->addWidget(button);
    return bar;
}

}  // namespace foreshard::ui
