#include "ui/widgets/plain_table.h"

#include "ui/theme/tokens.h"
#include "ui/widgets/plain_cell_delegate.h"

#include <QPaintEvent>
#include <QPainter>

#include <algorithm>

namespace foreshard::ui {
namespace {

// With a style sheet, Qt would fill the window and the frame below the rows on every repaint.
class OpaqueTable final : public QTableView {
public:
    using QTableView::QTableView;

protected:
    void paintEvent(QPaintEvent* event) override
    {
        viewport()->setAttribute(Qt::WA_OpaquePaintEvent);  // a new style sheet clears it
        QPainter(viewport()).fillRect(event->rect(), palette().base());
        QTableView::paintEvent(event);
    }
};

}  // namespace

QTableView* makePlainTable(QAbstractItemModel* model, const QString& accessibleName,
                           QWidget* parent)
{
    auto* table = new OpaqueTable{parent};
    table->setModel(model);
    table->setItemDelegate(new PlainCellDelegate{table});
    table->setSelectionBehavior(QAbstractItemView::SelectRows);
    table->setEditTriggers(QAbstractItemView::NoEditTriggers);
    table->setShowGrid(false);
    table->setWordWrap(false);
    table->setTabKeyNavigation(false);
    table->verticalHeader()->hide();
    table->verticalHeader()->setDefaultSectionSize(space::kRowHeight);
    table->horizontalHeader()->setHighlightSections(false);
    table->setAccessibleName(accessibleName);
    return table;
}

void fitColumns(QTableView& table)
{
    constexpr int kRowsMeasured = 1000;
    constexpr int kRowsInView = 20;  // a shorter text can be wider
    constexpr int kWidthMax = 320;
    // The style's own hint counts the padding twice.
    constexpr int kPadding = 4 * space::kInCard;
    const QAbstractItemModel& model = *table.model();
    for (int column = 0; column < model.columnCount(); ++column) {
        int width = table.horizontalHeader()->sectionSizeHint(column);
        qsizetype longest = 0;
        for (int row = 0; row < std::min(model.rowCount(), kRowsMeasured); ++row) {
            const QString text = model.index(row, column).data().toString();
            if (text.size() <= longest && row >= kRowsInView) continue;
            longest = std::max(longest, text.size());
            width = std::max(width, table.fontMetrics().horizontalAdvance(text) + kPadding);
        }
        table.setColumnWidth(column, std::min(width, kWidthMax));
    }
}

void endBehindLastRow(QTableView& table)
{
    table.setMaximumHeight(table.horizontalHeader()->sizeHint().height()
                           + table.model()->rowCount() * space::kRowHeight + space::kInCard);
}

void hideRowsAfter(QTableView& table, WallMillis until,
                   const std::function<WallMillis(int row)>& timeOf)
{
    for (int row = 0; row < table.model()->rowCount(); ++row) {
        const bool later = until != 0 && timeOf(row) > until;
        const bool hidden = table.isRowHidden(row);
        if (!later && !hidden) return;  // so are all below
        if (later != hidden) table.setRowHidden(row, later);
    }
}

}  // namespace foreshard::ui
