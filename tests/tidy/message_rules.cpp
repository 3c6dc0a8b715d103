#include "tests/tidy/rules.h"

#include <QRegularExpression>

namespace foreshard::tidy {
namespace {

// A pattern for `.message` and for the variables that the code initialises with it.
QString messageExpressions(const QString& code)
{
    static const QRegularExpression kAlias(
        QStringLiteral(R"([\w&] (\w+) =\s[\w.()>-]+[.>]message;)"));
    QString pattern = QStringLiteral(R"((?:[.>]message)");
    for (const QRegularExpressionMatch& alias : kAlias.globalMatch(code))
        pattern += QStringLiteral(R"(|\b)") + alias.captured(1);
    return pattern + u')';
}

}  // namespace

void checkMessageMatching(const Files& files, Found& found)
{
    const QString search =
        QStringLiteral(R"(\)?\s*(?:[=!]=|\.(?:r?find\w*|starts_with|ends_with|contains|compare|)"
                       R"(startsWith|endsWith|indexOf)\()\s*(?:Q\w+\(|u)?(["']|k[A-Z]))");
    for (const SourceFile& file : files) {
        if (!isCpp(file.path) || startsWith(file.path, "tests/")) continue;
        QString code;
        QString written;
        for (std::size_t i = 0; i < file.lines.size(); ++i) {
            code += QString::fromLatin1(file.code[i].c_str()) + u'\n';
            written += QString::fromLatin1(file.lines[i].c_str()) + u'\n';
        }
        if (!code.contains(u"message")) continue;
        const QRegularExpression matching(messageExpressions(code) + search);
        for (const QRegularExpressionMatch& match : matching.globalMatch(written)) {
            const qsizetype at = match.capturedStart();
            const QString start = written.mid(match.capturedStart(1), 3);
            const bool isFlagOrLineEnd = start == u"\"--" || start == u"'\\n";
            if (code.at(at) != written.at(at) || isFlagOrLineEnd) continue;
            found.push_back(
                {file.path, static_cast<std::size_t>(code.left(at).count(u'\n') + 1),
                 "do not match the text of a message: use the error's reason, position or advice"});
        }
    }
}

}  // namespace foreshard::tidy
