#include "ui/widgets/figure_list.h"

#include "ui/widgets/figure_label.h"

#include <QGridLayout>
#include <QLabel>
#include <QVBoxLayout>

namespace foreshard::ui {

FigureList::FigureList(const Theme& theme, const QString& title, const QStringList& names,
                       QWidget* parent)
    : QFrame(parent), names_(names)
{
    setProperty("role", QStringLiteral("panel"));
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kBetweenCards);
    auto* head = new QLabel(title, this);
    head->setFont(theme.title());
    connect(&theme, &Theme::changed, head, [head, &theme] { head->setFont(theme.title()); });
    column->addWidget(head);
    auto* grid = new QGridLayout;
    grid->setHorizontalSpacing(space::kAroundPanel);
    grid->setVerticalSpacing(space::kUnit);
    grid->setColumnStretch(1, 1);
    for (const QString& name : names) {
        const int row = grid->rowCount();
        auto* key = new QLabel(name, this);
        key->setProperty("role", QStringLiteral("soft"));
        QLabel* value = makeFigureLabel(name, this);
        grid->addWidget(key, row, 0, Qt::AlignTop);
        grid->addWidget(value, row, 1);
        captions_.append(key);
        values_.append(value);
    }
    column->addLayout(grid);
    column->addStretch(1);
}

void FigureList::setFigures(const QStringList& figures)
{
    for (qsizetype i = 0; i < std::min(figures.size(), values_.size()); ++i) {
        if (values_[i]->text() != figures[i]) values_[i]->setText(figures[i]);
        for (QLabel* label : {captions_[i], values_[i]})
            label->setHidden(figures[i].isEmpty());
    }
}

QString FigureList::figure(const QString& name) const
{
    const qsizetype at = names_.indexOf(name);
    return at < 0 ? QString() : values_[at]->text();
}

}  // namespace foreshard::ui
