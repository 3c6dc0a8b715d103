// The real console beside a real engine, as a screen reader finds it: from outside, through AT-SPI.
#include "tests/ui/reader/screen_reader.h"

#include <QRegularExpression>
#include <QTemporaryDir>
#include <QTest>

using namespace foreshard::ui;

namespace {

constexpr int kPatienceMs = TiedProcess::kPatienceMs;

QString lineOf(const Spoken& thing)
{
    return QStringLiteral("%1|%2|%3").arg(thing.role, thing.name, thing.description);
}

// A pattern is one of the beginning of "role|name|description"; a bar is only a bar.
bool fits(const Spoken& thing, const QByteArray& pattern)
{
    const QString form = QString::fromUtf8('^' + QByteArray(pattern).replace('|', "\\|"));
    return lineOf(thing).contains(QRegularExpression(form));
}

bool type(const char* key)
{
    return QProcess::execute(QStringLiteral("xdotool"), {QStringLiteral("key"), QLatin1String(key)})
           == 0;
}

}  // namespace

class ScreenReaderTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase()
    {
        if (!VirtualDisplay::canBe() || !ScreenReader::canBe())
            QSKIP("Xvfb, openbox, xdotool, dbus-daemon and at-spi2-core are needed");
        QVERIFY(folder_.isValid());
        for (const char* name : {"HOME", "XDG_RUNTIME_DIR", "XDG_CONFIG_HOME", "XDG_CACHE_HOME"})
            qputenv(name, folder_.path().toLocal8Bit());
        const QString endpoint = QStringLiteral("ipc://%1/engine").arg(folder_.path());
        engine_.start(QStringLiteral(FORESHARD_BIN_DIR "/foreshard"),
                      QStringLiteral("run --source csv:- --key key --value n --nodes 2 --shards 4")
                              .split(u' ')
                          << QStringLiteral("--policy=fixed:500") << QStringLiteral("--data")
                          << folder_.filePath(QStringLiteral("data")) << QStringLiteral("--listen")
                          << endpoint);
        engine_.write("key,n\na,1\nb,2\nc,3\nd,4\ne,5\nf,6\ng,7\nh,8\n");
        QVERIFY(display_.start());
        // A table under the pointer holds still.
        QCOMPARE(QProcess::execute(QStringLiteral("xdotool"),
                                   QStringLiteral("mousemove 0 0").split(u' ')),
                 0);
        QVERIFY(reader_.start(folder_.path()));
        console_.start(QStringLiteral(FORESHARD_BIN_DIR "/foreshard-console"),
                       {QStringLiteral("--language=en"), QStringLiteral("--connect"), endpoint});
        QVERIFY(hears(".*|Job graph|"));
    }

    void board_hasEveryCard_andEveryNode()
    {
        QVERIFY(opens("Board"));
        for (const QByteArray shard : {"0", "1", "2", "3"})
            QVERIFY(hears("list item|shard " + shard + " on node ., .*load .*checkpoint every"));
        for (const QByteArray node : {"0", "1"})
            QVERIFY(hears("column header|node " + node + ", up, load .*%"));
    }

    void arrow_onTheBoard_saysTheCardItComesTo()
    {
        QVERIFY(opens("Board"));
        QVERIFY(focuses("list|Board of shards"));
        QVERIFY(type("Down"));
        QTRY_VERIFY_WITH_TIMEOUT(fits(reader_.focused(), "list item|shard 0 on"), kPatienceMs);
        QVERIFY(reader_.focused().selected);
    }

    void figure_isSaidWithItsValue()
    {
        QVERIFY(opens("Raft"));
        QVERIFY(hears("label|Term: \\d"));
        QVERIFY(hears("label|State: . \\w+"));
    }

    void page_saysWhatIsPainted_andNamesWhatIsOperated_data()
    {
        using Patterns = QByteArrayList;
        QTest::addColumn<Patterns>("painted");
        QTest::newRow("Overview") << Patterns{".*button|Source|csv:-", "table|Recent input"};
        QTest::newRow("Board") << Patterns{"list|Board of shards", ".*|Time|Live"};
        QTest::newRow("Timeline") << Patterns{".*|Checkpoint timeline|4 shards, \\d+ checkpoints"};
        QTest::newRow("Heatmap") << Patterns{".*|Heatmap of shards over time|.*UTC",
                                             ".*|Scale|from 0"};
        QTest::newRow("Charts") << Patterns{".*|Load.*|.*\\d"};
        QTest::newRow("Forecast") << Patterns{".*|Load of shard 0|forecast .*%, actual .*%"};
        QTest::newRow("Raft") << Patterns{".*|Terms over time|.*commits", "table|Control log"};
        for (const char* page : {"Correlation", "Streams", "Results", "Events"})
            QTest::newRow(page) << Patterns{};
    }

    void page_saysWhatIsPainted_andNamesWhatIsOperated()
    {
        QFETCH(const QByteArrayList, painted);
        QVERIFY(opens(QTest::currentDataTag()));
        for (const QByteArray& pattern : painted)
            QVERIFY(hears(pattern));
        for (const Spoken& thing : shown_) {
            // The inside of a chart hands the focus on, and a label takes it to be marked.
            const bool control =
                thing.role == u"table"
                || (thing.children == 0 && thing.role != u"filler" && thing.role != u"label");
            const bool operated = thing.focusable && control;
            QVERIFY2(!operated || !thing.name.isEmpty(), qPrintable(lineOf(thing)));
            QVERIFY2(!lineOf(thing).contains(u"</"), qPrintable(lineOf(thing)));
        }
    }

    void paintedPage_isATableToo_data()
    {
        QTest::addColumn<QByteArray>("table");
        QTest::newRow("Timeline") << QByteArray("Checkpoints, newest first");
        QTest::newRow("Heatmap") << QByteArray("The highest value of each shard");
        QTest::newRow("Charts") << QByteArray("Load of the shard");
    }

    void paintedPage_isATableToo()
    {
        QFETCH(const QByteArray, table);
        QVERIFY(opens(QTest::currentDataTag()));
        QVERIFY(presses(".*|Show as table|"));
        const Spoken button = found_;
        QVERIFY(hears("table|" + table));
        QTRY_VERIFY_WITH_TIMEOUT(fits(reader_.cell(found_, 0, 0), ".*cell|.*\\d"), kPatienceMs);
        reader_.press(button);
    }

    void hitsOfAKey_areSaidByShard()
    {
        QVERIFY(opens("Correlation"));
        QVERIFY(focuses("text|Key to find"));
        QVERIFY(type("a") && type("Return"));
        QVERIFY(hears(".*|Shards with hits|shard \\d.*verified"));
    }

    // It ends well while a reader holds on to its cards and cells.
    void cleanupTestCase()
    {
        if (console_.program().isEmpty()) return;
        console_.terminate();
        QVERIFY(console_.waitForFinished(kPatienceMs));
        QCOMPARE(console_.exitStatus(), QProcess::NormalExit);
        QCOMPARE(console_.exitCode(), 0);
    }

