// Operators that go by event time, in the state that the engine keeps for them.
#include "engine/query/operator/operator_set.h"
#include "engine/query/operator/sorted_items.h"
#include "engine/simulation/operator_stream.h"
#include "engine/common/wire/output_codec.h"
#include "engine/common/wire/record_codec.h"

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

std::vector<Bytes> framesOf(const sim::RandomStream& stream)
{
    std::vector<Bytes> frames;
    RecordPacker packer;
    sim::readStream(stream, [&](const RecordView& record) {
        if (record.kind == RecordKind::kData) packer.add(record);
        if (packer.count() == 10) frames.push_back(packer.take());
    });
    return frames;
}

// With fewer timers than are due. Gives the rows.
Bytes applyFrame(KeyedState& state, BytesView frame)
{
    Rows rows;
    RecordView record;
    state.beginFrame();
    for (RecordUnpacker records(frame); records.next(record);)
        state.apply(record, &rows);
    state.passTime(record.streamTimeMs, record.offset, &rows, 3);
    state.beginFrame();
    return rows.packer.take();
}

// By key: where a key lies in memory is no part of the state. Nor is when expired rows leave.
std::map<Bytes, Bytes> bytesOf(const KeyedState& state)
{
    std::map<Bytes, Bytes> all;
    state.forEach([&](BytesView key, const KeyStateView& own) {
        all[Bytes(key)].append(own.fixed, state.keyed().initial().size()).append(own.rest);
    });
    state.finalRows().forEach([&](const FinalRows::Row& row) {
        if (row.keptUntilMs == kNeverMs) all[Bytes(row.key)] += row.packed;
    });
    for (const OperatorFigures& figures : state.figures())
        for (const std::uint64_t count :
             {figures.open, figures.closed, figures.late, figures.dropped})
            appendNumber(all[""], count);
    return all;
}

std::unique_ptr<KeyedOperator> operatorFor(const char* text)
{
    StreamSchema schema;
    schema.timeField = "time";
    schema.operators = {{text}};
    schema.sources = {{"a", "csv:a"}, {"b", "csv:b"}};
    return makeOperator(schema).value();
}

RecordView at(BytesView key, std::int64_t ms, BytesView raw = {})
{
    RecordView record;
    record.key = key;
    record.raw = raw;
    record.eventTimeMs = record.streamTimeMs = ms;
    return record;
}

}  // namespace

class TimedStateTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void everyOperator_twice_andRestoredAtEveryFrame_givesTheSameBytes()
    {
        for (std::uint64_t seed = 1; seed <= 150; ++seed) {
            SplitMix64 random(seed);
            const sim::RandomStream stream = sim::makeOperatorStream(random, 400);
            const auto keyed = makeOperator(stream.schema).value();
            KeyedState first(*keyed);
            KeyedState second(*keyed);
            std::vector<Bytes> chain = {first.packFull()};
            QVERIFY(second.packFull() == chain.back());
            for (const Bytes& frame : framesOf(stream)) {
                KeyedState restored(*keyed);
                for (const Bytes& pack : chain)
                    QVERIFY(restored.load(pack).ok());
                const Bytes rows = applyFrame(first, frame);
                QVERIFY(applyFrame(second, frame) == rows && applyFrame(restored, frame) == rows);
                QVERIFY(bytesOf(restored) == bytesOf(first));
                const bool full = random.chance(200);
                if (full) chain.clear();
                chain.push_back(full ? first.packFull() : first.packChanges());
                QVERIFY((full ? second.packFull() : second.packChanges()) == chain.back());
            }
        }
    }

    void manyFinalRows_areInFullAndDeltaPacks_once()
    {
        const auto keyed = operatorFor("dedup?within=1s");
        KeyedState state(*keyed);
        KeyedState restored(*keyed);
        const Bytes line(200, 'x');
        for (std::int64_t i = 0; i <= 30'000; ++i) {
            if (i % 100 == 0 && i < 20'000) state.beginFrame();
            state.apply(at(std::to_string(i), i, line), nullptr);
            state.passTime(i, 0, nullptr);
            if (i > 0 && i % 5000 == 0)
                QVERIFY(restored.load(i == 5000 ? state.packFull() : state.packChanges()).ok());
        }
        QCOMPARE(restored.keys(), std::size_t{2001});
        QVERIFY(bytesOf(restored) == bytesOf(state));
    }

    void spilledRows_giveTheSameFiles_afterARestoreAndAtOtherMoments()
    {
        const auto keyed = operatorFor("dedup?within=1s");
        const auto feed = [](KeyedState& state, int from, int to, int spillEvery) {
            std::vector<Bytes> files;
            for (int i = from + 1; i <= to; ++i) {
                state.apply(at(std::to_string(i), 100 * i), nullptr);
                state.passTime(100 * i, 0, nullptr);
                if (i % spillEvery != 0) continue;
                state.finalRows().spill(500, [&files](Bytes rows) {
                    files.push_back(std::move(rows));
                    return "00";
                });
            }
            return files;
        };
        KeyedState state(*keyed);
        KeyedState restored(*keyed);
        for (int step = 0; step < 20; ++step) {
            feed(state, 10 * step, 10 * step + 10, 1);
            QVERIFY(restored.load(step == 0 ? state.packFull() : state.packChanges()).ok());
            QVERIFY(bytesOf(restored) == bytesOf(state));
        }
        const std::vector<Bytes> files = feed(state, 200, 1000, 1);
        QVERIFY(files.size() > 10);
        QVERIFY(feed(restored, 200, 1000, 200) == files);
        QCOMPARE(restored.finalRows().spilled().size(), state.finalRows().spilled().size());
        QVERIFY(state.finalRows().figures().front().bytes < 500);
    }

    void keysThatAreSpent_leaveTheirMemoryToOthers()
    {
        const auto keyed = operatorFor("window:tumbling?size=10ms&keep=0");
        KeyedState state(*keyed);
        for (std::int64_t i = 0; i < 50'000; ++i) {
            state.beginFrame();
            state.apply(at(std::to_string(i), i), nullptr);
            state.passTime(i, 0, nullptr);
        }
        QVERIFY(state.table().end().block <= 1);
    }

    void keyOrFrameThatIsTooLarge_failsTheRecord()
    {
        const auto keyed = operatorFor("join?within=1s");
        KeyedState state(*keyed);
        const Bytes line(KeyedState::kKeyBytesMax / 3, 'x');
        RecordView record = at("k", 0, line);
        state.apply(record, nullptr);
        state.apply(record, nullptr);
        state.beginFrame();
        QVERIFY_EXCEPTION_THROWN(state.apply(record, nullptr), std::length_error);
        state.takeBack();
        record.raw = "b";
        record.source = 1;
        Rows rows;
        state.apply(record, &rows);
        QVERIFY_EXCEPTION_THROWN(state.apply(record, &rows), std::length_error);
        state.takeBack();
        QCOMPARE(state.figures().front().closed, std::uint64_t{0});
        QCOMPARE(state.figures().front().open, std::uint64_t{2});
    }

    void sortedItems_areWhatVectorsWouldBe()
    {
        const ItemLayout layout{8, 2, 3};
        Bytes fixed(layout.fixedBytes(), '\0');
        std::unique_ptr<Bytes> rest;
        const KeyState state(fixed.data(), rest);
        std::vector<Bytes> plain[2];
        SplitMix64 random(1);
        for (int step = 0; step < 20'000; ++step) {
            const std::size_t list = random.below(2);
            SortedItems items(layout, state, list);
            const auto order = static_cast<std::int64_t>(random.below(100));
            const std::size_t i = items.from(order);
            const auto place = plain[list].begin() + static_cast<std::ptrdiff_t>(i);
            if (i < items.size() && random.below(40) < items.size()) {
                items.erase(i, 1);
                plain[list].erase(place);
            } else {
                items.insert(i, order);
                items.setBytes(i, *plain[list].insert(place, Bytes(random.below(30), char(step))));
            }
            QVERIFY(layout.fits(state.view()) && rest->size() < 8000);
            QCOMPARE(items.size(), plain[list].size());
            for (std::size_t j = 0; j < items.size(); ++j)
                QVERIFY(items.bytes(j) == plain[list][j]);
        }
        QVERIFY(!layout.fits({fixed.data(), state.rest().substr(0, 10)}));
    }
};

QTEST_GUILESS_MAIN(TimedStateTest)
#include "tst_timed_state.moc"
