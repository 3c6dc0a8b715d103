#include "engine/connectors/encoding/avro_defaults.h"

#include "engine/common/wire/varint.h"

#include <algorithm>
#include <bit>
#include <charconv>

namespace foreshard {
namespace {

// Each code point up to 255 stands for one byte. REQUIRES: valid UTF-8.
std::optional<Bytes> bytesOfCodePoints(BytesView text)
{
    Bytes bytes;
    for (std::size_t i = 0; i < text.size(); ++i) {
        unsigned byte = static_cast<unsigned char>(text[i]);
        if (byte > 0xC3U) return std::nullopt;
        if (byte >= 0x80U) byte = byte << 6U | (static_cast<unsigned char>(text[++i]) & 0x3FU);
        bytes += static_cast<char>(byte);
    }
    return bytes;
}

// NaN and infinity are strings.
template <class Float, class Bits>
bool appendDefaultFloat(const JsonDocument& value, Bytes& out)
{
    const BytesView text = value.literal.empty() ? value.text : value.literal;
    Float number = 0;
    const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
    appendNumber(out, std::bit_cast<Bits>(number));
    return error == std::errc{} && end == text.end();
}

}  // namespace

std::optional<Bytes> AvroDefaults::encode(const AvroType& type, const JsonDocument& value)
{
    out_.clear();
    return write(type, value, 0) ? std::optional(out_) : std::nullopt;
}

void AvroDefaults::writeLong(std::int64_t value)
{
    const auto bits = static_cast<std::uint64_t>(value);
    appendVarint(out_, bits << 1U ^ (0 - (bits >> 63U)));
}

void AvroDefaults::writeText(BytesView text)
{
    writeLong(std::ssize(text));
    out_ += text;
}

bool AvroDefaults::write(const AvroType& type, const JsonDocument& value, std::size_t depth)
{
    stepsLeft_ -= 1 + std::ssize(value.name) + std::ssize(value.text) + std::ssize(type.members);
    if (isExhausted() || depth > MessageReader::kDepthMax) return false;
    if (type.kind != AvroType::Kind::kUnion)
        return value.kind == JsonDocument::Kind::kScalar ? writeScalar(type, value)
                                                         : writeItems(type, value, depth + 1);
    const std::size_t before = out_.size();
    std::int64_t index = 0;
    for (const AvroType::Member& branch : type.members) {
        writeLong(index++);
        if (write(*branch.type, value, depth)) return true;
        out_.resize(before);
    }
    return false;
}

bool AvroDefaults::writeScalar(const AvroType& type, const JsonDocument& value)
{
    using Kind = AvroType::Kind;
    const bool isString = value.literal.empty();
    switch (type.kind) {
        case Kind::kNull:
            return value.literal == "null";
        case Kind::kBoolean:
            out_ += static_cast<char>(value.literal == "true");
            return value.literal == "true" || value.literal == "false";
        case Kind::kInt:
        case Kind::kLong:
            writeLong(value.integer().value_or(0));
            return !isString && value.integer().has_value();
        case Kind::kFloat:
            return appendDefaultFloat<float, std::uint32_t>(value, out_);
        case Kind::kDouble:
            return appendDefaultFloat<double, std::uint64_t>(value, out_);
        case Kind::kString:
            writeText(value.text);
            return isString;
        case Kind::kBytes:
        case Kind::kFixed: {
            const std::optional<Bytes> bytes = bytesOfCodePoints(value.text);
            if (!isString || !bytes) return false;
            if (type.kind == Kind::kBytes) writeLong(std::ssize(*bytes));
            out_ += *bytes;
            return (type.kind == Kind::kBytes || bytes->size() == type.size)
                   && (!type.scale || unscaledText(*bytes, *type.scale).has_value());
        }
        case Kind::kEnum: {
            const auto symbol =
                std::ranges::find(type.members, value.text, &AvroType::Member::name);
            writeLong(symbol - type.members.begin());
            return symbol != type.members.end();
        }
        case Kind::kArray:
        case Kind::kMap:
        case Kind::kRecord:
        case Kind::kUnion:
            break;
    }
    return false;
}

bool AvroDefaults::writeItems(const AvroType& type, const JsonDocument& value, std::size_t depth)
{
    const bool isObject = value.kind == JsonDocument::Kind::kObject;
    if (isObject && type.kind == AvroType::Kind::kRecord)
        return std::ranges::all_of(type.members, [&](const AvroType::Member& field) {
            stepsLeft_ -= std::ssize(value.items);
            const JsonDocument& given = value[field.name];
            if (!given.name.empty()) return write(*field.type, given, depth);
            return field.defaultValue && write(*field.type, *field.defaultValue, depth);
        });
    if (type.kind != (isObject ? AvroType::Kind::kMap : AvroType::Kind::kArray)) return false;
    if (!value.items.empty()) writeLong(std::ssize(value.items));
    for (const JsonDocument& item : value.items) {
        if (isObject) writeText(item.name);
        if (!write(*type.members.front().type, item, depth)) return false;
    }
    writeLong(0);
    return true;
}

}  // namespace foreshard
