#include "engine/common/base/split_mix.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/stage/entry_layout.h"
#include "engine/query/pipeline/stage/local_run.h"
#include "engine/query/pipeline/stage/overflow_queue.h"
#include "engine/query/pipeline/stage/view_rows.h"
#include "engine/query/sql/compile.h"
#include "engine/query/state/keyed_state.h"

#include <QtTest>

#include <map>
#include <set>

using namespace foreshard;
using namespace foreshard::sql;

namespace {

constexpr std::uint32_t kSlots = 8;
const EntryLayout kEntries;
const Fields kNumberField = {{"n", {TypeKind::kBigint}}};

struct Value {
    std::int64_t timer = kNeverMs;
    std::int64_t word = 0;
    Bytes bytes = {};
    friend bool operator==(const Value&, const Value&) = default;
};
using Model = std::map<Bytes, Value>;

Model contentOf(const KeyedState& state)
{
    Model content;
    state.table().forEach([&content](const KeyEntry& entry) {
        content[Bytes(entry.key())] = {EntryStore::timer(entry), EntryStore::word(entry),
                                       Bytes(EntryStore::bytes(entry))};
    });
    return content;
}

// One frame of random changes to both, in the first `slots` slots.
void changeBoth(KeyedState& state, Model& model, SplitMix64& random, std::uint32_t slots = kSlots)
{
    EntryStore store(state);
    for (int i = 0; i < 30; ++i) {
        Bytes key;
        beginKey(key, static_cast<std::uint32_t>(random.next() % slots), 0);
        appendNumber(key, random.next() % 8);
        KeyEntry& entry = store.open(key, keyHash(key));
        Value& value = model[key];
        const std::uint64_t action = random.next() % 5;
        const auto number = static_cast<std::int64_t>(random.next() % 4);
        if (action == 0) EntryStore::setWord(entry, value.word = number);
        if (action == 1) store.setTimer(entry, value.timer = number == 0 ? kNeverMs : number);
        if (action == 2) EntryStore::bytesToWrite(entry) = value.bytes += "some bytes";
        if (action == 3) store.erase(entry);
        if (action == 3 || value == Value{}) model.erase(key);
    }
}

std::vector<Bytes> fireAll(KeyedState& state)
{
    EntryStore store(state);
    std::vector<Bytes> keys;
    while (KeyEntry* const entry = store.nextDue(kNeverMs)) {
        keys.emplace_back(entry->key());
        store.setTimer(*entry, kNeverMs);
    }
    return keys;
}

// Row n has the origin n and the slot n % kSlots; every third is a retraction.
RowBatch numberedRows(std::uint32_t first, std::uint32_t end)
{
    RowBatch rows(kNumberField);
    for (std::uint32_t n = first; n < end; ++n) {
        rows.columns[0].cells.push_back(n);
        rows.endRow(n % 3 == 0, n, n % kSlots);
    }
    return rows;
}

using RowsBySlot = std::map<std::uint32_t, std::vector<std::tuple<std::int64_t, Offset, bool>>>;

void collect(const RowBatch& rows, RowsBySlot& all)
{
    for (std::size_t row = 0; row < rows.size(); ++row)
        all[rows.slots[row]].emplace_back(rows.columns[0].cells[row], rows.origins[row],
                                          rows.retracts[row] != 0);
}

// Row n of table t has k = n % 7 and the time n seconds.
std::unique_ptr<LocalRun> runLocally(const std::string& query, const LocalOptions& options,
                                     bool isRevised = true)
{
    Plan plan = compileSql(
                    "SET dialect = 'flink';"
                    "CREATE TABLE t (k BIGINT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - "
                    "INTERVAL '1' SECOND) WITH (uri = 'csv:t.csv');"
                    + query)
                    .value();
    for (Stage& stage : plan.stages)
        stage.isRevised = stage.isRevised && isRevised;
    std::unique_ptr<LocalRun> run = LocalRun::start(plan, {}, options).value();
    RowBatch block(plan.sources[0].columns);
    for (std::uint32_t n = 0; n < 200; ++n) {
        for (Column& column : block.columns)
            column.cells.push_back(column.type.kind == TypeKind::kBigint ? n % 7 : n * 1000);
        block.endRow(false, n, 0);
        if (block.size() < 25) continue;
        FS_CHECK(run->feed({block}, 0).ok());
        block.clear();
    }
    FS_CHECK(run->finish().ok());
    return run;
}

std::multiset<Bytes> packedRowsOf(const RowBatch& rows)
{
    std::multiset<Bytes> all;
    for (std::size_t row = 0; row < rows.size(); ++row) {
        Bytes packed;
        packRow(rows, row, allColumns(rows.columns.size()), packed);
        all.insert(packed);
    }
    return all;
}

}  // namespace

class StageStateTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void checkpoint_takenDuringChanges_restoresTheEntriesOfItsStart()
    {
        SplitMix64 random(1);
        KeyedState state(kEntries);
        Model model;
        Bytes chain;
        for (int round = 0; round < 200; ++round) {
            changeBoth(state, model, random);
            const Model atStart = model;
            const StageFigures figures = stageFiguresOf(state);
            if (round % 5 == 0) chain.clear();
            state.beginPack(chain.empty() ? KeyedState::Pack::kFull : KeyedState::Pack::kChanges);
            while (!state.packMore(200))
                changeBoth(state, model, random);
            chain += joined(state.takePacked());

            KeyedState restored(kEntries);
            QVERIFY(restored.load(chain).ok());
            QVERIFY(contentOf(restored) == atStart);
            QVERIFY(stageFiguresOf(restored) == figures);
            QVERIFY(contentOf(state) == model);
        }
    }

    void split_duringChangesAndACheckpoint_losesNoEntryOrTimer()
    {
        SplitMix64 random(2);
        KeyedState state(kEntries);
        Model model;
        for (int round = 0; round < 100; ++round) {
            changeBoth(state, model, random);
            const Model atStart = model;
            state.beginPack(KeyedState::Pack::kFull);
            state.beginCut([](std::uint32_t slot) { return slot < kSlots / 2 ? kStays : 0; }, 1);
            while (!state.cutMore(5))
                changeBoth(state, model, random, kSlots / 2);
            QVERIFY(state.packMore(1U << 20U));
            KeyedState saved(kEntries);
            KeyedState child(kEntries);
            QVERIFY(saved.load(joined(state.takePacked())).ok());
            QVERIFY(child.load(joined(state.takeCut().front().state)).ok());
            state.unite(child);

            QVERIFY(contentOf(saved) == atStart);
            QVERIFY(contentOf(state) == model);
        }
        QCOMPARE(std::ssize(fireAll(state)), std::ranges::count_if(model, [](const auto& entry) {
                     return entry.second.timer != kNeverMs;
                 }));
    }

    void timers_afterARestore_fireInTheSameOrder()
    {
        SplitMix64 random(3);
        KeyedState state(kEntries);
        Model model;
        for (int frame = 0; frame < 100; ++frame)
            changeBoth(state, model, random);
        KeyedState restored(kEntries);
        QVERIFY(restored.load(state.packFull()).ok());

        const std::vector<Bytes> order = fireAll(state);

        QVERIFY(order.size() > 10);
        QVERIFY(
            std::ranges::is_sorted(order, {}, [&](const Bytes& key) { return model[key].timer; }));
        QVERIFY(fireAll(restored) == order);
    }

    void setTimer_withTheSameTime_changesNothing()
    {
        SplitMix64 random(4);
        KeyedState state(kEntries);
        Model model;
        changeBoth(state, model, random);
        static_cast<void>(state.packFull());
        EntryStore store(state);

        for (const auto& [key, value] : model)
            store.setTimer(*store.find(key, keyHash(key)), value.timer);

        QCOMPARE(state.changedKeys(), std::size_t{0});
    }

    void overflow_throughASplit_keepsFramesSmallAndSlotsInOrder()
    {
        constexpr std::size_t kFrameRows = 10;
        constexpr std::size_t kRowBytes = 17;
        RowsBySlot sent;
        std::size_t largest = 0;
        const auto applyFrame = [&](KeyedState& state, RowBatch rows) {
            EntryStore store(state);
            ValueContext values;
            OverflowQueue(store, kFrameRows * kRowBytes).exchange(rows, values);
            collect(rows, sent);
            largest = std::max(largest, rows.size());
            return rows.size();
        };
        KeyedState parent(kEntries);
        KeyedState child(kEntries);

        QCOMPARE(applyFrame(parent, numberedRows(0, 500)), kFrameRows);
        applyFrame(parent, numberedRows(500, 503));
        QVERIFY(child.load(joined(cutOut(parent, inSlots({{0, kSlots / 2}})))).ok());
        while (applyFrame(parent, numberedRows(0, 0)) + applyFrame(child, numberedRows(0, 0)) > 0) {
        }

        RowsBySlot wanted;
        collect(numberedRows(0, 503), wanted);
        QVERIFY(sent == wanted);
        QVERIFY(largest < 2 * kFrameRows);
        QCOMPARE(parent.keys() + child.keys(), std::size_t{0});
    }

    void changingView_countsCopiesAndIgnoresUnknownRetractions()
    {
        RowBatch changes(kNumberField);
        for (const int change : {-3, 1, 1, 2, 1, -2, -1, -2, 3}) {
            changes.columns[0].cells.push_back(std::abs(change));
            changes.endRow(change < 0, 0, 0);
        }
        KeyedState state(kEntries);
        EntryStore store(state);

        QCOMPARE(changeView(store, changes), std::uint64_t{2});

        std::multiset<std::int64_t> rows;
        readStoredView(state, kNumberField, [&rows](const RowBatch& some) {
            rows.insert(some.columns[0].cells.begin(), some.columns[0].cells.end());
        });
        QVERIFY((rows == std::multiset<std::int64_t>{1, 1, 3}));
    }

    void revisedStages_inPortionsAndThroughRestores_giveTheRowsOfEarlierPlans()
    {
        const std::string hop =
            " FROM hop(t, ts, INTERVAL '2' SECOND, INTERVAL '50' SECOND) GROUP BY k % 2, "
            "window_start, window_end";
        for (const std::string& query : std::vector<std::string>{
                 "SELECT a.ts, b.ts AS u FROM t a JOIN t b USING (k)",
                 "SELECT a.ts, b.ts AS u FROM t a FULL JOIN t b ON a.k = b.k + 2 AND a.ts < b.ts",
                 ("SELECT a.ts, b.ts AS u FROM t a LEFT JOIN t b ON a.k = b.k + 1 AND b.ts BETWEEN "
                  "a.ts AND a.ts + INTERVAL '30' SECOND"),
                 "SELECT ts, n FROM t JOIN (SELECT k, count(*) AS n FROM t GROUP BY k) c USING (k)",
                 "SELECT ts FROM t WHERE k NOT IN (SELECT count(*) % 7 FROM t)",
                 "SELECT window_end, count(*), min(ts), max(k), sum(k)" + hop,
                 "SELECT window_end, count(DISTINCT k), max(DISTINCT k), sum(DISTINCT k)" + hop,
                 ("SELECT window_start, k, min(ts) FROM tumble(t, ts, INTERVAL '20' SECOND) "
                  "GROUP BY k, window_start, window_end"),
                 "SELECT ts, max(k) OVER (ORDER BY ts ROWS 4 PRECEDING) FROM t"}) {
            const auto wanted = packedRowsOf(runLocally(query, {}, false)->rows(0));
            QVERIFY2(wanted.size() > 50, query.c_str());
            for (const LocalOptions& options : {LocalOptions{}, LocalOptions{true, 5, 2000}}) {
                const std::unique_ptr<LocalRun> run = runLocally(query, options);

                QVERIFY2(packedRowsOf(run->rows(0)) == wanted, query.c_str());
                QCOMPARE(run->late() + run->unmatched(), std::uint64_t{0});
            }
        }
    }

    void rewritingOver_inPortions_givesTheRowsOfEarlierPlans()
    {
        const std::string changing =
            "(SELECT count(*) + min(k) AS k, max(ts) AS ts FROM t "
            "GROUP BY CAST(extract(epoch FROM ts) AS BIGINT) % 61) c";
        std::vector<std::string> queries = {
            "SELECT * FROM (SELECT ts, row_number() OVER (PARTITION BY k ORDER BY ts DESC) AS r "
            "FROM t) ranked WHERE r <= 20"};
        for (const char* frame : {"", "PARTITION BY k", "ORDER BY k", "ORDER BY ts DESC",
                                  "ORDER BY k RANGE 1 PRECEDING", "ORDER BY k, ts ROWS 9 PRECEDING",
                                  "ORDER BY k, ts ROWS UNBOUNDED PRECEDING"}) {
            for (const std::string& from : {std::string("t"), changing}) {
                const std::string over =
                    "SELECT ts, sum(k) OVER w AS s, max(ts) OVER w AS m, last_value(ts) OVER w AS "
                    "l "
                    "FROM "
                    + from + " WINDOW w AS (" + frame + ")";
                queries.push_back(over);
                queries.push_back("SELECT DISTINCT s, m, l, ts FROM (" + over + ") o");
            }
        }
        for (const std::string& query : queries) {
            const auto wanted = packedRowsOf(runLocally(query, {}, false)->rows(0));
            QVERIFY2(wanted.size() > 50, query.c_str());
            for (const LocalOptions& options :
                 {LocalOptions{false, 5, 1}, LocalOptions{true, 5, 4000}}) {
                const std::unique_ptr<LocalRun> run = runLocally(query, options);

                QVERIFY2(packedRowsOf(run->rows(0)) == wanted, query.c_str());
                QCOMPARE(run->unmatched(), std::uint64_t{0});
            }
        }
    }

    void localRun_withRestoresAndSmallFrames_givesTheSameRows()
    {
        const std::string query =
            "SELECT n, count(*) AS windows, 1 / (n - 1) AS ratio FROM (SELECT count(*) AS n FROM "
            "tumble(t, ts, INTERVAL '10' SECOND) GROUP BY k, window_start, window_end) w GROUP BY "
            "n";
        for (const LocalOptions& options : {LocalOptions{}, LocalOptions{true, 3, 1}}) {
            const std::unique_ptr<LocalRun> run = runLocally(query, options);

            const RowBatch rows = run->rows(0);
            QVERIFY((rows.columns[0].cells == std::vector<std::int64_t>{1, 2}));
            QVERIFY((rows.columns[1].cells == std::vector<std::int64_t>{80, 60}));
            QVERIFY(run->changes(0).size() > rows.size());
            QVERIFY(run->errors().first.find("zero") != std::string::npos);
            QCOMPARE(run->late() + run->unmatched(), std::uint64_t{0});
        }
    }
};

QTEST_GUILESS_MAIN(StageStateTest)
#include "tst_stage_state.moc"
