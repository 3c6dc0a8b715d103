// Shows the window on the scripted engine and saves a picture of every view and state:
// ui_gallery --out DIR [--size 1280x800] [--theme dark|light|contrast] [--language en|de]
//            [--only NAME]
#include "tests/support/console_bench.h"
#include "tests/support/flag_results.h"
#include "tests/support/held_rehearsal.h"
#include "tests/support/machines.h"
#include "tests/support/partitions.h"
#include "tests/support/scripted_link.h"
#include "ui/board/board_view.h"
#include "ui/bridge/health/alert_watch.h"
#include "ui/forecast/forecast_view.h"
#include "ui/theme/translation.h"
#include "ui/timeline/timeline_view.h"
#include "ui/timeline/timeline_widget.h"
#include "ui/views/correlation_view.h"
#include "ui/window/cluster_window.h"
#include "ui/window/status/drawer.h"
#include "ui/widgets/handbook.h"
#include "ui/window/main_window.h"
#include "ui/window/report_dialog.h"
#include "ui/window/status/status_message_bar.h"

#include <QApplication>
#include <QComboBox>
#include <QCommandLineParser>
#include <QDialog>
#include <QDir>
#include <QLineEdit>
#include <QPainter>
#include <QPlainTextEdit>
#include <QTest>
#include <QThreadPool>

#include <array>
#include <cstdio>
#include <string>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

const char* const kWhy =
    "shard 5 at 2026-01-01 09:11:44.000 UTC, on node 1\n  load: 4.97 % of a node, forecast for the "
    "next second 4.86 %; actual 5.02 %\n  lag: 48 records; 48 to replay if its node had failed\n  "
    "interval: shard 5: checkpoint every 1000 ms, was 500: low: predicted 4 % of a node (12 s "
    "earlier)\n    based on: forecast 4.9 % (3.6 to 6.3), actual 5 %, backlog 0.000 s\n    "
    "previously: shard 5: checkpoint every 500 ms, was 1000: medium: predicted 12 % of a node (31 "
    "s earlier)\n  last saved: shard 5: checkpoint 1502, delta, frame 812, 8700 bytes (interval) "
    "(0 s earlier)\n";

// Orders of two days, now and then one out of order.
std::string madeUpFile()
{
    std::string file = "time,customer,region,total\n";
    std::int64_t ms = 1'767'225'600'000;
    for (int i = 0; i < 900; ++i) {
        ms += (90 + std::abs(i % 450 - 250)) * 1000;
        const std::string row =
            isoMoment(ms - (i % 40 == 6 ? 5'400'000 : 0)) + ",C-" + std::to_string(100 + i * i % 13)
            + (i % 3 == 0 ? ",north," : ",south,") + std::to_string(5 + i * 37 % 190) + '\n';
        file += row;
    }
    return file;
}

struct Start {
    bool readOnly = false;
    bool empty = false;
    std::uint32_t nodes = 4;
    std::uint32_t shards = 16;
    bool windows = false;
};

class Gallery {
public:
    Gallery(QString directory, QSize size, ThemeKind kind, QString only)
        : directory_(std::move(directory)), size_(size), only_(std::move(only))
    {
        theme_.apply(*qobject_cast<QApplication*>(QCoreApplication::instance()), kind);
        prefix_ = QStringLiteral("%1-%2x%3")
                      .arg(themeKindName(kind))
                      .arg(size.width())
                      .arg(size.height());
    }

    void run()
    {
        shootStates();
        shootPages();
        shootActs();
        shootClusters();
        shootMachines();
        shootOperators();
    }

private:
    void shootPages()
    {
        for (const QString& view : MainWindow::viewNames())
            shot(view,
                 [&](MainWindow& window, ScriptedLink&, EngineBridge&) { window.showView(view); });
    }

