#pragma once
// Lets a column of sentences wrap instead of being cut.
#include <QList>

class QTableView;

namespace foreshard::ui {

// Only the visible rows are measured, so the cost does not depend on the length of the table.
void wrapColumns(QTableView& table, const QList<int>& columns);

}  // namespace foreshard::ui
