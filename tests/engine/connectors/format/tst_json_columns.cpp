#include "engine/common/base/split_mix.h"
#include "engine/connectors/format/json/json_columns.h"
#include "engine/connectors/format/json/json_scan.h"

#include <QtTest>

#include <algorithm>
#include <array>
#include <functional>
#include <string>
#include <vector>

using namespace foreshard;

// Declared first because moc loses track in raw strings with unbalanced quotes.
class JsonColumnsTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void fields_ofOrdinaryRows_areExtracted();
    void badLine_betweenGoodOnes_isTheOnlySlowOne();
    void documentOverTwoLines_isSlowInBoth();
    void manyWantedNames_withOnePrefix_areToldApart();
    void row_beyondTheDepthLimit_isSlow();
    void row_beyondTheSizeLimit_isSlow();
    void emptyBlock_givesEmptyColumns();
    void copy_outlivesTheOriginal();
    void randomRows_agreeWithJsonScan();
};

namespace {

using Strings = std::vector<std::string>;

// Lines in one allocation that ends with the readable bytes, so that a sanitizer sees any overread.
struct Block {
    explicit Block(const Strings& lines, const std::string& after = {})
        : readableAfter(after.size()), paths(lines.size(), RowPath::kFast)
    {
        std::string all;
        for (const std::string& line : lines)
            all += line;
        all += after;
        bytes.assign(all.begin(), all.end());
        const char* at = bytes.data();
        for (const std::string& line : lines) {
            rows.emplace_back(at, line.size());
            at += line.size();
        }
    }
    void read(JsonColumns& reader, std::size_t columnCount)
    {
        columns.assign(columnCount, TextColumn(3, "stale"));
        reader.read(rows, readableAfter, paths, columns, arena);
    }
    void read(const Strings& wanted)
    {
        JsonColumns reader(wanted);
        read(reader, wanted.size());
    }

    std::vector<char> bytes;
    std::size_t readableAfter;
    std::vector<BytesView> rows;
    std::vector<RowPath> paths;
    std::vector<TextColumn> columns;
    ByteArena arena;
};

bool isInside(BytesView part, BytesView whole)
{
    const std::less_equal<const char*> notAfter;
    return notAfter(whole.data(), part.data())
           && notAfter(part.data() + part.size(), whole.data() + whole.size());
}

// Random paths, documents and damage, from a small vocabulary.
class Generator {
public:
    explicit Generator(std::uint64_t seed) : random_(seed) {}

    SplitMix64& random() { return random_; }

    Strings paths()
    {
        Strings paths(1 + random_.below(5));
        for (std::string& path : paths) {
            path = pick(kNames);
            while (random_.chance(300))
                path += random_.chance(600) ? "." + pick(kNames) : pick(kIndexes);
        }
        if (random_.chance(200)) paths.push_back(paths.front());
        return paths;
    }

    // A valid object in UTF-8.
    std::string line()
    {
        spaced_ = random_.chance(300);
        std::string line = blank();
        line += container(true, 0);
        return line + blank();
    }

