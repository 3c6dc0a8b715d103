#include "engine/query/pipeline/scalar/result_types.h"

#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/exact_number.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

// The digits before the point. 64 bits hold nine times as much as 18 digits, which leaves room for
// the carries of a few additions.
int wholeDigitsOf(DataType type)
{
    if (type.kind == TypeKind::kNumeric) return exact::kDigitsMax + 1;
    return std::max(0, (type.digits == 0 ? exact::kDigitsMax : type.digits) - type.scale);
}

DataType commonExactType(DataType a, DataType b)
{
    const DataType type =
        decimalType(std::max(wholeDigitsOf(a), wholeDigitsOf(b)), std::max(a.scale, b.scale));
    const bool areIntegers = a.kind == TypeKind::kBigint && b.kind == TypeKind::kBigint;
    return areIntegers ? DataType{.kind = TypeKind::kBigint, .digits = type.digits} : type;
}

DataType roundedType(TypeKind kind, const std::vector<Scalar>& arguments)
{
    DataType type = arguments[0].type;
    const int whole = wholeDigitsOf(type) + 1;
    if (arguments.size() == 1) {
        type.scale = 0;
    } else if (arguments[1].kind == Scalar::Kind::kLiteral) {
        const auto places = std::clamp<std::int64_t>(arguments[1].cell, 0, type.scale);
        if (places <= kNumericScaleMax) type.scale = static_cast<std::uint8_t>(places);
    }
    if (kind == TypeKind::kDecimal)
        type.digits = static_cast<std::uint8_t>(std::min(whole + type.scale, exact::kDigitsMax));
    return type;
}

DataType temporalResultType(const std::string& name, TypeKind kind,
                            const std::vector<Scalar>& arguments)
{
    DataType type{kind};
    bool hasTime = false;
    for (const Scalar& argument : arguments) {
        if (!argument.type.isTemporal()) continue;
        hasTime = true;
        type.scale = std::max(type.scale, argument.type.scale);
        if (kind == TypeKind::kTimestamp && argument.type.form == TypeForm::kLocal)
            type.form = TypeForm::kLocal;
    }
    if (!hasTime || name == "*" || name == "/") return preciseType(kind);
    if (name == "timezone")
        type.form = type.form == TypeForm::kLocal ? TypeForm::kPlain : TypeForm::kLocal;
    return type;
}

DataType jsonResultType(const std::string& name, const std::vector<Scalar>& arguments)
{
    static constexpr std::string_view kArrayMakers[] = {
        "json_array", "split", "map_keys", "map_values", "regexp_match", "parse_ident"};
    const bool makesArray = name.starts_with("array_") || name.ends_with("_to_array")
                            || std::ranges::count(kArrayMakers, name) > 0;
    if (makesArray) return arrayResultType(name, arguments);
    // A part of a canonical value is canonical.
    const bool isPart = name == "->" || name == "#>" || name == "element_at" || name == "json_query"
                        || name.find("_extract") != std::string::npos;
    const bool isCanonical =
        isPart && !arguments.empty() && arguments[0].type.form == TypeForm::kJsonb;
    return {TypeKind::kJson, 0, isCanonical ? TypeForm::kJsonb : TypeForm::kPlain};
}

std::optional<DataType> commonPlainType(DataType a, DataType b)
{
    if (a.kind > b.kind) std::swap(a, b);
    if (a.isExact() && b.isExact()) return commonExactType(a, b);
    if (a.isArray() && b.isArray()) return commonElementType(a, b).value_or(arrayOf({}));
    if (a == b || a.kind == TypeKind::kNull) return b;
    if (a.kind == TypeKind::kInterval && hasMonths(b)) return b;
    if (a.kind == b.kind && (a.form == TypeForm::kForeign || b.form == TypeForm::kForeign))
        return DataType{TypeKind::kText};
    if (a.isNumber() && b.isNumber()) return DataType{TypeKind::kDouble};
    if (a.kind == b.kind)
        return DataType{a.kind, std::max(a.scale, b.scale),
                        a.form == b.form ? a.form : TypeForm::kPlain};
    if (a.kind == TypeKind::kTimestamp && b.kind == TypeKind::kDate) return a;
    const auto converts = [](DataType one) {
        return one.kind == TypeKind::kJson || (one.kind == TypeKind::kText && one.isLoose);
    };
    if (converts(a) && b.kind != TypeKind::kJson) std::swap(a, b);
    if (!converts(b)) return std::nullopt;
    if (a.isExact() && a.kind != TypeKind::kBigint) return DataType{TypeKind::kDouble};
    DataType type = preciseType(a.kind);
    if (a.kind != TypeKind::kText) type.form = a.form;
    return type;
}

}  // namespace

DataType decimalType(int wholeDigits, int scale)
{
    const auto places = static_cast<std::uint8_t>(scale > kNumericScaleMax ? kAnyScale : scale);
    if (wholeDigits + scale > exact::kDigitsMax) return {TypeKind::kNumeric, places};
    return {.kind = TypeKind::kDecimal,
            .scale = places,
            .digits = static_cast<std::uint8_t>(std::max(1, wholeDigits + scale))};
}

std::optional<DataType> typeOfNumeral(std::string_view text)
{
    const bool isInteger = text.find('.') == std::string_view::npos;
    const bool isBigint = isInteger && parseCell(text, {TypeKind::kBigint});
    if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
    if (text.find_first_not_of(".0123456789") != std::string_view::npos
        || std::ranges::count(text, '.') > 1 || text.empty() || text == ".")
        return std::nullopt;
    const std::size_t point = std::min(text.find('.'), text.size());
    const auto whole = static_cast<int>(point - std::min(point, text.find_first_not_of('0')));
    DataType type = decimalType(whole, isInteger ? 0 : static_cast<int>(text.size() - point - 1));
    if (isBigint) type.kind = TypeKind::kBigint;
    return type;
}

std::optional<DataType> commonType(DataType a, DataType b)
{
    std::optional<DataType> type = commonPlainType(a, b);
    if (!type) return type;
    type->modifier = commonModifier(a, b);
    type->isTypedText = a.isTypedText || b.isTypedText;
    return type;
}

DataType exactResultType(const std::string& name, DataType a, DataType b)
{
    if (name == "/") return preciseType(TypeKind::kNumeric);
    if (name == "div") return {TypeKind::kNumeric};
    if (name == "*") return decimalType(wholeDigitsOf(a) + wholeDigitsOf(b), a.scale + b.scale);
    return commonExactType(a, b);
}

DataType sumType(DataType argument)
{
    // Together with the spare room of 64 bits, this allows for 900 million of the largest values.
    constexpr int kCarryDigits = 8;
    if (argument.kind != TypeKind::kDecimal) return {argument.kind, argument.scale};
    return decimalType(wholeDigitsOf(argument) + kCarryDigits, argument.scale);
}

DataType resultType(const std::string& name, TypeKind kind, const std::vector<Scalar>& arguments)
{
    if (kind == TypeKind::kNull) return arguments[0].type;
    if (kind == TypeKind::kJson) return jsonResultType(name, arguments);
    if (kind == TypeKind::kTimestamp || kind == TypeKind::kInterval || kind == TypeKind::kTime)
        return temporalResultType(name, kind, arguments);
    if (kind != TypeKind::kDecimal && kind != TypeKind::kNumeric) return {kind};
    if (name != "+" && name != "-" && name != "*" && name != "%" && name != "mod")
        return roundedType(kind, arguments);
    DataType type = exactResultType(name, arguments[0].type, arguments[1].type);
    type.kind = kind;
    return type;
}

}  // namespace foreshard::sql
