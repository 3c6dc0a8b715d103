#include "ui/widgets/wrapped_column.h"

#include "ui/theme/tokens.h"
#include "ui/theme/unit_wrap.h"

#include <QCache>
#include <QEvent>
#include <QPainter>
#include <QStaticText>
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
        const QStaticText& text = laidOut(index);
        const int top =
            option.rect.top() + (option.rect.height() - qRound(text.size().height())) / 2;
        painter->drawStaticText(option.rect.left() + space::kInCard, top, text);
    }

protected:
    bool eventFilter(QObject* watched, QEvent* event) override
    {
        if (watched == viewport_ && event->type() == QEvent::Paint) fitVisibleRows();
        return false;
    }

private:
    using Key = std::pair<QString, std::size_t>;
    static constexpr int kTextsKept = 256;

    // Breaking lines is most of the cost of a row, and rows rarely change.
    const QStaticText& laidOut(const QModelIndex& index) const
    {
        const int width = table_.columnWidth(index.column()) - 2 * space::kInCard;
        const Key key{index.data().toString(), qHashMulti(0, width, table_.font())};
        if (const QStaticText* known = texts_.object(key)) return *known;
        auto* text = new QStaticText(keepUnits(key.first).replace(u'\n', QChar::LineSeparator));
        QTextOption wrapping;
        wrapping.setWrapMode(QTextOption::WrapAtWordBoundaryOrAnywhere);
        text->setTextOption(wrapping);
        text->setTextFormat(Qt::PlainText);
        text->setTextWidth(width);
        text->prepare({}, table_.font());
        texts_.insert(key, text);
        return *text;
    }

    int heightOf(int row) const
    {
        const QFontMetrics metrics = table_.fontMetrics();
        int text = metrics.height();
        for (const int column : columns_) {
            const int height = qRound(laidOut(table_.model()->index(row, column)).size().height());
            if (2 * height > 3 * metrics.height()) text = std::max(text, height);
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
    mutable QCache<Key, QStaticText> texts_{kTextsKept};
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
