#include "ui/start/job_examples.h"

#include <QRegularExpression>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr std::size_t kFieldsMax = 40;
constexpr qsizetype kValueMax = 40;

bool isNumber(const std::string& text)
{
    bool ok = false;
    static_cast<void>(QString::fromStdString(text).toDouble(&ok));
    return ok;
}

QString enclosed(QString text, QChar quote)
{
    return quote + text.replace(quote, QString(2, quote)) + quote;
}

FieldExamples examplesOf(const QString& field, const QString& value, bool number)
{
    static const QRegularExpression kOdd(QStringLiteral("^\\d|[^A-Za-z0-9_]"));
    const QString name = field.contains(kOdd) ? enclosed(field, u'"') : field;
    const QString stem = QString(field).replace(kOdd, QStringLiteral("_"));
    const QString literal = number ? value : enclosed(value.left(kValueMax), u'\'');
    FieldExamples examples{field};
    for (const char* sign : {"=", "<>", ">=", "<"})
        examples.conditions << QStringLiteral("%1 %2 %3").arg(name, QLatin1String(sign), literal);
    examples.conditions << QStringLiteral("%1 IS NOT NULL").arg(name);
    if (number) {
        examples.lets << QStringLiteral("%1_k=%2 / 1000.0").arg(stem, name)
                      << QStringLiteral("%1_class=CASE WHEN %2 >= %3 THEN 'high' ELSE 'low' END")
                             .arg(stem, name, literal);
        for (const char* function : {"sum", "avg", "min", "max", "stddev"})
            examples.aggregates << QStringLiteral("%1(%2)").arg(QLatin1String(function), name);
        examples.aggregates << QStringLiteral("quantile(%1,0.99)").arg(name);
    } else {
        examples.conditions
            << QStringLiteral("%1 LIKE %2").arg(name, enclosed(value.left(4) + u'%', u'\''));
        examples.lets << QStringLiteral("%1_lower=lower(%2)").arg(stem, name)
                      << QStringLiteral("%1_start=substr(%2, 1, 4)").arg(stem, name)
                      << QStringLiteral("%1_length=length(%2)").arg(stem, name);
    }
    for (const char* function : {"distinct", "first", "last"})
        examples.aggregates << QStringLiteral("%1(%2)").arg(QLatin1String(function), name);
    return examples;
}

}  // namespace

std::size_t likelyKey(const StreamPreview& preview)
{
    std::size_t best = 0;
    std::size_t most = 1;
    for (std::size_t field = 0; field < preview.fields.size(); ++field) {
        if (preview.fields[field] == preview.timeField || preview.fields[field] == "_timestamp")
            continue;
        std::vector<std::string> texts;
        for (const auto& row : preview.rows)
            texts.push_back(row[field]);
        std::sort(texts.begin(), texts.end());
        const auto different =
            static_cast<std::size_t>(std::unique(texts.begin(), texts.end()) - texts.begin());
        if (different <= most || different == preview.rows.size()) continue;
        most = different;
        best = field;
    }
    return best;
}

std::vector<FieldExamples> examplesOf(const StreamPreview& preview)
{
    std::vector<FieldExamples> all;
    if (preview.rows.empty()) return all;
    for (std::size_t i = 0; i < std::min(preview.fields.size(), kFieldsMax); ++i) {
        const auto found = std::find_if(preview.rows.begin(), preview.rows.end(),
                                        [i](const auto& row) { return isNumber(row[i]); });
        const bool number = found != preview.rows.end();
        const auto& row = number ? *found : preview.rows.front();
        all.push_back(examplesOf(QString::fromStdString(preview.fields[i]),
                                 QString::fromStdString(row[i]), number));
    }
    return all;
}

}  // namespace foreshard::ui
