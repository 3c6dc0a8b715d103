#pragma once
// What a page shows, as a file: a picture as it is seen, or the rows of its table.
#include "engine/common/base/result.h"

#include <QByteArray>
#include <QString>

class QAbstractItemModel;
class QTableView;
class QWidget;

namespace foreshard::ui {

// RFC 4180 with a header line; what the table shows, in its order.
QByteArray csvOf(const QAbstractItemModel& model);

// The table of a page: the one that is seen, else the one it can be shown as. Null: it has none.
const QTableView* tableOf(const QWidget& page);

// `path` ends on .png, .svg or .csv; a former file stays whole when it fails. kInvalid: another
// ending, or a page without a table as .csv.
Status savePage(QWidget& page, const QString& path);

}  // namespace foreshard::ui
