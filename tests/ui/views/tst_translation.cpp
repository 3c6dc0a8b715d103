// The console in German: each text has a translation that fits, and none is there in vain.
#include "engine/common/model/drill.h"
#include "tests/support/console_bench.h"
#include "tests/ui/views/source_texts.h"
#include "ui/theme/formatting.h"
#include "ui/theme/translation.h"
#include "ui/views/save_page.h"
#include "ui/widgets/handbook.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/model/status/code_meanings.h"
#include "ui/theme/coded_texts.h"
#include "ui/window/main_window.h"

#include <QDialogButtonBox>
#include <QMenuBar>
#include <QPushButton>
#include <QRegularExpression>
#include <QSet>
#include <QStandardItemModel>
#include <QXmlStreamReader>
#include <QtTest>

#include <algorithm>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

const QString kFile = QStringLiteral("resources/translations/foreshard_de.ts");
const QStringList kTranslatedFolders{QStringLiteral("ui"), QStringLiteral("app/console"),
                                     QStringLiteral("engine/common/model/connectors")};
QString fullPath(const QString& file) { return QStringLiteral(FORESHARD_SOURCE_DIR "/") + file; }

struct Entry {
    QString context;
    QString source;
    QString comment;
    QString translation;
    qint64 line = 0;
};

std::vector<Entry> entries()
{
    QFile file(fullPath(kFile));
    if (!file.open(QIODevice::ReadOnly)) return {};
    QXmlStreamReader xml(&file);
    std::vector<Entry> all;
    QString context;
    while (!xml.atEnd()) {
        if (xml.readNext() != QXmlStreamReader::StartElement) continue;
        const QString name = xml.name().toString();
        if (name == QStringLiteral("name")) context = xml.readElementText();
        if (name == QStringLiteral("message"))
            all.push_back({context, {}, {}, {}, xml.lineNumber()});
        if (name == QStringLiteral("source")) all.back().source = xml.readElementText();
        if (name == QStringLiteral("comment")) all.back().comment = xml.readElementText();
        if (name == QStringLiteral("translation"))
            all.back().translation =
                xml.readElementText(QXmlStreamReader::IncludeChildElements).trimmed();
    }
    return all;
}

QSet<QString> placesOf(const QString& text)
{
    static const QRegularExpression kPlace{QStringLiteral("%L?[1-9n]")};
    QSet<QString> places;
    for (auto all = kPlace.globalMatch(text); all.hasNext();)
        places.insert(all.next().captured());
    return places;
}

// "%1 (%2)" is the same in every language.
bool hasWords(QString text)
{
    text.remove(QRegularExpression(QStringLiteral("%L?[1-9n]")));
    return std::any_of(text.begin(), text.end(), [](QChar one) { return one.isLetter(); });
}

// With what is to be pasted.
QString line(const SourceText& text, const QString& context = QStringLiteral("console"))
{
    const QString comment = text.comment.isEmpty()
                                ? QString()
                                : QStringLiteral("<comment>%1</comment>").arg(text.comment);
    return QStringLiteral(
               "%1: not in German: add to %2, context %3:\n    <message><source>%4</source>%5"
               "<translation></translation></message>")
        .arg(text.place, kFile, context,
             text.text.toHtmlEscaped().replace(u'\n', QStringLiteral("&#xa;")), comment);
}

// What the engine puts its sentences together from.
QSet<QString> fragments()
{
    static const QRegularExpression kBetween{
        QStringLiteral("%[-+#0-9.]*(?:ll|l|z)?[a-zA-Z]|\\n|: ")};
    QSet<QString> all{QStringLiteral(": ")};
    for (QString literal :
         literalsOf({QStringLiteral("engine"), QStringLiteral("app"), QStringLiteral("ui")})) {
        literal.replace(QStringLiteral("%%"), QStringLiteral("\uE000"));  // a printed per cent sign
        for (QString part : literal.split(kBetween))
            all.insert(part.replace(QChar(0xE000), u'%'));
    }
    return all;
}

// Of whole ones, one after the other.
bool isMadeOf(const QString& piece, const QSet<QString>& fragments)
{
    const auto size = static_cast<std::size_t>(piece.size());
    std::vector<bool> reached(size + 1);
    reached[0] = true;
    for (std::size_t from = 0; from < size; ++from) {
        for (std::size_t to = from + 1; reached[from] && to <= size; ++to) {
            const QString part =
                piece.mid(static_cast<qsizetype>(from), static_cast<qsizetype>(to - from));
            if (fragments.contains(part)) reached[to] = true;
        }
    }
    return reached[size];
}

template <Named Enum>
void addWords(QStringList& words)
{
    for (const char* word : kNames<Enum>)
        words.append(QString::fromUtf8(word));
}

