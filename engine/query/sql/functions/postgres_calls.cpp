#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/text/posix_regex.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/sql/functions/postgres_arrays.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

bool isJsonb(const Scalar& value) { return value.type.form == TypeForm::kJsonb; }

// A literal that takes its type from the other arguments.
bool isUntyped(const Scalar& value)
{
    return value.type.kind == TypeKind::kNull
           || (isLiteral(value) && value.type == DataType{TypeKind::kText});
}

bool choosesArgument(const std::string& name)
{
    return isListedIn(" case coalesce least greatest nullif if ifnull nvl ", name);
}

bool buildsJson(const std::string& name)
{
    return name.starts_with("to_json") || name.find("_build_") != std::string::npos;
}

// Of the arguments that determine the result's type.
std::uint16_t sharedModifier(const std::string& name, const Scalars& arguments)
{
    DataType shared;
    for (const Scalar& argument : arguments) {
        if (argument.type.kind == TypeKind::kBoolean) continue;
        if (isUntyped(argument)) {
            const bool keepsLimit =
                argument.type.kind == TypeKind::kNull || typeOfNumeral(argument.text).has_value();
            if (keepsLimit) continue;
        }
        const std::uint16_t modifier = commonModifier(shared, argument.type);
        shared = argument.type;
        shared.modifier = modifier;
        if (isListedIn(" nullif << >> ", name)) break;
    }
    return shared.modifier;
}

// An operator keeps REAL only among REAL operands, and a list unless it has a DOUBLE.
Status convertReals(const std::string& name, Scalars& arguments)
{
    if (std::ranges::none_of(arguments, isReal, &Scalar::type)) return {};
    const bool isList =
        (choosesArgument(name) && name != "nullif") || (name == "in" && arguments.size() > 2);
    const bool isOperator = takesOneType(name) || isListedIn(" + - * / ", name);
    const bool staysReal = std::ranges::none_of(arguments, [isList](const Scalar& one) {
        return !isReal(one.type)
               && (isList ? one.type.kind == TypeKind::kDouble : one.type.isNumber());
    });
    if (!staysReal || (!isList && !isOperator)) return {};
    for (Scalar& argument : arguments) {
        if (!isUntyped(argument) && !argument.type.isNumber()) continue;
        FS_TRY(argument,
               postgresCast(argument, {.kind = TypeKind::kDouble, .modifier = kRealBits}, {}));
    }
    return {};
}

Status widenReals(const std::string& name, Scalars& arguments)
{
    const bool hasArray = std::ranges::any_of(arguments, &DataType::isArray, &Scalar::type);
    const bool onlyCompares = takesOneType(name) && sharedModifier({}, arguments) == kRealBits;
    if (hasArray || onlyCompares || buildsJson(name) || name.find("array") != std::string::npos)
        return {};
    for (Scalar& argument : arguments) {
        FS_TRY(argument, widenedReal(std::move(argument)));
    }
    return {};
}

Status convertTexts(const std::string& name, Scalars& arguments, const std::string& zone)
{
    const bool isConcat = name == "concat" || name == "concat_ws";
    const auto isText = [](const Scalar& one) {
        return one.type.kind == TypeKind::kText && !isLiteral(one);
    };
    const auto hasOwnOperator = [&](const Scalar& one) {
        return one.type.isArray() || one.type.kind == TypeKind::kBytes
               || (one.type.kind == TypeKind::kJson && std::ranges::none_of(arguments, isText));
    };
    const bool joinsTexts = name == "||" && std::ranges::none_of(arguments, hasOwnOperator);
    for (Scalar& part : arguments) {
        if (isConcat || buildsJson(name)) {
            FS_TRY(part, isConcat ? paddedChar(part) : jsonOperand(part, zone));
        }
        if (!isConcat && !joinsTexts) continue;
        FS_TRY(part, postgresCast(part, {TypeKind::kText}, zone, joinsTexts));
    }
    const bool isMatch = isListedIn(" ~ ~* !~ !~* ", name);
    if (isMatch || isListedIn(" ~~ ~~* !~~ !~~* octet_length ", name)) {
        FS_TRY(arguments[0], paddedChar(arguments[0]));
    }
    if (arguments.size() < 2 || arguments[1].type.kind != TypeKind::kText) return {};
    const bool hasRegex =
        isMatch
        || isListedIn(
            " regexp_like regexp_substr regexp_replace regexp_count regexp_instr regexp_match"
            " $regexp_matches regexp_split_to_array ",
            name)
        || (name == "substring" && arguments.size() == 2);
    if (hasRegex && !arguments[1].text.starts_with(kPosixRegexPrefix)) {
        FS_TRY(arguments[1],
               makeCall("||", {textLiteral(std::string(kPosixRegexPrefix)), arguments[1]}));
    }
    return {};
}