    void mutate(std::string& line)
    {
        do {
            const std::size_t at = random_.below(line.size() + 1);
            const std::uint64_t kind = random_.below(10);
            if (kind == 0) {
                line.resize(at);
            } else if (kind == 1) {
                line.erase(0, at);
            } else if (kind == 2) {
                const auto byte = static_cast<char>(random_.below(256));
                line.replace(at, 1, 1, byte == '\n' ? '\0' : byte);
            } else if (kind < 5) {
                line.erase(at, 1 + random_.below(2));
            } else {
                const std::string damage = pick(kDamage);
                line.replace(at, random_.below(2), damage);
            }
        } while (random_.chance(300));
    }

private:
    static constexpr std::array kNames{"a",
                                       "b",
                                       "ab",
                                       "a.b",
                                       "a[0]",
                                       "",
                                       "customer",
                                       "customers",
                                       "fifteen_bytes_x",
                                       "sixteen_bytes_xy",
                                       "long_name_1_with_suffix",
                                       "long_name_2_with_suffix",
                                       "\xC3\xA4",
                                       "a\"",
                                       "\\",
                                       "a\\b",
                                       "a\b"};
    static constexpr std::array kIndexes{"[0]", "[0]", "[1]", "[2]", "[01]", "[", "[]"};
    static constexpr std::array kLiterals{"0",
                                          "7",
                                          "-0",
                                          "4711",
                                          "10000000",
                                          "177235920",
                                          "1234567890123456",
                                          "12345678901234567",
                                          "-12.50",
                                          "0.5",
                                          "1e9",
                                          "1E+999",
                                          "2.5e-3",
                                          "123456789012345678901234567890",
                                          "null",
                                          "null",
                                          "true",
                                          "false",
                                          "NaN",
                                          "-Infinity"};
    static constexpr std::array kTexts{"x",
                                       "north",
                                       "a text that is longer than a word",
                                       " ",
                                       "{[:,]}",
                                       "\\\"",
                                       "\\\\",
                                       "\\n\\t\\/\\b\\f\\r",
                                       "\\u0000",
                                       "\\u00e4",
                                       "\\u20AC",
                                       "\\ud83d\\ude00",
                                       "\xC3\xA4",
                                       "\xF0\x9F\x98\x80"};
    static constexpr std::array kDamage{"\"",
                                        "\\",
                                        "{",
                                        "}",
                                        "[",
                                        "]",
                                        ",",
                                        ":",
                                        " ",
                                        "\t",
                                        "\r",
                                        "0",
                                        "-",
                                        "+",
                                        ".",
                                        "e",
                                        "x",
                                        "\x0C",
                                        "\x1A",
                                        "\x01",
                                        "\xFF",
                                        "\xC3",
                                        "\xEF\xBB\xBF",
                                        "{}",
                                        "null",
                                        "\"\"",
                                        "\\u",
                                        "\\ud800",
                                        "\\udc00",
                                        "\\ud800\\u0041",
                                        "\\ud800\\ue000",
                                        "\\u12g4"};

    template <std::size_t kCount>
    std::string pick(const std::array<const char*, kCount>& words)
    {
        // The first few are more likely, so that paths and documents often agree.
        return words[random_.below(random_.chance(400) ? 3 : kCount)];
    }

    std::string blank() { return spaced_ ? pick(std::array{"", " ", "\t", " \r  "}) : ""; }

    std::string name()
    {
        std::string out = "\"";
        for (const char c : pick(kNames)) {
            const auto byte = static_cast<unsigned char>(c);
            if (byte < 0x80 && random_.chance(20)) {
                out += "\\u00" + QByteArray(1, c).toHex().toStdString();
            } else if (c == '\b') {
                out += "\\b";
            } else {
                out.append(c == '"' || c == '\\' ? 1 : 0, '\\').push_back(c);
            }
        }
        return out + '"';
    }

    std::string value(int depth)
    {
        if (depth < 4 && random_.chance(300)) return container(random_.chance(600), depth + 1);
        if (random_.chance(500)) return pick(kLiterals);
        std::string out = "\"";
        while (random_.chance(600))
            out += pick(kTexts);
        return out + '"';
    }

    std::string container(bool object, int depth)
    {
        std::string out = (object ? "{" : "[") + blank();
        for (std::uint64_t left = random_.below(5); left > 0; --left) {
            if (object) {
                out += name();
                out += blank() + ':';
            }
            out += blank();
            out += value(depth);
            out += blank() + (left > 1 ? "," : "");
            out += blank();
        }
        return out + (object ? '}' : ']');
    }

