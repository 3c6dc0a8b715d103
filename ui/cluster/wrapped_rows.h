#pragma once
// Table rows that grow to show their sentences in full.

#include <QList>
#include <QTableView>

namespace foreshard::ui {

// Only the rows in view are measured, so the table may be long.
void wrapRows(QTableView* table, const QList<int>& columns);

}  // namespace foreshard::ui
