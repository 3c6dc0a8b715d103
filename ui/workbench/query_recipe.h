#pragma once
// The choices of the query form, and the SQL that they stand for. Pure.
#include "ui/workbench/sql_service.h"

namespace foreshard::ui {

enum class WindowKind : std::uint8_t {
    kNone,
    kTumbling,
    kSliding,
    kSession
};

struct QueryRecipe {
    QString view = {};
    TableColumns source = {};
    TableColumns joined = {};  // without a name: there is no join
    QString sourceKey = {};
    QString joinedKey = {};
    bool keepsUnmatched = false;
    // The two rows are at most this far apart, such as "5m". Empty: they are in the same window.
    QString within = {};
    QString filter = {};
    QString groups = {};  // separated by commas, as are the aggregates
    WindowKind window = WindowKind::kNone;
    QString size = {};
    QString slide = {};
    QString aggregates = {};
};

// The columns that the filter, the groups and the aggregates can use. A column of the joined table
// gets that table's name as a prefix if the source has one of the same name.
TableColumns columnsOfRecipe(const QueryRecipe& recipe);
// The likeliest keys of a join: order_id of `joined` for id of orders, or else a common column.
std::pair<QString, QString> guessJoinKeys(const TableColumns& source, const TableColumns& joined);
// kInvalid: the message is a translated sentence.
Result<QString> sqlOfRecipe(const QueryRecipe& recipe);

}  // namespace foreshard::ui
