// Two files merged by event time: reading ahead changes no record, whenever the workers parse.
#include "engine/common/base/split_mix.h"
#include "engine/connectors/source/source.h"
#include "tests/engine/connectors/source/memory_input_disk.h"
#include "tests/engine/connectors/source/same_records.h"

#include <QtTest>

#include <deque>
#include <string>
#include <vector>

using namespace foreshard;

namespace {

Bytes randomFile(SplitMix64& random)
{
    Bytes text = "id,at,price,note\n";
    const char* const fraction = random.chance(500) ? "" : ".25";
    std::uint64_t ms = 1'700'000'000'000;
    for (std::uint64_t rows = random.below(600); rows > 0; --rows) {
        ms += random.below(50);
        const std::string time = random.chance(20) ? "never" : std::to_string(ms);
        const char* const note = random.chance(100) ? R"("say ""no""")" : "plain";
        text += "k" + std::to_string(random.below(9)) + "," + time + ","
                + std::to_string(random.below(900)) + fraction + "," + note + "\n";
    }
    return text;
}

StreamSchema joinOfTwoFiles()
{
    StreamSchema schema;
    schema.source = "csv:a";
    schema.sources = {{"a", "csv:a"}, {"b", "csv:b"}};
    schema.keyField = "id";
    schema.timeField = "at";
    schema.aggregates = "sum(price)";
    schema.operators = {{"join?within=1s&select=a.note,b.price"}, {"window:tumbling?size=1s"}};
    return schema;
}

// Reads the fields of each batch at once or at the end, as a fast or a slow worker would.
std::deque<Source::Batch> readAll(Disk& disk, std::size_t deferBytesMin, SplitMix64& random)
{
    const auto source =
        openSource(joinOfTwoFiles(), disk, {}, 0, nullptr, true, {nullptr, deferBytesMin}).value();
    std::deque<Source::Batch> batches;
    while (batches.empty() || !batches.back().end) {
        batches.push_back(source->read(200 + random.below(2000), Instant{0}).value());
        if (random.chance(500)) batches.back().parsed.readFields();
    }
    for (Source::Batch& batch : batches)
        batch.parsed.readFields();
    return batches;
}

std::vector<RecordView> recordsOf(const std::deque<Source::Batch>& batches)
{
    std::vector<RecordView> all;
    for (const Source::Batch& batch : batches)
        all.insert(all.end(), batch.parsed.records.begin(), batch.parsed.records.end());
    return all;
}

}  // namespace

class MergedSourceTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void readingAhead_givesTheSameRecordsAndPosition()
    {
        for (std::uint64_t seed = 1; seed <= 60; ++seed) {
            SplitMix64 random(seed);
            MemoryInputDisk disk;
            disk.files["a"] = randomFile(random);
            disk.files["b"] = randomFile(random);
            const auto plain = readAll(disk, SIZE_MAX, random);
            const auto ahead = readAll(disk, 300, random);

            const std::string told = "seed " + std::to_string(seed);
            QVERIFY2(std::ranges::equal(recordsOf(plain), recordsOf(ahead), test::sameRecord),
                     told.c_str());
            QCOMPARE(ahead.back().after.byte, disk.files["a"].size() + disk.files["b"].size());
            QCOMPARE(ahead.back().after.cursor, plain.back().after.cursor);
        }
    }
};

QTEST_GUILESS_MAIN(MergedSourceTest)
#include "tst_merged_source.moc"
