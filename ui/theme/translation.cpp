#include "ui/theme/translation.h"

#include <QCoreApplication>
#include <QFile>
#include <QLocale>
#include <QXmlStreamReader>

// Q_INIT_RESOURCE must stand outside every namespace.
static void initTranslations() { Q_INIT_RESOURCE(foreshard); }

namespace foreshard::ui {
namespace {

QString keyOf(const QString& source, const QString& comment)
{
    return comment.isEmpty() ? source : source + QChar(4) + comment;
}

}  // namespace

TextTranslator::TextTranslator(const QString& path, QObject* parent) : QTranslator(parent)
{
    QFile file(path);
    if (!file.open(QIODevice::ReadOnly)) return;
    QXmlStreamReader xml(&file);
    while (!xml.atEnd())
        if (xml.readNext() == QXmlStreamReader::StartElement
            && xml.name() == QStringLiteral("message"))
            readMessage(xml);
}

void TextTranslator::readMessage(QXmlStreamReader& xml)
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
}

QString TextTranslator::translate(const char* /*context*/, const char* source,
                                  const char* comment, int n) const
{
    const QString text = QString::fromUtf8(source);
    auto found = texts_.find(keyOf(text, QString::fromUtf8(comment)));
    if (found == texts_.end()) found = texts_.find(text);
    // As in English, one is one form and every other number the other.
    if (found == texts_.end()) return {};
    return n == 1 ? found->front() : found->back();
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
