// A spilled state behaves exactly like one in memory.
#include "engine/common/env/sim/world.h"
#include "engine/common/wire/output_codec.h"
#include "engine/common/wire/record_codec.h"
#include "engine/control/state_file_keeper.h"
#include "engine/query/operator/operator_set.h"
#include "engine/query/state/state_spill.h"
#include "engine/simulation/operator_stream.h"
#include "engine/storage/checkpoint/state_file_collector.h"

#include <QtTest>

using namespace foreshard;

namespace {

using State = std::unique_ptr<KeyedState>;

struct Rows final : RowTaker {
    void take(Offset offset, BytesView key, const std::vector<Cell>& row) override
    {
        packer.add(offset, key, row);
    }
    OutputPacker packer;
};

struct Rig {
    Rig(const StreamSchema& schema, TableKind tables, std::size_t bytes)
        : keyed(makeOperator(schema).value()),
          store(std::make_shared<SpillStore>(SpillStore::Options{"/d", bytes, bytes, 0, tables}))
    {
    }
    State spilling(const Pieces& checkpoint = {})
    {
        auto state = std::make_unique<KeyedState>(*keyed);
        StateSpill::attach(*state, store, env.disk);
        for (const SharedBytes& part : checkpoint)
            FS_CHECK(state->load(part).ok());
        return state;
    }
    State inMemory(const Pieces& checkpoint)
    {
        auto state = std::make_unique<KeyedState>(*keyed);
        const auto load = [&state](const Bytes& pack) { return state->load(pack); };
        FS_CHECK(store->persist(env.disk).ok());
        for (const SharedBytes& part : checkpoint)
            FS_CHECK((StateManifest::isOne(part) ? expandManifest(env.disk, data, part, load)
                                                 : load(part))
                         .ok());
        return state;
    }
    std::vector<std::string> files() const { return env.disk.list("/d/state").value(); }

