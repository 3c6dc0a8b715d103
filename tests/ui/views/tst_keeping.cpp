// What the window offers beside the engine's commands: places in the palette, notes, pictures,
// reports, alerts, and the page it begins with.
#include "tests/support/console_bench.h"
#include "tests/support/shown_words.h"
#include "ui/board/board_view.h"
#include "ui/board/shard_board.h"
#include "ui/bridge/commands/command_change.h"
#include "ui/bridge/console_settings.h"
#include "ui/inspector/inspector_dock.h"
#include "ui/views/correlation_view.h"
#include "ui/views/save_page.h"
#include "ui/views/streams_view.h"
#include "ui/widgets/figure_list.h"
#include "ui/window/command_palette.h"
#include "ui/window/status/drawer.h"
#include "ui/widgets/handbook.h"
#include "ui/window/incident_report.h"
#include "ui/window/keeping_acts.h"
#include "ui/window/layouts.h"
#include "ui/window/limits_dialog.h"
#include "ui/window/main_window.h"
#include "ui/window/places.h"
#include "ui/window/report_dialog.h"
#include "ui/window/shortcut_sheet.h"
#include "ui/window/status/status_message_bar.h"
#include "ui/window/time_strip.h"

#include <QAction>
#include <QComboBox>
#include <QDateTimeEdit>
#include <QDialogButtonBox>
#include <QFile>
#include <QLineEdit>
#include <QListWidget>
#include <QProcess>
#include <QPushButton>
#include <QSpinBox>
#include <QTableView>
#include <QTemporaryDir>
#include <QTextBrowser>
#include <QToolButton>
#include <QtTest>

#include <algorithm>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

struct Stage {
    ConsoleBench bench;
    MainWindow window{bench.bridge, bench.theme, {.persist = false}};

    Stage()
    {
        bench.run(40);
        window.resize(1280, 800);
        window.show();
    }
    // Types into the palette and takes the row with these words.
    void choose(const QString& words, const QString& row)
    {
        window.openPalette();
        auto& palette = *window.findChild<CommandPalette*>();
        auto* field = palette.findChild<QLineEdit*>();
        field->setText(words);
        auto* list = palette.findChild<QListWidget*>();
        const auto found = list->findItems(row, Qt::MatchStartsWith);
        QVERIFY2(!found.isEmpty(), qPrintable(row));
        list->setCurrentItem(found.front());
        QTest::keyClick(field, Qt::Key_Return);
    }
    QByteArray saved(const QString& name)
    {
        QFile file(folder.filePath(name));
        return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
    }
    QTemporaryDir folder;
};

}  // namespace

class KeepingTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void palette_findsShardsNodesMomentsAndKeys()
    {
        Stage stage;
        stage.choose(QStringLiteral("7"), QStringLiteral("Go to shard 7"));
        QCOMPARE(stage.bench.bridge.selectedShard(), std::optional(ShardId{7}));
        stage.choose(QStringLiteral("node 2"), QStringLiteral("Go to node 2"));
        QCOMPARE(stage.bench.bridge.selectedNode(), std::optional(NodeId{2}));
        stage.choose(QStringLiteral("C-1017"),
                     QStringLiteral("Find the records of the key C-1017"));
        QCOMPARE(stage.window.currentView(), QStringLiteral("correlation"));
        QVERIFY(std::holds_alternative<LocateCommand>(stage.bench.link.sent().back().body));
    }

    void places_areOfTheSnapshotsDay_andNeverOfWhatIsNotThere()
    {
        ClusterSnapshot snapshot;
        snapshot.wallMs = 1'767'258'664'000;  // 2026-01-01 09:11:04
        const std::vector<Place> places = placesFor(snapshot, QStringLiteral("9:10"));
        QCOMPARE(places.front().target.atMs, WallMillis{1'767'258'600'000});
        QVERIFY(placesFor(snapshot, QStringLiteral("  ")).empty());
        const std::vector<Place> none = placesFor(snapshot, QStringLiteral("17"));
        QCOMPARE(none.size(), std::size_t{1});  // a key may be called so
        QCOMPARE(none.front().key, Bytes("17"));
        QVERIFY(placesFor(snapshot, QStringLiteral("25:99")).front().target.atMs == 0);
    }

    void shortcuts_areAllOnTheSheet()
    {
        Stage stage;
        QStringList keys;
        for (const ShortcutGroup& group : shortcutGroups(stage.window.allActions()))
            for (const auto& [key, what] : group.keys)
                keys.append(key);
        for (const QAction* action : stage.window.allActions()) {
            const QString key = action->shortcut().toString(QKeySequence::NativeText);
            QVERIFY2(key.isEmpty() || keys.contains(key), qPrintable(key));
        }
    }

    void resultsPage_isExportedFromTheStoredRows()
    {
        Stage stage;
        std::string target;
        stage.bench.bridge.insight().exportResults =
            [&target](const ResultQuestion&, const std::string& path) -> Work<std::size_t> {
            target = path;
            return [](const WorkWatch&) { return std::size_t{395}; };
        };
        stage.window.showView(QStringLiteral("results"));
        stage.window.keeping().savePageAs(stage.folder.filePath(QStringLiteral("all.csv")));
        QVERIFY(target.ends_with("/all.csv"));
        QTRY_VERIFY(stage.window.messages().text().contains(QStringLiteral("rows: 395")));
    }

    void page_isSavedAsPictureDrawingAndTable()
    {
        Stage stage;
        KeepingActs& keeping = stage.window.keeping();
        keeping.savePageAs(stage.folder.filePath(QStringLiteral("a.png")));
        QVERIFY(stage.saved(QStringLiteral("a.png")).startsWith("\x89PNG"));
        keeping.savePageAs(stage.folder.filePath(QStringLiteral("a.svg")));
        QVERIFY(stage.saved(QStringLiteral("a.svg")).contains("<svg"));
        for (const QString& view : MainWindow::viewNames()) {
            stage.window.showView(view);
            keeping.savePageAs(stage.folder.filePath(view + QStringLiteral(".csv")));
            const QByteArray rows = stage.saved(view + QStringLiteral(".csv"));
            QVERIFY2(rows.startsWith('"') && rows.endsWith("\r\n"), qPrintable(view));
        }
        for (const char* painted : {"board.csv", "timeline.csv", "heatmap.csv", "charts.csv"})
            QVERIFY2(stage.saved(QLatin1String(painted)).count('\n') > 1, painted);
        keeping.savePageAs(stage.folder.filePath(QStringLiteral("a.doc")));
        QVERIFY(stage.window.messages().text().contains(QStringLiteral("use .png, .svg or .csv")));
        Stage other;
        other.window.keeping().savePageAs(QStringLiteral("/no/such/folder/a.png"));
        const QString said = other.window.messages().text();
        QVERIFY2(said.contains(QStringLiteral("choose another folder")), qPrintable(said));
    }

    void note_isOnTheLineOfTime_andInTheReport()
    {
        Stage stage;
        stage.window.keeping().addNote(QStringLiteral("deployed <b>4.2</b> | \x01"));
        QCOMPARE(stage.window.keeping().notes().size(), std::size_t{1});
        const auto& marks = stage.window.findChild<TimeStrip*>()->marks();
        QVERIFY(std::any_of(marks.begin(), marks.end(), [](const Happening& mark) {
            return mark.kind == HappeningKind::kNote;
        }));
        killConfirmed(stage.bench.bridge, {1});
        stage.bench.run(60);
        stage.window.keeping().saveReport(stage.folder.filePath(QStringLiteral("r.md")),
                                          {0, stage.bench.bridge.newest()->wallMs});
        const QByteArray report = stage.saved(QStringLiteral("r.md"));
        QVERIFY2(report.contains("deployed \\<b\\>4.2\\</b\\> \\|"), report.constData());
        QVERIFY(report.contains("## Recoveries"));
        QVERIFY(report.contains("node killed"));
        const QString picture = stage.folder.filePath(QStringLiteral("r.png"));
        stage.window.keeping().saveReport(
            picture, ReportDialog(stage.bench.bridge.newest()->wallMs).range());
        QTRY_VERIFY(QImage(picture).height() > 300);
    }

    void report_isOfTheChosenTime_alsoBeforeWhatIsRemembered()
    {
        Stage stage;
        stage.window.keeping().addNote(QStringLiteral("of today"));
        stage.bench.bridge.insight().kept = [](WallRange range) -> Work<KeptHistory> {
            KeptHistory kept;
            kept.events.assign(201, {1, range.fromMs, EventSeverity::kError, {}, "of yesterday"});
            return [kept](const WorkWatch&) { return Result<KeptHistory>(kept); };
        };
        const ReportDialog dialog(stage.bench.bridge.newest()->wallMs);
        for (auto* moment : dialog.findChildren<QDateTimeEdit*>())
            moment->setDateTime(moment->dateTime().addDays(-1));
        const QString name = QStringLiteral("r.md");
        stage.window.keeping().saveReport(stage.folder.filePath(name), dialog.range());
        QTRY_VERIFY(stage.saved(name).contains("of yesterday"));
        QVERIFY(stage.saved(name).contains("rows are omitted"));
        QVERIFY(!stage.saved(name).contains("of today"));
    }

    void report_thatEndsBeforeItBegins_cannotBeSaved()
    {
        const ReportDialog dialog(1'767'258'664'000);
        const auto* save = dialog.findChild<QDialogButtonBox*>()->buttons().constFirst();
        QVERIFY(save->isEnabled());
        auto* from = dialog.findChild<QDateTimeEdit*>();
        from->setDateTime(from->dateTime().addDays(1));
        QVERIFY(!save->isEnabled());
    }

    void alert_isCountedUntilSomebodyTakesNoteOfIt()
    {
        Stage stage;
        stage.bench.link.setEngine(EngineState::kFailed, false);
        for (int i = 0; i < 30; ++i) {
            stage.bench.run(1);
            stage.window.alerts().look();
        }
        auto& drawer = *stage.window.findChild<Drawer*>();
        drawer.open(Drawer::kAlerts);
        const std::size_t before = stage.window.alerts().loud();
        QVERIFY(before > 0);
        for (auto* button : drawer.findChildren<QToolButton*>())
            if (button->text() == QStringLiteral("Acknowledge")) button->click();
        QCOMPARE(stage.window.alerts().loud(), std::size_t{0});
        QVERIFY(drawer.rows().front().state.contains(QStringLiteral("acknowledged")));
    }

    void limits_ofTheDialog_areThoseOfTheAlerts()
    {
        Stage stage;
        stage.window.keeping().askForLimits();
        auto& dialog = *stage.window.findChild<LimitsDialog*>();
        for (auto* box : dialog.findChildren<QSpinBox*>())
            if (box->accessibleName().contains(QStringLiteral("1 % of the records"),
                                               Qt::CaseInsensitive)
                || box->suffix() == QStringLiteral(" ms"))
                box->setValue(77);
        for (auto* button : dialog.findChildren<QPushButton*>())
            if (button->text().contains(QStringLiteral("Save"))) button->click();
        QCOMPARE(stage.window.alerts().limits().p99Ms, std::int64_t{77});
    }

    void layout_thatWasSaved_bringsItsPageAndPanelsBack()
    {
        Stage stage;
        auto& layouts = *stage.window.findChild<Layouts*>();
        auto& inspector = *stage.window.findChild<InspectorDock*>();
        stage.bench.bridge.selectShard({5});
        stage.window.showView(QStringLiteral("raft"));
        inspector.setAllowed(false);
        layouts.save(QStringLiteral("mine"));
        for (const Layout& layout : layouts.all())
            layouts.arrange(layout);
        QCOMPARE(stage.window.currentView(), QStringLiteral("raft"));
        QVERIFY(!inspector.isVisible());
        layouts.arrange(layouts.all().front());
        QCOMPARE(stage.window.currentView(), QStringLiteral("board"));
        QVERIFY(inspector.isVisible());
    }

    void streams_sayWhereRecordsComeFrom_andWhichLinesAreNone()
    {
        Stage stage;
        stage.window.showView(QStringLiteral("streams"));
        auto& streams = *stage.window.findChild<StreamsView*>();
        stage.bench.run(1);
        QVERIFY(!streams.source().figure(QStringLiteral("Input")).isEmpty());
        QVERIFY(streams.source().figure(QStringLiteral("Rate")).contains(u'/'));
    }

    void streams_showEachFile_andRejectedLinesAsTheyAre()
    {
        const Theme theme;
        ScriptedLink::Options options;
        options.windows = true;
        ConsoleBench bench{ScriptedLink(options)};
        StreamsView streams(bench.bridge, theme);
        streams.show();
        bench.run(1);
        QStringList lastCells;
        for (const QTableView* table : streams.findChildren<QTableView*>())
            lastCells << table->model()->index(1, 3).data().toString();
        QVERIFY(lastCells.contains(QStringLiteral("reading")));
        QCOMPARE(lastCells.filter(QStringLiteral("south,<b>12</b>")).size(), 1);
        QVERIFY(streams.source().figure(QStringLiteral("Unread")).startsWith(u'2'));
    }

    void handbook_opensAtThePage_andIsFoundByAnyWord()
    {
        const Theme theme;
        Handbook book(theme);
        for (const QString& title : {QStringLiteral("Board"), QStringLiteral("Heatmap"),
                                     QStringLiteral("Streams"), QStringLiteral("Raft")}) {
            book.openChapter(title);
            QVERIFY(book.findChild<QTextBrowser*>()->toPlainText().startsWith(title));
        }
        book.findChild<QLineEdit*>()->setText(QStringLiteral("diamond"));
        QCOMPARE(book.findChild<QListWidget*>()->count(), 1);
        QVERIFY(
            book.findChild<QTextBrowser*>()->toPlainText().startsWith(QStringLiteral("Timeline")));
        book.findChild<QLineEdit*>()->setText(QStringLiteral("no such word"));
        QVERIFY(
            book.findChild<QTextBrowser*>()->toPlainText().contains(QStringLiteral("No chapter")));
    }

    void guardedCluster_sendsAChange_onlyAfterConfirmation()
    {
        ConsoleBench bench;
        bench.run(40);
        SavedCluster cluster;
        cluster.mode = ClusterMode::kGuarded;
        MainWindow window(bench.bridge, bench.theme, {.persist = false, .cluster = cluster});
        window.show();
        QVERIFY(QTest::qWaitForWindowActive(&window));
        for (const CommandBody& change :
             {CommandBody{BalanceCommand{BalanceMode::kAuto}},
              CommandBody{DrillCommand{DrillKind::kFreezeNode, NodeId{1}}}}) {
            const std::size_t before = bench.link.sent().size();
            bench.bridge.send(change, QStringLiteral("The change"));
            QTest::keyClick(&window, Qt::Key_Escape);
            QVERIFY(!window.messages().asking());
            bench.bridge.send(change, QStringLiteral("The change"));
            const Change described = describeChange(change, *bench.bridge.newest()).value();
            QVERIFY(window.messages().text().startsWith(described.title + u'?'));
            QCOMPARE(bench.link.sent().size(), before);
            for (auto* button : window.messages().findChildren<QPushButton*>())
                if (button->text() == described.verb) button->click();
            QCOMPARE(bench.link.sent().size(), before + 1);
        }
    }

    void guardedCluster_dropsADraft_notACommand()
    {
        ConsoleBench bench;
        bench.run(40);
        SavedCluster cluster;
        cluster.name = QStringLiteral("prod <b>");
        cluster.mode = ClusterMode::kGuarded;
        MainWindow window(bench.bridge, bench.theme, {.persist = false, .cluster = cluster});
        window.show();
        QVERIFY(showsText(window, QStringLiteral("prod <b>")));
        window.boardView().board().setFocus();
        bench.bridge.selectShard({5});
        QTest::keyClick(&window.boardView().board(), Qt::Key_M);
        QTest::keyClick(&window.boardView().board(), Qt::Key_Return);
        QVERIFY(window.boardView().draft().open());
        for (const Command& command : bench.link.sent())
            QVERIFY(command.dryRun);
    }
};

QTEST_MAIN(KeepingTest)
#include "tst_keeping.moc"
