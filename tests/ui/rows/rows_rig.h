#pragma once
// A real engine or cluster, and a console window that knows it only through its connection.
#include "app/links/console_insight.h"
#include "app/links/network_link.h"
#include "engine/common/model/inquiry.h"
#include "engine/common/model/status/row_account.h"
#include "tests/support/shown_words.h"
#include "ui/overview/stage_card.h"
#include "ui/window/main_window.h"

#include <QProcess>
#include <QTemporaryDir>
#include <QTest>

#include <fstream>

namespace foreshard::ui {

inline constexpr int kRowsPatienceMs = 60'000;

inline bool comesTrue(const std::function<bool()>& condition)
{
    return QTest::qWaitFor(condition, kRowsPatienceMs);
}

template <class Widget>
Widget* namedChild(const QWidget& parent, const char* name)
{
    for (Widget* child : parent.findChildren<Widget*>())
        if (child->accessibleName() == QLatin1String(name)
            || child->property("text") == QLatin1String(name))
            return child;
    qFatal("no widget is named %s", name);
}

inline QString cardTexts(const QWidget& page)
{
    QString text;
    for (const StageCard* card : page.findChildren<StageCard*>())
        if (card->isVisible())
            text += card->stage().title + u'\n' + stageText(card->stage()) + u'\n';
    return text;
}

struct RowsRig {
    QTemporaryDir folder;
    QProcess engine;
    bool hasCluster = false;
    Theme theme;
    std::unique_ptr<NetworkLink> link;
    std::unique_ptr<EngineBridge> bridge;
    std::unique_ptr<MainWindow> window;

    ~RowsRig()
    {
        kill();
        if (hasCluster) run("stop --data d");
    }

    std::string at(const std::string& name) const
    {
        return folder.path().toStdString() + '/' + name;
    }
    void append(const std::string& name, const std::string& text) const
    {
        std::ofstream(at(name), std::ios::app) << text;
    }
    void start(QProcess& process, const std::string& words) const
    {
        process.setWorkingDirectory(folder.path());
        process.setProcessChannelMode(QProcess::ForwardedErrorChannel);
        process.start(QStringLiteral(FORESHARD_BIN_DIR "/foreshard"),
                      QString::fromStdString(words).split(u' '));
    }
    bool run(const std::string& words) const
    {
        QProcess process;
        start(process, words);
        return process.waitForFinished(kRowsPatienceMs) && process.exitCode() == 0;
    }
    void kill()
    {
        engine.kill();
        engine.waitForFinished();
    }
    bool connect(const std::string& directory)
    {
        window.reset();
        bridge.reset();
        link = NetworkLink::remote("ipc://" + at(directory) + "/ctl.sock", false).value();
        bridge = std::make_unique<EngineBridge>(*link);
        bridge->insight() = consoleInsight({}, link->asker());
        window = std::make_unique<MainWindow>(
            *bridge, theme,
            MainWindow::Options{.startView = QStringLiteral("streams"), .persist = false});
        window->show();
        return comesTrue([this] { return bridge->newest() && !now().source.tables.empty(); });
    }
    bool startEngine()
    {
        start(engine,
              "run --sql job.sql --data d --predictor off --nodes 1 --shards 2 --listen "
              "ipc://ctl.sock");
        return connect(".");
    }

    const ClusterSnapshot& now() const { return *bridge->newest(); }
    template <class View>
    View& show(const char* name) const
    {
        window->showView(QLatin1String(name));
        return *window->findChild<View*>();
    }
    StageSnapshot stageOf(const std::string& view) const
    {
        const auto found = std::ranges::find(now().stages, view, &StageSnapshot::output);
        return found == now().stages.end() ? StageSnapshot() : *found;
    }
    // Emitted, filtered, late, rejected, held and queued.
    QList<std::uint64_t> account(const std::string& view) const
    {
        const RowAccount rows = accountOf(stageOf(view).figures);
        return {rows.emitted, rows.filtered, rows.late, rows.rejected, rows.held, rows.queued};
    }
    Findings inquire(Inquiry inquiry) const
    {
        inquiry.partitions = static_cast<std::uint32_t>(now().partitions.size());
        const Result<Findings> found = bridge->insight().inquire(inquiry)({});
        return found.ok() ? *found : Findings{.notes = {found.error().message}};
    }
};

}  // namespace foreshard::ui