// Each on its own: a message of QVERIFY2 is cut short.
bool sayNone(const QStringList& faults)
{
    for (const QString& fault : faults)
        qWarning().noquote() << fault;
    return faults.isEmpty();
}

}  // namespace

class TranslationTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase() { speak(QStringLiteral("de")); }
    void text_withoutATranslation_isNamed();
    void translation_thatNothingUses_isNamed();
    void translation_hasThePlacesOfItsText();
    void text_translatedTwice_isTranslatedAlike();
    void wordOfTheEngine_isTranslated();
    void error_isTranslatedByItsCode_withItsValuesAndAdvice();
    void error_ofAnotherVersion_keepsItsMessage();
    void eventAndFinding_beginWithTheMeaningOfTheirCode();
    void number_hasAComma_butAPointInFiles();
    void menus_haveAKeyOfTheirOwn();
    void dialogOfQt_isGerman();
    void handbook_hasTheChaptersOfTheEnglishOne();
    void language_isTheFirstKnownOne();
};

void TranslationTest::text_withoutATranslation_isNamed()
{
    const TextTranslator german(fullPath(kFile));
    QStringList missing;
    for (const SourceText& text : textsInTr(kTranslatedFolders)) {
        const bool known = !german
                                .translate(nullptr, text.text.toUtf8().constData(),
                                           text.comment.toUtf8().constData())
                                .isNull();
        if (!known && hasWords(text.text)) missing.append(line(text));
    }
    QVERIFY2(sayNone(missing), "texts without a translation: the lines above go into the file");
}

void TranslationTest::translation_thatNothingUses_isNamed()
{
    QSet<std::pair<QString, QString>> shown;
    for (const SourceText& text : textsInTr(kTranslatedFolders))
        shown.insert({text.text, text.comment});
    // Qt's own texts are in no source of ours.
    const QSet<QString> said = fragments();
    QStringList unused;
    for (const Entry& entry : entries()) {
        bool used = shown.contains({entry.source, entry.comment});
        if (entry.context == QStringLiteral("engine")) used = isMadeOf(entry.source, said);
        if (!used && entry.context != QStringLiteral("Qt"))
            unused.append(QStringLiteral("%1:%2: no source says this any more, remove it: %3")
                              .arg(kFile)
                              .arg(entry.line)
                              .arg(entry.source));
    }
    QVERIFY2(sayNone(unused), "translations without a text: named above");
}

void TranslationTest::translation_hasThePlacesOfItsText()
{
    QStringList wrong;
    for (const Entry& entry : entries()) {
        const bool menu = entry.source.contains(u'&') == entry.translation.contains(u'&');
        if (placesOf(entry.source) == placesOf(entry.translation) && menu) continue;
        wrong.append(QStringLiteral("%1:%2: other places (%1) or no & for the key: %3")
                         .arg(kFile)
                         .arg(entry.line)
                         .arg(entry.translation));
    }
    QVERIFY2(sayNone(wrong), "translations that do not fit their texts: named above");
}

void TranslationTest::text_translatedTwice_isTranslatedAlike()
{
    QHash<std::pair<QString, QString>, QString> known;
    for (const Entry& entry : entries()) {
        const std::pair key{entry.source, entry.comment};
        QVERIFY2(known.value(key, entry.translation) == entry.translation,
                 qPrintable(entry.source));
        known.insert(key, entry.translation);
    }
}

void TranslationTest::wordOfTheEngine_isTranslated()
{
    QStringList words;
    addWords<CheckpointReason>(words);
    addWords<DrillKind>(words);
    addWords<EventKind>(words);
    addWords<EventSeverity>(words);
    addWords<LoadClass>(words);
    addWords<MovePhase>(words);
    addWords<NodeState>(words);
    addWords<RestoreCause>(words);
    addWords<ShardState>(words);
    addWords<StandbyWish>(words);
    for (int reason = 1; reason < kRejectReasonCount; ++reason)
        words.append(QString::fromUtf8(rejectReasonText(static_cast<RejectReason>(reason))));
    for (const auto& meanings : {eventMeanings(), findingMeanings()})
        for (const CodeMeaning& one : meanings)
            words.append(QString::fromUtf8(one.meaning));
    for (const ErrorDefinition& one : errorDefinitions())
        for (const char* part : {one.text, one.advice})
            if (one.kind && *part != '\0') words.append(QString::fromUtf8(part));
    const TextTranslator german(fullPath(kFile));
    QStringList missing;
    for (const QString& word : words)
        if (german.translate(nullptr, word.toUtf8().constData()).isNull())
            missing.append(
                line({QStringLiteral("engine/common/model"), word, {}}, QStringLiteral("engine")));
    QVERIFY2(sayNone(missing), "words of the engine without a translation: named above");
}