    void shootActs()
    {
        shot(QStringLiteral("drag"), [](MainWindow& window, ScriptedLink&, EngineBridge&) {
            auto& board = window.boardView().board();
            const QPoint from = board.cardRect({5}).center();
            const QPoint to = board.columnRect({2}).topLeft() + QPoint(20, 180);
            QTest::mousePress(board.viewport(), Qt::LeftButton, {}, from);
            for (int i = 1; i <= 8; ++i)
                QTest::mouseMove(board.viewport(), from + (to - from) * i / 8);
        });
        shot(QStringLiteral("moving"), [](MainWindow&, ScriptedLink& link, EngineBridge& bridge) {
            killConfirmed(bridge, {1});
            moveConfirmed(bridge, {{4}, {8}}, {3});
            link.advance(200);
            moveConfirmed(bridge, {{6}}, {0});
        });
        shot(QStringLiteral("table"), [](MainWindow& window, ScriptedLink&, EngineBridge&) {
            window.boardView().setTable(true);
        });
        shot(QStringLiteral("node"), [](MainWindow& window, ScriptedLink&, EngineBridge& bridge) {
            bridge.selectNode({2});
            window.killNode({2});
        });
        shot(QStringLiteral("refused"), [](MainWindow&, ScriptedLink& link, EngineBridge& bridge) {
            link.refuseNext(Errc::kStale,
                            "move refused: shard 3 has a newer epoch: look at it and try again");
            moveConfirmed(bridge, {{3}}, {1});
        });
        shot(QStringLiteral("lost"), [](MainWindow&, ScriptedLink& link, EngineBridge&) {
            link.setState(LinkState::kLost, "tcp://engine:7310 is not responding");
        });
        shot(QStringLiteral("palette"),
             [](MainWindow& window, ScriptedLink&, EngineBridge&) { window.openPalette(); });
        shot(QStringLiteral("readonly"), [](MainWindow&, ScriptedLink&, EngineBridge&) {},
             {.readOnly = true});
        shot(QStringLiteral("empty"), [](MainWindow&, ScriptedLink&, EngineBridge&) {},
             {.empty = true});
        shot(QStringLiteral("why"), [](MainWindow& window, ScriptedLink&, EngineBridge& bridge) {
            bridge.insight().why = [](const SnapshotHistory&, ShardId,
                                      std::optional<WallMillis>) -> Work<std::string> {
                return [](const WorkWatch&) { return Result<std::string>(kWhy); };
            };
            window.askWhy({5});
        });
        shootBoard();
        shootTimeline();
        shootSheets();
        shootAnswers();
        const QString forecast = QStringLiteral("forecast");
        shot(QStringLiteral("rehearsed"),
             [&](MainWindow& window, ScriptedLink& link, EngineBridge&) {
                 window.showView(forecast);
                 link.advance(100);
                 QCoreApplication::processEvents();
                 window.findChild<ForecastView*>()->rehearseAction()->trigger();
             });
        shot(QStringLiteral("draft"), [](MainWindow& window, ScriptedLink&, EngineBridge&) {
            window.boardView().draft().gather(
                {{PlanStepKind::kMove, {3}, {2}}, {PlanStepKind::kMove, {5}, {0}}});
            window.boardView().draft().rehearse();
        });
        shot(QStringLiteral("forecast-empty"),
             [&](MainWindow& window, ScriptedLink&, EngineBridge&) { window.showView(forecast); },
             {.empty = true});
        shot(QStringLiteral("forecast-lost"),
             [&](MainWindow& window, ScriptedLink& link, EngineBridge&) {
                 window.showView(forecast);
                 link.setState(LinkState::kLost, "tcp://engine:7310 is not responding");
             });
    }

private:
    void shootOperators()
    {
        shot(QStringLiteral("streams-files"),
             [](MainWindow& window, ScriptedLink&, EngineBridge&) {
                 window.showView(QStringLiteral("streams"));
             },
             {.windows = true});
        shot(QStringLiteral("operators-windows"),
             [](MainWindow& window, ScriptedLink&, EngineBridge&) {
                 window.showView(QStringLiteral("operators"));
             },
             {.windows = true});
        shot(QStringLiteral("results-windows"),
             [](MainWindow& window, ScriptedLink&, EngineBridge& bridge) {
                 const JobWords job{.key = "region,customer",
                                    .time = "time",
                                    .aggregates = "count,sum(total)",
                                    .operation = "window:tumbling?size=1h&lateness=2h"};
                 bridge.insight().results = [job](const ResultQuestion&) -> Work<ResultRows> {
                     return [job](const WorkWatch&) {
                         return Result<ResultRows>(resultsOfFlags(madeUpFile(), job));
                     };
                 };
                 window.showView(QStringLiteral("results"));
             });
        shot(QStringLiteral("handbook-operator"),
             [this](MainWindow& window, ScriptedLink&, EngineBridge&) {
                 auto* book = new Handbook(theme_, &window);
                 book->openPage(QStringLiteral("docs/appendix/flag-jobs/tumbling.md"));
                 book->show();
             });
    }

