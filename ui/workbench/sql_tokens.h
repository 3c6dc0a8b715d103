#pragma once
// Splits SQL that may be unfinished into tokens, for the editor. Pure.
#include "engine/common/model/job/sql_lexer.h"

#include <QDir>
#include <QString>

#include <vector>

namespace foreshard::ui {

struct SqlToken {
    using Kind = SqlLexeme::Kind;
    Kind kind = Kind::kSymbol;
    QStringView text;
};

// Spaces are omitted.
std::vector<SqlToken> tokensOfSql(QStringView sql);

// The delimiters that an unclosed quote or comment leaves open; empty for any other token.
QString openDelimitersOf(const SqlToken& token);

// Resolves the paths in table options, so that a job does not depend on where it is started.
QString withAbsolutePaths(const QString& sql, const QDir& folder);

}  // namespace foreshard::ui