    sim::World world{1};
    Env env = world.env(world.strand("test"));
    DataDirectory data{std::string("/d")};
    std::unique_ptr<KeyedOperator> keyed;
    std::shared_ptr<SpillStore> store;
};

// Each key of the stream becomes several.
std::vector<Bytes> framesOf(const sim::RandomStream& stream, SplitMix64& random)
{
    std::vector<Bytes> frames;
    RecordPacker packer;
    sim::readStream(stream, [&](RecordView record) {
        const Bytes key = Bytes(record.key) + std::to_string(random.next() % 8);
        record.key = key;
        if (record.kind == RecordKind::kData) packer.add(record);
        if (packer.count() == 10) frames.push_back(packer.take());
    });
    return frames;
}

// Returns all that can be seen from outside: rows, counts and the next timer.
Bytes applyFrame(KeyedState& state, BytesView frame, bool takesBack = false)
{
    Rows rows;
    RecordView record;
    state.beginFrame();
    for (RecordUnpacker records(frame); records.next(record);)
        state.apply(record, &rows);
    if (takesBack)
        state.takeBack();
    else
        state.passTime(record.streamTimeMs, record.offset, &rows, 8);
    state.beginFrame();
    Bytes seen = rows.packer.take();
    appendNumber(seen, state.keys());
    for (const OperatorFigures& figures : state.figures())
        appendNumber(seen, figures.open);
    if (const TimerQueue::Timer* const next = state.timers().next()) appendNumber(seen, next->ms);
    return seen;
}

std::map<Bytes, Bytes> keysOf(const KeyedState& state)
{
    std::map<Bytes, Bytes> all;
    state.forEach([&](BytesView key, const KeyStateView& own) {
        all[Bytes(key)].append(own.fixed, state.keyed().initial().size()).append(own.rest);
    });
    return all;
}

Pieces finishPack(KeyedState& state)
{
    while (!state.packMore(100)) {
    }
    return state.takePacked();
}

void splitAndMerge(Rig& rig, KeyedState& state, std::uint64_t choice)
{
    const std::uint32_t stripe = kSlotCount >> (1 + choice % 7);
    const std::size_t keys = state.keys();
    const State part =
        rig.spilling(cutOut(state, {[=](std::uint32_t slot) { return slot / stripe % 2 == 0; }}));
    QCOMPARE(state.keys() + part->keys(), keys);
    part->timers().next();  // makes a key resident
    state.unite(*part);
}

void compareWithMemory(std::uint64_t seed, std::size_t& framesWithColdKeys)
{
    SplitMix64 random(seed);
    const sim::RandomStream stream = sim::makeOperatorStream(random, 600);
    Rig rig(stream.schema, seed % 5 == 0 ? TableKind::kRocksDb : TableKind::kSimulated,
            1000U << seed % 4);
    KeyedState plain(*rig.keyed);
    State state = rig.spilling();
    for (const std::vector<Bytes> frames = framesOf(stream, random); const Bytes& frame : frames) {
        const bool packs = random.chance(250);
        const auto before = packs ? keysOf(plain) : std::map<Bytes, Bytes>{};
        if (packs) state->beginPack(KeyedState::Pack::kFull);
        if (packs) state->packMore(random.next() % 300);
        if (random.chance(100)) applyFrame(*state, frame, true);
        const Bytes expected = applyFrame(plain, frame);
        QVERIFY(applyFrame(*state, frame) == expected);
        StateSpill& spill = *state->spill();
        spill.relieve();
        if (const auto compaction = spill.cold().nextCompaction(rig.store, state->keys()))
            QVERIFY(compaction->step().ok());
        QVERIFY(spill.status().ok());
        if (state->table().size() < state->keys()) ++framesWithColdKeys;
        if (packs) {
            const Pieces checkpoint = finishPack(*state);
            QVERIFY(keysOf(*rig.inMemory(checkpoint)) == before);
            State restored = rig.spilling(checkpoint);
            QVERIFY(applyFrame(*restored, frame) == expected);
            if (random.chance(300)) state = std::move(restored);
        }
        if (random.chance(40)) splitAndMerge(rig, *state, random.next());
    }
}

StreamSchema sumSchema()
{
    StreamSchema schema;
    schema.valueField = "value";
    return schema;
}

void countKeys(KeyedState& state, int keys)
{
    for (int i = 0; i < keys; ++i) {
        const Bytes key = std::to_string(i);
        RecordView record;
        record.key = key;
        record.value = i;
        state.beginFrame();
        state.apply(record, nullptr);
        if (state.spill() != nullptr) state.spill()->relieve();
    }
}

}  // namespace

class SpillTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void everyOperator_throughUndoCheckpointsSplitsAndMerges_equalsTheStateInMemory()
    {
        const auto seeds = static_cast<std::uint64_t>(
            std::max(25, qEnvironmentVariableIntValue("FORESHARD_SEEDS")));
        std::size_t framesWithColdKeys = 0;
        for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
            compareWithMemory(seed, framesWithColdKeys);
            QVERIFY2(!QTest::currentTestFailed(), ("seed " + std::to_string(seed)).c_str());
        }
        QVERIFY(framesWithColdKeys > 20 * seeds);
    }

    void keysOfBothShards_mergedOnAFullDisk_areAddedUp()
    {
        Rig rig(sumSchema(), TableKind::kRocksDb, 20'000);
        rig.world.disk().setCapacity(0);
        const State first = rig.spilling();
        const State second = rig.spilling();
        KeyedState plain(*rig.keyed);
        for (KeyedState* state : {first.get(), second.get(), &plain, &plain})
            countKeys(*state, 500);

        first->unite(*second);

        QVERIFY(isTransientWriteError(rig.store->persist(rig.env.disk)));
        QCOMPARE(first->figures(), plain.figures());
        rig.world.disk().setCapacity({});
        first->beginPack(KeyedState::Pack::kFull);
        QVERIFY(keysOf(*rig.inMemory(finishPack(*first))) == keysOf(plain));
    }

    void neighbouringShards_merged_haveNoMoreRunsThanOneOfThem()
    {
        Rig rig(sumSchema(), TableKind::kSimulated, 20'000);
        const State low = rig.spilling();
        KeyedState plain(*rig.keyed);
        for (KeyedState* state : {low.get(), &plain})
            countKeys(*state, 2000);
        const SlotFilter upperHalf = inSlots({{kSlotCount / 2, kSlotCount}});
        const State high = rig.spilling(cutOut(*low, upperHalf));
        for (KeyedState* state : {low.get(), high.get()}) {
            static_cast<void>(state->packFull());
            state->spill()->relieveAndCompact();
            QCOMPARE(state->spill()->cold().runs().size(), std::size_t{1});
        }

        high->unite(*low);

        QCOMPARE(high->spill()->cold().runs().size(), std::size_t{1});
        for (KeyedState* state : {high.get(), &plain})
            countKeys(*state, 2000);
        high->beginPack(KeyedState::Pack::kFull);
        QVERIFY(keysOf(*rig.inMemory(finishPack(*high))) == keysOf(plain));
    }

    void runsOfACheckpoint_unlikeNewOnes_areNoCompactionBacklog()
    {
        Rig rig(sumSchema(), TableKind::kSimulated, 20'000);
        State state = rig.spilling();
        countKeys(*state, 2000);
        state->beginPack(KeyedState::Pack::kFull);
        state = rig.spilling(finishPack(*state));
        ColdTier& cold = state->spill()->cold();
        const std::size_t inherited = cold.runs().size();

        QVERIFY(cold.nextCompaction(rig.store, state->keys()) != nullptr);
        QCOMPARE(cold.compactionBacklog(), std::size_t{0});
        countKeys(*state, 500);

        QVERIFY(cold.runs().size() > inherited);
        QCOMPARE(cold.compactionBacklog(), cold.runs().size() - inherited);
    }

    void damagedPage_whenRead_failsTheStateAndNamesTheFile()
    {
        Rig rig(sumSchema(), TableKind::kRocksDb, 20'000);
        const State state = rig.spilling();
        countKeys(*state, 500);
        QVERIFY(rig.store->persist(rig.env.disk).ok());
        const std::string path = state->spill()->cold().runs().at(0).at(0).file->path();

        rig.world.disk().flipByte(path, 50);
        countKeys(*state, 500);

        QVERIFY(!state->spill()->status().ok());
        QVERIFY(state->spill()->status().error().message.find(path) != std::string::npos);
    }

    void collector_deletesFiles_onlyAfterTheyWereUnusedForTwoRounds()
    {
        Rig rig(sumSchema(), TableKind::kSimulated, 20'000);
        State state = rig.spilling();
        countKeys(*state, 500);
        QVERIFY(rig.store->persist(rig.env.disk).ok());
        const std::size_t files = rig.files().size();
        StateFileCollector collector(rig.env, rig.data, rig.store);
        const auto afterRound = [&] {
            collector.collect({}, [](const Status& status) { QVERIFY(status.ok()); });
            rig.world.runFor(1s);
            return rig.files().size();
        };

        QVERIFY(files > 0);
        QCOMPARE(afterRound(), files);
        QCOMPARE(afterRound(), files);
        state.reset();
        QCOMPARE(afterRound(), files);
        QCOMPARE(afterRound(), std::size_t{0});
    }

    void keeper_deletesNoFile_thatACheckpointOnItsWayToTheLogMayNeed()
    {
        Rig rig(sumSchema(), TableKind::kSimulated, 20'000);
        State state = rig.spilling();
        countKeys(*state, 500);
        QVERIFY(rig.store->persist(rig.env.disk).ok());
        state.reset();
        const std::size_t files = rig.files().size();
        const ControlState committed;
        StateFileKeeper keeper(rig.env, rig.data, rig.store, committed, [](const Error&) {});
        const auto afterMinute = [&](const std::map<std::uint64_t, CheckpointDone>& listing) {
            for (int second = 0; second < 60; ++second) {
                keeper.tick(listing);
                rig.world.runFor(1s);
            }
            return rig.files().size();
        };
        CheckpointDone slow;
        slow.info.spilledBytes = 1;

        QVERIFY(files > 0);
        QCOMPARE(afterMinute({{1, slow}}), files);
        QCOMPARE(afterMinute({}), std::size_t{0});
    }
};

QTEST_GUILESS_MAIN(SpillTest)
#include "tst_spill.moc"
