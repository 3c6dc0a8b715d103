// The pieces pages are put together of: what they say, and their bounds.
#include "ui/theme/theme.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/hit_lanes.h"
#include "ui/widgets/plain_table.h"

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
