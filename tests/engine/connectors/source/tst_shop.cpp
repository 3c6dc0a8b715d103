// The made-up shop: its stream, whose acts are as strong as they say, and the script of its
// cluster.
#include "engine/common/base/overloaded.h"
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/source/shop_script.h"
#include "engine/connectors/source/shop_stream.h"
#include "engine/connectors/source/synth.h"
#include "tests/engine/connectors/source/made_bytes.h"

#include <QtTest>

#include <map>
#include <string>

using namespace foreshard;

namespace {

// Of the first days of a shop with 2000 records a second.
struct Day {
    explicit Day(const std::string& scenario)
        : stream({.seed = 3, .rate = 2000, .scenario = *scenarioNamed(scenario)})
    {
    }
    // Records by article, or by its group, between two times.
    std::map<std::string, int> counted(Nanos from, Nanos to, bool groups) const
    {
        std::map<std::string, int> counts;
        ByteArena arena;
        for (std::uint64_t i = 0; stream.timeOf(i) < to; ++i) {
            if (stream.timeOf(i) < from) continue;
            std::string key(stream.record(i, arena).key);
            if (groups) key.resize(key.find('-'));
            ++counts[key];
            ++counts["all"];
        }
        return counts;
    }
    ShopStream stream;
};

// What the script gives, asked 20 times a second: time in whole seconds, and the words.
std::vector<std::pair<int, std::string>> played(const std::string& scenario, Nanos from, Nanos to,
                                                std::uint32_t nodes = 4)
{
    ShopScript script(*scenarioNamed(scenario), nodes, from);
    std::vector<std::pair<int, std::string>> cues;
    for (Nanos now = from; now <= to; now += 50ms) {
        for (const ShopScript::Cue& cue : script.due(now)) {
            const std::string text =
                std::visit(Overloaded{[](const std::string& words) { return words; },
                                      [](const DrillCommand& drill) {
                                          return std::string(nameOf(drill.kind)) + " "
                                                 + std::to_string(drill.node.value);
                                      }},
                           cue);
            cues.emplace_back(static_cast<int>(now / 1s), text);
        }
    }
    return cues;
}

}  // namespace

class ShopTest final : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void sameSeed_givesTheSameBytes_fromWhereverItGoesOn();
    void lines_parseBackToTheSameFields();
    void virtualTime_neverFalls_andHoldsTheMeanRate();
    void flashSale_asksFiveTimesForItsGroup();
    void hotKey_hasHalfOfAllRecords();
    void dailyPeak_raisesTheRate_alsoOnEarlierDays();
    void everyScenario_hasAnActWithinTenSeconds_andAgainTheNextDay();
    void shop_playsAllActs_oneAfterAnother();
    void cuesMissedForLong_areLeftOut();
    void wrongNames_areRefusedWithTheList();
};

