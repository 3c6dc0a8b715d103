#include "ui/widgets/handbook_pages.h"

#include <QDir>
#include <QFile>
#include <QObject>
#include <QRegularExpression>

namespace foreshard::ui {
namespace {

QString englishGuidePath() { return QStringLiteral("docs/operating/console.md"); }

// Empty if the page is not embedded. Screenshots are omitted.
QString readEmbeddedPage(const QString& path)
{
    QFile file(QStringLiteral(":/handbook/") + path);
    if (!file.open(QIODevice::ReadOnly)) return {};
    const QRegularExpression image(QStringLiteral("\n!\\[.*\\)\n"));
    return QString::fromUtf8(file.readAll()).remove(image);
}

std::vector<Chapter> readGuide()
{
    QString path = QStringLiteral("resources/handbook/%1.md")
                       .arg(QObject::tr("handbook", "name of the handbook's file"));
    if (readEmbeddedPage(path).isEmpty()) path = englishGuidePath();
    std::vector<Chapter> chapters = chaptersOf(readEmbeddedPage(path));
    for (Chapter& chapter : chapters)
        chapter.file = path;
    return chapters;
}

// Every translation of the guide has the same chapters, so the index holds for all of them.
std::size_t guideChapterWith(const QString& path, const QString& anchor)
{
    const std::vector<Chapter> chapters = chaptersOf(readEmbeddedPage(path));
    for (std::size_t i = 0; i < chapters.size(); ++i)
        for (const QString& line : chapters[i].markdown.split(u'\n'))
            if (line.startsWith(u'#') && headingAnchor(line.section(u' ', 1)) == anchor) return i;
    return 0;
}

}  // namespace

std::vector<Chapter> chaptersOf(const QString& markdown)
{
    std::vector<Chapter> chapters;
    bool inCode = false;
    for (const QString& line : markdown.split(u'\n')) {
        if (line.startsWith(u"```")) inCode = !inCode;
        if (!inCode && (line.startsWith(u"# ") || line.startsWith(u"## ")))
            chapters.push_back({line.section(u' ', 1), {}});
        if (!chapters.empty()) chapters.back().markdown += line + u'\n';
    }
    return chapters;
}

std::vector<Chapter> readHandbook()
{
    std::vector<Chapter> chapters = readGuide();
    const QRegularExpression link(QStringLiteral("\\]\\(([^)#]+)\\)"));
    for (const Chapter& group : chaptersOf(readEmbeddedPage(QStringLiteral("docs/README.md")))) {
        for (auto links = link.globalMatch(group.markdown); links.hasNext();) {
            const QString path = QStringLiteral("docs/") + links.next().captured(1);
            const QString page = readEmbeddedPage(path);
            if (page.isEmpty() || path == englishGuidePath()) continue;
            // The first line is "# Title".
            chapters.push_back({page.section(u'\n', 0, 0).mid(2), page, path, group.title});
        }
    }
    return chapters;
}

QString headingAnchor(const QString& heading)
{
    QString anchor;
    for (const QChar letter : heading) {
        if (letter == u' ' || letter == u'-') anchor += u'-';
        if (letter == u'_' || letter.isLetterOrNumber()) anchor += letter.toLower();
    }
    return anchor;
}

std::optional<std::size_t> linkedChapter(const std::vector<Chapter>& chapters, const Chapter& from,
                                         const QUrl& link)
{
    if (!link.isRelative() || chapters.empty()) return std::nullopt;
    const QString path = link.path().isEmpty()
                             ? from.file
                             : QDir::cleanPath(from.file + QStringLiteral("/../") + link.path());
    if (path == englishGuidePath() || path == chapters.front().file)
        return guideChapterWith(path, link.fragment());
    for (std::size_t i = 0; i < chapters.size(); ++i)
        if (chapters[i].file == path) return i;
    return std::nullopt;
}

}  // namespace foreshard::ui
