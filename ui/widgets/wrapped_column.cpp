#include "ui/widgets/wrapped_column.h"

#include "ui/theme/tokens.h"

#include <QEvent>
#include <QPainter>
#include <QStyledItemDelegate>
#include <QTableView>

#include <algorithm>
#include <utility>

namespace foreshard::ui {
namespace {

class WrappingDelegate final : public QStyledItemDelegate {
public:
    WrappingDelegate(QTableView& table, QList<int> columns)
        : QStyledItemDelegate(&table),
          table_(table),
          viewport_(table.viewport()),
          columns_(std::move(columns))
    {
    }

    void paint(QPainter* painter, const QStyleOptionViewItem& option,
               const QModelIndex& index) const override
    {
        if (option.state.testFlag(QStyle::State_Selected))
            table_.style()->drawControl(QStyle::CE_ItemViewItem, &option, painter, &table_);
        painter->setFont(option.font);
        painter->setPen(option.palette.color(QPalette::Text));
        painter->drawText(option.rect.adjusted(space::kInCard, 0, -space::kInCard, 0),
                          Qt::AlignVCenter | Qt::TextWordWrap, index.data().toString());
    }

protected:
    bool eventFilter(QObject* watched, QEvent* event) override
    {
        if (watched == viewport_ && event->type() == QEvent::Paint) fitVisibleRows();
        return false;
    }

private:
    int heightOf(int row) const
    {
        const QFontMetrics metrics = table_.fontMetrics();
        int text = metrics.height();
        for (const int column : columns_) {
            const QRect room(0, 0, table_.columnWidth(column) - 2 * space::kInCard, 0);
            const QString cell = table_.model()->index(row, column).data().toString();
            text = std::max(text, metrics.boundingRect(room, Qt::TextWordWrap, cell).height());
        }
        return space::kRowHeight + text - metrics.height();
    }

    void fitVisibleRows()
    {
        for (int row = std::max(0, table_.rowAt(0)); row < table_.model()->rowCount(); ++row) {
            if (table_.isRowHidden(row)) continue;
            if (table_.rowViewportPosition(row) > viewport_->height()) return;
            table_.setRowHeight(row, heightOf(row));
        }
    }

    QTableView& table_;
    const QWidget* viewport_;
    QList<int> columns_;
};

}  // namespace

void wrapColumns(QTableView& table, const QList<int>& columns)
{
    auto* delegate = new WrappingDelegate(table, columns);
    for (const int column : columns)
        table.setItemDelegateForColumn(column, delegate);
    table.setVerticalScrollMode(QAbstractItemView::ScrollPerPixel);
    table.viewport()->installEventFilter(delegate);
}

}  // namespace foreshard::ui
