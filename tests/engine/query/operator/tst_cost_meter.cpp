// What each class of records costs, found from what whole frames took.
#include "engine/common/base/split_mix.h"
#include "engine/query/operator/cost_meter.h"

#include <QtTest>

#include <array>
#include <cmath>
#include <map>
#include <string>

using namespace foreshard;

namespace {

struct Kind {
    std::string type;
    double nanos = 0;
    std::uint64_t share = 0;  // of 100 records
};
const std::array<Kind, 5> kKinds{{{"view", 900, 45},
                                  {"search", 3000, 25},
                                  {"cart", 1500, 15},
                                  {"order", 6000, 12},
                                  {"report", 20'000, 3}}};

RecordView recordOf(const std::string& type, BytesView raw = "some raw bytes\n")
{
    RecordView record;
    record.type = type;
    record.raw = raw;
    return record;
}

void addOne(CostMeter& meter, const RecordView& record)
{
    meter.add(recordClassOf(record.type, record.raw.size()), 1);
}

// Frames of 100 drawn records, whose cost varies by a fifth beside what the records are worth.
void feed(CostMeter& meter, SplitMix64& random, int frames, double factor = 1)
{
    for (int frame = 0; frame < frames; ++frame) {
        double nanos = 0;
        meter.begin();
        for (int i = 0; i < 100; ++i) {
            std::uint64_t draw = random.below(100);
            std::size_t kind = 0;
            for (; draw >= kKinds[kind].share; ++kind)
                draw -= kKinds[kind].share;
            addOne(meter, recordOf(kKinds[kind].type));
            nanos += kKinds[kind].nanos * factor;
        }
        nanos *= 0.8 + 0.4 * random.unit();
        meter.end(Nanos{static_cast<std::int64_t>(nanos)});
    }
}

std::map<RecordClass, double> costsOf(CostMeter& meter)
{
    std::map<RecordClass, double> costs;
    for (const RecordCost& cost : meter.costs())
        costs[cost.recordClass] = cost.nanos;
    return costs;
}

double costOf(const std::map<RecordClass, double>& costs, const std::string& type)
{
    const auto found = costs.find(recordClassOf(type, 15));
    return found == costs.end() ? -1 : found->second;
}

}  // namespace

class CostMeterTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void nothingSeen_isNothingSaid() { QVERIFY(CostMeter{}.costs().empty()); }

    void oneClass_costsWhatItsFramesTook()
    {
        CostMeter meter;
        for (int i = 0; i < 3; ++i) {
            meter.begin();
            for (int record = 0; record < 10; ++record)
                addOne(meter, recordOf(""));
            meter.end(5us);
        }
        const auto costs = meter.costs();
        QCOMPARE(costs.size(), std::size_t{1});
        QVERIFY(std::abs(costs.front().nanos - 500) < 1);
        QCOMPARE(costs.front().records, 30.0);
    }

    void kinds_areToldApart_thoughEveryFrameHasAllOfThem()
    {
        SplitMix64 random(1);
        CostMeter meter;
        for (int second = 0; second < 10; ++second) {
            feed(meter, random, 300);
            static_cast<void>(meter.costs());
        }
        const auto costs = costsOf(meter);
        for (const Kind& kind : kKinds) {
            const double found = costOf(costs, kind.type) / kind.nanos;
            qInfo("%s: %.2f of its cost", kind.type.c_str(), found);
            QVERIFY2(found > 0.7 && found < 1.3, kind.type.c_str());
        }
    }

    void sum_isWhatWasMeasured()
    {
        SplitMix64 random(2);
        CostMeter meter;
        meter.begin();
        addOne(meter, recordOf("view"));
        meter.end(1ms);
        meter.begin();
        addOne(meter, recordOf("order"));
        addOne(meter, recordOf("view"));
        meter.end(1us);
        double sum = 0;
        for (const RecordCost& cost : meter.costs()) {
            QVERIFY(cost.nanos >= 0);
            sum += cost.nanos * cost.records;
        }
        QVERIFY(std::abs(sum - 1'001'000) < 10);
    }

    void change_isFollowed_withinAMinute()
    {
        SplitMix64 random(3);
        CostMeter meter;
        for (int second = 0; second < 90; ++second) {
            feed(meter, random, 50, second < 30 ? 1 : 4);
            static_cast<void>(meter.costs());
        }
        const double found = costOf(costsOf(meter), "search") / 12'000;
        QVERIFY2(found > 0.7 && found < 1.3, std::to_string(found).c_str());
    }

    // A field with a value of its own in every record must not cost memory.
    void typesWithoutEnd_areOneClass()
    {
        CostMeter meter;
        int type = 0;
        for (int frame = 0; frame < 200; ++frame) {
            meter.begin();
            for (int i = 0; i < 50; ++i)
                addOne(meter, recordOf(std::to_string(++type)));
            addOne(meter, recordOf("again"));
            meter.end(51us);
            if (frame % 20 == 0) QVERIFY(meter.costs().size() <= kRecordClassesMax);
        }
        for (int i = 0; i < 20; ++i)
            static_cast<void>(meter.costs());  // what was seen once is forgotten
        meter.begin();
        addOne(meter, recordOf("late"));
        meter.end(1us);
        QVERIFY(costOf(costsOf(meter), "late") > 0);
    }

    void frame_thatFailed_isNotCounted()
    {
        CostMeter meter;
        meter.begin();
        addOne(meter, recordOf("view"));
        meter.begin();
        addOne(meter, recordOf("order"));
        meter.end(1us);
        QCOMPARE(meter.costs().size(), std::size_t{1});
    }
};

QTEST_GUILESS_MAIN(CostMeterTest)
#include "tst_cost_meter.moc"
