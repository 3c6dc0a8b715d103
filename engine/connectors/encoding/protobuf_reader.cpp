// libprotobuf parses the message. Its JSON printer is not used: that quotes 64-bit numbers, knows
// no decimals and has no size limit.
#include "engine/connectors/encoding/json_output.h"
#include "engine/connectors/encoding/logical_values.h"
#include "engine/connectors/encoding/protobuf_editions.h"
#include "engine/connectors/encoding/protobuf_schema.h"

#include <chrono>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/wire_format_lite.h>

namespace foreshard {
namespace {

namespace pb = google::protobuf;
using ProtoField = pb::FieldDescriptor;

constexpr char kMalformedProto[] = "the Protobuf message is truncated or malformed";

// Two bytes can stand for a message of any width, so the fields are counted before the library
// allocates them.
void countProtoFields(const pb::Descriptor& type, pb::io::CodedInputStream& in, std::int64_t& left,
                      JsonOutput& out)
{
    using Wire = pb::internal::WireFormatLite;
    if ((left -= type.field_count()) < 0) out.fail(JsonOutput::kTooLarge);
    if (!in.IncrementRecursionDepth()) out.fail(JsonOutput::kTooDeep);
    for (std::uint32_t tag = 0; out.ok() && (tag = in.ReadTag()) != 0;) {
        const Wire::WireType wire = Wire::GetTagWireType(tag);
        if (wire == Wire::WIRETYPE_END_GROUP) break;
        const ProtoField* const field = type.FindFieldByNumber(Wire::GetTagFieldNumber(tag));
        const pb::Descriptor* const inner = field != nullptr ? field->message_type() : nullptr;
        if (inner != nullptr && wire == Wire::WIRETYPE_START_GROUP) {
            countProtoFields(*inner, in, left, out);
        } else if (inner != nullptr && wire == Wire::WIRETYPE_LENGTH_DELIMITED) {
            const auto limit = in.ReadLengthAndPushLimit();
            countProtoFields(*inner, in, left, out);
            if (!in.CheckEntireMessageConsumedAndPopLimit(limit)) out.fail(kMalformedProto);
        } else if (!Wire::SkipField(&in, tag)) {
            out.fail(kMalformedProto);
        }
    }
    in.DecrementRecursionDepth();
}

// A schema may define other fields under a well-known name.
bool isKnownType(const pb::Descriptor& type, BytesView name,
                 std::initializer_list<ProtoField::CppType> fields)
{
    if (type.full_name() != name || type.field_count() != std::ssize(fields)) return false;
    for (int i = 0; i < type.field_count(); ++i)
        if (type.field(i)->is_repeated() || type.field(i)->cpp_type() != fields.begin()[i])
            return false;
    return true;
}

class ProtobufWriter {
public:
    ProtobufWriter(const pb::Message& message, JsonOutput& out)
        : message_(message),
          type_(*message.GetDescriptor()),
          of_(*message.GetReflection()),
          out_(out)
    {
    }
    void write(bool withName = false);

private:
    static constexpr int kSingle = -1;

    bool writeLogical();
    bool writeUnwrapped();
    void writeField(const ProtoField* field);
    void writeEntry();
    void writeValue(const ProtoField* field, int i);
    void writeEnum(const pb::EnumDescriptor& type, int number);

