#include "engine/server/pgwire/values.h"

#include "engine/common/base/hex.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/numeric.h"
#include "engine/query/pipeline/scalar/postgres_text.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/server/pgwire/wire.h"

#include <algorithm>
#include <array>
#include <charconv>

namespace foreshard::pg {
namespace {

using sql::TypeForm;
using sql::TypeKind;

// A column gets the first type of its kind and form.
constexpr auto kPgTypes = std::to_array<PgType>({
    {25, 1009, "text", "text"},
    {16, 1000, "bool", "boolean", 1, TypeKind::kBoolean},
    {20, 1016, "int8", "bigint", 8, TypeKind::kBigint},
    {701, 1022, "float8", "double precision", 8, TypeKind::kDouble},
    {1700, 1231, "numeric", "numeric", -1, TypeKind::kNumeric},
    {1184, 1185, "timestamptz", "timestamp with time zone", 8, TypeKind::kTimestamp},
    {1114, 1115, "timestamp", "timestamp without time zone", 8, TypeKind::kTimestamp,
     TypeForm::kLocal},
    {1082, 1182, "date", "date", 4, TypeKind::kDate},
    {1083, 1183, "time", "time without time zone", 8, TypeKind::kTime},
    {1186, 1187, "interval", "interval", 16, TypeKind::kInterval},
    {17, 1001, "bytea", "bytea", -1, TypeKind::kBytes},
    {114, 199, "json", "json", -1, TypeKind::kJson},
    {3802, 3807, "jsonb", "jsonb", -1, TypeKind::kJson, TypeForm::kJsonb},
    {2950, 2951, "uuid", "uuid", 16, TypeKind::kText, TypeForm::kUuid},
    {21, 1005, "int2", "smallint", 2, TypeKind::kBigint},
    {23, 1007, "int4", "integer", 4, TypeKind::kBigint},
    {26, 1028, "oid", "oid", 4, TypeKind::kBigint},
    {700, 1021, "float4", "real", 4, TypeKind::kDouble},
    {1043, 1015, "varchar", "character varying"},
    {1042, 1014, "bpchar", "character"},
    {kRecordOid, 2287, "record", "record", -1, TypeKind::kJson},
    {19, 1003, "name", "name"},
    {18, 1002, "char", "\"char\"", 1},
});

constexpr std::int64_t kDayMicros = 86'400'000'000;
constexpr std::int64_t kDaysTo2000 = 10'957;  // PostgreSQL's epoch
constexpr std::int64_t kNegativeNumeric = 0x4000;
constexpr std::int64_t kPaddedCharOid = 1042;
// In DataType::digits, which only numbers use.
constexpr std::uint8_t kCatalogTypeMark = 255;

std::string zeroPadded(std::int64_t number, std::size_t width)
{
    const std::string digits = std::to_string(number);
    return std::string(width - std::min(width, digits.size()), '0') + digits;
}

// Groups of four decimal digits, with the position of the first.
void appendBinaryNumeric(Bytes& out, Bytes text)
{
    const bool isNegative = std::erase(text, '-') > 0;
    const std::size_t whole = std::min(text.find('.'), text.size());
    std::erase(text, '.');
    const std::size_t scale = text.size() - whole;
    text.insert(0, (4 - whole % 4) % 4, '0').append((4 - scale % 4) % 4, '0');
    auto weight = static_cast<std::int64_t>((whole + 3) / 4) - 1;
    for (; text.starts_with("0000"); --weight)
        text.erase(0, 4);
    while (text.ends_with("0000"))
        text.resize(text.size() - 4);
    putNumber(out, 2, text.size() / 4);
    putNumber(out, 2, text.empty() ? 0 : weight);
    putNumber(out, 2, isNegative ? kNegativeNumeric : 0);
    putNumber(out, 2, scale);
    for (std::size_t i = 0; i < text.size(); i += 4)
        putNumber(out, 2, sql::parseCell(text.substr(i, 4), {TypeKind::kBigint}).value_or(0));
}

void appendBinaryInterval(Bytes& out, sql::CalendarSpan span)
{
    putNumber(out, 8, span.clockMicros());
    putNumber(out, 4, span.days);
    putNumber(out, 4, span.months);
}

std::string numericText(BodyReader& value)
{
    std::size_t groups = value.count();
    const std::int64_t exponent = 4 * (value.number(2) + 1 - static_cast<std::int64_t>(groups));
    const std::int64_t sign = value.number(2);
    const std::int64_t scale = value.number(2);
    std::string text = sign == 0 ? "0" : "-0";
    for (; groups > 0 && value.ok(); --groups)
        text += zeroPadded(value.number(2), 4);
    if (sign != 0 && sign != kNegativeNumeric) return "NaN";
    text += 'e' + std::to_string(exponent);
    const std::optional<sql::Numeric> number = sql::Numeric::parse(text);
    if (!number || scale < 0 || scale > sql::kNumericScaleMax) return text;
    return number->rescaled(static_cast<int>(scale)).text();
}

std::string floatText(std::int64_t bits, std::size_t bytes)
{
    std::array<char, 32> text{};
    const auto print = [&](auto value) { std::to_chars(text.data(), &text.back(), value); };
    bytes == 4 ? print(std::bit_cast<float>(static_cast<std::int32_t>(bits)))
               : print(std::bit_cast<double>(bits));
    return text.data();
}

std::string momentText(std::int64_t value, const PgType& type)
{
    constexpr std::int64_t kFirstDay = -730'119;  // of the years 1 to 9999
    constexpr std::int64_t kLastDay = 2'921'939;
    const bool isDate = type.kind == TypeKind::kDate;
    const std::int64_t day = isDate ? value : value / kDayMicros;
    if (day < kFirstDay || day > kLastDay) return "infinity";
    if (isDate) value *= kDayMicros;
    if (type.kind != TypeKind::kTime) value += kDaysTo2000 * kDayMicros;
    std::string text;
    sql::appendCellText(text, isDate ? value / 1000 : value, sql::preciseType(type.kind));
    return type.kind == TypeKind::kTimestamp && type.form == TypeForm::kPlain ? text + 'Z' : text;
}

std::string scalarText(BodyReader& value, const PgType& type)
{
    const auto bytes = static_cast<std::size_t>(type.bytes);
    switch (type.kind) {
        case TypeKind::kBoolean:
            return value.number(1) != 0 ? "true" : "false";
        case TypeKind::kBigint:
            return std::to_string(value.number(bytes));
        case TypeKind::kDouble:
            return floatText(value.number(bytes), bytes);
        case TypeKind::kDecimal:
        case TypeKind::kNumeric:
            return numericText(value);
        case TypeKind::kTimestamp:
        case TypeKind::kDate:
        case TypeKind::kTime:
            return momentText(value.number(bytes), type);
        case TypeKind::kInterval: {
            std::string text = std::to_string(value.number(8)) + " microseconds ";
            text += std::to_string(value.number(4)) + " days ";
            return text + std::to_string(value.number(4)) + " months";
        }
        case TypeKind::kBytes:
            return "\\x" + toHex(value.rest());
        case TypeKind::kNull:
        case TypeKind::kText:
        case TypeKind::kJson:
            break;
    }
    if (type.form == TypeForm::kJsonb) value.bytes(1);
    return type.form == TypeForm::kUuid ? toHex(value.bytes(bytes)) : std::string(value.rest());
}

Status appendDimension(Bytes& out, BodyReader& array, std::span<const std::int64_t> sizes,
                       const PgType& type, const ClientEncoding& encoding)
{
    out += '{';
    for (std::int64_t left = sizes[0]; left > 0 && array.ok(); --left) {
        if (sizes.size() > 1) {
            FS_TRY_STATUS(appendDimension(out, array, sizes.subspan(1), type, encoding));
        } else if (const std::optional<BytesView> element = array.value()) {
            FS_TRY(const std::string text, textOfBinary(*element, type.oid, encoding));
            // Without quotes, a text of digits could pass for a number.
            appendArrayElement(out, text, type.kind == TypeKind::kText);
        } else {
            out += "NULL";
        }
        if (left > 1) out += ',';
    }
    out += '}';
    return {};
}

Result<std::string> arrayText(BodyReader& array, const PgType& type, const ClientEncoding& encoding)
{
    const auto dimensions = static_cast<std::size_t>(array.number(4));
    if (dimensions > sql::kArrayDimensionsMax)
        return protocolError("an array has too many dimensions");
    array.bytes(8);
    std::vector<std::int64_t> sizes(dimensions);
    for (std::int64_t& size : sizes) {
        size = array.number(4);
        array.bytes(4);
    }
    if (sizes.empty() || std::ranges::min(sizes) <= 0) return std::string("{}");
    std::string text;
    FS_TRY_STATUS(appendDimension(text, array, sizes, type, encoding));
    return text;
}

}  // namespace

std::span<const PgType> allTypes() { return kPgTypes; }

const PgType& pgTypeOf(sql::DataType type)
{
    if (type.kind == TypeKind::kDecimal) type.kind = TypeKind::kNumeric;
    if (sql::hasMonths(type)) type = {TypeKind::kInterval};
    if (sql::isPaddedChar(type)) return *std::ranges::find(kPgTypes, kPaddedCharOid, &PgType::oid);
    // The modifier of these two kinds is their number of bits.
    if ((type.kind == TypeKind::kBigint || type.kind == TypeKind::kDouble) && type.modifier != 0)
        for (const PgType& one : kPgTypes)
            if (one.kind == type.kind && 8 * one.bytes == type.modifier) return one;
    for (const TypeForm form : {type.form, TypeForm::kPlain})
        for (const PgType& one : kPgTypes)
            if (one.kind == type.kind && one.form == form) return one;
    return kPgTypes[0];
}

sql::DataType dataTypeOfOid(std::int64_t oid)
{
    for (const PgType& one : kPgTypes) {
        if (oid != one.oid && oid != one.arrayOid) continue;
        sql::DataType type = sql::preciseType(one.kind);
        type.form = one.form;
        if (type.isNumber() && one.bytes > 0 && one.bytes < 8)
            type.modifier = static_cast<std::uint16_t>(8 * one.bytes);
        return oid == one.oid ? type : sql::arrayOf(type);
    }
    return {TypeKind::kText};
}

SentType wireTypeOf(sql::DataType type, sql::SqlDialect dialect)
{
    const bool isMarked = type.digits == kCatalogTypeMark && type.isString();
    const bool isArray = type.isArray() && (isMarked || dialect == sql::SqlDialect::kPostgres);
    const sql::DataType scalar = isArray ? sql::innermostOf(type) : type;
    const bool isRecord = sql::isRecord(scalar) && dialect == sql::SqlDialect::kPostgres;
    const PgType& element = isMarked && !isArray ? kPgTypes.back()
                            : isRecord ? *std::ranges::find(kPgTypes, kRecordOid, &PgType::oid)
                                       : pgTypeOf(scalar);
    return {isArray ? element.arrayOid : element.oid, isArray ? -1 : element.bytes, &element,
            isArray};
}

sql::DataType asCatalogType(sql::DataType type)
{
    if (type.isArray() || type.kind == TypeKind::kText) type.digits = kCatalogTypeMark;
    return type;
}

void appendArrayElement(Bytes& out, BytesView text, bool alwaysQuotes)
{
    const bool quotes = alwaysQuotes || text.empty()
                        || sql::unicode::equalIgnoringAsciiCase(text, "null")
                        || text.find_first_of("{},\"\\ \t\n\r\v\f") != BytesView::npos;
    if (quotes) out += '"';
    for (const char c : text)
        out.append(c == '"' || c == '\\' ? "\\" : "") += c;
    if (quotes) out += '"';
}

void appendTextValue(Bytes& out, const sql::Column& column, const TimeZone& zone)
{
    if (column.type.kind == TypeKind::kJson)
        out += column.texts[0];
    else
        sql::appendPostgresText(out, sql::Operand::of(column), 0, zone);
}

void appendBinaryValue(Bytes& out, const sql::Column& column)
{
    const PgType& type = pgTypeOf(column.type);
    if (type.kind == TypeKind::kNumeric) {
        Bytes text;
        sql::appendValueText(text, sql::Operand::of(column), 0);
        return appendBinaryNumeric(out, std::move(text));
    }
    if (type.kind == TypeKind::kInterval)
        return appendBinaryInterval(out, sql::spanOfValue(sql::Operand::of(column), 0));
    if (column.type.isText()) {
        Bytes text(column.texts[0]);
        if (sql::isPaddedChar(column.type)) text = sql::paddedText(text, column.type.modifier);
        if (type.form == TypeForm::kJsonb) out += '\1';
        out += type.form == TypeForm::kUuid && std::erase(text, '-') > 0 ? fromHex(text) : text;
        return;
    }
    std::int64_t cell = column.cells[0];
    if (column.type.isTemporal() && column.type.scale == 0)
        cell = std::clamp(cell, INT64_MIN / 1000, INT64_MAX / 1000) * 1000;
    if (type.kind == TypeKind::kTimestamp) cell -= kDaysTo2000 * kDayMicros;
    if (type.kind == TypeKind::kDate) cell = cell / kDayMicros - kDaysTo2000;
    if (sql::isReal(column.type))
        cell = std::bit_cast<std::int32_t>(static_cast<float>(sql::doubleOfCell(cell)));
    putNumber(out, static_cast<std::size_t>(type.bytes), cell);
}

Result<std::string> textOfBinary(BytesView value, std::int64_t oid, const ClientEncoding& encoding)
{
    BodyReader reader(value);
    for (const PgType& type : kPgTypes) {
        if (oid != type.oid && oid != type.arrayOid) continue;
        FS_TRY(std::string text, oid == type.oid ? encoding.decoded(scalarText(reader, type))
                                                 : arrayText(reader, type, encoding));
        FS_TRY_STATUS(reader.finish());
        return text;
    }
    return Error{Errc::kUnsupported, "a binary parameter has the unknown type "
                                         + std::to_string(oid) + ": send it as text"};
}

}  // namespace foreshard::pg
