#include "ui/overview/waiting_notice.h"

#include "ui/bridge/health/waiting_rows.h"
#include "ui/theme/tokens.h"

#include <QAction>
#include <QBoxLayout>
#include <QLabel>
#include <QPushButton>

namespace foreshard::ui {

QAction* editJobAction(const QWidget& widget)
{
    // One window may contain the views of several jobs.
    const QWidget* view = &widget;
    while (!view->inherits("QMainWindow") && view->parentWidget() != nullptr)
        view = view->parentWidget();
    for (QAction* action : view->findChildren<QAction*>(QStringLiteral("jobEdit")))
        if (action->isEnabled() && action->isVisible()) return action;
    return nullptr;
}

bool editJobAt(const QWidget& widget, std::uint32_t line)
{
    QAction* const action = editJobAction(widget);
    if (action == nullptr) return false;
    action->setProperty("line", line);
    action->trigger();
    return true;
}

WaitingNotice::WaitingNotice(EngineBridge& bridge, QWidget* parent) : QFrame(parent)
{
    setProperty("role", QStringLiteral("message"));
    auto* text = new QLabel(this);
    text->setTextFormat(Qt::PlainText);
    text->setWordWrap(true);
    auto* rows = new QPushButton(tr("Show waiting rows"), this);
    connect(rows, &QPushButton::clicked, this, &WaitingNotice::rowsWanted);
    auto* edit = new QPushButton(tr("Edit the query\u2026"), this);
    connect(edit, &QPushButton::clicked, this, [this] {
        if (QAction* const action = editJobAction(*this)) action->trigger();
    });
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(space::kBetweenCards, space::kUnit, space::kInCard, space::kUnit);
    row->addWidget(text, 1);
    row->addWidget(rows);
    row->addWidget(edit);
    const auto refresh = [this, &bridge, text, edit] {
        const SnapshotPtr& shown = bridge.snapshot();
        const bool isCurrent = !bridge.rewound() && bridge.sight() != EngineSight::kElsewhere;
        const auto part = shown && isCurrent ? stalledRowsOf(*shown) : std::nullopt;
        setVisible(part.has_value());
        if (!part) return;
        text->setText(QStringLiteral("\u25B3 %1. %2").arg(part->text, part->why));
        if (isVisible()) edit->setVisible(editJobAction(*this) != nullptr);
    };
    connect(&bridge, &EngineBridge::figuresChanged, this, refresh);
    refresh();
}

}  // namespace foreshard::ui
