#include "ui/views/result_texts.h"

#include "ui/theme/formatting.h"

#include <QObject>

namespace foreshard::ui {
namespace {

// "2015-05-17T10:05:00.000Z" as the console writes times.
QString timeText(QString iso)
{
    iso.chop(iso.endsWith(QStringLiteral(".000Z")) ? 5 : 1);
    return iso.replace(u'T', u' ');
}

// Four decimals, or four significant digits below 1. Whole numbers keep every digit.
QString roundedText(const QString& exact)
{
    bool isNumber = false;
    const double value = exact.toDouble(&isNumber);
    if (!isNumber || !exact.contains(u'.')) return exact;
    if (exact.section(u'.', 1).size() <= 4) return exact;  // a DECIMAL keeps its zeros
    if (qAbs(value) < 1 || qAbs(value) >= 1e15) return QString::number(value, 'g', 4);
    return QString::number(QString::number(value, 'f', 4).toDouble(), 'g', 15);
}

}  // namespace

ResultTexts textsOf(const ResultRows& results)
{
    ResultTexts texts;
    texts.rows.resize(results.rows.size());
    for (std::size_t column = 0; column < results.headers.size(); ++column) {
        const bool time = results.kinds[column] == ColumnKind::kTime;
        const QString name = plainText(results.headers[column], 80);
        texts.headers << (time ? QStringLiteral("%1 (UTC)").arg(name) : name);
        const bool number = results.kinds[column] == ColumnKind::kNumber;
        if (number) texts.numbers << static_cast<int>(column);
        for (std::size_t row = 0; row < results.rows.size(); ++row) {
            const QString text = plainText(results.rows[row][column]);
            texts.rows[row] << (time ? timeText(text) : number ? roundedText(text) : text);
        }
    }
    return texts;
}

QString operatorTitle(const OperatorSnapshot& one)
{
    return plainText(one.text.starts_with(one.name) ? one.text : one.name + ": " + one.text, 64);
}

}  // namespace foreshard::ui
