// The vector path against the row parser, on each instruction set: random dialects, jobs, quotes,
// damage and block borders. FORESHARD_SEEDS=N tries more seeds.
#include "engine/common/base/split_mix.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/format/short_numbers.h"
#include "tests/engine/connectors/source/same_records.h"

#include <QTest>

using namespace foreshard;

namespace {

using Words = std::vector<std::string>;

std::uint64_t seeds(std::uint64_t usual)
{
    const int asked = qEnvironmentVariableIntValue("FORESHARD_SEEDS");
    return asked > 0 ? static_cast<std::uint64_t>(asked) : usual;
}

class RandomInput {
public:
    RandomInput(std::uint64_t seed, RecordFormatKind format) : random_(seed), format_(format)
    {
        oddPerMille_ = random_.chance(500) ? 10 : 150;
        quotedPerMille_ = static_cast<std::uint32_t>(random_.below(3) * 500);
        lineEnd_ = random_.chance(300) ? "\r\n" : "\n";
        schema.recordBytesMax = random_.chance(200) ? 90 : 4096;
        drawJob();
        if (format == RecordFormatKind::kCsv) drawDialect();
        const std::uint64_t rowsMax = seed % 25 == 0 ? 1500 : 200;  // some have several RowRuns
        for (std::uint64_t rows = 1 + random_.below(rowsMax); rows > 0; --rows)
            text += format == RecordFormatKind::kCsv ? csvRow() : jsonRow();
        for (std::uint64_t edits = random_.below(4); edits > 0; --edits)
            damage();
        if (random_.chance(200)) text.pop_back();
        text.insert(0, header_);
    }

    StreamSchema schema;
    Bytes text;

private:
    std::string pick(const Words& words) { return words[random_.below(words.size())]; }

    void drawJob()
    {
        schema.keyField = pick({"k", "k", "k", "k,s", "s"});
        if (random_.chance(300)) schema.typeField = "s";
        if (random_.chance(500)) schema.timeField = "t";
        if (random_.chance(500))
            schema.valueField = "v";
        else
            schema.aggregates = pick({"count", "sum(v),min(w)", "last(s),avg(w),distinct(k)"});
        if (random_.chance(300))
            schema.where = pick({"v >= 500", "s LIKE 'a%' OR w IS NULL", "w & 1", "v + w < 900"});
        if (random_.chance(200)) schema.lets = {pick({"v=w*2", "k=lower(s)", "w=v/4", "s=hex(k)"})};
        if (!schema.timeField.empty() && random_.chance(500))
            schema.operators = {{pick({"window:tumbling?size=1m", "dedup?within=1s&select=s"})}};
        if (random_.chance(100)) schema.dialect.emplace_back("null=NA");
        if (random_.chance(100)) schema.dialect.emplace_back("comment=#");
    }

    void drawDialect()
    {
        delimiter_ = pick({",", ",", ";", "\t", "|", " "});
        quote_ = pick({"\"", "\"", "\"", "'"});
        if (delimiter_ != ",")
            schema.dialect.push_back("delimiter=" + (delimiter_ == "\t" ? "tab" : delimiter_));
        if (quote_ != "\"") schema.dialect.push_back("quote=" + quote_);
        header_ = csvRowOf({"k", "t", "v", "s", "w"});
    }

    std::string number()
    {
        if (random_.chance(oddPerMille_))
            return pick({"",
                         " ",
                         "NA",
                         "-0",
                         "+4",
                         "1e3",
                         ".5",
                         "5.",
                         ".",
                         "-",
                         "1.2.3",
                         " 7 ",
                         "007",
                         "0.1234567891",
                         "9007199254740993",
                         "999999999999999",
                         "-12345.678",
                         "x",
                         "0.30000000000000004",
                         "1e999",
                         "12345678.9",
                         "1:",
                         "/"});
        return std::to_string(random_.below(1000)) + pick({"", ".5", ".25", ".10"});
    }

