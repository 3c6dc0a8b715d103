#include "tests/ui/views/source_texts.h"

#include <QDir>
#include <QDirIterator>
#include <QFile>
#include <QRegularExpression>

#include <functional>

namespace foreshard::ui {
namespace {

struct Token {
    QString text;
    int line = 0;
    bool literal = false;
};

QString unescaped(const QString& written)
{
    static const QRegularExpression kEscape{QStringLiteral("\\\\(?:u([0-9A-Fa-f]{4})|(.))")};
    QString text;
    qsizetype from = 0;
    for (auto all = kEscape.globalMatch(written); all.hasNext();) {
        const auto escape = all.next();
        text += written.mid(from, escape.capturedStart() - from);
        if (!escape.captured(1).isEmpty())
            text += QChar(escape.captured(1).toUShort(nullptr, 16));
        else
            text += escape.captured(2) == QStringLiteral("n") ? QStringLiteral("\n")
                                                              : escape.captured(2);
        from = escape.capturedEnd();
    }
    return text + written.mid(from);
}

// Without comments; literals beside each other are one.
std::vector<Token> tokensOf(const QString& source)
{
    static const QRegularExpression kToken{
        QStringLiteral("//[^\\n]*|/\\*.*?\\*/|R\"(\\w*)\\((.*?)\\)\\1\"|\"((?:\\\\.|[^\"\\\\])*)\""
                       "|'(?:\\\\[^']+|\\\\'|[^'])'|\\d(?:'?\\w)*|\\w+|\\S"),
        QRegularExpression::DotMatchesEverythingOption};
    std::vector<Token> tokens;
    int line = 1;
    qsizetype counted = 0;
    for (auto all = kToken.globalMatch(source); all.hasNext();) {
        const auto match = all.next();
        const QStringView word = match.capturedView();
        line += static_cast<int>(
            QStringView(source).mid(counted, match.capturedStart() - counted).count(u'\n'));
        counted = match.capturedStart();
        if (word.startsWith(QStringLiteral("//")) || word.startsWith(QStringLiteral("/*")))
            continue;
        const bool raw = match.hasCaptured(2);
        const bool literal = raw || match.hasCaptured(3);
        const QString text = raw       ? match.captured(2)
                             : literal ? unescaped(match.captured(3))
                                       : word.toString();
        if (literal && !tokens.empty() && tokens.back().literal)
            tokens.back().text += text;
        else
            tokens.push_back({text, line, literal});
    }
    return tokens;
}

void forEachFile(const QStringList& folders,
                 const std::function<void(const QString& path, const std::vector<Token>&)>& act)
{
    const QDir root(QStringLiteral(FORESHARD_SOURCE_DIR));
    for (const QString& folder : folders) {
        QDirIterator files(root.filePath(folder), {QStringLiteral("*.h"), QStringLiteral("*.cpp")},
                           QDir::Files, QDirIterator::Subdirectories);
        while (files.hasNext()) {
            QFile file(files.next());
            if (file.open(QIODevice::ReadOnly))
                act(root.relativeFilePath(file.fileName()),
                    tokensOf(QString::fromUtf8(file.readAll())));
        }
    }
}

// `at` is behind the opening parenthesis. A choice between two literals has two texts.
void addTexts(const QString& path, const std::vector<Token>& tokens, std::size_t at,
              std::vector<SourceText>& texts)
{
    const std::size_t first = texts.size();
    int depth = 1;
    bool second = false;  // argument
    for (; at < tokens.size() && depth > 0; ++at) {
        const Token& token = tokens[at];
        const auto is = [&token](const char* signs) {
            return !token.literal && QLatin1String(signs).contains(token.text);
        };
        if (is("([{")) ++depth;
        if (is(")]}")) --depth;
        if (is(",") && depth == 1) second = true;
        if (!token.literal) continue;
        if (!second) texts.push_back({path + u':' + QString::number(token.line), token.text, {}});
        for (std::size_t i = first; second && i < texts.size(); ++i)
            texts[i].comment = token.text;
    }
}

}  // namespace

std::vector<SourceText> textsInTr(const QStringList& folders)
{
    std::vector<SourceText> texts;
    forEachFile(folders, [&texts](const QString& path, const std::vector<Token>& tokens) {
        for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
            const bool shown = !tokens[i].literal
                               && (tokens[i].text == QStringLiteral("tr")
                                   || tokens[i].text == QStringLiteral("translatable")
                                   || tokens[i].text == QStringLiteral("QT_TR_NOOP"));
            if (shown && tokens[i + 1].text == QStringLiteral("("))
                addTexts(path, tokens, i + 2, texts);
        }
    });
    return texts;
}

QStringList literalsOf(const QStringList& folders)
{
    QStringList literals;
    forEachFile(folders, [&literals](const QString&, const std::vector<Token>& tokens) {
        for (const Token& token : tokens)
            if (token.literal) literals.append(token.text);
    });
    return literals;
}

}  // namespace foreshard::ui
