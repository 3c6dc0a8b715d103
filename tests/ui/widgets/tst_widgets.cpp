// The pieces pages are put together of: what they say, and their bounds.
#include "tests/support/scripted_link.h"
#include "ui/theme/theme.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/hit_lanes.h"
#include "ui/widgets/plain_cell_delegate.h"
#include "ui/widgets/plain_table.h"
#include "ui/widgets/staggered_refresh.h"

#include <QStandardItemModel>
#include <QtTest>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

LocateHit hit(std::uint32_t shard, bool verified)
{
    LocateHit out;
    out.shard = ShardId{shard};
    out.verified = verified;
    return out;
}

}  // namespace

class WidgetsTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void hitLanes_sayPerShard_whatIsVerifiedAndWhatIsNot()
    {
        const Theme theme;
        HitLanes lanes{theme};
        lanes.setHits({hit(4, true), hit(2, false), hit(4, true)});
        QCOMPARE(lanes.accessibleDescription(),
                 QStringLiteral("shard 2: 0 verified, 1 maybe; shard 4: 2 verified, 0 maybe"));
    }

    void hitLanes_overTheirBound_areOneLineMore_andNoLonger()
    {
        const Theme theme;
        HitLanes lanes{theme};
        std::vector<LocateHit> hits;
        for (std::uint32_t i = 0; i < HitLanes::kLanesMax; ++i)
            hits.push_back(hit(i, true));
        lanes.setHits(hits);
        const int full = lanes.sizeHint().height();
        hits.push_back(hit(900, true));
        lanes.setHits(hits);
        const int more = lanes.sizeHint().height();
        QVERIFY(more > full);
        for (std::uint32_t i = 0; i < 100; ++i)
            hits.push_back(hit(1000 + i, true));
        lanes.setHits(hits);
        QCOMPARE(lanes.sizeHint().height(), more);
        QCOMPARE(lanes.accessibleDescription().count(QStringLiteral("verified")),
                 static_cast<qsizetype>(HitLanes::kLanesMax));
    }

    void plainTable_hasNoGrid_andNothingToEdit()
    {
        QStandardItemModel model(2, 2);
        QWidget page;
        const QTableView* table = makePlainTable(&model, QStringLiteral("Rows"), &page);
        QCOMPARE(table->parentWidget(), &page);
        QCOMPARE(table->model(), &model);
        QCOMPARE(table->accessibleName(), QStringLiteral("Rows"));
        QVERIFY(!table->showGrid());
        QCOMPARE(table->editTriggers(), QAbstractItemView::NoEditTriggers);
        QVERIFY(table->verticalHeader()->isHidden());
    }

    void plainTable_withChangingFigures_cachesOnlyWhatItHasRoomFor()
    {
        QStandardItemModel model(1, 1);
        QWidget page;
        QTableView* table = makePlainTable(&model, QStringLiteral("Rows"), &page);
        table->setFixedSize(200, 4 * space::kRowHeight);
        for (int i = 0; i < 50; ++i) {
            model.setData(model.index(0, 0), i);
            table->grab();
        }
        QCOMPARE(table->findChild<PlainCellDelegate*>()->cachedTexts(), 12);
    }

    void staggeredRefresh_drawsEachPartInItsOwnTick_unlessPaused()
    {
        ScriptedLink link;
        EngineBridge bridge(link);
        link.advance(100);
        QTRY_VERIFY(bridge.snapshot() && bridge.live());
        QByteArray drawn;
        StaggeredRefresh charts(bridge, [&drawn] { drawn += 'c'; });
        StaggeredRefresh inspector(
            bridge, [&drawn] { drawn += 'i'; }, StaggeredRefresh::Turn::kInspector);
        Q_EMIT bridge.figuresChanged();
        for (int tick = 0; tick < 3; ++tick) {
            drawn += '.';
            Q_EMIT bridge.snapshotChanged(bridge.snapshot());
        }
        QCOMPARE(drawn, ".c.i.");
        drawn.clear();
        Q_EMIT bridge.figuresChanged();  // no snapshot follows
        QTRY_VERIFY(drawn.contains('c') && drawn.contains('i'));
        bridge.setPaused(true);
        drawn.clear();
        Q_EMIT bridge.figuresChanged();
        QCOMPARE(drawn, "ci");
    }

    void emptyLabel_isSoft_andWraps()
    {
        QWidget page;
        const QLabel* label = makeEmptyLabel(QStringLiteral("Nothing yet."), &page);
        QCOMPARE(label->text(), QStringLiteral("Nothing yet."));
        QCOMPARE(label->property("role").toString(), QStringLiteral("soft"));
        QVERIFY(label->wordWrap());
    }
};

QTEST_MAIN(WidgetsTest)
#include "tst_widgets.moc"
