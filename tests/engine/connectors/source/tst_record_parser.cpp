// The parsers, chunk by chunk: nothing lost, nothing doubled, every bad row kept with its reason.
#include "engine/common/base/split_mix.h"
#include "tests/engine/connectors/source/parser_cases.h"

#include <QtTest>

#include <string>
#include <vector>

using namespace foreshard;
using namespace foreshard::test;

namespace {

std::unique_ptr<RecordParser> parserOf(const Case& one)
{
    auto made = makeParser(one.schema, one.format);
    return made.ok() ? std::move(made).value() : nullptr;
}

// Everything that does not depend on how it was read.
bool sameCounts(const ParsedBatch& a, const ParsedBatch& b)
{
    return a.rejected == b.rejected && a.byReason == b.byReason && a.invalidUtf8 == b.invalidUtf8
           && a.rejectedLines == b.rejectedLines && a.blankLines == b.blankLines
           && a.timesUnreadable == b.timesUnreadable && a.absentField == b.absentField
           && a.lines == b.lines;
}

// Everything in one piece.
ParsedBatch parsedWhole(const Case& one)
{
    ParsedBatch out;
    const Status status = parserOf(one)->feed(one.input, true, out);
    return status.ok() ? std::move(out) : ParsedBatch{};
}

Bytes joined(const RecordColumns& records)
{
    Bytes all;
    for (const RecordView& record : records)
        all += record.raw;
    return all;
}

std::string failureOf(RecordFormatKind format, const StreamSchema& schema, BytesView input)
{
    auto parser = makeParser(schema, format);
    if (!parser.ok()) return parser.error().message;
    ParsedBatch out;
    const Status status = (*parser)->feed(input, true, out);
    return status.ok() ? "" : status.error().message;
}

// Random bytes with plenty of what the formats care about.
Bytes randomInput(SplitMix64& random)
{
    const std::vector<BytesView> pieces{"a",
                                        "key",
                                        ",",
                                        ",",
                                        "1",
                                        "\"",
                                        "\"",
                                        "\"\"",
                                        "\n",
                                        "\n",
                                        "\r\n",
                                        "{\"key\":\"b\",\"value\":2}\n",
                                        "c,3\n",
                                        "\"d\",4\n",
                                        "\xC3\xA4",
                                        "\xFF",
                                        "zzzzzzzzzzzzz"};
    Bytes input = "key,value\n";
    for (std::uint64_t i = random.below(120); i > 0; --i)
        input += pieces[random.below(pieces.size())];
    return input;
}

}  // namespace

class RecordParserTest final : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void records_areWhatTheTableSays_data();
    void records_areWhatTheTableSays();
    void records_areTheSame_whateverTheChunks_data() { records_areWhatTheTableSays_data(); }
    void records_areTheSame_whateverTheChunks();
    void records_goOn_fromEveryBoundary_data() { records_areWhatTheTableSays_data(); }
    void records_goOn_fromEveryBoundary();
    void randomBytes_areKeptVerbatim_andResumeAnywhere();
    void records_areTheSame_onEveryInstructionSet_data() { records_areWhatTheTableSays_data(); }
    void records_areTheSame_onEveryInstructionSet();
    void invalidUtf8_outsideTheKey_isCountedAndKept();
    void lineOverTheLimit_countsAsOneReject();
    void endlessLine_takesBoundedMemory();
    void movedBatch_keepsItsViews();
    void longType_isCut();
    void unknownNames_areExplained();
};

void RecordParserTest::records_areWhatTheTableSays_data()
{
    QTest::addColumn<int>("index");
    const auto cases = allCases();
    for (std::size_t i = 0; i < cases.size(); ++i)
        QTest::newRow(cases[i].name) << int(i);
}

void RecordParserTest::records_areWhatTheTableSays()
{
    QFETCH(int, index);
    const Case one = allCases()[std::size_t(index)];
    const ParsedBatch out = parsedWhole(one);
    const auto words = wordsFor(out);
    for (std::size_t i = 0; i < std::min(words.size(), one.expected.size()); ++i)
        QVERIFY2(words[i] == one.expected[i], (words[i] + " / " + one.expected[i]).c_str());
    QCOMPARE(words.size(), one.expected.size());
    QVERIFY(joined(out.records) == one.input);
    for (std::size_t i = 0; i < out.records.size(); ++i)
        QCOMPARE(out.records[i].offset, Offset(i));
}