    const pb::Message& message_;
    const pb::Descriptor& type_;
    const pb::Reflection& of_;
    JsonOutput& out_;
};

void ProtobufWriter::write(bool withName)
{
    if (writeLogical() || writeUnwrapped()) return;
    out_.open('{');
    if (withName && type_.FindFieldByName(kRecordNameField) == nullptr)
        out_.recordName(type_.full_name());
    for (int i = 0; i < type_.field_count() && out_.ok(); ++i) {
        out_.name(type_.field(i)->name());
        writeField(type_.field(i));
        out_.comma();
    }
    out_.close('}');
}

// A value that is out of range stays an object.
bool ProtobufWriter::writeLogical()
{
    constexpr auto kInt = ProtoField::CPPTYPE_INT32;
    constexpr std::int64_t kBillion = 1'000'000'000;
    const auto integer = [this](int i) { return of_.GetInt32(message_, type_.field(i)); };
    std::optional<std::string> text;
    if (isKnownType(type_, "confluent.type.Decimal",
                    {ProtoField::CPPTYPE_STRING, ProtoField::CPPTYPE_UINT32, kInt})) {
        text = unscaledText(of_.GetString(message_, type_.field(0)), integer(2));
        if (text) out_.literal(*text);
        return text.has_value();
    }
    if (isKnownType(type_, "google.protobuf.Timestamp", {ProtoField::CPPTYPE_INT64, kInt})) {
        std::int64_t ms = 0;
        if (integer(1) >= 0 && integer(1) < kBillion
            && !__builtin_mul_overflow(of_.GetInt64(message_, type_.field(0)), 1000, &ms))
            text = LogicalTime{}.text(ms);
        if (text) text->replace(text->size() - 4, 3, std::to_string(kBillion + integer(1)), 1);
    } else if (isKnownType(type_, "google.type.Date", {kInt, kInt, kInt})) {
        const auto date = std::chrono::year(std::clamp(integer(0), 0, 10'000))
                          / std::clamp(integer(1), 0, 13) / std::clamp(integer(2), 0, 32);
        if (date.ok())
            text = LogicalTime{LogicalTime::Kind::kDate}.text(
                std::chrono::sys_days(date).time_since_epoch().count());
    }
    if (text) out_.text(*text);
    return text.has_value();
}

// A wrapper, Struct, ListValue or Value stands for the one field that it has set.
bool ProtobufWriter::writeUnwrapped()
{
    const BytesView file = type_.file()->name();
    if (file != "google/protobuf/wrappers.proto" && file != "google/protobuf/struct.proto")
        return false;
    for (int i = 0; i < type_.field_count(); ++i) {
        if (type_.field(i)->has_presence() && !of_.HasField(message_, type_.field(i))) continue;
        writeField(type_.field(i));
        return true;
    }
    out_.literal("null");
    return true;
}

void ProtobufWriter::writeField(const ProtoField* field)
{
    if (!field->is_repeated()) {
        const bool absent = field->has_presence() && !of_.HasField(message_, field);
        return absent && !field->has_default_value() ? out_.literal("null")
                                                     : writeValue(field, kSingle);
    }
    out_.open(field->is_map() ? '{' : '[');
    for (int i = 0, size = of_.FieldSize(message_, field); i < size && out_.ok(); ++i) {
        if (field->is_map())
            ProtobufWriter(of_.GetRepeatedMessage(message_, field, i), out_).writeEntry();
        else
            writeValue(field, i);
        out_.comma();
    }
    out_.close(field->is_map() ? '}' : ']');
}

void ProtobufWriter::writeEntry()
{
    const bool isText = type_.map_key()->cpp_type() == ProtoField::CPPTYPE_STRING;
    out_.literal(isText ? "" : "\"");
    writeValue(type_.map_key(), kSingle);
    out_.literal(isText ? ":" : "\":");
    writeValue(type_.map_value(), kSingle);
}

void ProtobufWriter::writeValue(const ProtoField* field, int i)
{
    using Of = pb::Reflection;
    const auto get = [&](auto single, auto repeated) {
        return i == kSingle ? (of_.*single)(message_, field) : (of_.*repeated)(message_, field, i);
    };
    switch (field->cpp_type()) {
        case ProtoField::CPPTYPE_INT32:
            if (const pb::EnumDescriptor* const open = openEnumOf(*field))
                return writeEnum(*open, get(&Of::GetInt32, &Of::GetRepeatedInt32));
            return out_.number(get(&Of::GetInt32, &Of::GetRepeatedInt32));
        case ProtoField::CPPTYPE_INT64:
            return out_.number(get(&Of::GetInt64, &Of::GetRepeatedInt64));
        case ProtoField::CPPTYPE_UINT32:
            return out_.number(get(&Of::GetUInt32, &Of::GetRepeatedUInt32));
        case ProtoField::CPPTYPE_UINT64:
            return out_.number(get(&Of::GetUInt64, &Of::GetRepeatedUInt64));
        case ProtoField::CPPTYPE_DOUBLE:
            return out_.number(get(&Of::GetDouble, &Of::GetRepeatedDouble));
        case ProtoField::CPPTYPE_FLOAT:
            return out_.number(get(&Of::GetFloat, &Of::GetRepeatedFloat));
        case ProtoField::CPPTYPE_BOOL:
            return out_.literal(get(&Of::GetBool, &Of::GetRepeatedBool) ? "true" : "false");
        case ProtoField::CPPTYPE_ENUM:
            return writeEnum(*field->enum_type(),
                             get(&Of::GetEnumValue, &Of::GetRepeatedEnumValue));
        case ProtoField::CPPTYPE_STRING: {
            const std::string text = get(&Of::GetString, &Of::GetRepeatedString);
            return field->type() == ProtoField::TYPE_BYTES ? out_.text(toBase64(text))
                                                           : out_.text(text);
        }
        case ProtoField::CPPTYPE_MESSAGE:
            break;
    }
    const pb::Message& inner =
        i == kSingle ? of_.GetMessage(message_, field) : of_.GetRepeatedMessage(message_, field, i);
    ProtobufWriter(inner, out_).write();
}

void ProtobufWriter::writeEnum(const pb::EnumDescriptor& type, int number)
{
    if (type.full_name() == "google.protobuf.NullValue") return out_.literal("null");
    const pb::EnumValueDescriptor* const value = type.FindValueByNumber(number);
    value != nullptr ? out_.text(value->name()) : out_.number(number);
}

struct ProtobufReader final : MessageReader {
    Status read(BytesView message, std::size_t bytesMax, Bytes& json) override
    {
        const pb::Descriptor* const type = schema.takeType(message);
        if (type == nullptr)
            return Error{Errc::kCorrupt, "the Protobuf schema has no message with these indexes"};
        if (message.size() > bytesMax) return Error{Errc::kCorrupt, JsonOutput::kTooLarge};
        const auto size = static_cast<int>(message.size());
        JsonOutput out(json, bytesMax);
        pb::io::CodedInputStream in(reinterpret_cast<const std::uint8_t*>(message.data()), size);
        in.SetRecursionLimit(kDepthMax);
        auto fieldsLeft = static_cast<std::int64_t>(bytesMax);
        countProtoFields(*type, in, fieldsLeft, out);
        FS_TRY_STATUS(out.status());
        const std::unique_ptr<pb::Message> parsed(factory.GetPrototype(type)->New());
        if (!parsed->ParsePartialFromArray(message.data(), size))
            return Error{Errc::kCorrupt, kMalformedProto};
        ProtobufWriter(*parsed, out).write(namesRoot);
        return out.status();
    }
    std::string recordName() const override { return {}; }
    bool isResolved() const override { return false; }

    bool namesRoot = false;
    pb::LogSilencer silencer;  // the library would also print each error
    ProtobufSchema schema;
    pb::DynamicMessageFactory factory;
};

}  // namespace

Result<std::unique_ptr<MessageReader>> makeProtobufReader(std::span<const SchemaText> schemas,
                                                          const DecodingRules& rules)
{
    auto reader = std::make_unique<ProtobufReader>();
    reader->namesRoot = rules.namesRoot;
    try {
        for (const SchemaText& schema : schemas)
            FS_TRY_STATUS(reader->schema.add(schema));
    } catch (const pb::FatalException& failure) {
        return Error{Errc::kInvalid, failure.message()};
    }
    return {std::move(reader)};
}

}  // namespace foreshard