// A literal that is not JSON is an error in PostgreSQL, so it can remain a text.
Status convertJsonb(const std::string& name, Scalars& arguments)
{
    if ((!takesOneType(name) && name != "||") || std::ranges::none_of(arguments, isJsonb))
        return {};
    for (Scalar& argument : arguments) {
        if (!isUntyped(argument)) continue;
        const Result<Scalar> json = makeCast(argument, {TypeKind::kJson, 0, TypeForm::kJsonb});
        if (json.ok()) argument = *json;
    }
    if (!isListedIn(" < <= > >= least greatest ", name) || !std::ranges::all_of(arguments, isJsonb))
        return {};
    for (Scalar& argument : arguments) {
        FS_TRY(argument, postgresSortKey(std::move(argument)));
    }
    return {};
}

Result<Scalar> roundedNumber(const std::string& name, Scalars arguments)
{
    Scalar& number = arguments[0];
    if (number.type.kind == TypeKind::kBigint) {
        FS_TRY(number,
               makeCast(number, {arguments.size() == 1 ? TypeKind::kDouble : TypeKind::kNumeric}));
    }
    const TypeKind kind = number.type.kind;
    if (name == "round" && arguments.size() == 1 && kind == TypeKind::kDouble)
        return makeCall("$pg_round", std::move(arguments));
    FS_TRY(Scalar result, makeCall(name, arguments));
    if (name == "sign")
        return makeCast(std::move(result),
                        number.type.isExact() ? decimalType(1, 0) : DataType{TypeKind::kDouble});
    // The result has exactly the wanted places, also if the number has fewer.
    const Scalar& places = arguments.back();
    if (!result.type.isExact() || name == "div" || !isConstantOf(places, TypeKind::kBigint)
        || places.cell <= result.type.scale || places.cell > kNumericScaleMax)
        return result;
    return makeCast(std::move(result),
                    {TypeKind::kNumeric, static_cast<std::uint8_t>(places.cell)});
}

Result<Scalar> replacedCall(const std::string& name, Scalars& arguments, const std::string& zone)
{
    if (isListedIn(" round trunc floor ceil ceiling sign div ", name))
        return roundedNumber(name, arguments);
    if (name == kBuildCompactObject) return makeCall("json_build_object", arguments);
    if (name.starts_with("json_build_")) {
        FS_TRY(Scalar container, makeCall(name, arguments));
        return spacedJson(std::move(container));
    }
    if (name == "trim_scale" && arguments.size() == 1 && arguments[0].type.isExact()) {
        FS_TRY(Scalar number, makeCast(arguments[0], preciseType(TypeKind::kNumeric)));
        return withModifier(std::move(number), kTrimmedScale);
    }
    if (arguments.size() == 2 && isJsonb(arguments[0])) {
        const DataType key = arguments[1].type;
        // makeCall() would compare them as numbers.
        if (key == arguments[0].type && isListedIn(" < <= > >= ", name))
            return Scalar{Scalar::Kind::kCall, {TypeKind::kBoolean}, kNullCell, name, arguments};
        if (name == "element_at") return makeCall("->", arguments);
        if (name == "-" && (key.kind == TypeKind::kBigint || key.isArray()))
            return makeCall("$pg_delete", arguments);
    }
    if (auto call = postgresTimeCall(name, arguments, zone)) return std::move(*call);
    FS_TRY(Scalar call, makeCallInZone(name, arguments, zone));
    return withImpliedTimeBound(std::move(call));
}

}  // namespace

bool returnsInt(const std::string& name)
{
    return isListedIn(
        " length char_length character_length octet_length position strpos ascii get_byte"
        " regexp_instr bit_length num_nulls num_nonnulls"
        " regexp_count width_bucket cardinality array_length array_upper array_lower array_ndims"
        " array_position json_array_length jsonb_array_length ",
        name);
}

Result<Scalar> postgresCall(const std::string& name, Scalars arguments, const std::string& zone)
{
    if (arguments.empty())
        return makeCall(name == kBuildCompactObject ? "json_build_object" : name, {});
    FS_TRY_STATUS(convertArrays(name, arguments, zone));
    FS_TRY_STATUS(convertTexts(name, arguments, zone));
    FS_TRY_STATUS(convertJsonb(name, arguments));
    FS_TRY_STATUS(convertReals(name, arguments));
    const std::uint16_t shared = sharedModifier(name, arguments);
    const TypeKind first = arguments[0].type.kind;
    FS_TRY_STATUS(widenReals(name, arguments));
    FS_TRY(Scalar call, replacedCall(name, arguments, zone));
    DataType& type = call.type;
    const bool isInteger = type.kind == TypeKind::kBigint;
    if (name == "nullif" && type.kind != first) {
        type.modifier = 0;
        return call;
    }
    if (isInteger && (returnsInt(name) || (name == "-" && first == TypeKind::kDate)))
        type.modifier = kIntBits;
    else if (shared != 0 && (isInteger || type.kind == TypeKind::kDouble)
             && isListedIn(" + - * / << negate abs nullif lcm ~ ", name))
        return withModifier(std::move(call), shared);
    else if (choosesArgument(name) || (isInteger && isListedIn(" % mod gcd & | # >> ", name)))
        type.modifier = shared;
    else if (type.kind == TypeKind::kInterval)
        type.modifier = intervalDaysOfCall(name, arguments);
    else if (name != "trim_scale" && name != "element_at")
        type.modifier = 0;
    return call;
}

}  // namespace foreshard::sql::planner
