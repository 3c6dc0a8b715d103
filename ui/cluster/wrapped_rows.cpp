#include "ui/cluster/wrapped_rows.h"

#include "ui/theme/tokens.h"
#include "ui/theme/unit_wrap.h"

#include <QHeaderView>
#include <QScrollBar>
#include <QStyledItemDelegate>
#include <QTimer>

#include <algorithm>

namespace foreshard::ui {
namespace {

class UnitKeepingDelegate final : public QStyledItemDelegate {
public:
    using QStyledItemDelegate::QStyledItemDelegate;

    QString displayText(const QVariant& value, const QLocale& locale) const override
    {
        return keepUnits(QStyledItemDelegate::displayText(value, locale));
    }
};

void fitRowsInView(QTableView& table, const QList<int>& columns)
{
    constexpr int kRowsOnAScreen = 80;
    constexpr int kCellPadding = 4 * space::kInCard;
    const QFontMetrics metrics = table.fontMetrics();
    const int first = std::max(0, table.rowAt(0));
    const int end = std::min(table.model()->rowCount(), first + kRowsOnAScreen);
    for (int row = first; row < end; ++row) {
        int height = space::kRowHeight;
        for (const int column : columns) {
            const QRect room(0, 0, table.columnWidth(column) - kCellPadding, 0);
            const QString text = keepUnits(table.model()->index(row, column).data().toString());
            height = std::max(height, metrics.boundingRect(room, Qt::TextWordWrap, text).height()
                                          + space::kInCard);
        }
        table.setRowHeight(row, height);
    }
}

}  // namespace

void wrapRows(QTableView* table, const QList<int>& columns)
{
    table->setItemDelegate(new UnitKeepingDelegate(table));
    table->setWordWrap(true);
    table->setVerticalScrollMode(QAbstractItemView::ScrollPerPixel);
    auto* soon = new QTimer(table);
    soon->setSingleShot(true);
    QObject::connect(soon, &QTimer::timeout, table,
                     [table, columns] { fitRowsInView(*table, columns); });
    const auto schedule = [soon] { soon->start(0); };
    QObject::connect(table->model(), &QAbstractItemModel::rowsInserted, soon, schedule);
    QObject::connect(table->model(), &QAbstractItemModel::modelReset, soon, schedule);
    QObject::connect(table->model(), &QAbstractItemModel::dataChanged, soon, schedule);
    QObject::connect(table->horizontalHeader(), &QHeaderView::sectionResized, soon, schedule);
    QObject::connect(table->verticalScrollBar(), &QScrollBar::valueChanged, soon, schedule);
}

}  // namespace foreshard::ui
