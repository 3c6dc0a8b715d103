#include "ui/tree/welcome_page.h"

#include "ui/start/form_parts.h"

#include <QAction>
#include <QBoxLayout>

namespace foreshard::ui {
namespace {

// The same five steps as in the README, the tutorial and `foreshard --help`.
QLayout* makePathSteps(int titleWidth, QWidget* parent)
{
    const std::pair<QString, QString> steps[] = {
        {QObject::tr("Start a cluster"),
         QObject::tr("Choose New cluster, or run: foreshard start")},
        {QObject::tr("Write SQL"),
         QObject::tr("Declare tables, write a query, and choose Deploy.")},
        {QObject::tr("Watch it"),
         QObject::tr("The Overview says whether the job keeps up, and if not, why.")},
        {QObject::tr("Change it"),
         QObject::tr("Edit the SQL and deploy it again. No row is lost.")},
        {QObject::tr("Back it up"), QObject::tr("Choose Back up the job while it runs.")},
    };
    auto* column = new QVBoxLayout;
    for (const auto& [title, detail] : steps) {
        auto* label =
            new QLabel(QStringLiteral("%1. %2").arg(column->count() + 1).arg(title), parent);
        label->setFixedWidth(titleWidth);
        QLabel* note = makeNote({}, parent);
        showNote(*note, detail);
        auto* row = new QHBoxLayout;
        row->addWidget(label);
        row->addWidget(note, 1);
        column->addLayout(row);
    }
    return column;
}

}  // namespace

WelcomePage::WelcomePage(const Theme& theme, const QList<QAction*>& ways, QWidget* parent)
    : QWidget(parent), problem_(makeNote(tr("Message"), this))
{
    constexpr int kButtonWidth = 170;
    auto* column = new QVBoxLayout;
    column->setSpacing(space::kAroundPanel);
    column->addStretch(2);
    auto* title = new QLabel(tr("Welcome to Foreshard"), this);
    title->setFont(theme.number());
    column->addWidget(title);
    QLabel* about = makeNote({}, this);
    showNote(*about, tr("Foreshard runs SQL on streams, exactly once. It divides a job into "
                        "shards, forecasts their load, and gives each one the checkpoint interval "
                        "that it needs to recover in time."));
    column->addWidget(about);
    column->addLayout(makePathSteps(kButtonWidth, this));
    column->addSpacing(space::kAroundPanel);
    for (QAction* way : ways) {
        if (!way->isVisible()) continue;
        QPushButton* button = makeActionButton(way, this);
        button->setFixedWidth(kButtonWidth);
        if (focusProxy() == nullptr) {
            button->setProperty("role", QStringLiteral("primary"));
            setFocusProxy(button);
        }
        QLabel* note = makeNote({}, this);
        showNote(*note, way->toolTip());
        auto* row = new QHBoxLayout;
        row->addWidget(button);
        row->addWidget(note, 1);
        column->addLayout(row);
    }
    column->addWidget(problem_);
    column->addStretch(3);
    auto* centred = new QHBoxLayout(this);
    centred->addStretch(1);
    centred->addLayout(column, 4);
    centred->addStretch(1);
}

void WelcomePage::showProblem(const QString& problem) { showNote(*problem_, problem, true); }

}  // namespace foreshard::ui
