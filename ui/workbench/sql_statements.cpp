#include "ui/workbench/sql_statements.h"

#include "ui/workbench/watermark_delay.h"

namespace foreshard::ui {
namespace {

using StatementKind = EditorStatement::Kind;

// Empty after the end. A name in backticks gets standard quotes.
QString wordAt(const EditorStatement& statement, std::size_t i)
{
    QString word = i < statement.tokens.size() ? statement.tokens[i].text.toString() : QString();
    if (word.startsWith(u'`')) word.replace(u'`', QLatin1Char('"'));
    return word;
}

bool isWordAt(const EditorStatement& statement, std::size_t i,
              std::initializer_list<QStringView> words)
{
    return std::ranges::count(words, QStringView(wordAt(statement, i).toLower())) > 0;
}

// The index after the two words, which is beyond the end if they are missing.
std::size_t afterWords(const EditorStatement& statement, QStringView first, QStringView second)
{
    std::size_t i = 0;
    while (i < statement.tokens.size()
           && !(isWordAt(statement, i, {first}) && isWordAt(statement, i + 1, {second})))
        ++i;
    return i + 2;
}

void classify(EditorStatement& one)
{
    if (isWordAt(one, 0, {u"select", u"with", u"values", u"table", u"("}))
        one.kind = StatementKind::kSelect;
    if (isWordAt(one, 0, {u"insert", u"execute", u"begin", u"end"})) {
        one.kind = StatementKind::kInsert;
        one.name = wordAt(one, afterWords(one, u"insert", u"into"));
    }
    if (!isWordAt(one, 0, {u"create"})) return;
    std::size_t i = 1;
    while (isWordAt(one, i, {u"or", u"replace", u"temporary", u"temp", u"materialized"}))
        ++i;
    if (!isWordAt(one, i, {u"table", u"view"})) return;
    one.kind = isWordAt(one, i, {u"table"})              ? StatementKind::kTable
               : isWordAt(one, i - 1, {u"materialized"}) ? StatementKind::kMaterializedView
                                                         : StatementKind::kView;
    i += isWordAt(one, i + 1, {u"if"}) ? 4U : 1U;
    one.name = wordAt(one, i);
    one.time = wordAt(one, afterWords(one, u"watermark", u"for"));
}

void blankRange(QString& sql, qsizetype begin, qsizetype end)
{
    for (qsizetype i = begin; i < end; ++i)
        if (sql.at(i) != u'\n') sql[i] = u' ';
}

bool isSameName(const QString& one, const QString& other)
{
    return unquotedName(one).compare(unquotedName(other), Qt::CaseInsensitive) == 0;
}

EditorStatement tableNamed(QStringView sql, const QString& name)
{
    for (const EditorStatement& one : statementsOf(sql))
        if (one.kind == StatementKind::kTable && isSameName(one.name, name)) return one;
    return {};
}

// The comma or parenthesis that ends the list item at `i`.
std::size_t endOfItem(const EditorStatement& statement, std::size_t i)
{
    for (int depth = 0; i < statement.tokens.size(); ++i) {
        if (depth == 0 && isWordAt(statement, i, {u",", u")"})) break;
        depth += isWordAt(statement, i, {u"("}) ? 1 : isWordAt(statement, i, {u")"}) ? -1 : 0;
    }
    return i;
}

// Of "... INTERVAL '5' SECOND" or "... INTERVAL '5 seconds'"; 0 for other forms.
double writtenDelayMs(const QString& expression)
{
    const QString span = expression.section(u'\'', 1).replace(u'\'', u' ').simplified().toUpper();
    for (const auto& [unitMs, unit] : kIntervalUnits)
        if (span.section(u' ', 1).startsWith(QLatin1String(unit)))
            return span.section(u' ', 0, 0).toDouble() * static_cast<double>(unitMs);
    return 0;
}

}  // namespace

std::vector<EditorStatement> statementsOf(QStringView sql)
{
    std::vector<EditorStatement> statements;
    bool open = false;
    for (const SqlToken& token : tokensOfSql(sql)) {
        if (token.kind == SqlToken::Kind::kComment || (!open && token.text == u";")) continue;
        const qsizetype at = token.text.data() - sql.data();
        if (!open) statements.push_back({.begin = at});
        statements.back().tokens.push_back(token);
        statements.back().end = at + token.text.size();
        open = token.text != u";";
    }
    std::ranges::for_each(statements, classify);
    return statements;
}

bool hasOnlySettings(QStringView sql)
{
    return std::ranges::all_of(
        statementsOf(sql), [](const EditorStatement& one) { return isWordAt(one, 0, {u"set"}); });
}

QString unquotedName(QString name) { return name.remove(QLatin1Char('"')); }

std::vector<EditorStatement> readableStatements(QStringView sql)
{
    const std::vector<EditorStatement> all = statementsOf(sql);
    std::vector<EditorStatement> readable;
    for (const EditorStatement& one : all) {
        const auto writesIt = [&one](const EditorStatement& other) {
            return other.kind == StatementKind::kInsert && isSameName(one.name, other.name);
        };
        if (one.declares() && std::ranges::none_of(all, writesIt)) readable.push_back(one);
    }
    return readable;
}

QString onlyRange(QString sql, qsizetype begin, qsizetype end)
{
    blankRange(sql, 0, begin);
    return sql.left(end);
}

QString declarationsOf(const QString& sql)
{
    QString kept = sql;
    for (const EditorStatement& one : statementsOf(sql)) {
        if (one.kind == StatementKind::kMaterializedView) {
            const QStringView word = one.tokens[afterWords(one, u"materialized", u"view") - 2].text;
            blankRange(kept, word.begin() - sql.begin(), word.end() - sql.begin());
        } else if (one.isOutput()) {
            blankRange(kept, one.begin, one.end);
        }
    }
    return kept;
}

QString withStatements(QString sql, const QString& added, bool isTable)
{
    qsizetype end = 0;  // of the statement before
    bool atEnd = true;
    for (const EditorStatement& one : statementsOf(sql)) {
        atEnd = !isTable || !(one.isOutput() || one.kind == StatementKind::kView);
        if (!atEnd) break;
        end = one.end;
    }
    if (end > 0 && sql.at(end - 1) != u';') sql.insert(end++, u';');
    if (atEnd) end = sql.size();
    QStringList parts{sql.left(end).trimmed(), added, sql.mid(end).trimmed()};
    parts.removeAll(QString());
    return parts.join(QStringLiteral("\n\n")) + u'\n';
}

QString withDelay(const QString& sql, const QString& table, std::int64_t delayMs)
{
    const EditorStatement found = tableNamed(sql, table);
    const std::size_t first = afterWords(found, u"watermark", u"for");
    const std::size_t last = endOfItem(found, first);
    if (last <= first) return sql;
    const qsizetype begin = found.tokens[first].text.begin() - sql.begin();
    const qsizetype end = found.tokens[last - 1].text.end() - sql.begin();
    if (writtenDelayMs(sql.mid(begin, end - begin)) >= static_cast<double>(delayMs)) return sql;
    return sql.left(begin)
           + QStringLiteral("%1 AS %1 - %2")
                 .arg(found.time, QString::fromStdString(intervalSql(delayMs)))
           + sql.mid(end);
}

QString withIdle(const QString& sql, const QString& table)
{
    const EditorStatement found = tableNamed(sql, table);
    std::size_t i = endOfItem(found, afterWords(found, u"with", u"("));
    while (isWordAt(found, i, {u","}))
        i = endOfItem(found, i + 1);
    if (i >= found.tokens.size()) return sql;
    return QString(sql).insert(found.tokens[i - 1].text.end() - sql.begin(), u", idle = '10s'");
}

}  // namespace foreshard::ui
