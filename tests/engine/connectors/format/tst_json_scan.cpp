#include "engine/common/base/split_mix.h"
#include "engine/connectors/format/json/json_scan.h"

#include <QtTest>

#include <array>
#include <string>
#include <vector>

using namespace foreshard;

namespace {

const std::vector<std::string> kPaths{"key", "a.b", "", "value"};

// A scan that takes every line for a nested one: it has met too many of them.
JsonScan longWay()
{
    JsonScan scan(kPaths);
    for (int i = 0; i < 100; ++i)
        scan.read(R"({"a":{"b":1}})");
    return scan;
}

template <std::size_t kCount>
const char* oneOf(SplitMix64& random, const std::array<const char*, kCount>& words)
{
    return words[random.below(kCount)];
}

// An object of members that are asked for or not; every other one with something wrong in it.
std::string randomLine(SplitMix64& random)
{
    static constexpr std::array kNames{R"("key")", R"("value")", R"("a.b")", R"("a")", R"("")"};
    static constexpr std::array kValues{"12",
                                        "-0.5e3",
                                        "null",
                                        R"("text that is longer than a word")",
                                        R"("")",
                                        "true",
                                        "NaN",
                                        R"({"b":"x"})",
                                        R"("esc\u0041ped\n")",
                                        "[1,2]"};
    static constexpr std::array kWrong{",", ":", "\"",           "}", "{", "\\",
                                       " ", "1", "\xEF\xBB\xBF", "\0"};
    std::string line = "{";
    for (std::uint64_t i = random.below(5); i > 0; --i) {
        line += std::string(oneOf(random, kNames)) + (random.chance(800) ? ":" : " : ")
                + oneOf(random, kValues) + (i > 1 ? "," : "");
    }
    line += "}\n";
    if (random.chance(500)) line.insert(random.below(line.size()), oneOf(random, kWrong));
    return line;
}

}  // namespace

class JsonScanTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void shortWay_findsWhatTheLongWayFinds();
};

void JsonScanTest::shortWay_findsWhatTheLongWayFinds()
{
    SplitMix64 random(7);
    JsonScan slow = longWay();
    std::size_t read = 0;
    for (int i = 0; i < 200'000; ++i) {
        const std::string line = randomLine(random);
        JsonScan quick(kPaths);
        const bool taken = quick.read(line);
        QVERIFY2(taken == slow.read(line), line.c_str());
        if (!taken) continue;
        ++read;
        for (std::size_t path = 0; path < kPaths.size(); ++path) {
            const JsonScan::Captured& a = quick.at(path);
            const JsonScan::Captured& b = slow.at(path);
            QVERIFY2(a.found == b.found && a.twice == b.twice, line.c_str());
            QVERIFY2(!a.isPlain() || a.text == b.text, line.c_str());
        }
    }
    QVERIFY(read > 100'000);
}

QTEST_APPLESS_MAIN(JsonScanTest)
#include "tst_json_scan.moc"
