// Operators that take a frame at once against the same operators record by record, and the exact
// sums of decimals that both make.
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/output_codec.h"
#include "engine/query/operator/operator_set.h"
#include "engine/simulation/operator_stream.h"
#include "tests/support/keyed_rows.h"

#include <QtTest>

#include <map>

using namespace foreshard;

namespace {

struct Rows final : RowTaker {
    void take(Offset offset, BytesView key, const std::vector<Cell>& row) override
    {
        packer.add(offset, key, row);
    }
    OutputPacker packer;
};

// Applies each frame to two states, one way each.
class BothWays {
public:
    BothWays(const KeyedOperator& keyed, bool sink) : atOnce(keyed), oneByOne(keyed), sink_(sink) {}

    // False when they differ afterwards, or in their rows.
    bool apply(const RecordColumns& records)
    {
        Rows rows[2];
        const auto taker = [&](std::size_t i) { return sink_ ? &rows[i] : nullptr; };
        atOnce.beginFrame();
        oneByOne.beginFrame();
        if (!atOnce.applyFrame(records, scratch_, taker(0))) return false;
        for (const RecordView& record : records)
            if (record.kind == RecordKind::kData) oneByOne.apply(record, taker(1));
        const RecordView last = records.back();
        atOnce.passTime(last.streamTimeMs, last.offset, taker(0), 3);
        oneByOne.passTime(last.streamTimeMs, last.offset, taker(1), 3);
        return rows[0].packer.take() == rows[1].packer.take()
               && atOnce.changedKeys() == oneByOne.changedKeys()
               && atOnce.figures().front().bytes == oneByOne.figures().front().bytes
               && atOnce.figures().front().open == oneByOne.figures().front().open
               && (++frames_ % 3 != 0 || atOnce.packChanges() == oneByOne.packChanges());
    }

    KeyedState atOnce;
    KeyedState oneByOne;

private:
    KeyedState::FrameScratch scratch_;
    bool sink_;
    int frames_ = 0;
};

RecordColumns columnsOf(const std::vector<double>& values, bool decimals = true)
{
    RecordColumns records;
    for (const double value : values)
        records.append(test::recordOf("k", value, records.size()));
    records.decimals = decimals;
    return records;
}

double sumIn(const std::vector<const KeyedState*>& states)
{
    return test::rowsOf(states).at(0).value.sum;
}

double sumOf(const std::vector<double>& values, bool decimals = true)
{
    BothWays both(test::plainOperator(), false);
    const bool same = both.apply(columnsOf(values, decimals));
    FS_CHECK(same && both.atOnce.packFull() == both.oneByOne.packFull());
    return sumIn({&both.atOnce});
}

}  // namespace

class WholeFramesTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void randomJobs_giveTheSameStateAndRows_bothWays()
    {
        int compared = 0;
        for (std::uint64_t seed = 1; seed <= 150; ++seed) {
            SplitMix64 random(seed);
            const sim::RandomStream stream = sim::makeOperatorStream(random, 400);
            const auto keyed = makeOperator(stream.schema).value();
            if (!keyed->takesFrames()) continue;
            BothWays both(*keyed, seed % 2 == 0);
            ByteArena arena;
            RecordColumns records;
            if (seed % 3 != 0) {
                const AggregateList fields = jobOf(stream.schema)->fields;
                records.setFields({fields.numbers.size(), fields.texts.size()});
            }
            const FieldCounts counts{records.numbers.size(), records.texts.size()};
            bool same = true;
            sim::readStream(stream, [&](RecordView record) {
                for (BytesView* bytes :
                     {&record.raw, &record.key, &record.type, &record.moreValues})
                    *bytes = arena.store(*bytes);
                records.append(record);
                if (records.size() < 1 + seed % 40) return;
                same = same && both.apply(records);
                records.clear();
                records.setFields(counts);
            });
            QVERIFY2(same, std::to_string(seed).c_str());
            QVERIFY2(both.atOnce.packFull() == both.oneByOne.packFull(),
                     std::to_string(seed).c_str());
            ++compared;
        }
        QVERIFY(compared > 100);
    }

    void decimals_sumExactly()
    {
        QVERIFY(sumOf({1.10, 2.20}) == 3.3);
        QVERIFY(sumOf(std::vector<double>(1000, 0.1)) == 100);
        QVERIFY(sumOf({0.1, 0.2, -0.3}) == 0);
        QVERIFY(sumOf({123456789012.345, 0.000000001, -123456789012.345}) == 1e-9);
        QVERIFY(sumOf({999999999999999, 999999999999999, 0.5}) == 1999999999999998.5);
    }

    void format2Records_repeatTheirSumOfDoubles()
    {
        QVERIFY(sumOf({1.10, 2.20}, false) == 1.1 + 2.2);
    }

    void decimalsBesideOtherNumbers_sumTheSameInAnyOrderAndGrouping()
    {
        std::vector<double> values = {1.1, 2.2, 1e300, -1e300, 1.0 / 3, -1.0 / 3, 1e-300};
        std::ranges::sort(values);
        do {
            KeyedState first(test::plainOperator());
            KeyedState second(test::plainOperator());
            for (std::size_t i = 0; i < values.size(); ++i)
                (i < 3 ? first : second).apply(test::recordOf("k", values[i]), nullptr);
            KeyedState restored(test::plainOperator());
            QVERIFY(restored.load(second.packFull()).ok());
            QVERIFY(sumIn({&first, &restored}) == 3.3);
            QVERIFY(sumOf(values) == 3.3);
        } while (std::ranges::next_permutation(values).found);
    }

    void sumOfAFormat2State_continuesWithDecimals()
    {
        BothWays both(test::plainOperator(), false);
        QVERIFY(both.apply(columnsOf({0.25, 100}, false)));
        QVERIFY(both.apply(columnsOf({1.1, 2.2})));
        QVERIFY(sumIn({&both.atOnce}) == 103.55);
    }
};

QTEST_GUILESS_MAIN(WholeFramesTest)
#include "tst_whole_frames.moc"
