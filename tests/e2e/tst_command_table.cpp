// Whatever --help offers stands in the completion scripts and in the manual page, too.
#include "tests/e2e/program.h"

#include <QRegularExpression>
#include <QtTest>

namespace foreshard::e2e {
namespace {

struct Offer {
    QString command;      // "ctl move"; empty: the program itself
    QStringList options;  // "--data"
};

QStringList found(const QString& text, const QString& pattern)
{
    QStringList all;
    const QRegularExpression line(pattern, QRegularExpression::MultilineOption);
    for (auto it = line.globalMatch(text); it.hasNext();)
        all += it.next().captured(1);
    return all;
}

// Of the command and of all below it.
QList<Offer> offersOf(const QString& command)
{
    const QStringList words = command.split(QLatin1Char(' '), Qt::SkipEmptyParts);
    const QString help =
        QString::fromUtf8(runProgram(words + QStringList{QStringLiteral("--help-all")}).out);
    QList<Offer> offers{{command, found(help, QStringLiteral("^  (?:-\\w,)?(--[a-z-]+)"))}};
    const QString below = help.section(QStringLiteral("commands:\n"), 1);
    for (const QString& name : found(below, QStringLiteral("^  ([a-z-]+)")))
        offers += offersOf((command + QLatin1Char(' ') + name).trimmed());
    return offers;
}

bool hasWord(const QString& text, const QString& word)
{
    const QRegularExpression whole(
        QStringLiteral("(?<![\\w-])%1(?![\\w-])").arg(QRegularExpression::escape(word)));
    return text.contains(whole);
}

}  // namespace

class CommandTableTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase();
    void offer_isInEveryCompletionScript_data();
    void offer_isInEveryCompletionScript();
    void offer_isInTheManual();
    void longHelp_hasEveryEntryUnderAHeading();
    void runHelp_beginsWithSql_andEndsWithTestAids();
    void briefHelp_hasADozenCommands_andTwentyOptions();
    void value_hasANameThatSaysSomething();
    void shell_thatIsNotKnown_isRefused();

private:
    QList<Offer> offers_;
};

void CommandTableTest::initTestCase()
{
    offers_ = offersOf({});
    QVERIFY2(offers_.size() > 40, "--help is not read as it is written");
    QVERIFY(offers_.front().options.contains(QStringLiteral("--config")));
}

void CommandTableTest::offer_isInEveryCompletionScript_data()
{
    QTest::addColumn<QString>("option");  // how the script writes the option %1
    QTest::newRow("bash") << QStringLiteral("--%1");
    QTest::newRow("zsh") << QStringLiteral("--%1");
    QTest::newRow("fish") << QStringLiteral("-l %1");
}

void CommandTableTest::offer_isInEveryCompletionScript()
{
    QFETCH(const QString, option);
    const Outcome outcome =
        runProgram({QStringLiteral("completion"), QString::fromLatin1(QTest::currentDataTag())});
    QCOMPARE(outcome.exitCode, 0);
    const QString script = QString::fromUtf8(outcome.out);
    for (const Offer& offer : std::as_const(offers_)) {
        for (const QString& word : offer.command.split(QLatin1Char(' '), Qt::SkipEmptyParts))
            QVERIFY2(hasWord(script, word), qPrintable(offer.command));
        for (const QString& name : offer.options)
            QVERIFY2(hasWord(script, option.arg(name.mid(2))),
                     qPrintable(offer.command + QLatin1Char(' ') + name));
    }
}