    SplitMix64 random_;
    bool spaced_ = false;
};

bool mayStayFast(JsonScan& scan, BytesView row, std::size_t columnCount)
{
    if (!scan.read(row)) return false;
    for (std::size_t p = 0; p < columnCount; ++p) {
        if (scan.at(p).twice || scan.at(p).found == JsonScan::Found::kOther) return false;
    }
    return true;
}

// What is wrong with a row that was kFast on entry; empty if nothing.
std::string difference(JsonScan& scan, const Block& block, std::size_t row, bool valid)
{
    const bool allowed = mayStayFast(scan, block.rows[row], block.columns.size());
    if (block.paths[row] == RowPath::kSlow) return valid && allowed ? "needlessly slow" : "";
    if (block.paths[row] != RowPath::kFast || !allowed) return "must be slow";
    for (std::size_t p = 0; p < block.columns.size(); ++p) {
        const JsonScan::Captured& expected = scan.at(p);
        const BytesView field = block.columns[p][row];
        if (isNull(field) == expected.isPlain()) return "NULL differs";
        if (isNull(field)) continue;
        if (field != expected.text) return "text differs";
        if (isInside(field, block.rows[row]) == expected.decoded) return "wrong memory";
    }
    return {};
}

struct Coverage {
    std::size_t fields = 0;
    std::size_t slow = 0;
    std::size_t mutatedButFast = 0;
};

// The first row of a random block that is read wrongly, with the reason; empty if there is none.
std::string checkRandomBlock(Generator& generator, JsonColumns& reader, const Strings& wanted,
                             Coverage& coverage)
{
    SplitMix64& random = generator.random();
    const std::uint32_t mutationRate = std::array{0U, 10U, 500U}[random.below(3)];
    Strings lines(1 + random.below(random.chance(100) ? 600 : 30));
    std::vector<bool> valid;
    for (std::string& line : lines) {
        line = generator.line();
        valid.push_back(!random.chance(mutationRate));
        if (!valid.back()) generator.mutate(line);
        if (&line != &lines.back() || random.chance(500))
            line += random.chance(200) ? "\r\n" : "\n";
    }
    const char filler = "1\"}\\ "[random.below(5)];
    Block block(lines, std::string(random.chance(500) ? 0 : random.below(100), filler));
    for (RowPath& path : block.paths) {
        if (random.chance(50)) path = random.chance(500) ? RowPath::kFiltered : RowPath::kSlow;
    }
    const std::vector<RowPath> before = block.paths;
    block.read(reader, wanted.size());

    JsonScan scan(wanted);
    for (const TextColumn& column : block.columns) {
        if (column.size() != lines.size()) return "wrong column size";
    }
    for (std::size_t row = 0; row < lines.size(); ++row) {
        const bool fast = block.paths[row] == RowPath::kFast;
        for (const TextColumn& column : block.columns) {
            if (!fast && !isNull(column[row])) return "not NULL: " + lines[row];
            coverage.fields += isNull(column[row]) ? 0U : 1U;
        }
        if (before[row] != RowPath::kFast) {
            if (block.paths[row] != before[row]) return "not skipped: " + lines[row];
            continue;
        }
        const std::string wrong = difference(scan, block, row, valid[row]);
        if (!wrong.empty()) return wrong + ": " + lines[row];
        coverage.slow += fast ? 0U : 1U;
        coverage.mutatedButFast += fast && !valid[row] ? 1U : 0U;
    }
    return {};
}

std::string nested(std::size_t depth)
{
    return R"({"a":1,"b":)" + std::string(depth - 1, '[') + std::string(depth - 1, ']') + "}\n";
}

std::string lineOfSize(std::size_t size)
{
    const std::string end = "\",\"a\":1}\n";
    std::string line = R"({"b":")";
    line.resize(size - end.size(), 'x');
    return line + end;
}

}  // namespace

void JsonColumnsTest::fields_ofOrdinaryRows_areExtracted()
{
    Block block({"{\"k\":\"\",\"u\":{\"n\":-1.50e3},\"l\":[true,\"x\"]}\r\n",
                 R"( { "u.n" : null , "\u006b" : "\"\u00e4" } )"});
    block.read({"k", "u.n", "", "l[1]", "k"});

    QVERIFY(block.paths == std::vector(2, RowPath::kFast));
    QVERIFY(block.columns[0] == (TextColumn{"", "\"\xC3\xA4"}) && !isNull(block.columns[0][0]));
    QVERIFY(block.columns[1][0] == "-1.50e3" && isNull(block.columns[1][1]));
    QVERIFY(isNull(block.columns[2][0]) && isNull(block.columns[2][1]));
    QVERIFY(block.columns[3][0] == "x" && isNull(block.columns[3][1]));
    QVERIFY(block.columns[4] == block.columns[0]);
}

