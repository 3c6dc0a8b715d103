#include "ui/overview/tail_table.h"

#include "ui/theme/formatting.h"

#include <QObject>
#include <QRegularExpression>

#include <algorithm>
#include <sstream>

namespace foreshard::ui {
namespace {

QString readableCell(QString cell)
{
    static const QRegularExpression kLongFraction(QStringLiteral(R"(^-?\d+\.\d{6,}$)"));
    static const QRegularExpression kTime(
        QStringLiteral(R"(^(\d{4}-\d\d-\d\d)T([\d:.]+?)(\.000)?Z$)"));
    if (kLongFraction.match(cell).hasMatch()) return formatNumber(cell.toDouble());
    return cell.replace(kTime, QStringLiteral(R"(\1 \2)"));
}

}  // namespace

TailTable inputTable(const std::vector<TailRow>& rows, bool withPartitions)
{
    TailTable table{{QObject::tr("Record"), QObject::tr("Text")}, {}};
    for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
        const QString text = plainText(row->text);
        table.rows.push_back({formatOffset(row->offset),
                              row->rejected ? QObject::tr("\u25B3 rejected: %1").arg(text) : text});
        if (withPartitions)
            table.rows.back().prepend(QString::number(partitionOfShard(row->shard)));
    }
    if (withPartitions) table.headers.prepend(QObject::tr("Partition"));
    return table;
}

TailTable outputTable(const std::vector<TailRow>& rows)
{
    TailTable table{{QObject::tr("Key")}, {}};
    for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
        QStringList cells{plainText(row->key)};
        std::istringstream fields(row->text);
        for (std::string field; std::getline(fields, field, '\t');) {
            const std::size_t equals = field.find('=');
            if (equals == std::string::npos) continue;  // cut off within its name
            const QString name = plainText(field.substr(0, equals));
            if (table.headers.indexOf(name, 1) < 0) table.headers.append(name);
            cells.resize(table.headers.size());
            cells[table.headers.indexOf(name, 1)] =
                readableCell(plainText(field.substr(equals + 1)));
        }
        table.rows.push_back(cells);
    }
    for (QStringList& cells : table.rows)
        cells.resize(table.headers.size());
    // The rows of a SQL job have no key.
    if (table.headers.size() > 1 && std::ranges::all_of(rows, &Bytes::empty, &TailRow::key)) {
        table.headers.removeFirst();
        for (QStringList& cells : table.rows)
            cells.removeFirst();
    }
    return table;
}

}  // namespace foreshard::ui