void RecordParserTest::records_areTheSame_whateverTheChunks()
{
    QFETCH(int, index);
    const Case one = allCases()[std::size_t(index)];
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        SplitMix64 random(seed);
        const auto parser = parserOf(one);
        if (seed > 20) parser->deferFields(seed % 3 * 10);
        ParsedBatch out;
        for (BytesView rest = one.input; !rest.empty();) {
            const std::size_t length = std::min<std::size_t>(1 + random.below(seed), rest.size());
            // Sometimes only a few records may come out, and the rest must wait.
            const std::size_t most =
                random.chance(500) ? out.records.size() + random.below(2) : RecordParser::kNoLimit;
            QVERIFY(parser->feed(rest.substr(0, length), false, out, most).ok());
            rest.remove_prefix(length);
        }
        QVERIFY(parser->feed({}, true, out).ok());
        out.readFields();
        QVERIFY(wordsFor(out) == one.expected);
        QVERIFY(joined(out.records) == one.input);
        QCOMPARE(parser->position().byte, std::uint64_t(one.input.size()));
        QCOMPARE(parser->pendingBytes(), std::size_t(0));
    }
}

void RecordParserTest::records_goOn_fromEveryBoundary()
{
    QFETCH(int, index);
    const Case one = allCases()[std::size_t(index)];
    const ParsedBatch whole = parsedWhole(one);
    SourcePosition position;
    for (std::size_t i = 0; i < whole.records.size(); ++i) {
        position.line = whole.lines[i] - 1;
        position.nextOffset = i;
        const auto parser = parserOf(one);
        const BytesView header = parser->needsHeader() && i > 0 ? whole.records[0].raw : "";
        const bool midLine = position.byte > 0 && one.input[position.byte - 1] != '\n';
        QVERIFY(parser->resumeAt(position, header, midLine ? Before::kLongLine : Before::kLineEnd)
                    .ok());
        ParsedBatch out;
        QVERIFY(parser->feed(BytesView(one.input).substr(position.byte), true, out).ok());
        const auto words = wordsFor(out);
        QVERIFY(std::equal(words.begin(), words.end(), one.expected.begin() + std::ptrdiff_t(i),
                           one.expected.end()));
        QCOMPARE(out.records.front().offset, Offset(i));
        position.byte += whole.records[i].raw.size();
    }
}

void RecordParserTest::randomBytes_areKeptVerbatim_andResumeAnywhere()
{
    const std::vector<std::pair<RecordFormatKind, StreamSchema>> formats{
        {RecordFormatKind::kCsv, schemaOf("key", "value")},
        {RecordFormatKind::kJsonl, schemaOf("key", "value")},
        {RecordFormatKind::kLines, schemaOf("", "")}};
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
        SplitMix64 random(seed);
        const Bytes input = randomInput(random);
        for (const auto& [format, schema] : formats) {
            const Case one{"random", format, schema, input, {}};
            const ParsedBatch whole = parsedWhole(one);
            const auto words = wordsFor(whole);
            QVERIFY(joined(whole.records) == input);
            const auto parser = parserOf(one);
            ParsedBatch out;
            for (std::size_t at = 0; at < input.size();) {
                const std::size_t length = 1 + random.below(30);
                QVERIFY(parser->feed(BytesView(input).substr(at, length), false, out).ok());
                at += length;
            }
            QVERIFY(parser->feed({}, true, out).ok());
            QVERIFY(wordsFor(out) == words);
            QCOMPARE(out.rejected, whole.rejected);
            // And from one boundary.
            const std::size_t from = random.below(whole.records.size());
            SourcePosition position{0, whole.lines[from] - 1, from};
            for (std::size_t i = 0; i < from; ++i)
                position.byte += whole.records[i].raw.size();
            const auto later = parserOf(one);
            const bool midLine = from > 0 && input[position.byte - 1] != '\n';
            const BytesView header = later->needsHeader() && from > 0 ? whole.records[0].raw : "";
            QVERIFY(
                later->resumeAt(position, header, midLine ? Before::kLongLine : Before::kLineEnd)
                    .ok());
            ParsedBatch rest;
            QVERIFY(later->feed(BytesView(input).substr(position.byte), true, rest).ok());
            const auto restWords = wordsFor(rest);
            QVERIFY(std::equal(restWords.begin(), restWords.end(),
                               words.begin() + std::ptrdiff_t(from), words.end()));
        }
    }
}

void RecordParserTest::records_areTheSame_onEveryInstructionSet()
{
    QFETCH(int, index);
    const Case one = allCases()[std::size_t(index)];
    const ParsedBatch whole = parsedWhole(one);
    for (const RowScanner& scanner : rowScanners()) {
        const auto parser = parserOf(one);
        parser->useScanner(&scanner);
        parser->deferFields(0);
        ParsedBatch out;
        QVERIFY(parser->feed(one.input, true, out).ok());
        out.readFields();
        QVERIFY(wordsFor(out) == one.expected);
        QVERIFY(joined(out.records) == one.input);
        QVERIFY(sameCounts(out, whole));
    }
}

