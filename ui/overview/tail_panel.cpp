#include "ui/overview/tail_panel.h"

#include "ui/models/text_rows_model.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/plain_table.h"

#include <QAction>
#include <QApplication>
#include <QClipboard>

#include <utility>

namespace foreshard::ui {

TailPanel::TailPanel(const Theme& theme, const QString& title, QWidget* parent)
    : TitledPanel(theme, title, parent),
      model_(new TextRowsModel({tr("Record")}, this)),
      table_(makePlainTable(model_, title, this)),
      empty_(makeEmptyLabel({}, this)),
      note_(new QLabel(this))
{
    note_->setProperty("role", QStringLiteral("soft"));
    note_->setFont(theme.label());
    corner().addWidget(note_);
    empty_->setTextFormat(Qt::PlainText);
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    table_->setHorizontalScrollMode(QAbstractItemView::ScrollPerPixel);
    table_->horizontalHeader()->setStretchLastSection(true);
    table_->hide();
    for (QWidget* content : std::initializer_list<QWidget*>{table_, empty_}) {
        content->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
        content->setMinimumHeight(3 * space::kRowHeight);
        body().addWidget(content, 1);
    }
    auto* copy = new QAction(tr("Copy"), table_);
    connect(copy, &QAction::triggered, this, &TailPanel::copyRow);
    table_->addAction(copy);
    table_->setContextMenuPolicy(Qt::ActionsContextMenu);
}

void TailPanel::copyRow() const
{
    QStringList cells;
    for (const QModelIndex& cell : table_->selectionModel()->selectedIndexes())
        cells.append(cell.data().toString());
    QApplication::clipboard()->setText(cells.join(u'\t'));
}

void TailPanel::showRows(TailTable table, const QString& whyEmpty)
{
    const bool any = !table.rows.empty();
    const bool aimedAt = table_->underMouse() || QApplication::activePopupWidget() != nullptr;
    const bool held = any && model_->rowCount() > 0 && aimedAt;
    note_->setText(held ? tr("paused under the pointer") : any ? tr("newest first") : QString());
    empty_->setText(whyEmpty);
    empty_->setVisible(!any);
    table_->setVisible(any);
    if (held) return;
    if (table.headers.isEmpty()) table.headers = {tr("Record")};  // a saved table needs a header
    if (std::exchange(headers_, table.headers) == table.headers)
        model_->setRows(std::move(table.rows));
    else
        model_->setTable(headers_, std::move(table.rows));
    fitColumns(*table_);
}

}  // namespace foreshard::ui