    std::string word()
    {
        if (random_.chance(oddPerMille_))
            return pick({"", " ", "NA", "a,b;c", "say \"hi\"", "it's", "caf\xC3\xA9", "\xE9", "#x",
                         "two\nlines", "\r", "\xEF\xBB\xBFk", Bytes(300, 'y'), Bytes(1, '\0')});
        return Bytes(1 + random_.below(20), static_cast<char>('a' + random_.below(3)));
    }

    std::string time()
    {
        if (random_.chance(oddPerMille_))
            return pick({"", "soon", "0700000000000", "9999999999999", "20240501", "170000000x"});
        return pick({"1700000000", "1700000000123", "2026-03-01 10:00:00", "2000000000000"});
    }

    Bytes csvRowOf(const Words& fields)
    {
        Bytes row;
        for (const std::string& field : fields) {
            const std::string quote = random_.chance(quotedPerMille_) ? quote_ : "";
            row += quote;
            for (const char c : field)
                row.append(quote == Bytes(1, c) ? 2 : 1, c);
            row += quote + (&field == &fields.back() ? lineEnd_ : delimiter_);
        }
        return row;
    }

    Bytes csvRow()
    {
        if (random_.chance(oddPerMille_ / 4)) return pick({header_, lineEnd_, "  \n", "# note\n"});
        Words fields = {word(), time(), number(), word(), number()};
        if (random_.chance(oddPerMille_ / 4)) fields.resize(1 + random_.below(7));
        return csvRowOf(fields);
    }

    Bytes jsonRow()
    {
        const Words fields = {word(), time(), number(), word(), number()};
        Bytes row = "{";
        for (std::size_t i = 0; i < fields.size(); ++i) {
            if (random_.chance(oddPerMille_ / 2)) continue;
            const bool bare = (i == 2 || i == 4) && !random_.chance(100);
            const std::string value = bare ? fields[i] : '"' + fields[i] + '"';
            row += std::string(row.size() > 1 ? ",\"" : "\"") + "ktvsw"[i] + "\":";
            row += random_.chance(oddPerMille_ / 2) ? pick({"null", "true", "[1]", "\"\\u00e4\""})
                                                    : value;
        }
        return row + "}" + lineEnd_;
    }

    void damage()
    {
        const std::string bytes = pick({quote_, quote_, delimiter_, "\n", "\r", " ", "\\", "\xFF"});
        text.insert(random_.below(text.size()), bytes);
    }

    SplitMix64 random_;
    RecordFormatKind format_;
    std::uint32_t oddPerMille_ = 0;
    std::uint32_t quotedPerMille_ = 0;
    std::string delimiter_ = ",";
    std::string quote_ = "\"";
    std::string lineEnd_;
    Bytes header_;
};

// In chunks of random sizes, sometimes with a limit of records and with deferred fields.
Status parseInChunks(RecordParser& parser, BytesView text, SplitMix64& random, ParsedBatch& out)
{
    if (random.chance(500)) parser.deferFields(random.below(300));
    const std::uint64_t chunkMax = random.chance(500) ? 200 : 20'000;
    while (!text.empty()) {
        const BytesView chunk = text.substr(0, 1 + random.below(chunkMax));
        text.remove_prefix(chunk.size());
        const std::size_t most =
            random.chance(200) ? out.records.size() + random.below(9) : RecordParser::kNoLimit;
        FS_TRY_STATUS(parser.feed(chunk, false, out, most));
    }
    FS_TRY_STATUS(parser.feed({}, true, out));
    out.readFields();
    return {};
}

void compareWithRowParser(RecordFormatKind format, const RowScanner& scanner)
{
    std::uint64_t records = 0;
    std::uint64_t slowRows = 0;
    for (std::uint64_t seed = 1; seed <= seeds(600); ++seed) {
        const RandomInput input(seed, format);
        const auto reference = makeParser(input.schema, format);
        if (!reference.ok()) QFAIL(reference.error().message.c_str());
        (*reference)->useScanner(nullptr);
        ParsedBatch wanted;
        const Status wantedStatus = (*reference)->feed(input.text, true, wanted);

        const auto parser = makeParser(input.schema, format).value();
        parser->useScanner(&scanner);
        SplitMix64 random(~seed);
        ParsedBatch got;
        QCOMPARE(parseInChunks(*parser, input.text, random, got).ok(), wantedStatus.ok());
        if (!wantedStatus.ok()) continue;
        const std::string difference = test::differenceOf(got, wanted);
        QVERIFY2(difference.empty(), ("seed " + std::to_string(seed) + ": " + difference).c_str());
        QVERIFY(parser->position() == (*reference)->position());
        QCOMPARE(wanted.slowRows + (format == RecordFormatKind::kCsv ? 1 : 0),
                 wanted.records.size());
        records += got.records.size();
        slowRows += got.slowRows;
    }
    QVERIFY2(slowRows < records / 2,
             (std::to_string(slowRows) + " of " + std::to_string(records)).c_str());
}

}  // namespace

class VectorPathTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void csv_isWhatTheRowParserMakesOfIt_data()
    {
        QTest::addColumn<int>("index");
        for (std::size_t i = 0; i < rowScanners().size(); ++i)
            QTest::newRow(rowScanners()[i].instructionSet) << static_cast<int>(i);
        QCOMPARE(BytesView(rowScanners().back().instructionSet), BytesView("portable"));
    }
    void csv_isWhatTheRowParserMakesOfIt()
    {
        QFETCH(int, index);
        compareWithRowParser(RecordFormatKind::kCsv,
                             rowScanners()[static_cast<std::size_t>(index)]);
    }

    void jsonLines_areWhatTheRowParserMakesOfThem()
    {
        compareWithRowParser(RecordFormatKind::kJsonl, rowScanners().front());
    }

    void quotedFieldsAndCrlf_stayOnTheVectorPath()
    {
        StreamSchema schema;
        schema.valueField = "v";
        Bytes text = "\"key\",\"v\",\"note\"\r\n";
        for (int i = 0; i < 1000; ++i)
            text += "\"a \"\"b\"\"\",\"" + std::to_string(i) + ".5\",\"caf\xC3\xA9, to go\"\r\n";
        ParsedBatch out;
        QVERIFY(makeParser(schema, RecordFormatKind::kCsv).value()->feed(text, true, out).ok());
        QCOMPARE(out.slowRows, std::uint64_t{0});
        QCOMPARE(out.records.back().key, BytesView("a \"b\""));
        QCOMPARE(out.records.back().value, 999.5);
        QCOMPARE(out.records.numbers.front().scale(), 1U);
    }

    void shortDecimal_isTheNumberThatTheRowParserReads()
    {
        SplitMix64 random(1);
        std::uint64_t read = 0;
        for (std::uint64_t i = 0; i < 100 * seeds(2000); ++i) {
            Bytes text;
            for (std::uint64_t length = random.below(18); length > 0; --length)
                text += random.chance(880) ? static_cast<char>('0' + random.below(10))
                                           : "....-/:e \xB0"[random.below(10)];
            const Bytes padded = text + "12345678,";
            Decimal decimal;
            if (!readShortDecimal(BytesView(padded).substr(0, text.size()), i % 2 == 0, decimal))
                continue;
            double value = 0;
            QVERIFY2(readValue(text, value) == RejectReason::kNone, text.c_str());
            QVERIFY2(decimal.toDouble() == value, text.c_str());
            // The double leads back to the same decimal.
            const Decimal again = decimalOf(value).value();
            QVERIFY2(
                again.scale <= decimal.scale
                    && again.digits * kPowersOfTen[decimal.scale - again.scale] == decimal.digits,
                text.c_str());
            ++read;
        }
        QVERIFY(read > 50'000);
    }
};

QTEST_GUILESS_MAIN(VectorPathTest)
#include "tst_vector_path.moc"
