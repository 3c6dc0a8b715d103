#include "engine/common/model/shard_table.h"

#include <QtTest>

using namespace foreshard;

class ShardTableTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void shards_areWalkedInTheOrderOfTheirIds_withoutThoseNotKnown()
    {
        ShardTable<int> table;
        for (const std::uint32_t id : {5U, 0U, 3U, 8U})
            table[ShardId{id}] = static_cast<int>(10 * id);
        table.erase(ShardId{3});
        table.erase(ShardId{100});

        std::vector<std::pair<std::uint32_t, int>> walked;
        for (const auto& [id, value] : table)
            walked.emplace_back(id.value, value);
        QCOMPARE(walked, (std::vector<std::pair<std::uint32_t, int>>{{0, 0}, {5, 50}, {8, 80}}));
    }

    void find_ofAShardThatIsNotKnown_isNull()
    {
        ShardTable<int> table;
        QVERIFY(table.find(ShardId{0}) == nullptr);
        QVERIFY(table.begin() == table.end());
        int& known = table[ShardId{1}];
        QVERIFY(table.find(ShardId{0}) == nullptr);
        table[ShardId{1000}] = 1;  // those that are known stay where they are
        QCOMPARE(table.find(ShardId{1}), &known);
    }
};

QTEST_GUILESS_MAIN(ShardTableTest)
#include "tst_shard_table.moc"