void TranslationTest::error_isTranslatedByItsCode_withItsValuesAndAdvice()
{
    const Error error = errorOf(ErrorReason::kNodeOutOfRange, {7, 3}).during("plan 2");
    QCOMPARE(errorText(error), QStringLiteral("plan 2: Knoten 7 gibt es nicht: W\u00E4hlen Sie 0 "
                                              "bis 3 [node-out-of-range]"));
    QCOMPARE(errorDetails(error),
             QStringLiteral("code: node-out-of-range\nnode: 7\nlast: 3\nadvice: use 0 to 3\n"));
    QCOMPARE(errorText(errorOf(ErrorReason::kNoSuchShard, {5})),
             QStringLiteral("Shard 5 gibt es nicht [no-such-shard]"));
}

void TranslationTest::error_ofAnotherVersion_keepsItsMessage()
{
    Error error = errorOf(ErrorReason::kNodeOutOfRange, {7, 3});
    const QString english = QString::fromStdString(error.message);
    error.values.pop_back();
    QCOMPARE(errorText(error), english + QStringLiteral(" [node-out-of-range]"));
    for (const auto reason : {ErrorReason::kUnspecified, static_cast<ErrorReason>(127)}) {
        error.reason = reason;
        QCOMPARE(errorText(error), english);
    }
}

void TranslationTest::eventAndFinding_beginWithTheMeaningOfTheirCode()
{
    QCOMPARE(eventText({.text = "node 2 has exited", .code = EventCode::kNodeExited}),
             QStringLiteral("Knoten beendet: node 2 has exited"));
    QCOMPARE(findingText("disk-low", "1 GB left"), QStringLiteral("Platte knapp: 1 GB left"));
    QCOMPARE(findingText("of-a-later-version", "1 GB left"), QStringLiteral("1 GB left"));
}

void TranslationTest::number_hasAComma_butAPointInFiles()
{
    QCOMPARE(formatBytes(4'200'000), QStringLiteral("4,2 MB"));
    QStandardItemModel table(1, 2);
    table.setItem(0, 0, new QStandardItem(formatMillis(1280)));
    table.setItem(0, 1, new QStandardItem(QStringLiteral("17, 18")));
    QVERIFY(csvOf(table).contains("\"1.28 s\",\"17, 18\""));
}

void TranslationTest::menus_haveAKeyOfTheirOwn()
{
    ConsoleBench bench;
    MainWindow window(bench.bridge, bench.theme, {.persist = false});
    QSet<QKeySequence> keys;
    const QList<QAction*> menus = window.menuBar()->actions();
    for (const QAction* menu : menus)
        keys.insert(QKeySequence::mnemonic(menu->text()));
    QCOMPARE(keys.size(), menus.size());
    QCOMPARE(menus.front()->text(), QStringLiteral("&Datei"));
}

void TranslationTest::dialogOfQt_isGerman()
{
    const QDialogButtonBox buttons(QDialogButtonBox::Cancel);
    QCOMPARE(buttons.button(QDialogButtonBox::Cancel)->text().remove(u'&'),
             QStringLiteral("Abbrechen"));
    QCOMPARE(QKeySequence(QStringLiteral("Ctrl+K")).toString(QKeySequence::NativeText),
             QStringLiteral("Strg+K"));
}

void TranslationTest::handbook_hasTheChaptersOfTheEnglishOne()
{
    const Theme theme;
    const Handbook german(theme);
    QFile file(fullPath(QStringLiteral("docs/operating/console.md")));
    QVERIFY(file.open(QIODevice::ReadOnly));
    const std::vector<Chapter> english = chaptersOf(QString::fromUtf8(file.readAll()));
    const auto own = std::count_if(german.chapters().begin(), german.chapters().end(),
                                   [](const Chapter& one) { return one.group.isEmpty(); });
    QCOMPARE(own, std::ssize(english));
    const auto linked = linkedChapter(german.chapters(), {{}, {}, QStringLiteral("docs/README.md")},
                                      QUrl(QStringLiteral("operating/console.md#results")));
    QCOMPARE(german.chapters()[linked.value_or(0)].title, QStringLiteral("Ergebnisse"));
    // F1 opens the chapter with the title of the page.
    const TextTranslator words(fullPath(kFile));
    for (std::size_t i = 0; i < english.size(); ++i) {
        const QString page = words.translate(nullptr, english[i].title.toUtf8().constData());
        if (!page.isNull()) QCOMPARE(german.chapters()[i].title, page);
    }
}

void TranslationTest::language_isTheFirstKnownOne()
{
    QCOMPARE(languageFor({QStringLiteral("fr-FR"), QStringLiteral("de-AT")}), QStringLiteral("de"));
    QCOMPARE(languageFor({QStringLiteral("fr-FR")}), QStringLiteral("en"));
}

QTEST_MAIN(TranslationTest)
#include "tst_translation.moc"
