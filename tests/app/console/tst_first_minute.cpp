// The real console: its sample, its first screens, and what survives a kill.
#include "app/console/demo/sample_script.h"
#include "engine/common/model/scaling/recovery_target.h"
#include "tests/app/console/console_rig.h"
#include "ui/overview/stage_card.h"
#include "ui/window/sample_texts.h"
#include "ui/workbench/editor_panel.h"
#include "ui/workbench/sql_editor.h"

#include <QDirIterator>
#include <QTabBar>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;
using test::ConsoleRig;
using test::eventually;

namespace {

// What a kill would leave now, except for the locks of the dead process.
void copyFiles(const QString& from, const QString& to)
{
    for (QDirIterator all(from, QDir::Files, QDirIterator::Subdirectories); all.hasNext();) {
        const QString target = to + all.next().mid(from.size());
        QDir().mkpath(QFileInfo(target).path());
        if (!target.endsWith(u".lock")) QFile::copy(all.filePath(), target);
    }
}

// Adds the visible buttons, fields, drop-downs, trees, tabs and menus. The cards of the graph
// are left out, because their number depends on the job.
void addControls(const QWidget& window, std::set<std::pair<const QWidget*, int>>& controls)
{
    for (const QWidget* one : window.findChildren<QWidget*>()) {
        if (!one->isVisible() || dynamic_cast<const StageCard*>(one) != nullptr) continue;
        if (const auto* tabs = qobject_cast<const QTabBar*>(one))
            for (int tab = 0; tab < tabs->count(); ++tab)
                if (tabs->isTabVisible(tab)) controls.emplace(one, tab);
        for (int menu = 0; one->inherits("QMenuBar") && menu < one->actions().size(); ++menu)
            controls.emplace(one, menu);
        for (const char* kind :
             {"QAbstractButton", "QComboBox", "QLineEdit", "QPlainTextEdit", "QTreeView"})
            if (one->inherits(kind)) controls.emplace(one, 0);
    }
}

}  // namespace

class FirstMinuteTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void sample_beginsWithTwoBusyShardsOnOneNode()
    {
        ConsoleRig rig;
        QVERIFY(rig.says("Foreshard runs SQL on streams"));
        QVERIFY(rig.press("Try a sample"));
        QVERIFY(rig.says("1 of 4"));
        QCOMPARE(rig.window().current()->currentView(), u"board"_s);
        const SnapshotPtr now = rig.bridge({}).newest();
        QVERIFY(isTargetPolicy(now->policy) && now->balance == BalanceMode::kPropose);
        std::vector<ShardSnapshot> shards = now->shards;
        std::erase_if(shards, [](const ShardSnapshot& one) { return one.stage != 1; });
        std::ranges::sort(shards, std::greater<>(), &ShardSnapshot::recordsIn);
        QCOMPARE(shards.at(0).node, shards.at(1).node);
        QVERIFY(shards.at(1).recordsIn > 2 * shards.at(2).recordsIn);
    }

    void welcomeWorkbenchAndOverview_haveAtMostFortyControls()
    {
        ConsoleRig rig;
        std::set<std::pair<const QWidget*, int>> controls;
        addControls(rig.window(), controls);
        QVERIFY(rig.press("New job") && rig.says("appear here as you type"));
        addControls(rig.window(), controls);
        rig.window().consoleActions().demo->trigger();
        QVERIFY(rig.says("1 of 4") && rig.window().current()->showView(u"overview"_s));
        QVERIFY(rig.says("Of that busy time:"));
        addControls(rig.window(), controls);
        qInfo("%zu controls", controls.size());
        QVERIFY(controls.size() > 20 && controls.size() <= 40);
    }

    void script_announcesItsBurst_andLeavesTheDragToTheUser()
    {
        ClusterSnapshot status;
        status.state = EngineState::kRunning;
        for (std::uint32_t id = 0; id < 3; ++id) {
            ShardSnapshot& shard = status.shards.emplace_back();
            shard.id = {id};
            shard.actual = static_cast<Ppm>(1000 * id);
            shard.recordsPerSecond = 10;
            shard.nanosPerRecord = 1e6;
            shard.stage = 1;
        }
        ShardSnapshot& starting = status.shards.emplace_back(status.shards.back());
        starting.id = {3};
        starting.stage = 2;
        starting.actual *= 2;
        SampleScript script;
        std::vector<CommandBody> sent;
        Instant now;
        const auto play = [&](int seconds) {
            for (; seconds > 0; --seconds)
                if (const auto body = script.observe(now = now + 1s, status)) sent.push_back(*body);
            return script.state().step;
        };
        QCOMPARE(play(25), SampleStep::kForecast);
        const double calmRate = script.rate();
        QCOMPARE(script.state().hot, ShardId{2});
        status.flow.lagMs = 4000;
        QCOMPARE(play(60), SampleStep::kBurst);
        QCOMPARE(script.rate(), std::get<ExpectCommand>(sent.back()).factor * calmRate);
        QVERIFY(script.rate() > 1000 && script.rate() < 1300);
        status.shards[2].node = {1};
        QCOMPARE(play(120), SampleStep::kRelief);
        QCOMPARE(script.rate(), 0.0);
        status.flow.lagMs = 0;
        QCOMPARE(play(1), SampleStep::kFailure);
        QCOMPARE(sent.size(), 2U);

        status.policy = targetPolicy(1000);
        status.drills = {{.over = true, .totalMs = 1200}};
        QVERIFY(sampleCaption(script.state(), status).title.contains(u"misses the target of 1 s"));
    }

    void unsavedSqlAndOpenEntries_surviveAKill()
    {
        ConsoleRig rig;
        const SavedCluster entry{ClusterKind::kConnect, u"ipc://"_s + rig.home.filePath(u"c"_s)};
        rig.reopen(entry);
        rig.window().consoleActions().newJob->trigger();
        const QString sql = u"SELECT 'unsaved'"_s;
        rig.window().findChild<EditorPanel*>()->job().replaceText(sql);
        const QDir unsaved(rig.home.filePath(u"unsaved"_s));
        QVERIFY(eventually([&] { return !unsaved.entryList({u"*.json"_s}).isEmpty(); }));
        QSettings(QSettings::IniFormat, QSettings::UserScope, u"foreshard"_s,
                  u"foreshard-console"_s)
            .sync();

        ConsoleRig next;
        next.console->shutDown();
        next.console.reset();
        QDir(next.home.filePath(u"foreshard"_s)).removeRecursively();
        copyFiles(rig.home.path(), next.home.path());
        next.reopen();
        QVERIFY(next.window().findChild<EditorPanel*>() != nullptr);
        QCOMPARE(next.window().findChild<EditorPanel*>()->job().sql(), sql);
        QVERIFY(next.console->entries().find(entry) != nullptr);

        next.window().findChild<EditorPanel*>()->job().undo();
        QVERIFY(eventually([&] {
            return QDir(next.home.filePath(u"unsaved"_s)).entryList({u"*.json"_s}).isEmpty();
        }));
    }
};

QTEST_MAIN(FirstMinuteTest)
#include "tst_first_minute.moc"