void ShopTest::sameSeed_givesTheSameBytes_fromWhereverItGoesOn()
{
    const std::string uri = "synth:shop?rate=0&scenario=shop&count=";
    const Bytes whole = bytesOf(uri + "30000", {}, 100'000);
    QVERIFY(whole == bytesOf(uri + "30000", {}, 333));
    QVERIFY(whole != bytesOf(uri + "30000&seed=2", {}, 100'000));
    SourcePosition middle;
    const Bytes first = bytesOf(uri + "12345", {}, 10'000, &middle);
    QVERIFY(first + bytesOf(uri + "30000", middle, 777) == whole);
}

void ShopTest::lines_parseBackToTheSameFields()
{
    StreamSchema schema;
    schema.keyField = "customer";
    schema.typeField = "type";
    schema.valueField = "amount";
    schema.timeField = "time";
    auto parser = makeParser(schema, RecordFormatKind::kCsv);
    ParsedBatch parsed;
    QVERIFY(
        (*parser)->feed("type,time,customer,article,quantity,amount,note\n", false, parsed).ok());
    const ShopStream stream(
        {.seed = 1, .rate = 50'000, .scenario = *scenarioNamed("shop"), .byCustomer = true});
    ByteArena arena;
    for (std::uint64_t i = 0; i < 2000; ++i) {
        const RecordView record = stream.record(i * 1'000'003, arena);
        parsed.records.clear();
        QVERIFY((*parser)->feed(record.raw, false, parsed).ok());
        QCOMPARE(parsed.records.size(), std::size_t(1));
        const RecordView& back = parsed.records.front();
        QVERIFY(back.kind == RecordKind::kData && back.key == record.key);
        QVERIFY(back.type == record.type && back.eventTimeMs == record.eventTimeMs);
        QCOMPARE(back.value, record.value);
        QVERIFY(record.raw.size() < 100);
    }
}

void ShopTest::virtualTime_neverFalls_andHoldsTheMeanRate()
{
    for (const std::uint64_t rate : {1U, 333U, 50'000U}) {
        const ShopStream stream({.rate = rate, .scenario = *scenarioNamed("shop")});
        Nanos last{-1};
        const std::uint64_t days = rate * 60 * kOtherDays;
        for (std::uint64_t i = 0; i < 2 * days; i += 1 + rate / 40) {
            const Nanos time = stream.timeOf(i);
            QVERIFY(time >= last);
            last = time;
        }
        // No nearer than its records are to each other.
        const double nearest = 1 + 1.0 / static_cast<double>(rate);
        QVERIFY(std::abs(toSeconds(stream.timeOf(days)) - 240) < nearest);
    }
}

void ShopTest::flashSale_asksFiveTimesForItsGroup()
{
    const std::string group = kArticleGroups[saleGroupOn(0)];
    // The same hours of two days: those of the other one are without a sale.
    const double usual = Day("kill").counted(6s, 16s, true)[group];
    const double sale = Day("flash-sale").counted(6s, 16s, true)[group];
    // The mean rate over the day is the same, so that a sale takes a little from everybody.
    QVERIFY2(sale > 4 * usual && sale < 5.5 * usual,
             qPrintable(QStringLiteral("%1 of %2").arg(sale).arg(usual)));
}

void ShopTest::hotKey_hasHalfOfAllRecords()
{
    auto counts = Day("hot-key").counted(4s, 18s, false);
    const double share = double(counts[nameOf(hotArticleOn(0))]) / counts["all"];
    QVERIFY(share > 0.48 && share < 0.53);
    counts = Day("hot-key").counted(18s, 24s, false);
    QVERIFY(counts[nameOf(hotArticleOn(0))] < counts["all"] / 20);
}

void ShopTest::dailyPeak_raisesTheRate_alsoOnEarlierDays()
{
    const Day day("daily-peak");
    const int peak = day.counted(30s, 32s, true)["all"];
    QVERIFY(std::abs(0.37 * peak - day.counted(20s, 22s, true)["all"]) < 10);
    QVERIFY(std::abs(2 * day.stream.rateAt(31s - 5 * 144s) - peak) < 10);
    QVERIFY(played("daily-peak", 30s, 40s)
            == (std::vector<std::pair<int, std::string>>{{34, "kill-node 1"}}));
}

void ShopTest::everyScenario_hasAnActWithinTenSeconds_andAgainTheNextDay()
{
    for (const Scenario& scenario : scenarios()) {
        const auto cues = played(scenario.name, 0s, 2 * scenario.day);
        QVERIFY(!cues.empty());
        QVERIFY(cues.front().first < 10);
        const auto again = std::count_if(cues.begin(), cues.end(), [&](const auto& cue) {
            return cue.first >= toSeconds(scenario.day);
        });
        QVERIFY(again > 0);
    }
}

void ShopTest::shop_playsAllActs_oneAfterAnother()
{
    const auto cues = played("shop", 0s, 70s);
    const std::vector<std::pair<int, std::string>> expected{
        {4, "kill-node 1"},
        {6, "flash sale: demand for phones"},
        {18, "the flash sale of phones is over"},
        {24, "hot key: one customer requests toys-0005"},
        {38, "the customer who requested toys-0005 has stopped"},
        {44, "freeze-node 3"},
        {47, "freeze-node 3"},
        {50, "freeze-node 3"},
        {64, "kill-node 2"},
        {66, "flash sale: demand for shoes"}};
    QCOMPARE(cues.size(), expected.size());
    for (std::size_t i = 0; i < cues.size(); ++i) {
        QCOMPARE(cues[i].first, expected[i].first);
        QVERIFY2(cues[i].second.starts_with(expected[i].second), cues[i].second.c_str());
    }
    // A run that goes on in the middle of a day has what is still to come.
    QCOMPARE(played("shop", 30s, 45s).size(), std::size_t(2));
    QCOMPARE(played("kill", 0s, 5s, 1).front().second, std::string("kill-node 0"));
}

void ShopTest::cuesMissedForLong_areLeftOut()
{
    ShopScript script(*scenarioNamed("kill"), 4, 0s);
    QCOMPARE(script.due(3s).size(), std::size_t(0));
    QCOMPARE(script.due(5s).size(), std::size_t(1));
    QCOMPARE(script.due(5s).size(), std::size_t(0));
    QCOMPARE(script.due(600s).size(), std::size_t(0));
    QCOMPARE(script.due(604s).size(), std::size_t(1));
}

void ShopTest::wrongNames_areRefusedWithTheList()
{
    const auto refusal = [](const std::string& uri, const std::string& key) {
        MemoryInputDisk disk;
        StreamSchema schema = schemaFor(uri);
        schema.keyField = key;
        const auto source = openSource(schema, disk, {}, 0, {}, true);
        return source.ok() ? std::string() : source.error().message;
    };
    const std::string scenario = refusal("synth:shop?scenario=flash-sail", "");
    for (const Scenario& one : scenarios())
        QVERIFY2(scenario.find(one.name) != std::string::npos, scenario.c_str());
    QVERIFY(scenario.find("did you mean 'flash-sale'?") != std::string::npos);
    QVERIFY(refusal("synth:shop?keys=5", "").find("or scenario") != std::string::npos);
    QVERIFY(refusal("synth:shop", "key").find("article") != std::string::npos);
    QVERIFY(refusal("synth:shop", "customer").empty());
}

QTEST_GUILESS_MAIN(ShopTest)
#include "tst_shop.moc"