    void shootStates()
    {
        shot(QStringLiteral("late-lost"), [](MainWindow&, ScriptedLink& link, EngineBridge&) {
            link.setState(LinkState::kConnected, "tcp://engine:7310");
            QTest::qWait(1800);
        });
        shot(QStringLiteral("idle"), [](MainWindow&, ScriptedLink& link, EngineBridge&) {
            link.setEngine(EngineState::kRunning, true);
            link.advance(500);
        });
        shot(QStringLiteral("finished"), [](MainWindow&, ScriptedLink& link, EngineBridge&) {
            link.setEngine(EngineState::kDone, true);
        });
        const auto eventful = [](ScriptedLink& link, EngineBridge& bridge) {
            moveConfirmed(bridge, {{4}, {8}}, {3});
            link.advance(6000);
            killConfirmed(bridge, {1});
            link.elect();
            for (int i = 0; i < 100; ++i) {
                link.advance(100);
                QCoreApplication::processEvents();
            }
        };
        for (const char* view : {"board", "raft", "charts", "timeline"}) {
            shot(QStringLiteral("rewound-") + QLatin1String(view),
                 [&](MainWindow& window, ScriptedLink& link, EngineBridge& bridge) {
                     eventful(link, bridge);
                     window.showView(QLatin1String(view));
                     bridge.rewind(bridge.snapshot()->wallMs - 9500);
                 });
        }
        shot(QStringLiteral("drawer"),
             [&](MainWindow& window, ScriptedLink& link, EngineBridge& bridge) {
                 eventful(link, bridge);
                 window.findChild<Drawer*>()->open(Drawer::kAudit);
             });
    }

    void shootBoard()
    {
        const auto quiet = [](MainWindow&, ScriptedLink&, EngineBridge&) {};
        shot(QStringLiteral("shards-64"), quiet, {.nodes = 8, .shards = 64});
        shot(QStringLiteral("shards-1000"), quiet, {.nodes = 50, .shards = 1000});
        shot(QStringLiteral("several"), [](MainWindow&, ScriptedLink&, EngineBridge& bridge) {
            bridge.selectShards({{3}, {5}, {9}}, {5});
        });
        shot(QStringLiteral("paused"),
             [](MainWindow&, ScriptedLink&, EngineBridge& bridge) { bridge.setPaused(true); });
        shot(QStringLiteral("failed"), [](MainWindow&, ScriptedLink& link, EngineBridge&) {
            link.setEngine(EngineState::kFailed, false);
            link.advance(300);
        });
        shot(QStringLiteral("alerts"),
             [](MainWindow& window, ScriptedLink& link, EngineBridge& bridge) {
                 killConfirmed(bridge, {1});
                 for (int i = 0; i < 40; ++i) {
                     link.advance(100);
                     QCoreApplication::processEvents();
                     window.alerts().look();
                 }
                 window.findChild<Drawer*>()->open(Drawer::kAlerts);
             });
    }

