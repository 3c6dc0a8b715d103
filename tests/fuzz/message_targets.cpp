// An input is a schema, a zero byte and a message.
#include "engine/connectors/encoding/message_reader.h"
#include "engine/connectors/format/json/json_scan.h"
#include "tests/fuzz/fuzz_target.h"

namespace foreshard::fuzz {
namespace {

using namespace std::string_literals;

constexpr char kAvroSchema[] =
    R"({"type":"record","name":"a.R","fields":[{"name":"n","type":"long","aliases":["o"]},)"
    R"({"name":"d","type":{"type":"bytes","logicalType":"decimal","scale":2}},)"
    R"({"name":"t","type":{"type":"long","logicalType":"timestamp-micros"}},)"
    R"({"name":"m","type":{"type":"map","values":{"type":"array","items":["null","R","float",)"
    R"("double","boolean","string",{"type":"int","logicalType":"date"},)"
    R"({"type":"enum","name":"E","symbols":["A"]},{"type":"fixed","name":"F","size":2}]}}}]})";
constexpr char kProtobufSchema[] =
    "syntax='proto3'; import 'google/protobuf/timestamp.proto'; import 'google/type/date.proto';"
    "import 'confluent/type/decimal.proto'; import 'google/protobuf/struct.proto';"
    "message M { sint64 n=1; repeated M r=2; map<int32,M> m=3; oneof o { string s=4; E e=5; }"
    "google.protobuf.Timestamp t=6; confluent.type.Decimal d=7; google.type.Date a=8;"
    "google.protobuf.Value v=9; repeated float f=10; enum E { A=0; } message I { bytes b=1; } }";

void checkDecoding(MessageReader& reader, BytesView message)
{
    constexpr std::size_t kBytesMax = 1U << 14U;
    Bytes json;
    if (!reader.read(message, kBytesMax, json).ok()) return;
    FS_CHECK(json.size() <= kBytesMax && json.find('\n') == Bytes::npos);
    FS_CHECK(JsonScan({}).read("{\"v\":" + json + '}'));
}

// An input with an empty schema uses `Usual`, so that most mutations reach the message.
template <auto Make, const char* Usual>
void runMessage(BytesView input)
{
    static const auto kReader = Make(std::vector<SchemaText>{{"usual", Usual}}, {}).value();
    const Bytes schema(input.substr(0, input.find('\0')));
    input.remove_prefix(std::min(input.size(), schema.size() + 1));
    if (schema.empty()) return checkDecoding(*kReader, input);
    const std::vector<SchemaText> given = {{"given", schema}};
    const auto reader = Make(given, {.namesRoot = true});
    if (reader.ok()) checkDecoding(**reader, input);
    if (Usual != BytesView(kAvroSchema)) return;
    const auto resolved = Make(std::vector<SchemaText>{{"usual", Usual}}, {given});
    if (resolved.ok()) checkDecoding(**resolved, input);
}

std::vector<Bytes> avroSeeds()
{
    const Bytes message =
        "\0\x03\x04\xff\x01\x80\x01\x02\x02k\x0e\0\x02\0\x02\x01\0\0\x04wxyz"
        "\x0a\x02s\x0c\x08\x0e\0\x10xy\0\0"s;
    return {message, kAvroSchema + message,
            R"({"type":"record","name":"R","fields":[{"name":"p","type":"long","aliases":["n"]},)"
            R"({"name":"x","type":{"type":"map","values":["null","float","bytes","R"]},)"
            R"("default":{"a":1.5,"b":"\u00ff","c":{"p":1,"x":{}}}}]})"
                + message,
            R"({"type":"array","items":"null"})" + "\0\x05\0\x02\0"s};
}

std::vector<Bytes> protobufSeeds()
{
    const Bytes message =
        "\0\0\x08\x03\x12\x02\x28\x07\x1a\x04\x08\x01\x12\0\x22\x01s\x32\x04\x08"
        "\x01\x10\x02\x3a\x05\x0a\x01\xff\x18\x02\x42\x06\x08\x7f\x10\x02\x18\x03"
        "\x4a\x04\x32\x02\x0a\0\x52\x04wxyz"s;
    return {message, kProtobufSchema + message, "\0\x04\0\0\x0a\x01x"s,
            "edition='2023'; option features.field_presence=IMPLICIT; message M { reserved a;"
            "M m=1 [features.message_encoding=DELIMITED]; E e=2; enum E { A=0; } }\0\0\x0b\x0c"s,
            "message M { repeated group G=1 { required int32 n=2 [default=4]; } }\0\0\x0b\x0c"s};
}

}  // namespace

std::vector<FuzzTarget> messageTargets()
{
    return {{"avro", runMessage<makeAvroReader, kAvroSchema>, avroSeeds},
            {"protobuf", runMessage<makeProtobufReader, kProtobufSchema>, protobufSeeds}};
}

}  // namespace foreshard::fuzz
