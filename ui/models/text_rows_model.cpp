#include "ui/models/text_rows_model.h"

#include "ui/models/event_feed_model.h"

#include <QBrush>

#include <utility>

namespace foreshard::ui {

void TextRowsModel::setRows(std::vector<QStringList> rows)
{
    if (rows == rows_) return;
    if (rows.size() != rows_.size()) {
        beginResetModel();
        rows_ = std::move(rows);
        endResetModel();
        return;
    }
    rows_ = std::move(rows);
    Q_EMIT dataChanged(index(0, 0), index(rowCount() - 1, columnCount() - 1));
}

void TextRowsModel::setTable(QStringList headers, std::vector<QStringList> rows)
{
    beginResetModel();
    headers_ = std::move(headers);
    rows_ = std::move(rows);
    endResetModel();
}

int TextRowsModel::rowCount(const QModelIndex& parent) const
{
    return parent.isValid() ? 0 : static_cast<int>(rows_.size());
}

int TextRowsModel::columnCount(const QModelIndex& parent) const
{
    return parent.isValid() ? 0 : static_cast<int>(headers_.size());
}

QVariant TextRowsModel::alignmentOf(int column) const
{
    return static_cast<int>((numbers_.contains(column) ? Qt::AlignRight : Qt::AlignLeft)
                            | Qt::AlignVCenter);
}

QVariant TextRowsModel::data(const QModelIndex& index, int role) const
{
    if (!index.isValid()) return {};
    if (role == Qt::TextAlignmentRole) return alignmentOf(index.column());
    if (role == Qt::ForegroundRole && index.row() < inks_.size()) return QBrush(inks_[index.row()]);
    if (role != Qt::DisplayRole && role != Qt::ToolTipRole) return {};
    const QString& text = rows_[static_cast<std::size_t>(index.row())][index.column()];
    return role == Qt::ToolTipRole ? tipCell(text) : text;
}

QVariant TextRowsModel::headerData(int section, Qt::Orientation orientation, int role) const
{
    if (orientation != Qt::Horizontal || section < 0 || section >= headers_.size()) return {};
    if (role == Qt::TextAlignmentRole) return alignmentOf(section);
    return role == Qt::DisplayRole ? headers_[section] : QVariant();
}

}  // namespace foreshard::ui
