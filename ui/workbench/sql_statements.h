#pragma once
// Finds and edits the statements of SQL that may be unfinished. It does not validate. Pure.
#include "ui/workbench/sql_tokens.h"

namespace foreshard::ui {

struct EditorStatement {
    enum class Kind : std::uint8_t {
        kTable,
        kView,
        kMaterializedView,
        kSelect,
        kInsert,  // and the words around a statement set
        kOther
    };
    Kind kind = Kind::kOther;
    QString name = {};  // as written: of the table or view, or after INSERT INTO
    QString time = {};  // after WATERMARK FOR
    qsizetype begin = 0;
    qsizetype end = 0;                  // after the semicolon, if there is one
    std::vector<SqlToken> tokens = {};  // without comments; they point into the text

    bool declares() const { return kind <= Kind::kMaterializedView && !name.isEmpty(); }
    bool isOutput() const { return kind >= Kind::kMaterializedView && kind <= Kind::kInsert; }
};

// What the editor holds for a new job.
inline QString newJobText() { return QStringLiteral("SET dialect = 'postgresql';\n\n"); }
// Also true without any statement.
bool hasOnlySettings(QStringView sql);

std::vector<EditorStatement> statementsOf(QStringView sql);
QString unquotedName(QString name);
// The tables and views that the text declares and does not write to.
std::vector<EditorStatement> readableStatements(QStringView sql);

// Everything outside the range becomes spaces, so that positions stay valid.
QString onlyRange(QString sql, qsizetype begin, qsizetype end);
// Likewise without the outputs, so that any SELECT can follow.
QString declarationsOf(const QString& sql);

// Adds a CREATE TABLE before the first query, or other statements at the end.
QString withStatements(QString sql, const QString& added, bool isTable);
// These return the text unchanged if it has no such table. A delay is never shortened.
QString withDelay(const QString& sql, const QString& table, std::int64_t delayMs);
QString withIdle(const QString& sql, const QString& table);

}  // namespace foreshard::ui
