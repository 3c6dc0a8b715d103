// The table of a shard's keys against std::map.
#include "engine/common/model/rows/key_hash.h"
#include "engine/query/state/key_table.h"

#include <QtTest>

#include <cstring>
#include <map>
#include <random>
#include <string>
#include <vector>

using namespace foreshard;

namespace {

const Bytes kInitial(16, '\x07');

std::uint64_t numberIn(const KeyEntry& entry)
{
    std::uint64_t number = 0;
    std::memcpy(&number, entry.fixed(), sizeof number);
    return number;
}

}  // namespace

class TstKeyTable : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void anyOrderOfChanges_isWhatAMapSays();
    void hashesThatCollide_areToldApartByTheirKeys();
    void keyLongerThanABlock_isFoundAndSoAreItsNeighbours();
    void aWalk_endsWhereTheTableEndedWhenItBegan();
    void candidates_areTheEntriesOfKnownKeys();
    void hasKey_seesEveryByteOfAnyLength();
};

void TstKeyTable::anyOrderOfChanges_isWhatAMapSays()
{
    std::mt19937_64 random(7);
    KeyTable table(kInitial);
    std::map<Bytes, std::uint64_t> expected;
    std::vector<KeyEntry*> newest;  // in the order of add(), since the last erase()
    for (std::uint64_t step = 1; step <= 60'000; ++step) {
        const Bytes key = "key " + std::to_string(random() % 4000);
        const std::uint64_t hash = keyHash(key);
        KeyEntry* const found = table.find(key, hash);
        QCOMPARE(found != nullptr, expected.contains(key));
        if (found != nullptr) QCOMPARE(numberIn(*found), expected[key]);
        const std::uint64_t what = random() % 8;
        if (found == nullptr) {
            KeyEntry& entry = table.add(key, hash);
            QVERIFY(BytesView(entry.fixed(), kInitial.size()) == kInitial);
            std::memcpy(entry.fixed(), &step, sizeof step);
            expected[key] = step;
            newest.push_back(&entry);
        } else if (what == 0) {
            table.erase(*found);
            expected.erase(key);
            newest.clear();
        } else if (what == 1 && !newest.empty()) {
            expected.erase(Bytes(newest.back()->key()));
            table.erase(*newest.back());
            newest.pop_back();
        }
        QCOMPARE(table.size(), expected.size());
    }
    std::map<Bytes, std::uint64_t> seen;
    table.forEach([&seen](const KeyEntry& entry) { seen[Bytes(entry.key())] = numberIn(entry); });
    QVERIFY(seen == expected);
}

void TstKeyTable::hashesThatCollide_areToldApartByTheirKeys()
{
    KeyTable table(kInitial);
    constexpr std::uint64_t kHash = 0xABCDEF0123456789;
    std::vector<KeyEntry*> entries;
    for (int i = 0; i < 100; ++i)
        entries.push_back(&table.add(std::to_string(i), kHash));
    for (int i = 0; i < 100; ++i)
        QCOMPARE(table.find(std::to_string(i), kHash), entries[static_cast<std::size_t>(i)]);
    QVERIFY(table.find("100", kHash) == nullptr);
}

void TstKeyTable::keyLongerThanABlock_isFoundAndSoAreItsNeighbours()
{
    KeyTable table(kInitial);
    const std::vector<Bytes> keys = {"", "a", Bytes(1'000'000, 'x'), "b", Bytes(300'000, 'y'), "c"};
    for (const Bytes& key : keys)
        table.add(key, keyHash(key));
    for (const Bytes& key : keys) {
        KeyEntry* const found = table.find(key, keyHash(key));
        QVERIFY(found != nullptr && found->key() == key);
        table.fetchPlace(keyHash(key));
        table.fetchEntry(keyHash(key));
    }
    std::size_t at = 0;
    table.forEach([&](const KeyEntry& entry) { QVERIFY(entry.key() == keys[at++]); });
    QCOMPARE(at, keys.size());
}

void TstKeyTable::aWalk_endsWhereTheTableEndedWhenItBegan()
{
    KeyTable table(kInitial);
    for (const int before : {0, 1, 500}) {
        const std::size_t had = table.size();
        for (int i = 0; i < before; ++i) {
            const Bytes key = std::to_string(had) + " " + std::to_string(i);
            table.add(key, keyHash(key));
        }
        const KeyTable::Place end = table.end();
        const std::size_t expected = table.size();
        KeyTable::Place from;
        std::size_t seen = 0;
        for (; table.next(from, end) != nullptr; ++seen) {
            const Bytes key = "later " + std::to_string(table.size());
            table.add(key, keyHash(key));
        }
        QCOMPARE(seen, expected);
        QVERIFY(from == end);
    }
}

void TstKeyTable::candidates_areTheEntriesOfKnownKeys()
{
    KeyTable table(kInitial);
    QVERIFY(table.fetchEntry(keyHash("c")) == nullptr);

    table.add("a", keyHash("a"));
    KeyEntry* const known = &table.add("c", keyHash("c"));

    QVERIFY(table.fetchEntry(keyHash("c")) == known);
    QVERIFY(table.fetchEntry(keyHash("b")) == nullptr);
}

void TstKeyTable::hasKey_seesEveryByteOfAnyLength()
{
    KeyTable table(kInitial);
    for (std::size_t length = 0; length < 40; ++length) {
        const Bytes key(length, 'k');
        const KeyEntry& entry = table.add(key, keyHash(key));
        QVERIFY(entry.hasKey(key) && !entry.hasKey(key + 'k'));
        for (std::size_t at = 0; at < length; ++at)
            QVERIFY(!entry.hasKey(Bytes(key).replace(at, 1, "x")));
    }
}

QTEST_GUILESS_MAIN(TstKeyTable)
#include "tst_key_table.moc"
