// What the console offers for checkpoints and savepoints, and what it claims about a record.
#include "tests/support/paint_counter.h"
#include "tests/ui/timeline/edited_link.h"
#include "ui/bridge/commands/checkpoint_changes.h"
#include "ui/timeline/savepoint_panel.h"
#include "ui/timeline/timeline_view.h"
#include "ui/timeline/timeline_widget.h"
#include "ui/views/record_life.h"

#include <QLabel>
#include <QLineEdit>
#include <QPushButton>
#include <QtTest>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;

namespace {

// One shard with checkpoints 1 to 3, of which the first is deleted.
struct CheckpointsPage {
    EditedLink link;
    ClusterSnapshot& now = link.now;
    EngineBridge bridge{link};
    Theme theme;
    TimelineView view{bridge, theme};
    TimelineWidget& timeline = view.timeline();
    QWidget* panel = view.findChild<SavepointPanel*>();

    CheckpointsPage()
    {
        now.wallMs = 1'800'000'000'000;
        now.state = EngineState::kRunning;
        now.listsRestorable = true;
        ShardSnapshot& shard = now.shards.emplace_back();
        shard.state = ShardState::kLive;
        shard.hasCheckpoint = true;
        shard.restorable = {{2}, {3}};
        for (std::uint64_t id = 1; id <= 3; ++id) {
            shard.lastCheckpoint.id = {id};
            shard.lastCheckpoint.wallMs = now.wallMs;
            shard.lastCheckpoint.recordsApplied = shard.recordsApplied = 100 * id;
            now.checkpoints.push_back(shard.lastCheckpoint);
            link.publish();
        }
        view.resize(1180, 600);
        view.show();
    }
    void pinFirst()
    {
        now.savepoints = {{"a", now.wallMs, now.checkpoints[0], {}, 1000, 4'000'000}};
        link.publish();
    }
    PaintCounts paint()
    {
        PaintCounter counter{timeline.viewport()->width(), timeline.viewport()->height()};
        timeline.viewport()->render(&counter);
        return counter.counts();
    }
    bool shows(const QString& text) const
    {
        return std::ranges::any_of(view.findChildren<QLabel*>(), [&](const QLabel* label) {
            return label->isVisible() && label->text().contains(text);
        });
    }
    const SavepointCommand& sent(std::size_t index) const
    {
        return std::get<SavepointCommand>(link.sent.at(index));
    }
};

QPushButton* buttonIn(const QWidget* parent, const QString& start)
{
    for (QPushButton* button : parent->findChildren<QPushButton*>())
        if (button->text().startsWith(start)) return button;
    qFatal("no button %s", qPrintable(start));
}

}  // namespace

class CheckpointsPageTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void restore_isOfferedOnlyWhileRetained_evenWhenPaused()
    {
        CheckpointsPage page;
        const QPushButton* restore = buttonIn(page.view.details(), u"Rewind"_s);
        page.timeline.selectCheckpoint(page.now.checkpoints[0]);
        QVERIFY(!restore->isEnabled());
        page.timeline.selectCheckpoint(page.now.checkpoints[1]);
        QVERIFY(restore->isEnabled());

        page.bridge.setPaused(true);
        page.now.shards[0].restorable = {{3}};
        page.link.publish();

        QTRY_VERIFY_WITH_TIMEOUT(!restore->isEnabled(), 30'000);
        QVERIFY(!changeFor(RestoreCommand{{}, {2}}, page.now).warning.isEmpty());
    }

    void restorableCheckpoint_hasAHead_andADeletedOneHasNone()
    {
        CheckpointsPage page;
        const QImage image = page.timeline.viewport()->grab().toImage();
        const auto widestAccent = [&](const CheckpointInfo& bar) {
            const int x =
                timeline_size::kLabels + qRound(page.timeline.time().toX(barStartMs(bar)));
            int widest = 0;
            for (int y = 0; y < page.timeline.laneHeight(); ++y) {
                int width = 0;
                for (int dx = -4; dx <= 4; ++dx)
                    if (image.pixelColor(x + dx, timeline_size::kRuler + y)
                        == page.theme.tokens().accent)
                        ++width;
                widest = std::max(widest, width);
            }
            return widest;
        };
        QCOMPARE(widestAccent(page.now.checkpoints[0]), 0);
        QVERIFY(widestAccent(page.now.checkpoints[1]) >= 4);
    }

    void createSavepoint_leavesTheChoiceOfCheckpointToTheEngine()
    {
        CheckpointsPage page;
        auto* name = page.panel->findChild<QLineEdit*>();
        name->setText(u" before sale "_s);
        QTest::keyClick(name, Qt::Key_Return);
        QCOMPARE(page.sent(0).name, "before sale");
        QCOMPARE(page.sent(0).checkpoint, CheckpointId{});
    }

    void idleShard_offersItsLatestCheckpoint_fromBeforeTheRange()
    {
        CheckpointsPage page;
        page.now.checkpoints.clear();
        page.link.publish(3'600'000);
        page.bridge.time().showLast(60'000);
        QTest::mouseClick(page.timeline.viewport(), Qt::LeftButton, {},
                          {timeline_size::kLabels + 40, timeline_size::kRuler + 10});
        buttonIn(page.view.details(), u"Pin"_s)->click();
        QCOMPARE(page.sent(0).checkpoint, CheckpointId{3});
    }

    void list_showsTheDiskCost_andRestoresOnlyUsableSavepoints()
    {
        CheckpointsPage page;
        page.pinFirst();
        QTRY_VERIFY_WITH_TIMEOUT(page.shows(u"4.0 MB"_s), 30'000);
        buttonIn(page.panel, u"Rewind"_s)->click();
        QCOMPARE(page.sent(0).action, SavepointAction::kRestore);

        page.now.savepoints[0].state = SavepointState::kResharded;
        page.link.publish();

        QTRY_VERIFY_WITH_TIMEOUT(!buttonIn(page.panel, u"Rewind"_s)->isEnabled(), 30'000);
        buttonIn(page.panel, u"Release"_s)->click();
        QCOMPARE(page.sent(1).action, SavepointAction::kRelease);
        QCOMPARE(page.sent(1).name, "a");
    }

    void restoreQuestion_statesTheRecordsAndThePause()
    {
        CheckpointsPage page;
        page.pinFirst();
        page.now.shards[0].nanosPerRecord = 1e7;
        page.now.nodes.emplace_back().load = kOneNode / 2;
        const QString cost =
            changeFor(SavepointCommand{SavepointAction::kRestore, "a"}, page.now).cost;
        QVERIFY2(cost.contains(u"replay: 200."_s) && cost.contains(u": 4 s."_s), qPrintable(cost));
    }

    void timeline_followsTheSharedRange_andLabelsAnOutage()
    {
        constexpr WallMillis kWeekMs = 7LL * 24 * 3600 * 1000;
        CheckpointsPage page;
        page.link.publish(3 * kWeekMs);
        for (const WallMillis span : {WallMillis{60'000}, 2 * kWeekMs}) {
            page.bridge.time().showLast(span);
            QCOMPARE(std::llround(page.timeline.time().startMs()), page.now.wallMs - span);
        }
        const std::size_t withOutage = page.paint().texts;
        page.timeline.observe(SnapshotHistory(), page.now, page.bridge.time().visible());
        QVERIFY(page.paint().texts < withOutage);
    }

    void checkpointsThatAreNotLoaded_areCounted()
    {
        CheckpointsPage page;
        for (const std::uint64_t count : {3U, 503U}) {
            page.now.checkpointCount = count;
            page.link.publish();
        }
        QTRY_VERIFY_WITH_TIMEOUT(page.shows(u"Showing 3 of 500"_s), 30'000);
    }

    void recordPath_claimsNoCheckpointOrDeliveryThatIsUnknown()
    {
        ClusterSnapshot now;
        now.sink.uri = "jsonl:out";
        now.shards.emplace_back().applied = 900;
        LocateHit hit;
        hit.n = 2;
        hit.checkpoint = {777};  // only the oldest one that is still retained
        QVERIFY(!lifeOf(hit, now).contains(u"777"_s));
        QVERIFY(lifeOf(hit, now).endsWith(u"is not known"_s));
        now.shards[0].delivered = 2;
        QVERIFY(lifeOf(hit, now).contains(u"the sink has confirmed"_s));
        now.shards.clear();
        hit.checkpoint = {};
        QVERIFY(!lifeOf(hit, now).contains(u"checkpoint"_s));
    }
};

QTEST_MAIN(CheckpointsPageTest)
#include "tst_checkpoints_page.moc"
