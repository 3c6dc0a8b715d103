#pragma once
// The look all tables of the timeline, charts, log and event pages share: plain rows, no grid,
// cells in line with their headers, nothing to edit.
#include "engine/common/base/time.h"

#include <QHeaderView>
#include <QString>
#include <QTableView>

#include <functional>

namespace foreshard::ui {

QTableView* makePlainTable(QAbstractItemModel* model, const QString& accessibleName,
                           QWidget* parent);

// Each column as wide as its first rows need, within reason.
void fitColumns(QTableView& table);
// It takes no more height than its present rows need.
void endBehindLastRow(QTableView& table);

// Of rows with the newest first: hides those after `until`; 0: none.
void hideRowsAfter(QTableView& table, WallMillis until,
                   const std::function<WallMillis(int row)>& timeOf);

}  // namespace foreshard::ui
