#pragma once
// Rows of plain texts that are made anew with every snapshot: of few things that change in place.
#include <QAbstractTableModel>
#include <QColor>
#include <QStringList>

#include <vector>

namespace foreshard::ui {

class TextRowsModel final : public QAbstractTableModel {
    Q_OBJECT
public:
    explicit TextRowsModel(QStringList headers, QObject* parent = nullptr)
        : QAbstractTableModel(parent), headers_(std::move(headers))
    {
    }

    // REQUIRES: each row has as many texts as there are headers.
    void setRows(std::vector<QStringList> rows);
    // Another table altogether.
    void setTable(QStringList headers, std::vector<QStringList> rows);
    // Both before the rows that they are for. Numbers stand at the right.
    void setNumberColumns(QList<int> columns) { numbers_ = std::move(columns); }
    void setRowInks(QList<QColor> inks) { inks_ = std::move(inks); }

    int rowCount(const QModelIndex& parent = {}) const override;
    int columnCount(const QModelIndex& parent = {}) const override;
    QVariant data(const QModelIndex& index, int role) const override;
    QVariant headerData(int section, Qt::Orientation orientation, int role) const override;

private:
    QVariant alignmentOf(int column) const;

    QList<int> numbers_;
    QList<QColor> inks_;
    QStringList headers_;
    std::vector<QStringList> rows_;
};

}  // namespace foreshard::ui
