// The real console: its sample, its first screens, and what survives a kill.
#include "tests/app/console/console_rig.h"
#include "ui/board/board_view.h"
#include "ui/bridge/sample_story.h"
#include "ui/window/status_message_bar.h"
#include "ui/workbench/editor_panel.h"
#include "ui/workbench/sql_editor.h"

#include <QDirIterator>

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

}  // namespace

class FirstMinuteTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void sample_shortensTheHotInterval_andWaitsForTheDragAndTheKill()
    {
        ConsoleRig rig;
        QVERIFY(rig.says("Foreshard runs SQL on streams"));
        QVERIFY(rig.press("Try a sample"));
        const EngineBridge& bridge = rig.bridge({});
        const auto& story =
            dynamic_cast<SampleStory&>(*rig.console->entries().find({})->backend->story);
        QVERIFY(rig.says("3 of 4: Drag shard"));
        const SnapshotPtr now = bridge.newest();
        const ShardSnapshot& hot = *itemWithId(now->shards, story.state().hot);
        QCOMPARE(now->capacity.expectations.size(), 1U);
        QCOMPARE(now->movesDone, 0U);
        QVERIFY(std::ranges::max(now->shards, {}, &ShardSnapshot::intervalMs).intervalMs
                > 2 * hot.intervalMs);

        const ShardBoard& board = rig.window().current()->boardView().board();
        const QPoint target = board.columnRect({1 - hot.node.value}).center();
        QTest::mousePress(board.viewport(), Qt::LeftButton, {}, board.cardRect(hot.id).center());
        QTest::mouseMove(board.viewport(), target);
        QTest::mouseRelease(board.viewport(), Qt::LeftButton, {}, target);
        // A busy computer makes the console warn of an overload.
        if (rig.window().current()->messages().asking())
            QVERIFY(rig.press(qPrintable(u"Move shard %1"_s.arg(hot.id.value))));
        QVERIFY(rig.says("The shard has moved"));
        QTRY_VERIFY_WITH_TIMEOUT(story.state().step == SampleStep::kFailure, 240'000);
        QVERIFY(rig.press(qPrintable(u"Kill node %1"_s.arg(1 - hot.node.value))));
        for (auto* button : rig.window().current()->messages().findChildren<QPushButton*>())
            if (button->text().startsWith(u"Kill")) button->click();
        QVERIFY(rig.says("4 of 4: Recovered in"));
        QCOMPARE(bridge.newest()->drills.back().framesLost, 0U);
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