void RecordParserTest::invalidUtf8_outsideTheKey_isCountedAndKept()
{
    const Case one{"",
                   RecordFormatKind::kCsv,
                   schemaOf("key", "value"),
                   "key,value,note\na,1,caf\xE9\nb,2,ok\n",
                   {}};
    const ParsedBatch out = parsedWhole(one);
    QCOMPARE(out.records.size(), std::size_t(3));
    QCOMPARE(out.invalidUtf8, std::uint64_t(1));
    QCOMPARE(out.rejected, std::uint64_t(0));
    QVERIFY(out.records[1].kind == RecordKind::kData && out.records[1].key == "a");
}

void RecordParserTest::lineOverTheLimit_countsAsOneReject()
{
    const Case one{"", RecordFormatKind::kLines, schemaOf("", ""), Bytes(1000, 'x') + "\na\n", {}};
    const ParsedBatch out = parsedWhole(one);
    QCOMPARE(out.rejected, std::uint64_t(1));
    QCOMPARE(out.records.size(), std::size_t(17));  // 15 pieces of 64, one of 41, and "a"
    for (const RecordView& record : out.records)
        QVERIFY(record.raw.size() <= kLimit);
}

void RecordParserTest::endlessLine_takesBoundedMemory()
{
    const auto parser = makeParser(schemaOf("key", "value"), RecordFormatKind::kCsv).value();
    ParsedBatch batch;
    QVERIFY(parser->feed("key,value\n\"", false, batch).ok());
    const Bytes chunk(1U << 20U, 'x');
    while (parser->feed(chunk, false, batch).ok())
        QVERIFY(parser->pendingBytes() <= LongRow::kBytesMax);
    QCOMPARE(parser->pendingBytes(), LongRow::kBytesMax + 1);
    QCOMPARE(batch.records.size(), std::size_t{1});
}

void RecordParserTest::movedBatch_keepsItsViews()
{
    const Case one{"",
                   RecordFormatKind::kCsv,
                   schemaOf("key", "value"),
                   "key,value\n\"say \"\"a\"\"\",1\n",
                   {}};
    ParsedBatch first = parsedWhole(one);
    ParsedBatch second = std::move(first);
    first = ParsedBatch{};
    first.arena.store("something else");
    const ParsedBatch third = std::move(second);
    QVERIFY(third.records[1].key == "say \"a\"");
    QVERIFY(joined(third.records) == one.input);
}

void RecordParserTest::longType_isCut()
{
    StreamSchema schema = schemaOf("key", "", "", "type");
    schema.recordBytesMax = 4096;
    const Case one{"", RecordFormatKind::kCsv, schema, "key,type\na," + Bytes(300, 't') + "\n", {}};
    QCOMPARE(parsedWhole(one).records[1].type.size(), std::size_t(255));
}

void RecordParserTest::unknownNames_areExplained()
{
    const auto says = [](const std::string& message, const char* words) {
        return message.find(words) != std::string::npos;
    };
    const std::string column =
        failureOf(RecordFormatKind::kCsv, schemaOf("key", "valeu"), "key,value\na,1\n");
    QVERIFY2(says(column, "'valeu'") && says(column, "key, value")
                 && says(column, "did you mean 'value'?"),
             column.c_str());
    QVERIFY(says(failureOf(RecordFormatKind::kCsv, schemaOf("", ""), "a,b\n"), "'key'"));
    const std::string group =
        failureOf(RecordFormatKind::kLines, schemaOf("kay", "", "", "", "(?P<key>a)"), "");
    QVERIFY2(says(group, "'kay'") && says(group, "did you mean 'key'?"), group.c_str());
    QVERIFY(says(failureOf(RecordFormatKind::kLines, schemaOf("", "", "", "", "("), ""),
                 "pattern '('"));
    QVERIFY(says(failureOf(RecordFormatKind::kLines, schemaOf("key", ""), ""), "--pattern"));
    QVERIFY(says(failureOf(RecordFormatKind::kCsv, schemaOf("key", "v"), Bytes(100, 'x')),
                 "record limit"));
    QVERIFY(
        says(failureOf(RecordFormatKind::kCsv, schemaOf("key", "v"), "\"key,v\n"), "not closed"));
}

QTEST_GUILESS_MAIN(RecordParserTest)
#include "tst_record_parser.moc"