    void shootTimeline()
    {
        const auto timelineOf = [](MainWindow& window) -> TimelineWidget& {
            window.showView(QStringLiteral("timeline"));
            return window.findChild<TimelineView*>()->timeline();
        };
        shot(QStringLiteral("timeline-nodes"),
             [&](MainWindow& window, ScriptedLink& link, EngineBridge& bridge) {
                 killConfirmed(bridge, {1});
                 link.advance(8000);
                 timelineOf(window);
                 for (QComboBox* order : window.findChildren<QComboBox*>())
                     if (order->isVisible()) QTest::keyClick(order, Qt::Key_Down);
             });
        shot(QStringLiteral("timeline-checkpoint"),
             [&](MainWindow& window, ScriptedLink&, EngineBridge&) {
                 TimelineWidget& timeline = timelineOf(window);
                 timeline.selectCheckpoint(timeline.scene().lanes()[5].bars.back());
             });
        shot(QStringLiteral("timeline-area"),
             [&](MainWindow& window, ScriptedLink&, EngineBridge&) {
                 QWidget* area = timelineOf(window).viewport();
                 const QPoint from(area->width() / 2, 120);
                 const QPoint to(area->width() - 40, 300);
                 QTest::mousePress(area, Qt::LeftButton, Qt::ShiftModifier, from);
                 for (int i = 1; i <= 4; ++i)
                     QTest::mouseMove(area, from + (to - from) * i / 4);
                 QTest::mouseRelease(area, Qt::LeftButton, Qt::ShiftModifier, to);
             });
    }

    void shootClusters()
    {
        if (!only_.isEmpty() && only_ != u"clusters") return;
        std::array<ConsoleBench, 3> benches;
        ClusterWindow window(theme_);
        const auto add = [&window](ConsoleBench& bench, const char* name, ClusterColour colour) {
            bench.run(100);
            window.add(bench.bridge, {.persist = false,
                                      .cluster = {.kind = ClusterKind::kConnect,
                                                  .where = QLatin1String(name),
                                                  .colour = colour}});
        };
        add(benches[0], "orders", ClusterColour::kProduction);
        add(benches[1], "laptop", ClusterColour::kTest);
        add(benches[2], "orders-next", ClusterColour::kStaging);
        window.resize(size_);
        window.show();
        benches[1].link.setState(LinkState::kLost, "tcp://laptop:7310 is not responding");
        for (int i = 0; i < 5; ++i) {
            benches[0].run(1);
            benches[2].run(1);
            QTest::qWait(100);
        }
        window.grab().save(QDir(directory_).filePath(prefix_ + QStringLiteral("-clusters.png")));
    }

    void shootMachines()
    {
        for (const char* view : {"raft", "board", "streams"}) {
            shot(QStringLiteral("machines-") + QLatin1String(view),
                 [view](MainWindow& window, ScriptedLink& link, EngineBridge&) {
                     link.setEdit(spreadOverMachines);
                     window.showView(QLatin1String(view));
                     link.advance(500);
                 });
        }
        shot(QStringLiteral("partitioned"),
             [](MainWindow&, ScriptedLink& link, EngineBridge& bridge) {
                 bridge.clearSelection();
                 link.setEdit([](ClusterSnapshot& now) { divideIntoPartitions(now, 4); });
                 link.advance(500);
             });
        shot(QStringLiteral("skew"), [](MainWindow&, ScriptedLink& link, EngineBridge&) {
            link.setEdit([](ClusterSnapshot& snapshot) { ++snapshot.protocol; });
            link.advance(500);
        });
    }

    void shootSheets()
    {
        shot(QStringLiteral("report"), [](MainWindow& window, ScriptedLink&, EngineBridge& bridge) {
            (new ReportDialog(bridge.snapshot()->wallMs, &window))->show();
        });
        shot(QStringLiteral("shortcuts"),
             [](MainWindow& window, ScriptedLink&, EngineBridge&) { window.showShortcuts(); });
        shot(QStringLiteral("handbook"), [this](MainWindow& window, ScriptedLink&, EngineBridge&) {
            auto* book = new Handbook(theme_, &window);
            book->openChapter(QStringLiteral("Board"));
            book->show();
        });
    }

