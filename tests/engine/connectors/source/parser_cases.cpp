#include "tests/engine/connectors/source/parser_cases.h"

#include <QByteArray>

#include <cstdint>

namespace foreshard::test {
namespace {

// "data k=1" , "header", "rejected: value is not a number"
std::string wordsFor(const RecordView& record, std::uint64_t line)
{
    const std::string at = " @" + std::to_string(line);
    if (record.kind == RecordKind::kHeader) return "header" + at;
    if (record.kind == RecordKind::kRejected)
        return std::string(rejectReasonText(record.reason)) + at;
    std::string value = QByteArray::number(record.value).toStdString();
    std::string words = std::string(record.key) + "=" + value;
    if (!record.type.empty()) words += " " + std::string(record.type);
    if (record.eventTimeMs != 0) words += " t" + std::to_string(record.eventTimeMs);
    return words + at;
}

const Bytes kLong(150, 'x');

std::vector<Case> csvCases()
{
    const auto kv = schemaOf("key", "value");
    const auto csv = RecordFormatKind::kCsv;
    return {
        {"csv plain", csv, kv, "key,value\na,1\nb,2.5\n", {"header @1", "a=1 @2", "b=2.5 @3"}},
        {"csv empty", csv, kv, "", {}},
        {"csv header only", csv, kv, "key,value", {"header @1"}},
        {"csv no newline at the end", csv, kv, "key,value\na,1", {"header @1", "a=1 @2"}},
        {"csv crlf", csv, kv, "key,value\r\na,1\r\nb,2\r\n", {"header @1", "a=1 @2", "b=2 @3"}},
        {"csv byte order mark", csv, kv, "\xEF\xBB\xBFkey,value\na,1\n", {"header @1", "a=1 @2"}},
        {"csv quotes",
         csv,
         kv,
         "key,value\n\"a,b\",1\n\"say \"\"hi\"\"\",2\n\"\",3\n,4\n",
         {"header @1", "a,b=1 @2", "say \"hi\"=2 @3", "=3 @4", "=4 @5"}},
        {"csv stray quotes",
         csv,
         kv,
         "key,value\na\"b,1\n\"a\"b,2\n",
         {"header @1", "a\"b=1 @2", "text follows a closing quote @3"}},
        {"csv blanks around quotes",
         csv,
         kv,
         "\xEF\xBB\xBF\"key\" , \"value\" \r\n \"a,\" , 1\r\n\"b\"\t,\"2\" \r\n",
         {"header @1", "a,=1 @2", "b=2 @3"}},
        {"csv stray quotes in two rows",
         csv,
         kv,
         "value,key\n1,\"12 in\n2,x\n4,\"9 in\n8,y\n",
         {"header @1", "quoted field does not close within the record limit @2", "x=2 @3",
          "quoted field does not close within the record limit @4", "y=8 @5"}},
        {"csv quote over whole rows",
         csv,
         schemaOf("key", "n"),
         "key,x,n\na,\"12,1\nb,x,2\nc,9\",3\n",
         {"header @1", "quoted field contains whole rows @2", "b=2 @3", "c=3 @4"}},
        {"csv stray quote behind a field with a line end",
         csv,
         kv,
         "key,value\n\"a\nb\",\"1\nc,2\nd,3\n",
         {"header @1", "quoted field does not close within the record limit @2", "c=2 @4",
          "d=3 @5"}},
        {"csv backslash before a quote",
         csv,
         kv,
         "key,value\n\"say \\\"hi, you\\\" now\",5\nb,6\n",
         {"header @1", "text follows a closing quote @2", "b=6 @3"}},
        {"csv quoted newline",
         csv,
         kv,
         "key,value\n\"a\nb\",1\nc,2\n",
         {"header @1", "a\nb=1 @2", "c=2 @4"}},
    };
}

std::vector<Case> brokenCsvCases()
{
    const auto kv = schemaOf("key", "value");
    const auto csv = RecordFormatKind::kCsv;
    return {
        {"csv unclosed quote at the end",
         csv,
         kv,
         "key,value\na,1\n\"b,2\nc,3\n",
         {"header @1", "a=1 @2", "quoted field does not close within the record limit @3",
          "c=3 @4"}},
        {"csv unclosed quote, lines over the limit",
         csv,
         kv,
         "key,value\n\"b,2\nc,3\n" + Bytes(40, 'd') + ",4\n" + Bytes(40, 'e') + ",5\n",
         {"header @1", "quoted field does not close within the record limit @2", "c=3 @3",
          Bytes(40, 'd') + "=4 @4", Bytes(40, 'e') + "=5 @5"}},
        {"csv unclosed quote over the limit",
         csv,
         kv,
         "key,value\n\"" + kLong + "\nb,2\n",
         {"header @1", "quoted field does not close within the record limit @2",
          "record is longer than the limit @2", "record is longer than the limit @2", "b=2 @3"}},
        {"csv blank lines",
         csv,
         kv,
         "key,value\n\na,1\n\r\n  \t\n",
         {"header @1", "line is blank @2", "a=1 @3", "line is blank @4", "line is blank @5"}},
        {"csv too few fields",
         csv,
         kv,
         "key,value\na\nb,2\n",
         {"header @1", "too few fields @2", "b=2 @3"}},
        {"csv too many fields",
         csv,
         kv,
         "key,value\na,1,234\nb,2,\nc,3,,\n\"d\",4,\"\"\n",
         {"header @1", "more fields than columns @2", "b=2 @3", "more fields than columns @4",
          "more fields than columns @5"}},
        {"csv nul bytes",
         csv,
         kv,
         Bytes("key,value\n\0\0a,1\nb,2\n", 20),
         {"header @1", "line contains NUL bytes @2", "b=2 @3"}},
        {"csv value",
         csv,
         kv,
         "key,value\na,one\nb,\nc, 3 \nd,nan\n",
         {"header @1", "value is not a number @2", "value is not a number @3", "c=3 @4",
          "value is not a number @5"}},
        {"csv time and type",
         csv,
         schemaOf("k", "v", "t", "y"),
         "t,y,k,v\n1700000000,view,a,1\nsoon,view,b,2\n",
         {"header @1", "a=1 view t1700000000000 @2", "b=2 view @3"}},
        {"csv invalid utf-8 in the key",
         csv,
         kv,
         "key,value\na\xFF,1\n",
         {"header @1", "key is not valid UTF-8 @2"}},
        {"csv too long",
         csv,
         kv,
         "key,value\n" + kLong + ",1\nb,2\n",
         {"header @1", "record is longer than the limit @2", "record is longer than the limit @2",
          "record is longer than the limit @2", "b=2 @3"}},
    };
}

std::vector<Case> csvNumberCases()
{
    const auto kv = schemaOf("key", "value");
    const auto csv = RecordFormatKind::kCsv;
    return {
        {"csv numbers that do not fit",
         csv,
         kv,
         "key,value\na,1e-400\nb,1e400\nc,9007199254740993\nd,9007199254740992\n",
         {"header @1", "a=0 @2", "value exceeds the largest number @3",
          "integer above 2^53 cannot be represented exactly @4", "d=9.0072e+15 @5"}},
        {"csv long zero", csv, kv, "key,value\na,-0000000000000000\n", {"header @1", "a=0 @2"}},
        {"csv integers written another way",
         csv,
         kv,
         "key,value\na,9007199254740993e0\nb,900719925474099.3e1\nc,9007199254740993.0\n"
         "d,6.02214076e23\ne,1234567890123456.5e0\nf,9007199254740992e0\ng,-0\n"
         "h,1.2345678901234567e+20\ni,1.7976931348623157e308\n",
         {"header @1", "integer above 2^53 cannot be represented exactly @2",
          "integer above 2^53 cannot be represented exactly @3",
          "integer above 2^53 cannot be represented exactly @4", "d=6.02214e+23 @5",
          "e=1.23457e+15 @6", "f=9.0072e+15 @7", "g=0 @8", "h=1.23457e+20 @9",
          "i=1.79769e+308 @10"}},
    };
}

std::vector<Case> jsonlCases()
{
    const auto jsonl = RecordFormatKind::kJsonl;
    const auto kv = schemaOf("key", "value");
    const auto nested = schemaOf("a.b", "v", "t", "y");
    return {
        {"jsonl plain",
         jsonl,
         kv,
         "{\"key\":\"a\",\"value\":1}\r\n{\"value\":2,\"key\":\"b\"}",
         {"a=1 @1", "b=2 @2"}},
        {"jsonl nested",
         jsonl,
         nested,
         "{\"a\":{\"x\":[{\"b\":9}],\"b\":\"k\"},\"v\":\"2.5\",\"t\":17e8,\"y\":\"view\"}\n",
         {"k=2.5 view t1700000000000 @1"}},
        {"jsonl number keys",
         jsonl,
         kv,
         "{\"key\":12,\"value\":1}\n{\"key\":1.50,\"value\":1}\n{\"key\":-0,\"value\":1}\n",
         {"12=1 @1", "1.50=1 @2", "-0=1 @3"}},
        {"jsonl escapes",
         jsonl,
         kv,
         "{\"key\":\"a\\u00e4\\n\",\"value\":1}\n",
         {"a\xC3\xA4\n=1 @1"}},
        {"jsonl rejects",
         jsonl,
         kv,
         "{\"key\":\"a\"\n\n[1]\n7\n{\"value\":1}\n{\"key\":null,\"value\":1}\n{\"key\":\"a\"}\n"
         "{\"key\":\"a\",\"value\":true}\n{\"key\":\"\xFF\",\"value\":1}\n",
         {"not a JSON object @1", "line is blank @2", "not a JSON object @3",
          "not a JSON object @4", "key field is missing @5", "key field is missing @6",
          "value field is missing @7", "value is not a number @8", "key is not valid UTF-8 @9"}},
        {"jsonl fields nobody asked for",
         jsonl,
         kv,
         "{\"key\":\"a\",\"value\":1,\"x\":1e400}\n"
         "{\"key\":\"b\",\"value\":1,\"x\":\"\\ud83d\"}\n"
         "{\"key\":\"c\",\"value\":1,\"x\":\"\xE9\\q\t\"}\n"
         "{\"key\":\"d\",\"value\":1,\"x\":[NaN,{}]}\n"
         "{\"key\":\"e\",\"value\":1,\"x\":01}\n",
         {"a=1 @1", "b=1 @2", "c=1 @3", "d=1 @4", "not a JSON object @5"}},
        {"jsonl fields asked for",
         jsonl,
         kv,
         "{\"key\":true,\"value\":1}\n{\"key\":\"a\",\"value\":1e400}\n"
         "{\"key\":\"a\",\"value\":1,\"key\":\"b\"}\n"
         "{\"key\":\"\\ud83d\",\"value\":1}\n{\"key\":\"\\ud83d\\ude00\",\"value\":1}\n",
         {"key is neither text nor a number @1", "value exceeds the largest number @2",
          "a required field appears twice @3", "key is not valid UTF-8 @4",
          "\xF0\x9F\x98\x80=1 @5"}},
        {"jsonl members without a name",
         jsonl,
         kv,
         "{\"\":{\"key\":\"a\"},\"value\":1}\n{\"\":{\"key\":\"a\"},\"key\":\"b\",\"value\":1}\n",
         {"key field is missing @1", "b=1 @2"}},
        {"jsonl empty", jsonl, kv, "", {}},
        {"jsonl too long",
         jsonl,
         kv,
         "{\"key\":\"" + kLong + "\"}\n{\"key\":\"a\",\"value\":1}\n",
         {"record is longer than the limit @1", "record is longer than the limit @1",
          "record is longer than the limit @1", "a=1 @2"}},
    };
}

std::vector<Case> linesCases()
{
    const auto lines = RecordFormatKind::kLines;
    const auto grouped = schemaOf("k", "v", "", "", "^(?P<k>\\w+)? (?P<v>\\S+)");
    return {
        {"lines whole", lines, schemaOf("", ""), "one\r\n\ntwo", {"one=1 @1", "=1 @2", "two=1 @3"}},
        {"lines at the limit",
         lines,
         schemaOf("", ""),
         Bytes(kLimit - 1, 'y') + "\n" + Bytes(kLimit, 'z') + "\nc\n",
         {Bytes(kLimit - 1, 'y') + "=1 @1", "record is longer than the limit @2",
          "record is longer than the limit @2", "c=1 @3"}},
        {"lines last of limit's length",
         lines,
         schemaOf("", ""),
         Bytes(kLimit, 'z'),
         {Bytes(kLimit, 'z') + "=1 @1"}},
        {"lines pattern",
         lines,
         grouped,
         "a 1\nb -\nc x\n 5\nnothing\n\xFF 1\n",
         {"a=1 @1", "b=0 @2", "value is not a number @3", "key field is missing @4",
          "line does not match the pattern @5", "line does not match the pattern @6"}},
        {"lines other ways to name a group",
         lines,
         schemaOf("k", "v", "", "", "[](?<]?(?<k>\\w+)\\Q(?<\\E (?P<v>\\d+)"),
         "a(?< 1\n  at x\n\n",
         {"a=1 @1", "indented line does not match the pattern @2", "line is blank @3"}},
        {"lines key not utf-8",
         lines,
         schemaOf("", ""),
         "a\xFF\nb\n",
         {"key is not valid UTF-8 @1", "b=1 @2"}},
    };
}

}  // namespace

StreamSchema schemaOf(const char* key, const char* value, const char* time, const char* type,
                      const char* pattern)
{
    StreamSchema schema;
    schema.pattern = pattern;
    schema.keyField = key;
    schema.valueField = value;
    schema.timeField = time;
    schema.typeField = type;
    schema.recordBytesMax = kLimit;
    return schema;
}

std::vector<std::string> wordsFor(const ParsedBatch& batch)
{
    std::vector<std::string> words;
    for (std::size_t i = 0; i < batch.records.size(); ++i)
        words.push_back(wordsFor(batch.records[i], batch.lines[i]));
    return words;
}

std::vector<Case> allCases()
{
    std::vector<Case> cases = csvCases();
    for (const auto& more : {brokenCsvCases(), csvNumberCases(), jsonlCases(), linesCases()})
        cases.insert(cases.end(), more.begin(), more.end());
    return cases;
}

}  // namespace foreshard::test
