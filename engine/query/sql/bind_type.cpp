#include "engine/query/sql/bind_type.h"

#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/sql/terms.h"

namespace foreshard::sql::planner {
namespace {

constexpr std::int64_t kLiteralScaleMax = 18;

constexpr auto kTypeSpellings = std::to_array<std::pair<TypeKind, std::string_view>>({
    {TypeKind::kBoolean, " bool boolean "},
    {TypeKind::kBigint, " int2 int4 int8 tinyint bigint "},
    {TypeKind::kDecimal, " numeric "},
    {TypeKind::kDouble, " float4 float8 double "},
    {TypeKind::kTimestamp, " timestamp timestamptz timestamp_ltz datetime "},
    {TypeKind::kDate, " date "},
    {TypeKind::kInterval, " interval "},
    {TypeKind::kText, " text string varchar bpchar uuid "},
    {TypeKind::kJson, " json jsonb "},
});

Result<DataType> decimalOf(const Syntax& typeName)
{
    const std::vector<Syntax>& sizes = typeName["typmods"].items;
    if (sizes.empty())
        return refusedAt(typeName.at, "DECIMAL without a scale", "write DECIMAL(18, 2) or DOUBLE");
    const auto scale =
        sizes.size() == 1 ? 0 : parseCell(sizes[1]["ival"].text, {TypeKind::kBigint});
    if (sizes.size() > 2 || !scale || *scale < 0 || *scale > kLiteralScaleMax)
        return invalidAt(typeName.at,
                         "the scale of a DECIMAL must be from 0 to 18: change it, or use DOUBLE");
    return DataType{TypeKind::kDecimal, static_cast<std::uint8_t>(*scale)};
}

}  // namespace

Result<DataType> bindElementType(const Syntax& typeName)
{
    const std::string name = lowerCase(typeName["names"].items.back().text);
    std::vector<std::string> known;
    for (const auto& [kind, spellings] : kTypeSpellings) {
        known.emplace_back(nameOf(kind));
        if (spellings.find(" " + name + " ") == std::string_view::npos) continue;
        if (kind == TypeKind::kInterval && typeName.has("typmods"))
            return refusedAt(typeName.at, "an INTERVAL with fields",
                             "write INTERVAL '1 day 02:30:00'");
        return kind == TypeKind::kDecimal ? decimalOf(typeName) : DataType{kind};
    }
    return refusedAt(typeName.at, "the type " + upperCase(name),
                     "Foreshard " + nameAdvice(name, known));
}

Result<Scalar> bindCast(Scalar value, const Syntax& typeName)
{
    if (typeName.has("arrayBounds"))
        return refusedAt(typeName.at, "a cast to an array", "cast to JSON");
    FS_TRY(const DataType type, bindElementType(typeName));
    FS_TRY(Scalar cast, located(typeName.at, makeCast(std::move(value), type)));
    if (type.kind != TypeKind::kText || !typeName.has("typmods")) return cast;
    FS_TRY(const Scalar length, bindLiteral(typeName["typmods"].items[0]));
    return located(typeName.at,
                   makeCall("substring", {cast, literalOf(TypeKind::kBigint, 1), length}));
}

Result<Scalar> bindLiteral(const Syntax& constant)
{
    if (constant.has("isnull")) return Scalar{};
    if (constant.has("sval")) return textLiteral(constant["sval"].text);
    if (constant.has("boolval"))
        return literalOf(TypeKind::kBoolean, constant["boolval"].text.empty() ? 0 : 1);
    const std::string text = constant["ival"].text + constant["fval"].text;
    const std::size_t point = text.find('.');
    DataType exact{TypeKind::kBigint};
    if (point != std::string::npos)
        exact = {TypeKind::kDecimal, static_cast<std::uint8_t>(text.size() - point - 1)};
    if (text.find_first_of("eE") != std::string::npos
        || (point != std::string::npos && text.size() - point - 1 > kLiteralScaleMax))
        exact = {TypeKind::kDouble};
    for (const DataType type : {exact, DataType{TypeKind::kDouble}})
        if (const auto cell = parseCell(text, type))
            return Scalar{Scalar::Kind::kLiteral, type, *cell};
    return invalidAt(constant.at,
                     "'" + text + "' is not a number in the range of DOUBLE: correct it");
}

}  // namespace foreshard::sql::planner