private:
    bool finds(const QByteArray& pattern)
    {
        const auto found = std::find_if(shown_.begin(), shown_.end(),
                                        [&](const Spoken& thing) { return fits(thing, pattern); });
        if (found != shown_.end()) found_ = *found;
        return found != shown_.end();
    }
    // Reads the window until it is there; else tells what is.
    bool hears(const QByteArray& pattern)
    {
        const auto there = [&] {
            if (!finds(pattern)) shown_ = reader_.shown();
            return finds(pattern);
        };
        if (QTest::qWaitFor(there, kPatienceMs)) return true;
        qWarning("nothing is \"%s\" among:", pattern.constData());
        for (const Spoken& thing : shown_)
            qWarning("%s", qPrintable(lineOf(thing)));
        return false;
    }
    bool presses(const QByteArray& pattern)
    {
        if (!hears(pattern)) return false;
        reader_.press(found_);
        shown_ = reader_.shown();
        return true;
    }
    bool opens(const QByteArray& view)
    {
        const QMap<QByteArray, QByteArray> pageOfTab{
            {"Streams", "Overview"}, {"Events", "Overview"}, {"Board", "Shards"},
            {"Heatmap", "Shards"},   {"Charts", "Shards"},   {"Raft", "Cluster"}};
        if (view == "Timeline") return presses("check box|Checkpoints|");
        if (!presses("check box|" + pageOfTab.value(view, view) + '|')) return false;
        if (view == "Streams") return presses("push button|Source|");
        return !pageOfTab.contains(view) || presses("page tab|" + view + '|');
    }
    bool focuses(const QByteArray& pattern)
    {
        if (!hears(pattern)) return false;
        reader_.focus(found_);
        return QTest::qWaitFor([&] { return fits(reader_.focused(), pattern); }, kPatienceMs);
    }

    QTemporaryDir folder_;
    VirtualDisplay display_;
    ScreenReader reader_;
    TiedProcess engine_;
    TiedProcess console_;
    QList<Spoken> shown_;
    Spoken found_;
};

QTEST_GUILESS_MAIN(ScreenReaderTest)
#include "tst_screen_reader.moc"
