#include "ui/theme/translation.h"

#include <QCoreApplication>
#include <QFile>
#include <QLocale>
#include <QRegularExpression>
#include <QXmlStreamReader>

#include <algorithm>
#include <cstring>

// Q_INIT_RESOURCE must stand outside every namespace.
static void initTranslations() { Q_INIT_RESOURCE(foreshard); }

namespace foreshard::ui {
namespace {

QString keyOf(const QString& source, const QString& comment)
{
    return comment.isEmpty() ? source : source + QChar(4) + comment;
}

const QRegularExpression& place()
{
    static const QRegularExpression kPlace{QStringLiteral("%L?[1-9]")};
    return kPlace;
}

// "0.42 s" with the mark of the language.
QString withMark(QString part, const QString& mark)
{
    static const QRegularExpression kNumber{QStringLiteral("^(\\d+)\\.(\\d+)(?= |$)")};
    return mark.isEmpty()
               ? part
               : part.replace(kNumber, QStringLiteral("\\1") + mark + QStringLiteral("\\2"));
}

bool isNumber(const QString& part)
{
    return std::all_of(part.begin(), part.end(), [](QChar one) { return one.isDigit(); });
}

// What stands at the places between the pieces; nothing when the text is another one.
QStringList partsOf(const QString& said, const QStringList& pieces)
{
    if (!said.startsWith(pieces.front()) || !said.endsWith(pieces.back())) return {};
    QStringList parts;
    qsizetype from = pieces.front().size();
    for (qsizetype i = 1; i < pieces.size(); ++i) {
        const bool last = i + 1 == pieces.size();
        const qsizetype to =
            last ? said.size() - pieces[i].size() : said.indexOf(pieces[i], from + 1);
        if (to <= from) return {};
        parts.append(said.mid(from, to - from));
        from = to + pieces[i].size();
    }
    return parts;
}

}  // namespace

TextTranslator::TextTranslator(const QString& path, QObject* parent) : QTranslator(parent)
{
    QFile file(path);
    if (!file.open(QIODevice::ReadOnly)) return;
    QXmlStreamReader xml(&file);
    bool ofEngine = false;
    while (!xml.atEnd()) {
        if (xml.readNext() != QXmlStreamReader::StartElement) continue;
        if (xml.name() == QStringLiteral("name"))
            ofEngine = xml.readElementText() == QStringLiteral("engine");
        else if (xml.name() == QStringLiteral("message"))
            readMessage(xml, ofEngine);
    }
    // The closest one is tried first; but that of a whole indented line before those of its parts.
    const auto rank = [](const Pattern& one) {
        return std::pair(one.pieces.front().startsWith(u"  "), one.letters);
    };
    std::stable_sort(patterns_.begin(), patterns_.end(),
                     [&](const Pattern& a, const Pattern& b) { return rank(a) > rank(b); });
}

void TextTranslator::readMessage(QXmlStreamReader& xml, bool ofEngine)
{
    QString source;
    QString comment;
    QStringList forms{QString()};
    while (xml.readNextStartElement()) {
        if (xml.name() == QStringLiteral("source")) {
            source = xml.readElementText();
        } else if (xml.name() == QStringLiteral("comment")) {
            comment = xml.readElementText();
        } else if (xml.name() == QStringLiteral("translation")) {
            while (xml.readNext() != QXmlStreamReader::EndElement && !xml.atEnd()) {
                if (xml.isStartElement()) forms.append(xml.readElementText());
                if (xml.isCharacters()) forms.front() += xml.text();
            }
        } else {
            xml.skipCurrentElement();
        }
    }
    if (forms.size() > 1) forms.removeFirst();  // only space around the forms of a plural
    if (forms.front().isEmpty()) return;        // not translated yet
    texts_.insert(keyOf(source, comment), forms);
    if (!ofEngine || !source.contains(place())) return;
    Pattern pattern{source.split(place()), {}, forms.front()};
    pattern.letters = pattern.pieces.join(QString()).size();
    for (auto all = place().globalMatch(source); all.hasNext();)
        pattern.numbers.push_back(all.next().capturedView().contains(u'L'));
    patterns_.push_back(std::move(pattern));
}

QString TextTranslator::translate(const char* context, const char* source, const char* comment,
                                  int n) const
{
    const QString text = QString::fromUtf8(source);
    auto found = texts_.find(keyOf(text, QString::fromUtf8(comment)));
    if (found == texts_.end()) found = texts_.find(text);
    // As in English, one is one form and every other number the other.
    if (found != texts_.end()) return n == 1 ? found->front() : found->back();
    const bool said = context != nullptr && std::strcmp(context, "engine") == 0;
    return said ? translated(text) : QString();
}

// Parts of a sentence may be sentences of their own. They are shorter, so this ends.
QString TextTranslator::translated(const QString& said) const
{
    const QString mark = translate(nullptr, ".", "decimal mark");
    for (const Pattern& pattern : patterns_) {
        const QStringList parts = partsOf(said, pattern.pieces);
        bool fits = !parts.isEmpty();
        for (qsizetype i = 0; fits && i < parts.size(); ++i)
            fits = !pattern.numbers[static_cast<std::size_t>(i)] || isNumber(parts[i]);
        if (!fits) continue;
        QString text;
        qsizetype from = 0;
        for (auto all = place().globalMatch(pattern.text); all.hasNext();) {
            const auto at = all.next();
            const QString part = parts.value(at.capturedView().back().digitValue() - 1);
            const QString own = translate("engine", part.toUtf8().constData());
            text += pattern.text.mid(from, at.capturedStart() - from)
                    + (own.isNull() ? withMark(part, mark) : own);
            from = at.capturedEnd();
        }
        return text + pattern.text.mid(from);
    }
    return {};
}

QString languageFor(const QStringList& wanted)
{
    for (const QString& one : wanted) {
        for (const Language& language : kLanguages)
            if (one.left(2) == QLatin1String(language.code)) return QLatin1String(language.code);
    }
    return QLatin1String(kLanguages[0].code);
}

void speak(const QString& code)
{
    initTranslations();
    QLocale::setDefault(QLocale(code));
    if (code == QLatin1String(kLanguages[0].code)) return;  // the texts are written in it
    QCoreApplication* application = QCoreApplication::instance();
    QCoreApplication::installTranslator(new TextTranslator(
        QStringLiteral(":/translations/foreshard_%1.ts").arg(code), application));
}

}  // namespace foreshard::ui