    // What the engine's own functions would have worked out.
    void shootAnswers()
    {
        shot(QStringLiteral("found"), [](MainWindow& window, ScriptedLink& link, EngineBridge&) {
            window.showView(QStringLiteral("correlation"));
            window.findChild<CorrelationView*>()->searchKey("sensor-42");
            link.advance(300);
            QCoreApplication::processEvents();
        });
        shot(QStringLiteral("results-read"),
             [](MainWindow& window, ScriptedLink&, EngineBridge& bridge) {
                 bridge.insight().results = [](const ResultQuestion&) -> Work<ResultRows> {
                     return [](const WorkWatch&) { return Result<ResultRows>(madeUpResults()); };
                 };
                 window.showView(QStringLiteral("results"));
             });
    }

    static ResultRows madeUpResults()
    {
        ResultRows rows;
        rows.headers = {"key", "count", "sum", "min", "max"};
        for (int i = 0; i < 40; ++i) {
            rows.rows.push_back({"C-" + std::to_string(1000 + i), std::to_string(900 - 7 * i),
                                 std::to_string(40'000 - 331 * i), "3", std::to_string(990 - i)});
        }
        rows.kinds.assign(rows.headers.size(), ColumnKind::kNumber);
        rows.kinds.front() = ColumnKind::kText;
        rows.fitting = 40;
        rows.all = 40;
        return rows;
    }

    template <class Act>
    void shot(const QString& name, Act act, Start start = {})
    {
        if (!only_.isEmpty() && only_ != name) return;
        ScriptedLink link({.nodes = start.nodes, .shards = start.shards, .windows = start.windows});
        if (start.empty) link.setState(LinkState::kConnecting, "tcp://engine:7310");
        EngineBridge bridge(link);
        rehearseWhenTold(bridge)->curtain.release();
        MainWindow window(bridge, theme_, {.readOnly = start.readOnly, .persist = false});
        window.resize(size_);
        window.show();
        for (int i = 0; !start.empty && i < 400; ++i) {
            link.advance(100);
            QCoreApplication::processEvents();
        }
        if (!start.empty) bridge.selectShard({5});
        act(window, link, bridge);
        link.wake();
        QTest::qWait(60);
        if (!start.empty && !name.endsWith(QStringLiteral("lost"))) link.advance(100);
        QTest::qWait(320);
        const QString file =
            QDir(directory_).filePath(prefix_ + u'-' + name + QStringLiteral(".png"));
        QPixmap picture = window.grab();
        for (auto* dialog : window.findChildren<QDialog*>())
            if (dialog->isVisible())
                QPainter(&picture).drawPixmap(window.rect().center() - dialog->rect().center(),
                                              dialog->grab());
        if (!picture.save(file)) std::fprintf(stderr, "cannot write %s\n", qPrintable(file));
    }

    Theme theme_;
    QString directory_;
    QString prefix_;
    QSize size_;
    QString only_;
};

}  // namespace

int main(int argc, char** argv)
{
    QApplication application(argc, argv);
    QCommandLineParser parser;
    parser.addHelpOption();
    const QCommandLineOption out(QStringLiteral("out"), QStringLiteral("Directory."),
                                 QStringLiteral("dir"), QStringLiteral("."));
    const QCommandLineOption size(QStringLiteral("size"), QStringLiteral("Window size."),
                                  QStringLiteral("WxH"), QStringLiteral("1280x800"));
    const QCommandLineOption themeName(QStringLiteral("theme"), QStringLiteral("Theme."),
                                       QStringLiteral("name"), QStringLiteral("dark"));
    const QCommandLineOption only(QStringLiteral("only"), QStringLiteral("One picture."),
                                  QStringLiteral("name"));
    const QCommandLineOption language(QStringLiteral("language"), QStringLiteral("en or de."),
                                      QStringLiteral("code"), QStringLiteral("en"));
    parser.addOptions({out, size, themeName, only, language});
    parser.process(application);
    const QStringList sides = parser.value(size).split(u'x');
    if (sides.size() != 2) parser.showHelp(2);
    speak(parser.value(language));
    QDir().mkpath(parser.value(out));
    Gallery gallery(parser.value(out), QSize(sides[0].toInt(), sides[1].toInt()),
                    themeKindFromName(parser.value(themeName)), parser.value(only));
    gallery.run();
    return 0;
}
