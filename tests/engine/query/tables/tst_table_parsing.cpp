// The fast paths of typed tables against the general ones, and the limits of the message readers.
#include "engine/common/base/split_mix.h"
#include "engine/common/wire/varint.h"
#include "engine/connectors/encoding/logical_values.h"
#include "engine/connectors/encoding/message_reader.h"
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/format/short_numbers.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/steps/cell_reader.h"
#include "engine/query/pipeline/table/plan_schema.h"

#include <QtTest>

namespace foreshard::sql {
namespace {

using namespace std::string_literals;

Bytes mutated(Bytes text, BytesView alphabet, SplitMix64& random)
{
    for (auto changes = random.below(3); changes > 0; --changes) {
        const std::size_t at = random.below(text.size() + 1);
        const std::size_t removed = random.below(2);
        text.replace(at, removed, alphabet.substr(random.below(alphabet.size() + 1), 1));
    }
    return text;
}

// The JSON, or the error.
std::string decode(decltype(makeAvroReader) make, const std::string& schema, BytesView message)
{
    const auto reader = make(std::vector<SchemaText>{{"schema", schema}}, {});
    if (!reader.ok()) return reader.error().message;
    Bytes json;
    const Status status = (*reader)->read(message, 4096, json);
    return status.ok() ? json : status.error().message;
}

std::string times(std::size_t count, const std::string& text)
{
    std::string all;
    while (count-- > 0)
        all += text;
    return all;
}

void compareParsers(RecordFormatKind format, const Bytes& text)
{
    Plan plan;
    plan.stages.resize(1);
    const DataType json{TypeKind::kJson};
    const DataType plain{TypeKind::kText};
    plan.sources = {{"t", {}, {{"iD", plain}, {"o", json}, {"o.a", plain}, {"s", json}}}};
    const StreamSchema schema = schemaOfPlan(plan, {{"t", "csv:t"}});
    ParsedBatch fast;
    ParsedBatch slow;
    for (ParsedBatch* out : {&fast, &slow}) {
        const auto parser = makeParser(schema, format).value();
        if (out == &slow) parser->useScanner(nullptr);
        QVERIFY(parser->feed(text, true, *out).ok());
    }
    QCOMPARE(fast.records.size(), slow.records.size());
    QVERIFY(fast.slowRows < slow.slowRows * 3 / 4);
    for (std::size_t row = 0; row < fast.records.size(); ++row) {
        const RecordView one = fast.records[row];
        const RecordView other = slow.records[row];
        QVERIFY2(one.reason == other.reason && one.moreValues == other.moreValues,
                 Bytes(one.raw).c_str());
    }
}

}  // namespace

class TableParsingTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void vectorPath_readsTablesLikeTheRowParser()
    {
        SplitMix64 random(1);
        const std::array objects = {
            "{\"ID\":true,\"O\":{\"A\":[1, {}] ,\"b\":\"\"},\"s\":\"a\\\"b\"}",
            "{\"id\":\"\",\"o\":[],\"s\":false,\"x\":{\"id\":1}}",
            "{\"iD\":\"\\u00e4\",\"Ix\":2,\"S\":{\"o\":null}}"};
        Bytes json = "{}\n";
        Bytes csv = "ID,o,O.a,s\n";
        for (std::size_t i = 0; i < 20000; ++i) {
            json += mutated(objects[i % objects.size()], "{}[]\",: dDoO\\", random) + '\n';
            csv += mutated(i % 2 == 0 ? "1,\"\",,\"a\"\"b\"" : ",x,,", "\", x", random) + '\n';
        }
        compareParsers(RecordFormatKind::kJsonl, json);
        compareParsers(RecordFormatKind::kCsv, csv);
    }

    void shortTimes_agreeWithTheGeneralParser()
    {
        SplitMix64 random(2);
        ShortTimes reader;
        int accepted = 0;
        for (int i = 0; i < 100000; ++i) {
            const Bytes text =
                mutated(i % 2 == 0 ? "2024-02-29 23:50:09.123" : "1969-12-31T00:00:59Z",
                        "0123456789:-.TZ +/;", random);
            std::int64_t ms = 0;
            if (!reader.read(text, ms)) continue;
            ++accepted;
            QVERIFY2(parseEventTime(text) == ms, text.c_str());
        }
        QVERIFY(accepted > 30000);
    }

