// Shards x time: what a cell says, what stays of a live picture, and how one looks closer.
#include "tests/support/console_bench.h"
#include "ui/heatmap/heatmap_view.h"
#include "ui/heatmap/heatmap_widget.h"
#include "ui/theme/formatting.h"

#include <QComboBox>
#include <QTableView>
#include <QToolButton>
#include <QtTest>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

struct Stage {
    ConsoleBench bench;
    HeatmapView view{bench.bridge, bench.theme};

    Stage()
    {
        view.resize(1000, 500);
        view.show();
        bench.run(300);
    }
    QPoint centre(std::size_t row, std::size_t column)
    {
        return view.map().rectOf({row, column}).center().toPoint();
    }
    void press(QPoint at) { QTest::mouseClick(view.map().viewport(), Qt::LeftButton, {}, at); }
};

// One shard, a sample every 100 ms with the values 1, 2, 3...
SnapshotHistory counting(int samples)
{
    SnapshotHistory history;
    for (int i = 1; i <= samples; ++i) {
        ClusterSnapshot snapshot;
        snapshot.seq = static_cast<std::uint64_t>(i);
        snapshot.wallMs = 10'000 + 100 * i;
        snapshot.shards.resize(1);
        snapshot.shards[0].actual = i;
        history.add(snapshot);
    }
    return history;
}

}  // namespace

class HeatmapTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void column_holdsTheHighestOfItsTime_alsoWhenItIsNotOver()
    {
        HeatmapGrid grid;
        HeatmapGrid::Shown shown{{ShardId{0}}, ShardMetric::kLoad, 10'000, 11'500, 1000};
        grid.show(counting(15), shown);
        QCOMPARE(grid.columns(), std::size_t{2});
        QCOMPARE(grid.at(0, 0), std::optional(9.0));   // 10.1 to 10.9 s
        QCOMPARE(grid.at(0, 1), std::optional(15.0));  // up to 11.5 s
        shown.toMs = 12'000;
        shown.fromMs = 11'000;
        grid.show(counting(20), shown);
        QCOMPARE(grid.at(0, 0), std::optional(19.0));
        QVERIFY(!grid.at(0, 5));
        QVERIFY(!grid.at(3, 0));
    }

    void goingBack_forgetsWhatCameLater()
    {
        const SnapshotHistory history = counting(40);
        HeatmapGrid grid;
        grid.show(history, {{ShardId{0}}, ShardMetric::kLoad, 10'000, 14'000, 1000});
        grid.show(history, {{ShardId{0}}, ShardMetric::kLoad, 10'000, 11'200, 1000});
        QCOMPARE(grid.columns(), std::size_t{2});
        QCOMPARE(grid.at(0, 1), std::optional(12.0));
    }

    void youngRun_takesTheWholeWidth()
    {
        Stage stage;
        QVERIFY(stage.view.grid().at(0, 0).has_value());
    }

    void press_selectsTheShard_andADoubleClickGoesToItsMoment()
    {
        Stage stage;
        stage.press(stage.centre(3, 10));
        QCOMPARE(stage.bench.bridge.selectedShard(),
                 std::optional(stage.view.grid().shown().rows[3]));
        QVERIFY(stage.view.map().accessibleDescription().contains(QStringLiteral("UTC: ")));
        const WallMillis at = stage.view.grid().timeOf(20);
        QTest::mouseDClick(stage.view.map().viewport(), Qt::LeftButton, {}, stage.centre(3, 20));
        // Only moments that were seen can be gone back to.
        const bool seen = at >= stage.bench.bridge.history().cluster().front().wallMs;
        QCOMPARE(stage.bench.bridge.rewound(), seen);
    }

    void drag_looksCloser_andEscapeShowsAllAgain()
    {
        Stage stage;
        auto* map = stage.view.map().viewport();
        const std::size_t last = stage.view.grid().columns() - 1;
        const QPoint from = stage.centre(2, last - 20);
        const QPoint to = stage.centre(5, last - 10);
        QTest::mousePress(map, Qt::LeftButton, {}, from);
        QTest::mouseMove(map, to);
        QTest::mouseRelease(map, Qt::LeftButton, {}, to);
        QCOMPARE(stage.view.grid().shown().rows.size(), std::size_t{4});
        const HeatmapGrid::Shown closer = stage.view.grid().shown();
        stage.bench.run(20);
        QCOMPARE(stage.view.grid().shown().fromMs, closer.fromMs);  // it stands still
        QTest::keyClick(&stage.view.map(), Qt::Key_Escape);
        QCOMPARE(stage.view.grid().shown().rows.size(), std::size_t{16});
    }

    void arrowsAndEnter_doWhatThePointerDoes()
    {
        Stage stage;
        stage.view.map().setFocus();
        stage.press(stage.centre(0, stage.view.grid().columns() - 5));
        QTest::keyClick(&stage.view.map(), Qt::Key_Down);
        QTest::keyClick(&stage.view.map(), Qt::Key_Left);
        QCOMPARE(stage.view.map().cell()->row, std::size_t{1});
        const std::size_t column = stage.view.map().cell()->column;
        QTest::keyClick(&stage.view.map(), Qt::Key_Up);
        QTest::keyClick(&stage.view.map(), Qt::Key_Right);
        QCOMPARE(stage.view.map().cell()->row, std::size_t{0});
        QCOMPARE(stage.view.map().cell()->column, column + 1);
        QTest::keyClick(&stage.view.map(), Qt::Key_Return);
        QVERIFY(stage.bench.bridge.rewound());
    }

    void table_namesTheHighestOfEachShard()
    {
        Stage stage;
        for (auto* button : stage.view.findChildren<QToolButton*>())
            if (button->isCheckable()) button->click();
        const auto* model = stage.view.findChild<QTableView*>()->model();
        QCOMPARE(model->rowCount(), 16);
        QVERIFY(model->index(0, 2).data().toString().contains(u'%'));
    }

    void highestFirst_rests_whileValuesChange()
    {
        Stage stage;
        for (auto* box : stage.view.findChildren<QComboBox*>())
            if (box->accessibleName() == QStringLiteral("Order of the shards"))
                box->setCurrentIndex(1);
        const std::vector<ShardId> order = stage.view.grid().shown().rows;
        stage.bench.run(100);
        QCOMPARE(stage.view.grid().shown().rows, order);
    }
};

QTEST_MAIN(HeatmapTest)
#include "tst_heatmap.moc"
