// Avro's binary encoding. Avro's C library is not used: it discards logical types, and its reader
// limits neither recursion nor the sizes that a message claims.
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/encoding/avro_resolution.h"
#include "engine/connectors/encoding/json_output.h"

#include <bit>

namespace foreshard {
namespace {

class AvroDecoder {
public:
    AvroDecoder(BytesView message, const DecodingRules& rules, JsonOutput& out)
        : in_(message), rules_(rules), out_(out)
    {
    }
    void readAll(const AvroType& type)
    {
        // Confluent's serializer omits the length of a value that is only bytes.
        if (type.kind == AvroType::Kind::kBytes && !rules_.forCut)
            return writeBytes(type, in_.rest());
        read(type, true, rules_.namesRoot);
        if (ok() && !in_.rest().empty()) out_.fail("bytes follow the end of the Avro value");
    }

private:
    bool ok()
    {
        if (!in_.ok()) out_.fail("the Avro message is truncated");
        return out_.ok();
    }
    bool addsMembers() const { return !rules_.isKey && !rules_.forCut; }
    std::int64_t takeLong();
    BytesView takeText() { return in_.takeBytes(static_cast<std::uint64_t>(takeLong())); }
    void read(const AvroType& type, bool outermost = false, bool withName = false);
    void readInteger(const AvroType& type);
    void writeBytes(const AvroType& type, BytesView bytes);
    void readBlocks(const AvroType& type);
    void readRecord(const AvroType& type, bool withAliases, bool withName);

    NumberReader in_;
    const DecodingRules& rules_;
    JsonOutput& out_;
};

std::int64_t AvroDecoder::takeLong()
{
    std::uint64_t zigzag = 0;
    for (unsigned shift = 0;; shift += 7) {
        const std::uint64_t byte = in_.take<std::uint8_t>();
        if (shift == 63 && byte > 1) break;
        zigzag |= (byte & 0x7FU) << shift;
        if (byte < 0x80U) return static_cast<std::int64_t>(zigzag >> 1U ^ (0 - (zigzag & 1U)));
    }
    out_.fail("an Avro integer has more than 64 bits");
    return 0;
}

void AvroDecoder::read(const AvroType& type, bool outermost, bool withName)
{
    using Kind = AvroType::Kind;
    switch (type.kind) {
        case Kind::kNull:
            return out_.literal("null");
        case Kind::kBoolean: {
            const auto byte = in_.take<std::uint8_t>();
            if (byte > 1) out_.fail("an Avro boolean is neither 0 nor 1");
            return out_.literal(byte == 0 ? "false" : "true");
        }
        case Kind::kInt:
        case Kind::kLong:
            return readInteger(type);
        case Kind::kFloat:
            return out_.number(std::bit_cast<float>(in_.take<std::uint32_t>()));
        case Kind::kDouble:
            return out_.number(std::bit_cast<double>(in_.take<std::uint64_t>()));
        case Kind::kBytes:
            return writeBytes(type, takeText());
        case Kind::kFixed:
            return writeBytes(type, in_.takeBytes(type.size));
        case Kind::kString:
            return out_.text(takeText());
        case Kind::kArray:
        case Kind::kMap:
            return readBlocks(type);
        case Kind::kRecord:
            return readRecord(type, outermost || addsMembers(), withName);
        case Kind::kEnum:
        case Kind::kUnion:
            break;
    }
    const auto index = static_cast<std::uint64_t>(takeLong());
    if (index >= type.members.size()) return out_.fail("an Avro union or enum has no such index");
    const AvroType::Member& member = type.members[index];
    if (type.kind == Kind::kEnum) return out_.text(member.name);
    read(*member.type, outermost, withName || (type.recordBranches > 1 && addsMembers()));
}

void AvroDecoder::readInteger(const AvroType& type)
{
    const std::int64_t value = takeLong();
    if (!type.time) return out_.number(value);
    // Databases write such times for "infinity". As a number, it could be read in another unit.
    const std::optional<std::string> time = type.time->text(value);
    out_.text(time ? *time : "out of range: " + std::to_string(value));
}

void AvroDecoder::writeBytes(const AvroType& type, BytesView bytes)
{
    if (!ok()) return;
    if (type.isUuid && bytes.size() == 16)
        return out_.text(
            toHex(bytes).insert(20, "-").insert(16, "-").insert(12, "-").insert(8, "-"));
    if (!type.scale) return out_.text(toBase64(bytes));
    const std::optional<std::string> number = unscaledText(bytes, *type.scale);
    number ? out_.literal(*number) : out_.fail("a decimal is empty or has too many digits");
}

void AvroDecoder::readBlocks(const AvroType& type)
{
    const bool isMap = type.kind == AvroType::Kind::kMap;
    out_.open(isMap ? '{' : '[');
    for (std::int64_t count = takeLong(); count != 0 && ok(); count = takeLong()) {
        if (count < 0) takeLong();  // the block's size
        for (; count != 0 && ok(); count += count < 0 ? 1 : -1) {
            if (isMap) out_.name(takeText());
            read(*type.members.front().type);
            out_.comma();
        }
    }
    out_.close(isMap ? '}' : ']');
}

// With aliases, a job that uses a field's earlier name still finds the field.
void AvroDecoder::readRecord(const AvroType& type, bool withAliases, bool withName)
{
    out_.open('{');
    if (withName && !type.hasNameField) out_.recordName(type.name);
    for (auto field = type.members.begin(); field != type.members.end() && ok(); ++field) {
        const NumberReader start = in_;
        for (std::size_t i = 0; i <= (withAliases ? field->aliases.size() : 0) && ok(); ++i) {
            in_ = field->constant ? NumberReader(*field->constant) : start;
            out_.name(i == 0 ? field->name : field->aliases[i - 1]);
            read(*field->type);
            out_.comma();
        }
        if (field->constant) in_ = start;
    }
    out_.close('}');
}

struct AvroReader final : MessageReader {
    Status read(BytesView message, std::size_t bytesMax, Bytes& json) override
    {
        JsonOutput out(json, bytesMax);
        AvroDecoder(message, rules, out).readAll(*root);
        return out.status();
    }
    std::string recordName() const override { return root->name; }
    bool isResolved() const override { return resolved; }

    DecodingRules rules;
    AvroSchema schema;
    AvroSchema readerSchema;
    AvroType* root = nullptr;
    bool resolved = false;
};

}  // namespace

Result<std::unique_ptr<MessageReader>> makeAvroReader(std::span<const SchemaText> schemas,
                                                      const DecodingRules& rules)
{
    auto reader = std::make_unique<AvroReader>();
    for (const SchemaText& schema : schemas) {
        FS_TRY(reader->root, reader->schema.add(schema.text));
    }
    const AvroType* wanted = nullptr;
    for (const SchemaText& schema : rules.readerSchema) {
        FS_TRY(wanted, reader->readerSchema.add(schema.text).during("the reader schema"));
    }
    FS_CHECK(reader->root != nullptr);
    if (wanted != nullptr) {
        // The writer's type decides whether a top-level value has a length.
        const AvroType::Kind written = reader->root->kind;
        FS_TRY(reader->resolved, resolveAvro(*reader->root, *wanted));
        reader->root->kind = written;
    }
    reader->rules = rules;
    reader->rules.readerSchema = {};
    return {std::move(reader)};
}

}  // namespace foreshard
