#include "ui/cluster/cluster_panel.h"

#include <QScrollArea>

#include <algorithm>

namespace foreshard::ui {

ClusterPanel::ClusterPanel(const Theme& theme, const QString& title, QWidget* parent)
    : QFrame(parent),
      column_(new QVBoxLayout(this)),
      header_(new QHBoxLayout),
      title_(new QLabel(title, this))
{
    setProperty("role", QStringLiteral("panel"));
    column_->setContentsMargins(space::kBetweenCards, space::kInCard, space::kBetweenCards,
                                space::kInCard);
    header_->addWidget(title_, 1);
    column_->addLayout(header_);
    title_->setFont(theme.title());
    connect(&theme, &Theme::changed, this, [this, &theme] { title_->setFont(theme.title()); });
}

QPushButton* ClusterPanel::addButton(const QString& text, std::function<void()> clicked)
{
    auto* button = new QPushButton(text, this);
    if (clicked) connect(button, &QPushButton::clicked, this, std::move(clicked));
    header_->addWidget(button);
    return button;
}

void ClusterPanel::addTable(QWidget* table)
{
    table->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Ignored);
    table->setMinimumHeight(3 * space::kRowHeight);
    column_->addWidget(table, 1);
}

QLabel* ClusterPanel::addNote()
{
    auto* note = new QLabel(this);
    note->setTextFormat(Qt::PlainText);
    note->setWordWrap(true);
    note->setProperty("role", QStringLiteral("soft"));
    column_->addWidget(note);
    return note;
}

QLabel* ClusterPanel::addHeaderNote()
{
    QLabel* const note = addNote();
    column_->removeWidget(note);
    note->setAlignment(Qt::AlignRight | Qt::AlignVCenter);
    header_->setStretch(0, 0);
    header_->addWidget(note, 1);
    return note;
}

QVBoxLayout* makePageColumn(QWidget* page)
{
    auto* scroll = new QScrollArea(page);
    scroll->setFrameShape(QFrame::NoFrame);
    scroll->setFocusPolicy(Qt::NoFocus);
    scroll->setWidgetResizable(true);
    auto* outer = new QVBoxLayout(page);
    outer->setContentsMargins(0, 0, 0, 0);
    outer->addWidget(scroll);
    auto* content = new QWidget(scroll);
    auto* column = new QVBoxLayout(content);
    scroll->setWidget(content);
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kBetweenCards);
    column->setSpacing(space::kBetweenCards);
    return column;
}

void refreshWhileVisible(QWidget* view, EngineBridge& bridge, const Theme& theme,
                         std::function<void()> refresh)
{
    const auto ifVisible = [view, refresh = std::move(refresh)] {
        if (view->isVisible()) refresh();
    };
    QObject::connect(&bridge, &EngineBridge::figuresChanged, view, ifVisible);
    QObject::connect(&bridge, &EngineBridge::linkChanged, view, ifVisible);
    QObject::connect(&theme, &Theme::changed, view, ifVisible);
}

QString changeObstacle(const EngineBridge& bridge)
{
    const SnapshotPtr& newest = bridge.newest();
    // A cluster counts as starting while no partition runs, but its machines can be managed.
    const bool runs =
        newest
        && (newest->state == EngineState::kRunning
            || (newest->state == EngineState::kStarting && !newest->machines.empty()));
    if (!runs || bridge.newestSight() != EngineSight::kLive)
        return QObject::tr("Changes need a connection to a running engine.");
    if (bridge.readOnly()) return QObject::tr("This connection does not allow changes.");
    if (bridge.rewound() || bridge.showsFuture())
        return QObject::tr("Return to live to change the cluster.");
    return bridge.takesCommands() ? QString()
                                  : QObject::tr("Changes need a connection to a running engine.");
}

void enableUnless(QPushButton& button, const QStringList& obstacles)
{
    const auto first = std::ranges::find(obstacles, false, &QString::isEmpty);
    button.setEnabled(first == obstacles.end());
    button.setToolTip(first == obstacles.end() ? QString() : *first);
}

}  // namespace foreshard::ui
