#include "ui/deploy/job_panels.h"

#include "ui/theme/tokens.h"
#include "ui/widgets/empty_label.h"

#include <QAction>
#include <QBoxLayout>
#include <QPushButton>

namespace foreshard::ui {
namespace {

void bindToAction(QPushButton* button, QAction* action)
{
    const auto follow = [button, action] {
        button->setText(action->iconText());
        button->setToolTip(action->text());
        button->setEnabled(action->isEnabled());
        button->setVisible(action->isVisible());
    };
    follow();
    QObject::connect(action, &QAction::changed, button, follow);
    QObject::connect(button, &QPushButton::clicked, action, &QAction::trigger);
}

}  // namespace

JobButtons::JobButtons(QWidget* parent) : QWidget(parent)
{
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(0, 0, 2 * space::kUnit, 0);
}

void JobButtons::showActions(const QList<QAction*>& actions)
{
    if (std::exchange(shown_, actions) == actions) return;
    for (QPushButton* old : findChildren<QPushButton*>()) {
        old->hide();
        old->deleteLater();  // it may be handling a click
    }
    for (QAction* action : actions) {
        auto* button = new QPushButton(this);
        layout()->addWidget(button);
        bindToAction(button, action);
    }
}

NoJobPanel::NoJobPanel(QWidget* parent) : QWidget(parent), write_(new QPushButton(this))
{
    auto* column = new QVBoxLayout(this);
    column->addStretch(2);
    column->addWidget(text_ = makeEmptyLabel({}, this));
    showCatalog(false);
    column->addWidget(write_, 0, Qt::AlignHCenter);
    column->addStretch(3);
    write_->setProperty("role", QStringLiteral("primary"));
    write_->setAccessibleName(tr("Write a job"));
    write_->hide();
}

void NoJobPanel::showCatalog(bool hasCatalog)
{
    text_->setText(hasCatalog
                       ? tr("This page shows one job. Open a job on the Overview.")
                       : tr("This cluster has no job yet. Its machines are on the Cluster page."));
}

void NoJobPanel::offer(QAction* write) { bindToAction(write_, write); }

}  // namespace foreshard::ui