void JsonColumnsTest::badLine_betweenGoodOnes_isTheOnlySlowOne()
{
    const Strings badLines{"",
                           "[1]",
                           "\xEF\xBB\xBF{}",
                           "{}{}",
                           "{} 1",
                           R"({"a":"open})",
                           R"({"a":"open\)",
                           "{\"a\":\"\xFF\"}",
                           "{\"a\":\"\x01\"}",
                           R"({"a":true})",
                           R"({"a":{}})",
                           R"({"a":null,"a":1})",
                           R"({"a":"\x"})",
                           R"({"a":"\ud800"})",
                           R"({"b":01})",
                           R"({"b":1,})",
                           R"({"b":[1})",
                           R"({"b":{})",
                           R"({"b":})",
                           R"({"b":nul})"};
    for (const std::string& bad : badLines) {
        Strings lines(3000, "{\"a\":7}\n");
        lines[1500] = lines[1502] = bad + '\n';
        Block block(lines);
        block.read({"a"});

        std::vector expected(lines.size(), RowPath::kFast);
        expected[1500] = expected[1502] = RowPath::kSlow;
        QVERIFY2(block.paths == expected, bad.c_str());
        QCOMPARE(std::ranges::count(block.columns[0], "7"), 2998);
    }
}

void JsonColumnsTest::documentOverTwoLines_isSlowInBoth()
{
    for (const Strings& lines : {Strings{"{\"b\":[{}\n", ",{}]}\n"}, Strings{"{\"b\":{}\n", "}\n"},
                                 Strings{"{\"b\":\"x\\\n", "\"}{\"a\":1}\n"}}) {
        Block block(lines);
        block.read({"a"});
        QVERIFY2(block.paths == std::vector(2, RowPath::kSlow), lines[0].c_str());
    }
}

void JsonColumnsTest::manyWantedNames_withOnePrefix_areToldApart()
{
    Strings wanted;
    std::string line = "{";
    for (int i = 0; i < 400; ++i) {
        const std::string name = "measurement_" + std::to_string(i) + (i % 3 == 0 ? "_in_mm" : "");
        line += '"' + name + "\":" + std::to_string(i) + ',';
        if (i % 2 == 0) wanted.push_back(name);
    }
    line.back() = '}';
    Block block({line});
    block.read(wanted);

    for (std::size_t p = 0; p < wanted.size(); ++p)
        QVERIFY2(block.columns[p][0] == std::to_string(2 * p), wanted[p].c_str());
}

void JsonColumnsTest::row_beyondTheDepthLimit_isSlow()
{
    Block block({nested(128), nested(129), nested(500'000), nested(2)});
    block.read({"a"});
    QVERIFY(block.paths
            == (std::vector{RowPath::kFast, RowPath::kSlow, RowPath::kSlow, RowPath::kFast}));
}

void JsonColumnsTest::row_beyondTheSizeLimit_isSlow()
{
    constexpr std::size_t kLimit = std::size_t{4} << 20U;
    Block block({lineOfSize(20), lineOfSize(kLimit), lineOfSize(kLimit + 1), lineOfSize(20)});
    block.read({"a"});
    QVERIFY(block.paths
            == (std::vector{RowPath::kFast, RowPath::kFast, RowPath::kSlow, RowPath::kFast}));
    QVERIFY(block.columns[0] == (TextColumn{"1", "1", kNullText, "1"}));
}

void JsonColumnsTest::emptyBlock_givesEmptyColumns()
{
    Block block(Strings{});
    block.read({"a"});
    QVERIFY(block.columns[0].empty());
}

void JsonColumnsTest::copy_outlivesTheOriginal()
{
    Block block({R"({"a":1,"b":2})"});
    JsonColumns copy({"a"});
    block.read(copy, 1);
    {
        JsonColumns original({"b"});
        block.read(original, 1);
        copy = original;
    }
    block.read(copy, 1);
    QVERIFY(block.columns[0][0] == "2");
}

// FORESHARD_JSON_SEEDS raises the number of seeds.
void JsonColumnsTest::randomRows_agreeWithJsonScan()
{
    const int seeds = std::max(800, qEnvironmentVariableIntValue("FORESHARD_JSON_SEEDS"));
    Coverage coverage;
    for (int seed = 0; seed < seeds; ++seed) {
        Generator generator(static_cast<std::uint64_t>(seed));
        const Strings wanted = generator.paths();
        JsonColumns reader(wanted);
        for (int block = 0; block < 3; ++block) {
            const std::string wrong = checkRandomBlock(generator, reader, wanted, coverage);
            QVERIFY2(wrong.empty(), ("seed " + std::to_string(seed) + ": " + wrong).c_str());
        }
    }
    QVERIFY(coverage.fields > 10'000);
    QVERIFY(coverage.slow > 10'000);
    QVERIFY(coverage.mutatedButFast > 500);
}

QTEST_APPLESS_MAIN(JsonColumnsTest)
#include "tst_json_columns.moc"
