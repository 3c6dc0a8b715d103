// What a tick of ten a second costs the console's thread, page by page, on the scripted engine:
// ui_bench [--nodes 4] [--shards 64] [--checkpoints 10000] [--ticks 60] [--size 1920x1080]
//          [--partitions 0] [--page board] [--week | --minutes 30]
// --week times the opening of a week of history; --minutes reports memory over that many minutes
// of ticks, played without pauses.
// Processor time of the thread, painting included; QT_SCALE_FACTOR=2 gives that of a sharp display.
#include "tests/support/history_week.h"
#include "tests/support/partitions.h"
#include "tests/support/scripted_link.h"
#include "ui/window/main_window.h"

#include <QApplication>
#include <QCommandLineParser>
#include <QElapsedTimer>
#include <QTemporaryDir>
#include <QTest>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <string>
#include <vector>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

double threadMillis()
{
    timespec time{};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return static_cast<double>(time.tv_sec) * 1e3 + static_cast<double>(time.tv_nsec) / 1e6;
}

double residentMegabytes()
{
    std::ifstream status("/proc/self/statm");
    std::size_t all = 0;
    std::size_t resident = 0;
    status >> all >> resident;
    return static_cast<double>(resident) * 4096 / 1e6;
}

struct Figures {
    double p50 = 0;
    double p95 = 0;
    double most = 0;
};

// The engine's own part, making the snapshot, does not count.
Figures measure(ScriptedLink& link, int ticks)
{
    std::vector<double> took;
    for (int i = 0; i < ticks; ++i) {
        link.advance(100);
        const double before = threadMillis();
        QTest::qWait(30);  // long enough for what a snapshot sets off, painting too
        took.push_back(threadMillis() - before);
    }
    std::sort(took.begin(), took.end());
    return {took[took.size() / 2], took[took.size() * 95 / 100], took.back()};
}

int measureWeek(Theme& theme, QSize size)
{
    const QTemporaryDir folder;
    const std::string path = folder.filePath(QStringLiteral("history.sqlite")).toStdString();
    if (const Status written = writeHistoryWeek(path); !written.ok()) {
        std::fprintf(stderr, "%s\n", written.error().message.c_str());
        return 1;
    }
    std::printf("ms from choosing a week of 64 shards until it is painted\n");
    for (const char* view : {"overview", "heatmap", "charts", "timeline", "raft"}) {
        ServedWeek engine(path);
        EngineBridge bridge(engine.link());
        MainWindow window(bridge, theme, {.startView = QLatin1String(view), .persist = false});
        window.resize(size);
        window.show();
        if (!waitForHistory(bridge)) return 1;
        QElapsedTimer timer;
        timer.start();
        if (!openHistoryWeek(bridge)) return 1;
        QCoreApplication::processEvents();
        window.repaint();
        std::printf("%-12s %8lld\n", view, timer.elapsed());
    }
    return 0;
}

// Every page is shown in each period, so that the periods are comparable.
void measureMemory(ScriptedLink& link, MainWindow& window, unsigned minutes)
{
    constexpr unsigned kPeriodMinutes = 5;
    constexpr int kPeriodTicks = 600 * kPeriodMinutes;
    const QStringList views = MainWindow::viewNames();
    for (unsigned minute = kPeriodMinutes; minute <= minutes; minute += kPeriodMinutes) {
        for (int tick = 0; tick < kPeriodTicks; ++tick) {
            const QString& view = views[tick * views.size() / kPeriodTicks];
            if (view != window.currentView()) window.showView(view);
            link.advance(100);
            QCoreApplication::processEvents();
            QCoreApplication::sendPostedEvents(nullptr, QEvent::DeferredDelete);
        }
        std::printf("minute %2u: %.1f MB\n", minute, residentMegabytes());
    }
}

}  // namespace

int main(int argc, char** argv)
{
    QApplication application(argc, argv);
    QCommandLineParser parser;
    parser.addHelpOption();
    const auto option = [&parser](const char* name, const char* standard) {
        parser.addOption(
            {QLatin1String(name), QString(), QLatin1String(name), QLatin1String(standard)});
    };
    option("nodes", "4");
    option("shards", "64");
    option("partitions", "0");
    option("checkpoints", "10000");
    option("ticks", "60");
    option("size", "1920x1080");
    option("page", "");
    option("minutes", "0");
    parser.addOption(QCommandLineOption(QStringLiteral("week")));
    parser.process(application);
    const auto number = [&parser](const char* name) {
        return parser.value(QLatin1String(name)).toUInt();
    };
    Theme theme;
    theme.apply(application, ThemeKind::kDark);
    const QStringList size = parser.value(QStringLiteral("size")).split(u'x');
    if (parser.isSet(QStringLiteral("week")))
        return measureWeek(theme, {size.value(0).toInt(), size.value(1).toInt()});
    ScriptedLink link({.nodes = number("nodes"), .shards = number("shards")});
    if (const unsigned count = number("partitions"); count > 0) {
        link.setEdit([count](ClusterSnapshot& snapshot) { divideIntoPartitions(snapshot, count); });
        std::printf("%u partitions, ", count);
    }
    EngineBridge bridge(link);
    while (bridge.history().checkpoints().size() < number("checkpoints")
           && bridge.history().checkpointsDropped() == 0) {
        link.advance(100);
        QCoreApplication::processEvents();
    }
    MainWindow window(bridge, theme, {.persist = false});
    window.resize(size.value(0).toInt(), size.value(1).toInt());
    window.show();
    bridge.selectShard({1});
    std::printf("%u shards on %u nodes, %zu checkpoints, %sx%s at scale %g\n", number("shards"),
                number("nodes"), bridge.history().checkpoints().size(), qPrintable(size.value(0)),
                qPrintable(size.value(1)), window.devicePixelRatioF());
    if (number("minutes") > 0) {
        measureMemory(link, window, number("minutes"));
        return 0;
    }
    std::printf("%-12s %8s %8s %8s  ms of a tick\n", "page", "p50", "p95", "most");
    const QString only = parser.value(QStringLiteral("page"));
    for (const QString& view : only.isEmpty() ? MainWindow::viewNames() : QStringList{only}) {
        window.showView(view);
        measure(link, 5);
        const Figures figures = measure(link, static_cast<int>(number("ticks")));
        std::printf("%-12s %8.1f %8.1f %8.1f\n", qPrintable(view), figures.p50, figures.p95,
                    figures.most);
    }
    std::printf("memory: %.0f MB\n", residentMegabytes());
    return 0;
}
