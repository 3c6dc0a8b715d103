#include "ui/workbench/query_recipe.h"

#include "ui/workbench/sql_statements.h"
#include "ui/workbench/watermark_delay.h"

#include <QObject>
#include <QRegularExpression>

namespace foreshard::ui {
namespace {

QString sqlWord(const std::string& name) { return QString::fromStdString(name); }
QString bareName(const std::string& name) { return unquotedName(sqlWord(name)).toLower(); }
Error recipeError(const QString& text) { return {Errc::kInvalid, text.toStdString()}; }

// "sum(unit price)" becomes "sum_unit_price".
QString aliasFor(const QString& text)
{
    static const QRegularExpression kOther(QStringLiteral("[^\\p{L}0-9]+"));
    const QString alias = text.toLower().split(kOther, Qt::SkipEmptyParts).join(u'_');
    return alias.isEmpty() || alias[0].isDigit() ? u'_' + alias : alias;
}

QString joinedName(const QueryRecipe& recipe, const std::string& column)
{
    const bool clashes = std::ranges::count(recipe.source.columns, bareName(column), bareName) > 0;
    return clashes ? aliasFor(sqlWord(recipe.joined.name + '_' + column)) : sqlWord(column);
}

QStringList itemsOfList(const QString& list)
{
    QStringList items;
    const QChar* begin = list.begin();
    int depth = 0;
    for (const SqlToken& token : tokensOfSql(list)) {
        depth += token.text == u"(" ? 1 : token.text == u")" ? -1 : 0;
        if (depth > 0 || token.text != u",") continue;
        items << QStringView(begin, token.text.begin()).trimmed().toString();
        begin = token.text.end();
    }
    items << QStringView(begin, list.end()).trimmed().toString();
    items.removeAll(QString());
    return items;
}

QString namedItem(const QString& item)
{
    return item.endsWith(u')') ? item + QStringLiteral(" AS ") + aliasFor(item) : item;
}

Result<QString> intervalOfSpan(QString span)
{
    const std::optional<std::int64_t> ms = parseSpanMs(span.remove(u' ').toStdString());
    if (ms.value_or(0) <= 0)
        return recipeError(QObject::tr("Write a duration like 30s, 5m, 1h or 1d."));
    return sqlWord(intervalSql(*ms));
}

Status requireWatermark(const TableColumns& table)
{
    if (!table.time.empty()) return {};
    return recipeError(
        QObject::tr("%1 has no event time. Give it a WATERMARK, or use no window or time limit.")
            .arg(sqlWord(table.name)));
}

Result<QString> windowedTable(const QueryRecipe& recipe, const TableColumns& table)
{
    if (recipe.window == WindowKind::kNone) return sqlWord(table.name);
    FS_TRY_STATUS(requireWatermark(table));
    FS_TRY(const QString size, intervalOfSpan(recipe.size));
    const QString rows = sqlWord(table.name + ", " + table.time);
    if (recipe.window == WindowKind::kTumbling)
        return QStringLiteral("tumble(%1, %2)").arg(rows, size);
    if (recipe.window == WindowKind::kSession)
        return QStringLiteral("session(%1, %2)").arg(rows, size);
    FS_TRY(const QString slide, intervalOfSpan(recipe.slide));
    return QStringLiteral("hop(%1, %2, %3)").arg(rows, slide, size);
}

bool joinsWindows(const QueryRecipe& recipe)
{
    return !recipe.joined.name.empty() && recipe.within.isEmpty()
           && recipe.window != WindowKind::kNone;
}

Result<QString> joinSelect(const QueryRecipe& recipe)
{
    QString left = sqlWord(recipe.source.name);
    QString right = sqlWord(recipe.joined.name);
    QString condition = QStringLiteral("a.%1 = b.%2").arg(recipe.sourceKey, recipe.joinedKey);
    if (joinsWindows(recipe)) {
        if (recipe.window == WindowKind::kSession)
            return recipeError(
                QObject::tr("Sessions cannot be joined. Enter a time limit for the join."));
        FS_TRY(left, windowedTable(recipe, recipe.source));
        FS_TRY(right, windowedTable(recipe, recipe.joined));
        condition += u"\n    AND a.window_start = b.window_start AND a.window_end = b.window_end";
    } else if (!recipe.within.isEmpty()) {
        FS_TRY_STATUS(requireWatermark(recipe.source));
        FS_TRY_STATUS(requireWatermark(recipe.joined));
        FS_TRY(const QString span, intervalOfSpan(recipe.within));
        condition += QStringLiteral("\n    AND b.%1 BETWEEN a.%2 - %3 AND a.%2 + %3")
                         .arg(sqlWord(recipe.joined.time), sqlWord(recipe.source.time), span);
    }
    QString columns = QStringLiteral("a.*");
    for (const std::string& column : recipe.joined.columns) {
        columns += sqlWord(", b." + column);
        if (const QString name = joinedName(recipe, column); name != sqlWord(column))
            columns += QStringLiteral(" AS ") + name;
    }
    return QStringLiteral("SELECT %1\nFROM %2 a\n%3 %4 b ON %5")
        .arg(columns, left, QLatin1String(recipe.keepsUnmatched ? "LEFT JOIN" : "JOIN"), right,
             condition);
}

}  // namespace

TableColumns columnsOfRecipe(const QueryRecipe& recipe)
{
    TableColumns all = recipe.source;
    for (const std::string& column : recipe.joined.columns)
        all.columns.push_back(joinedName(recipe, column).toStdString());
    for (const std::string& column : recipe.joined.numbers)
        all.numbers.push_back(joinedName(recipe, column).toStdString());
    return all;
}

std::pair<QString, QString> guessJoinKeys(const TableColumns& source, const TableColumns& joined)
{
    const auto refersTo = [](QString column, const TableColumns& table, const QString& key) {
        column.remove(u'_');
        return column.size() > key.size() && column.endsWith(key)
               && bareName(table.name).contains(column.chopped(key.size()));
    };
    std::pair<QString, QString> keys;
    int best = -1;
    for (const std::string& one : source.columns) {
        for (const std::string& other : joined.columns) {
            const QString a = bareName(one);
            const QString b = bareName(other);
            int score = a != b ? 0 : !a.endsWith(u"id") ? 1 : a == u"id" ? 3 : 4;
            if (refersTo(b, source, a) || refersTo(a, joined, b)) score = a.endsWith(u"id") ? 5 : 2;
            if (score <= best || one == source.time || other == joined.time) continue;
            best = score;
            keys = {sqlWord(one), sqlWord(other)};
        }
    }
    return keys;
}

Result<QString> sqlOfRecipe(const QueryRecipe& recipe)
{
    const QString head = QStringLiteral("CREATE MATERIALIZED VIEW %1 AS\n").arg(recipe.view);
    QStringList groups = itemsOfList(recipe.groups);
    const QStringList aggregates = itemsOfList(recipe.aggregates);
    const bool grouped = !groups.isEmpty() || !aggregates.isEmpty();
    const bool addsWindows = recipe.window != WindowKind::kNone && !joinsWindows(recipe);
    QString text;
    TableColumns input = recipe.source;
    if (!recipe.joined.name.empty()) {
        FS_TRY(const QString join, joinSelect(recipe));
        if (!grouped && !addsWindows && recipe.filter.isEmpty()) return QString(head + join + u';');
        input.name = aliasFor(recipe.view).toStdString() + "_pairs";
        text = QStringLiteral("CREATE VIEW %1 AS\n%2;\n\n").arg(sqlWord(input.name), join);
    }
    FS_TRY(const QString from, addsWindows ? windowedTable(recipe, input) : sqlWord(input.name));
    if (grouped && recipe.window != WindowKind::kNone)
        groups << QStringLiteral("window_start") << QStringLiteral("window_end");
    QStringList columns = grouped ? groups + aggregates : QStringList(QStringLiteral("*"));
    std::ranges::transform(columns, columns.begin(), namedItem);
    text += head + QStringLiteral("SELECT %1\nFROM %2").arg(columns.join(u", "), from);
    if (!recipe.filter.isEmpty()) text += QStringLiteral("\nWHERE ") + recipe.filter;
    if (!groups.isEmpty()) text += QStringLiteral("\nGROUP BY ") + groups.join(u", ");
    return QString(text + u';');
}

}  // namespace foreshard::ui
