#pragma once
// Splits SQL that may be unfinished into tokens, for the editor. Pure.
#include <QDir>
#include <QString>

#include <vector>

namespace foreshard::ui {

struct SqlToken {
    enum class Kind : std::uint8_t {
        kSymbol,
        kWord,
        kNumber,
        kText,
        kQuotedName,
        kComment
    };
    Kind kind = Kind::kSymbol;
    QStringView text;
    bool unclosed = false;  // a quote or block comment that continues after the end
};

// `inside`: the kind of the unclosed token that `sql` continues, or kSymbol.
std::vector<SqlToken> tokensOfSql(QStringView sql, SqlToken::Kind inside = SqlToken::Kind::kSymbol);

// Resolves the paths in table options, so that a job does not depend on where it is started.
QString withAbsolutePaths(const QString& sql, const QDir& folder);

}  // namespace foreshard::ui
