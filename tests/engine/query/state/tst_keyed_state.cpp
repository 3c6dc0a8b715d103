#include "engine/common/base/result.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/common/model/rows/more_values.h"
#include "engine/query/state/keyed_state.h"
#include "engine/common/wire/little_endian.h"
#include "tests/support/keyed_rows.h"

#include <QtTest>

#include <cstring>
#include <map>
#include <string>
#include <vector>

using namespace foreshard;
using namespace foreshard::test;

namespace {

using Records = std::vector<std::pair<Bytes, double>>;

void applyAll(KeyedState& state, const Records& records)
{
    for (const auto& [key, value] : records)
        state.apply(recordOf(key, value), nullptr);
}

// Key by key, the bytes that the operator keeps.
std::map<Bytes, Bytes> contentOf(const KeyedState& state, const KeyedOperator& keyed)
{
    std::map<Bytes, Bytes> content;
    state.forEach([&](BytesView key, const KeyStateView& one) {
        content[Bytes(key)] = Bytes(one.fixed, keyed.initial().size()) + Bytes(one.rest);
    });
    return content;
}

// Puts out what a key has had once 10 ms of event time have passed since its first record, with the
// notes it took meanwhile; a record of value -1 makes it fail.
class Sessions final : public KeyedOperator {
public:
    const std::vector<std::string>& columns() const override { return columns_; }
    BytesView initial() const override { return {reinterpret_cast<const char*>(&kNone), 8}; }
    void apply(const KeyState& state, const RecordView& record, Emitter*) const override
    {
        state.restToWrite() += 'x';
        if (wakeAt(state.view()) == kNever) setEnd(state, record.eventTimeMs + 10);
        if (record.value < 0) throw std::runtime_error("no such value");
    }
    std::int64_t wakeAt(const KeyStateView& state) const override
    {
        return loadNumber<std::int64_t>(state.fixed);
    }
    void onTime(const KeyState& state, std::int64_t, Emitter* out) const override
    {
        if (out != nullptr) out->emit({std::uint64_t{state.rest().size()}});
        state.restToWrite().clear();
        setEnd(state, kNever);
    }
    void merge(const KeyState&, const KeyStateView&) const override {}
    void result(const KeyStateView& state, std::vector<Cell>& row) const override
    {
        row = {std::uint64_t{state.rest.size()}};
    }
    Status check(const KeyStateView&) const override { return {}; }

private:
    static void setEnd(const KeyState& state, std::int64_t end)
    {
        std::memcpy(state.fixed(), &end, sizeof end);
    }
    static constexpr std::int64_t kNone = kNever;
    std::vector<std::string> columns_{"records"};
};

struct Rows final : RowTaker {
    void take(Offset offset, BytesView key, const std::vector<Cell>& row) override
    {
        text += std::to_string(offset) + ":" + Bytes(key) + "="
                + std::to_string(std::get<std::uint64_t>(row.at(0))) + " ";
    }
    std::string text;
};

RecordView timed(BytesView key, std::int64_t timeMs, double value = 0)
{
    RecordView record = recordOf(key, value);
    record.eventTimeMs = timeMs;
    return record;
}

}  // namespace

class KeyedStateTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void fullPack_loadedAgain_isTheSameState()
    {
        KeyedState state(plainOperator());
        applyAll(state, {{"a", 1}, {Bytes("\0x\xff", 3), -0.5}, {"", 7}});
        QCOMPARE(state.changedKeys(), std::size_t{3});
        const Bytes packed = state.packFull();
        QCOMPARE(state.changedKeys(), std::size_t{0});
        KeyedState loaded(plainOperator());
        QVERIFY(loaded.load(packed).ok());
        QVERIFY(contentOf(loaded, plainOperator()) == contentOf(state, plainOperator()));
        QCOMPARE(loaded.packFull(), packed);
    }

    void deltas_holdOnlyWhatChanged_andLoadOverTheFullOne()
    {
        KeyedState state(plainOperator());
        for (int i = 0; i < 100; ++i)
            applyAll(state, {{"key " + std::to_string(i), i}});
        const Bytes full = state.packFull();
        applyAll(state, {{"key 7", 1}, {"key 7", 2}, {"new", 3}});
        QCOMPARE(state.changedKeys(), std::size_t{2});
        const Bytes delta = state.packChanges();
        QVERIFY(delta.size() < full.size() / 10);
        QVERIFY(state.packChanges().empty());
        KeyedState loaded(plainOperator());
        QVERIFY(loaded.load(full).ok() && loaded.load(delta).ok());
        QVERIFY(contentOf(loaded, plainOperator()) == contentOf(state, plainOperator()));
    }

    void pack_cutShort_isCorrupt()
    {
        KeyedState state(plainOperator());
        applyAll(state, {{"some key", 1}});
        const Bytes packed = state.packFull();
        for (std::size_t length = 1; length < packed.size(); ++length) {
            KeyedState loaded(plainOperator());
            QCOMPARE(loaded.load(packed.substr(0, length)).error().code, Errc::kCorrupt);
        }
    }

    void rows_ofSeveralShards_areMergedAndSorted()
    {
        KeyedState first(plainOperator());
        KeyedState second(plainOperator());
        KeyedState third(plainOperator());
        applyAll(first, {{"b", 1}, {"shared", 10}});
        applyAll(second, {{"shared", -4}, {"a", 2}});
        applyAll(third, {{"shared", 1}});
        const auto merged = rowsOf(std::vector<const KeyedState*>{&first, &second, &third});
        QCOMPARE(merged.size(), std::size_t{3});
        QCOMPARE(merged[0].key, Bytes("a"));
        QVERIFY(merged[2].value == (Totals{3, 7, -4, 10}));
        QVERIFY(rowsOf(std::vector<const KeyedState*>{&first})[1].value == (Totals{1, 10, 10, 10}));
    }

    void frame_takenBack_leavesNothingBehind()
    {
        const auto keyed = operatorFor("count,sum(a),distinct(b),quantile(a,0.5)");
        KeyedState state(*keyed);
        const auto apply = [&](const Bytes& key, double value) {
            RecordView record = recordOf(key, value);
            Bytes more;
            packValue(more, BytesView(key));
            record.moreValues = more;
            state.apply(record, nullptr);
        };
        for (int round = 0; round < 40; ++round) {
            state.beginFrame();
            apply("kept", round);
            const auto before = contentOf(state, *keyed);
            const std::size_t changed = state.changedKeys();
            state.beginFrame();
            for (int i = 0; i < 300; ++i)  // new keys over several blocks, and old ones twice
                apply(i % 3 == 0 ? Bytes("kept") : Bytes(static_cast<std::size_t>(i), 'n'),
                      i * 1e300);
            state.takeBack();
            QVERIFY(contentOf(state, *keyed) == before);
            QCOMPARE(state.changedKeys(), changed);
        }
        KeyedState loaded(*keyed);
        QVERIFY(loaded.load(state.packFull()).ok());
        QVERIFY(contentOf(loaded, *keyed) == contentOf(state, *keyed));
    }

    void packs_loadedBySlots_makeTwoShardsOfOne_andOneOfTwo()
    {
        KeyedState whole(plainOperator());
        for (int i = 0; i < 500; ++i)
            applyAll(whole, {{"key " + std::to_string(i % 200), i}});
        const Bytes packed = whole.packFull();
        const std::vector<SlotRange> low{{0, 100}, {900, 2048}};
        const std::vector<SlotRange> high{{100, 900}, {2048, kSlotCount}};
        KeyedState left(plainOperator());
        KeyedState right(plainOperator());
        QVERIFY(left.load(packed, inSlots(low)).ok() && right.load(packed, inSlots(high)).ok());
        QCOMPARE(left.keys() + right.keys(), whole.keys());
        QVERIFY(left.keys() > 0 && right.keys() > 0);
        left.forEach([&](BytesView key, const KeyStateView&) {
            const std::uint32_t slot = slotOfHash(keyHash(key));
            QVERIFY(slot < 100 || (slot >= 900 && slot < 2048));
        });
        QVERIFY(left.load(right.packFull()).ok());
        QVERIFY(contentOf(left, plainOperator()) == contentOf(whole, plainOperator()));
    }

    void pack_madeInPiecesWhileRecordsGoOn_holdsWhatThereWasAtItsBegin()
    {
        KeyedState state(plainOperator());
        KeyedState copy(plainOperator());  // what the packs lead to
        std::uint32_t turn = 1;
        const auto applySome = [&](int records) {
            state.beginFrame();
            for (int i = 0; i < records; ++i, turn = turn * 1'103'515'245U + 12'345U)
                applyAll(state, {{"key " + std::to_string(turn / 65'536U % 700U), i}});
            if (turn % 3 == 0) state.takeBack();
        };
        for (int round = 0; round < 60; ++round) {
            applySome(40);
            const auto before = contentOf(state, plainOperator());
            const bool full = round % 5 == 0;
            state.beginPack(full ? KeyedState::Pack::kFull : KeyedState::Pack::kChanges);
            if (full) QCOMPARE(state.changedKeys(), std::size_t{0});
            while (!state.packMore(200))
                applySome(7);
            const Bytes packed = joined(state.takePacked());
            if (full) {
                KeyedState alone(plainOperator());
                QVERIFY(alone.load(packed).ok());
                QVERIFY(contentOf(alone, plainOperator()) == before);
            }
            QVERIFY(copy.load(packed).ok());
            QVERIFY(contentOf(copy, plainOperator()) == before);
        }
    }

    void statesOfOneKey_unite()
    {
        KeyedState whole(plainOperator());
        KeyedState parts[2] = {KeyedState(plainOperator()), KeyedState(plainOperator())};
        for (int i = 0; i < 100; ++i) {
            const Records record = {{"key " + std::to_string(i % 7), i}};
            applyAll(whole, record);
            applyAll(parts[i % 2], record);
        }
        parts[0].unite(parts[1]);
        QVERIFY(contentOf(parts[0], plainOperator()) == contentOf(whole, plainOperator()));
    }

    void keysCutOut_areGone_andMakeAnotherShard()
    {
        KeyedState whole(plainOperator());
        KeyedState same(plainOperator());
        for (int i = 0; i < 500; ++i) {
            applyAll(whole, {{"key " + std::to_string(i % 200), i}});
            applyAll(same, {{"key " + std::to_string(i % 200), i}});
        }
        KeyedState other(plainOperator());
        QVERIFY(other.load(joined(cutOut(whole, inSlots({{0, 2048}})))).ok());
        QCOMPARE(whole.keys() + other.keys(), same.keys());
        QCOMPARE(whole.changedKeys(), whole.keys());
        // A key that comes back begins anew, and is packed once.
        const std::size_t left = whole.keys();
        Bytes back;
        other.forEach([&back](BytesView key, const KeyStateView&) { back = Bytes(key); });
        whole.beginFrame();
        applyAll(whole, {{back, 1}});
        whole.takeBack();
        QCOMPARE(whole.keys(), left);
        KeyedState again(plainOperator());
        QVERIFY(again.load(whole.packFull()).ok() && again.load(other.packFull()).ok());
        QVERIFY(contentOf(again, plainOperator()) == contentOf(same, plainOperator()));
    }

    void keysAreCutOut_whileRecordsAreApplied_andAPackIsUnderWay()
    {
        const SlotFilter leaves = inSlots({{0, kSlotCount / 2}});
        for (const auto pack : {KeyedState::Pack::kFull, KeyedState::Pack::kChanges}) {
            KeyedState whole(plainOperator());
            for (int i = 0; i < 300; ++i)
                applyAll(whole, {{"key " + std::to_string(i), i}});
            const auto before = contentOf(whole, plainOperator());
            whole.beginPack(pack);
            static_cast<void>(whole.packMore(500));
            whole.beginCut(
                [&leaves](std::uint32_t slot) {
                    return leaves.has(slot) ? std::size_t{0} : kStays;
                },
                1);
            std::size_t stay = 0;
            for (int i = 0; !whole.cutMore(7); ++i) {
                const std::string key = "key " + std::to_string(i * 31 % 400);
                if (!leaves(key)) applyAll(whole, {{key, 1}});
                if (i % 3 == 0) static_cast<void>(whole.packMore(100));
            }
            const std::vector<KeyedState::Part> cut = whole.takeCut();
            whole.forEach(
                [&](BytesView key, const KeyStateView&) { stay += leaves(key) ? 0U : 1U; });
            QCOMPARE(stay, whole.keys());
            while (!whole.packMore(1000)) {
            }
            // The pack holds what was there when it began; those that left are as they were then.
            KeyedState packed(plainOperator());
            QVERIFY(packed.load(joined(whole.takePacked())).ok());
            QVERIFY(contentOf(packed, plainOperator()) == before);
            KeyedState other(plainOperator());
            QVERIFY(other.load(joined(cut.front().state)).ok());
            QCOMPARE(other.keys(), cut.front().keys);
            static_cast<void>(cutOut(packed, inSlots({{kSlotCount / 2, kSlotCount}})));
            QVERIFY(contentOf(packed, plainOperator()) == contentOf(other, plainOperator()));
            // And the next one is whole again.
            KeyedState again(plainOperator());
            QVERIFY(again.load(whole.packFull()).ok());
            QVERIFY(contentOf(again, plainOperator()) == contentOf(whole, plainOperator()));
        }
    }

    void keysThatWaitForATime_areCalledByTime_thenByHash_alsoAfterARestore()
    {
        const Sessions sessions;
        KeyedState state(sessions);
        state.beginFrame();
        for (const auto& [key, at] : {std::pair("c", 7), {"b", 5}, {"a", 7}, {"b", 6}})
            state.apply(timed(key, at), nullptr);
        KeyedState restored(sessions);
        QVERIFY(restored.load(state.packFull()).ok());
        for (KeyedState* one : {&state, &restored}) {
            Rows rows;
            one->beginFrame();
            one->passTime(14, 1, &rows);
            QCOMPARE(rows.text, std::string());
            one->passTime(17, 2, &rows);
            QCOMPARE(rows.text, std::string(keyHash("a") < keyHash("c") ? "2:b=2 2:a=1 2:c=1 "
                                                                        : "2:b=2 2:c=1 2:a=1 "));
            one->takeBack();  // the passing of time is final
            rows.text.clear();
            one->passTime(100, 3, &rows);
            QCOMPARE(rows.text, std::string());
        }
    }

    void operatorThatFails_leavesTimesAsTheyWere()
    {
        const Sessions sessions;
        KeyedState state(sessions);
        state.beginFrame();
        QVERIFY_EXCEPTION_THROWN(state.apply(timed("k", 5, -1), nullptr), std::runtime_error);
        state.takeBack();
        Rows rows;
        state.passTime(1000, 1, &rows);
        QCOMPARE(rows.text, std::string());
        QCOMPARE(state.keys(), std::size_t{0});
    }
};

QTEST_GUILESS_MAIN(KeyedStateTest)
#include "tst_keyed_state.moc"
