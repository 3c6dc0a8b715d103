#include "engine/query/sql/binding/bind_type.h"

#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/numeric.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/functions/foreign_calls.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

constexpr std::int64_t kDeclaredDigitsMax = 1000;

constexpr DataType integerOf(std::uint8_t digits)
{
    return {.kind = TypeKind::kBigint, .digits = digits};
}

constexpr auto kTypeSpellings = std::to_array<std::pair<DataType, std::string_view>>({
    {{TypeKind::kBoolean}, " bool boolean "},
    {{TypeKind::kBigint}, " int8 bigint "},
    {integerOf(9), " int4 "},
    {integerOf(5), " int2 tinyint "},
    {preciseType(TypeKind::kNumeric), " numeric "},
    {{TypeKind::kDouble}, " float4 float8 double "},
    {preciseType(TypeKind::kTimestamp), " timestamp timestamptz timestamp_ltz datetime "},
    {{TypeKind::kTimestamp, kMicrosScale, TypeForm::kLocal}, " timestamp_ntz "},
    {{TypeKind::kDate}, " date "},
    {preciseType(TypeKind::kTime), " time "},
    {preciseType(TypeKind::kInterval), " interval "},
    {{TypeKind::kText}, " text string varchar jsonpath "},
    {{TypeKind::kText, 0, TypeForm::kChar}, " bpchar "},
    {{TypeKind::kText, 0, TypeForm::kUuid}, " uuid "},
    {{TypeKind::kJson}, " json "},
    {{TypeKind::kJson, 0, TypeForm::kJsonb}, " jsonb "},
    {{TypeKind::kBytes}, " bytea bytes binary varbinary "},
});

// Negative if it is no number.
std::int64_t sizeAt(const Syntax& typeName, std::size_t i)
{
    return parseCell(typeName["typmods"].items[i]["ival"].text, {TypeKind::kBigint}).value_or(-1);
}

Result<DataType> decimalOf(const Syntax& typeName)
{
    const std::size_t sizes = typeName["typmods"].items.size();
    const std::int64_t scale = sizes == 1 ? 0 : sizeAt(typeName, 1);
    if (sizes > 2 || scale < 0 || scale > kNumericScaleMax)
        return invalidAt(typeName.at,
                         "the scale of a DECIMAL must be from 0 to 76: change it, or use NUMERIC");
    const std::int64_t digits = std::clamp(sizeAt(typeName, 0), scale, kDeclaredDigitsMax);
    return decimalType(static_cast<int>(digits - scale), static_cast<int>(scale));
}

Result<DataType> withSizes(DataType type, const Syntax& typeName)
{
    if (type.kind == TypeKind::kNumeric) return decimalOf(typeName);
    if (type.kind == TypeKind::kInterval)
        return refusedAt(typeName.at, "an INTERVAL with fields", "write INTERVAL '1 day 02:30:00'");
    if (type.kind == TypeKind::kTimestamp && sizeAt(typeName, 0) <= 3) type.scale = 0;
    return type;
}

std::uint16_t modifierOf(const std::string& name, DataType type, const Syntax& typeName)
{
    if (name == "int4") return kIntBits;
    if (name == "int2") return kSmallintBits;
    if (name == "float4") return kRealBits;
    if (name == "uuid" || name == "date") return kStrictInput;
    if (!typeName.has("typmods")) return type.form == TypeForm::kLocal ? kFullTimePrecision : 0;
    const std::int64_t size = sizeAt(typeName, 0);
    if (type.isTemporal())
        return static_cast<std::uint16_t>(std::clamp<std::int64_t>(size, 0, 6) + 1);
    const bool isLimited =
        isListedIn(" numeric varchar bpchar ", name) && size > 0 && size <= UINT16_MAX;
    return static_cast<std::uint16_t>(isLimited ? size : 0);
}

Result<DataType> inDialect(const std::string& name, DataType type, const Syntax& typeName)
{
    FS_TRY(type, typeName.has("typmods") ? withSizes(type, typeName) : type);
    if (typeName.dialect != SqlDialect::kPostgres) return type;
    if (name == "timestamp") type.form = TypeForm::kLocal;
    if (type.kind == TypeKind::kTimestamp) type.scale = kMicrosScale;
    type.modifier = modifierOf(name, type, typeName);
    return type;
}

// In PostgreSQL, 1e3 is exact, and a small integer is an INT.
std::optional<DataType> postgresTypeOfNumeral(const std::string& text)
{
    std::optional<DataType> type = typeOfNumeral(text);
    if (type && type->kind == TypeKind::kBigint
        && std::in_range<std::int32_t>(parseCell(text, *type).value_or(kNullCell)))
        type->modifier = kIntBits;
    const std::optional<Numeric> number = type ? std::nullopt : Numeric::parse(text);
    return number ? typeOfNumeral(number->text() + (number->scale == 0 ? "." : "")) : type;
}

}  // namespace

Result<DataType> bindElementType(const Syntax& typeName)
{
    const std::string name = lowerCase(typeName["names"].items.back().text);
    if (auto foreign = bindForeignType(typeName)) return std::move(*foreign);
    std::vector<std::string> known{"DECIMAL"};
    for (const auto& [type, spellings] : kTypeSpellings) {
        if (type.form != TypeForm::kLocal && type.digits == 0) known.push_back(typeText(type));
        if (spellings.find(" " + name + " ") == std::string_view::npos) continue;
        return inDialect(name, type, typeName);
    }
    return withState(SqlState::kUndefinedObject,
                     refusedAt(typeName.at, "the type " + upperCase(name),
                               "Foreshard " + nameAdvice(name, known)));
}

DataType withArrayBounds(DataType element, const Syntax& typeName)
{
    for (std::size_t i = 0; i < typeName["arrayBounds"].items.size(); ++i)
        element = arrayOf(element);
    return element;
}

Result<DataType> bindType(const Syntax& typeName)
{
    FS_TRY(const DataType type, bindElementType(typeName));
    return withArrayBounds(type, typeName);
}

Result<Scalar> bindCast(Scalar value, const Syntax& typeName)
{
    FS_TRY(const DataType type, bindType(typeName));
    FS_TRY(Scalar cast, located(typeName.at, makeCast(std::move(value), type)));
    if (type.kind != TypeKind::kText || type.form == TypeForm::kForeign || !typeName.has("typmods"))
        return inWholeMillis(std::move(cast));
    FS_TRY(const Scalar length, bindLiteral(typeName["typmods"].items[0]));
    FS_TRY(cast, located(typeName.at,
                         makeCall("substring", {cast, literalOf(TypeKind::kBigint, 1), length})));
    return makeCast(std::move(cast), type);
}

Result<Scalar> bindLiteral(const Syntax& constant)
{
    if (constant.has("isnull")) return Scalar{};
    if (constant.has("sval")) return textLiteral(constant["sval"].text);
    if (constant.has("boolval"))
        return literalOf(TypeKind::kBoolean, constant["boolval"].text.empty() ? 0 : 1);
    const std::string text = constant["ival"].text + constant["fval"].text;
    const std::optional<DataType> type = constant.dialect == SqlDialect::kPostgres
                                             ? postgresTypeOfNumeral(text)
                                             : typeOfNumeral(text);
    Result<Scalar> number = makeCast(textLiteral(text), type.value_or(DataType{TypeKind::kDouble}));
    if (number.ok()) return number;
    return invalidAt(constant.at,
                     "'" + text + "' is not a number in the range of DOUBLE: correct it");
}

}  // namespace foreshard::sql::planner