    void shortNumbers_agreeWithParseCell()
    {
        SplitMix64 random(3);
        const CellReader reader = CellReader::of({}).value();
        for (int i = 0; i < 30000; ++i) {
            const auto shift = random.below(64);
            const Bytes text = mutated(std::to_string(random.next() >> shift), "-.0:/e", random);
            if (text.empty()) continue;
            const Bytes row = text + (i % 2 == 0 ? "" : "1234567890");
            RecordColumns records;
            records.raw = {row};
            for (const DataType type : {DataType{TypeKind::kBigint}, DataType{TypeKind::kDouble},
                                        DataType{TypeKind::kDecimal, 5}}) {
                Column out{type};
                const auto invalid = reader.read({BytesView(row).substr(0, text.size())}, records,
                                                 allRows(1), false, out);
                const auto cell = invalid.empty() ? std::optional(out.cells[0]) : std::nullopt;
                QVERIFY2(cell == parseCell(text, type), text.c_str());
            }
        }
    }

    void binaryDecimals_areExactWithinTheirLimits()
    {
        QVERIFY(unscaledText("\xff", 3) == "-0.001");
        QVERIFY(unscaledText("\0"s, -2) == "0");
        QVERIFY(unscaledText("\x80" + Bytes(8, '\0'), -1) == "-23611832414348226068480");
        QVERIFY(unscaledText(Bytes(64, 'x'), 128).has_value());
        QVERIFY(!unscaledText(Bytes(65, 'x'), 0) && !unscaledText("x", 129));
    }

    void avro_beyondItsLimits_isRefused()
    {
        const std::string list =
            "{\"type\":\"record\",\"name\":\"L\",\"fields\":[{\"name\":\"n\",\"type\":[\"null\","
            "\"L\"]}]}";
        const std::string nulls = "{\"type\":\"array\",\"items\":\"null\"}";
        const Bytes huge = "\xfe\xff\xff\xff\xff\xff\xff\xff\x7f";
        QCOMPARE(decode(makeAvroReader, list, Bytes(63, 2) + '\0'),
                 times(64, "{\"n\":") + "null" + Bytes(64, '}'));
        QVERIFY(decode(makeAvroReader, list, Bytes(64, 2) + '\0').ends_with("64 levels deep"));
        QCOMPARE(decode(makeAvroReader, nulls, "\x03\0\x02\0"s), "[null,null,null]"s);
        QVERIFY(decode(makeAvroReader, nulls, huge).ends_with("--record-max"));
        QVERIFY(decode(makeAvroReader, "\"string\"", huge).ends_with("truncated"));
        QVERIFY(decode(makeAvroReader, Bytes(300, '[') + Bytes(300, ']'), "").ends_with("deeply"));
    }

    void protobuf_beyondItsLimits_isRefused()
    {
        const std::string schema = "syntax='proto3'; message M { M n=1; repeated M r=2; }";
        Bytes nested;
        for (int depth = 1; depth < 70; ++depth) {
            const std::string json = decode(makeProtobufReader, schema, '\0' + nested);
            QVERIFY(json.ends_with(depth < 64 ? "[]}" : "64 levels deep"));
            Bytes head = "\x0a";
            appendVarint(head, nested.size());
            nested.insert(0, head);
        }
        const Bytes many = '\0' + times(2000, "\x12\0"s);
        QVERIFY(decode(makeProtobufReader, schema, many).ends_with("--record-max"));
        QVERIFY(decode(makeProtobufReader, schema, "\x02\x02").ends_with("these indexes"));
        QVERIFY(decode(makeProtobufReader, times(31, "message M {"), "").ends_with("levels deep"));
        QVERIFY(decode(makeProtobufReader, times(2001, "message M {}"), "").ends_with("messages"));
    }
};

}  // namespace foreshard::sql

QTEST_GUILESS_MAIN(foreshard::sql::TableParsingTest)
#include "tst_table_parsing.moc"