void CommandTableTest::offer_isInTheManual()
{
    const Outcome outcome = runProgram({QStringLiteral("manual")});
    QVERIFY2(outcome.exitCode == 0, qPrintable(described(outcome)));
    const QString page = QString::fromUtf8(outcome.out).remove(QLatin1Char('\\'));
    for (const Offer& offer : std::as_const(offers_)) {
        // From its heading to the next one.
        const QString begin = offer.command.isEmpty() ? QStringLiteral("\n.SH OPTIONS")
                                                      : QStringLiteral("\n.SS ") + offer.command;
        const QRegularExpression heading(
            QRegularExpression::escape(begin)
                + QStringLiteral("(?![\\w-]| [a-z]).*?(?=\n\\.S[SH] )"),
            QRegularExpression::DotMatchesEverythingOption);
        const QString text = heading.match(page).captured();
        QVERIFY2(!text.isEmpty(), qPrintable(offer.command));
        for (const QString& name : offer.options) {
            if (name == QStringLiteral("--help") && !offer.command.isEmpty()) continue;
            QVERIFY2(text.contains(QStringLiteral("fB") + name + QStringLiteral("fR")),
                     qPrintable(offer.command + QLatin1Char(' ') + name));
        }
    }
}

void CommandTableTest::longHelp_hasEveryEntryUnderAHeading()
{
    const QString help = QStringLiteral("--help-all");
    for (const QStringList& words : {QStringList{help}, QStringList{QStringLiteral("ctl"), help}}) {
        const QString text = QString::fromUtf8(runProgram(words).out);
        const QStringList headings = found(text, QStringLiteral("^(\\w.*):$"));
        QVERIFY2(!headings.contains(QStringLiteral("Subcommands")), qPrintable(text));
        QCOMPARE(headings.value(headings.size() - 1), QStringLiteral("Test commands"));
    }
    const QByteArray run = runProgram({QStringLiteral("run"), help}).out;
    QVERIFY2(run.contains("\nJob:\n") && !run.contains("\nOptions:\n"), run.constData());
}

void CommandTableTest::runHelp_beginsWithSql_andEndsWithTestAids()
{
    const QString run = QStringLiteral("run");
    const QString help = QString::fromUtf8(runProgram({run, QStringLiteral("--help-all")}).out);
    QCOMPARE(found(help, QStringLiteral("^  (-\\S+)")).value(0), QStringLiteral("--sql"));
    QCOMPARE(found(help, QStringLiteral("^  (-\\S+).* REQUIRED")),
             QStringList{QStringLiteral("--data")});
    QVERIFY(help.section(QStringLiteral(":\n  -"), -1).contains(QStringLiteral("--drill")));
    const Outcome withoutJob = runProgram({run, QStringLiteral("--data=unused")});
    QVERIFY2(withoutJob.err.contains("--sql or --source is required"), withoutJob.err.constData());
}

void CommandTableTest::briefHelp_hasADozenCommands_andTwentyOptions()
{
    const auto entries = [](const char* words, const char* pattern) {
        const Outcome outcome = runProgram(QString::fromUtf8(words).split(u' '));
        const bool refersToAll = outcome.out.contains("--help-all` lists all");
        return found(QString::fromUtf8(refersToAll ? outcome.out : ""), QString::fromUtf8(pattern));
    };
    const char* const command = "^  ([a-z][a-z-]+) ";
    QCOMPARE(entries("--help", command).join(u' '),
             QStringLiteral("start stop cluster serve deploy explain run status results ctl backup "
                            "restore"));
    QCOMPARE(entries("ctl --help", command).size(), 12);
    QCOMPARE(entries("run --help", "^  (--[a-z-]+)").size(), 20);
}

void CommandTableTest::value_hasANameThatSaysSomething()
{
    const QString page = QString::fromUtf8(runProgram({QStringLiteral("manual")}).out);
    QVERIFY2(!page.contains(QStringLiteral("fITEXT")), "an option has no name for its value");
}

void CommandTableTest::shell_thatIsNotKnown_isRefused()
{
    const Outcome outcome =
        runProgram({QStringLiteral("completion"), QStringLiteral("powershell")});
    QCOMPARE(outcome.exitCode, 2);
    QVERIFY2(outcome.err.contains("{bash,zsh,fish}"), outcome.err.constData());
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::CommandTableTest)
#include "tst_command_table.moc"
