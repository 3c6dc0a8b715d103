// What records cost: classes, the nodes' lists made one, and the table that the edge asks.
#include "engine/common/model/rows/record_cost.h"

#include <QtTest>

#include <cmath>
#include <limits>
#include <set>

using namespace foreshard;

class RecordCostTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void recordClass_isTypeAndHalfOctaveOfTheSize()
    {
        std::set<RecordClass> classes;
        for (const BytesView type : {"", "view", "report"})
            for (const std::size_t bytes : {10U, 64U, 128U, 100'000U})
                classes.insert(recordClassOf(type, bytes));
        QCOMPARE(classes.size(), std::size_t{12});
        QVERIFY(!classes.contains(kOtherRecords));
        QCOMPARE(recordClassOf("view", 70), recordClassOf("view", 95));
        QVERIFY(recordClassOf("view", 95) != recordClassOf("view", 96));
        QCOMPARE(recordClassOf("view", 96), recordClassOf("view", 127));
        QCOMPARE(recordClassOf("view", 10'000'000), recordClassOf("view", SIZE_MAX));
    }

    void emptyTable_saysNothing()
    {
        QCOMPARE(CostTable{}.of(recordClassOf("view", 10)).nanos, 0.0F);
        const CostTable none(std::vector<RecordCost>{});
        QCOMPARE(none.of(recordClassOf("view", 10)).bucket, std::uint8_t{0});
    }

    void table_knowsEachClass_andTakesOthersForTheMean()
    {
        const CostTable table({{16, 100, 50}, {32, 300, 50}, {48, 1600, 10}, {64, 1, 0.001}});
        QCOMPARE(table.of(16).nanos, 100.0F);
        QCOMPARE(table.of(16).bucket, std::uint8_t{0});
        QCOMPARE(table.of(32).bucket, std::uint8_t{1});
        QCOMPARE(table.of(48).bucket, std::uint8_t{3});
        QVERIFY(std::abs(table.of(80).nanos - 327) < 1);  // 36,000 ns of 110 records
    }

    void table_takesAsManyClassesAsThereAre()
    {
        std::vector<RecordCost> costs;
        for (std::size_t i = 1; i <= kRecordClassesMax; ++i)
            costs.push_back({i << 4U, static_cast<double>(i), 1});
        const CostTable table(costs);
        for (const RecordCost& cost : costs)
            QCOMPARE(static_cast<double>(table.of(cost.recordClass).nanos), cost.nanos);
        costs.push_back({1U << 20U, 5, 1});
        QVERIFY(CostTable(costs).of(16).nanos > 0);
    }

    void senselessCosts_areLeftOut()
    {
        const double nan = std::numeric_limits<double>::quiet_NaN();
        const std::vector<RecordCost> bad{{16, nan, 1}, {16, -1, 1},    {16, 1, nan},
                                          {16, 1, -1},  {16, 1e300, 1}, {16, 5, 2}};
        const auto merged = mergeCosts({{NodeId{0}, bad}});
        QCOMPARE(merged.size(), std::size_t{1});
        QCOMPARE(merged.front().nanos, 5.0);
        for (const RecordCost& cost : bad)
            QVERIFY(std::isfinite(CostTable({cost}).of(16).nanos));
    }

    void merged_areAtMostAsManyAsATableTakes_theFrequentOnesFirst()
    {
        std::map<NodeId, std::vector<RecordCost>> byNode;
        for (std::uint32_t node = 0; node < 4; ++node)
            for (std::uint64_t i = 1; i <= 40; ++i)
                byNode[NodeId{node}].push_back({(node * 40 + i) << 4U, 1, double(i)});
        const auto merged = mergeCosts(byNode);
        QCOMPARE(merged.size(), kRecordClassesMax);
        QCOMPARE(merged.front().records, 40.0);
    }
};

QTEST_GUILESS_MAIN(RecordCostTest)
#include "tst_record_cost.moc"
