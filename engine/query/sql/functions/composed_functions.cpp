#include "engine/query/sql/functions/composed_functions.h"

#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/functions/postgres_arrays.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

Formula asInt(const Catalog& catalog, Formula count)
{
    if (count.ok() && catalog.isPostgres()) count->type.modifier = kIntBits;
    return count;
}

// As concat() writes it.
Formula printedValue(const Catalog& catalog, const Scalar& value)
{
    const Formula text = castInDialect(catalog, paddedChar(value), {TypeKind::kText});
    return value.type.kind == TypeKind::kBoolean ? formula("left", {text, wholeNumber(1)}) : text;
}

Formula formattedText(const Catalog& catalog, Scalars arguments)
{
    for (Scalar& argument : arguments) {
        FS_TRY(argument, printedValue(catalog, argument));
    }
    return makeCall("format", std::move(arguments));
}

Formula formattedNumber(const Scalar& number, const Scalar& format)
{
    if (number.type.isExact())
        return formula("$to_char", {makeCast(number, preciseType(TypeKind::kNumeric)), format});
    return formula("$to_char",
                   {widenedReal(number), format, wholeNumber(isReal(number.type) ? 6 : 15)});
}

Formula countOfNulls(const Scalars& values, bool countsOthers)
{
    // Halving keeps a long list within the depth that a stored plan may have.
    if (values.size() > 1) {
        const auto middle = values.begin() + std::ssize(values) / 2;
        return formula("+", {countOfNulls({values.begin(), middle}, countsOthers),
                             countOfNulls({middle, values.end()}, countsOthers)});
    }
    return formula("case", {formula("is_null", {values[0]}), wholeNumber(countsOthers ? 0 : 1),
                            wholeNumber(countsOthers ? 1 : 0)});
}

std::optional<Formula> textCall(const Catalog& catalog, const std::string& name,
                                const Scalars& arguments)
{
    const Scalar& first = arguments[0];
    if (name == "format") return formattedText(catalog, arguments);
    if (name == "num_nulls" || name == "num_nonnulls")
        return asInt(catalog, countOfNulls(arguments, name == "num_nonnulls"));
    if (arguments.size() == 2) {
        if (name == "to_char" && first.type.isNumber()) return formattedNumber(first, arguments[1]);
        if (name == "to_number" && first.type.kind == TypeKind::kText)
            return formulaAs(makeCall("$to_number", arguments), preciseType(TypeKind::kNumeric));
    }
    if (arguments.size() != 1) return std::nullopt;
    if (name == "quote_literal" || name == "quote_nullable") {
        const Formula quoted =
            formula("quote_literal", {castInDialect(catalog, first, {TypeKind::kText})});
        return name == "quote_literal" ? quoted
                                       : formula("coalesce", {quoted, textLiteral("NULL")});
    }
    if (name == "to_hex" && first.type.kind == TypeKind::kBigint && first.type.modifier != 0)
        return formula(name, {formula("&", {first, wholeNumber(UINT32_MAX)})});
    if (name == "bit_length")
        return asInt(catalog, formula("*", {formula("octet_length", {first}), wholeNumber(8)}));
    if (name == "pg_size_pretty" && first.type.isExact())
        return formula(name, {makeCast(first, preciseType(TypeKind::kNumeric))});
    const bool isBytes =
        first.type.kind == TypeKind::kBytes || isConstantOf(first, TypeKind::kText);
    if (catalog.isPostgres() && isBytes && isListedIn(" sha224 sha256 sha384 sha512 ", name))
        return formula("decode",
                       {formula(name, {makeCast(first, {TypeKind::kBytes})}), textLiteral("hex")});
    return std::nullopt;
}

// Gives the array and the elements after it one type, and makes an array of each element.
Result<Scalars> asArraysOfOneType(const Catalog& catalog, const std::string& name, Scalars values)
{
    // Appending converts the array to the type that also holds the element.
    Formula widened = flattenedArray(values[0]);
    for (std::size_t i = 1; i < values.size(); ++i)
        widened = formulaInDialect(catalog, "array_append", {widened, values[i]});
    FS_TRY(const Scalar all, widened);
    if (!all.type.isTypedArray() || normalizedType(all.type, true) != all.type)
        return Error{Errc::kUnsupported, name + " cannot compare these elements"}.withAdvice(
            "cast the array to one of a plain type, such as TEXT[]");
    FS_TRY(values[0], castInDialect(catalog, values[0],
                                    values[0].type.isArray()
                                        ? withInnermost(values[0].type, innermostOf(all.type))
                                        : all.type));
    for (std::size_t i = 1; i < values.size(); ++i) {
        FS_TRY(values[i], castInDialect(catalog, values[i], innermostOf(all.type)));
        FS_TRY(values[i], makeArray({values[i]}, values[i].type));
    }
    return values;
}

// array_positions(), and array_position() with a start.
Formula positionsInArray(const Catalog& catalog, const std::string& name, const Scalars& arguments)
{
    FS_TRY(Scalars arrays, asArraysOfOneType(catalog, name, {arguments[0], arguments[1]}));
    arrays.push_back(arguments.size() > 2 ? arguments[2] : wholeNumber(1));
    FS_TRY(Scalar positions, makeCall("$array_positions", std::move(arrays)));
    FS_TRY(const Scalar index, asInt(catalog, wholeNumber(0)));
    if (arguments.size() > 2)
        return formulaAs(formula("->", {positions, wholeNumber(0)}), index.type);
    positions.type = computedArray(arrayOf(index.type));
    return positions;
}

Formula filledWithValue(const Scalar& value, const Scalar& lengths)
{
    const DataType type = declaredTypeOf(value.type);
    if (type.kind == TypeKind::kNull || type.isArray())
        return wrongArguments("array_fill",
                              "(value, ARRAY[length, ...]) with a typed single value");
    FS_TRY(Scalar array, formula("$array_fill", {makeArray({value}, type),
                                                 makeCast(lengths, arrayOf({TypeKind::kBigint}))}));
    array.type = computedArray(arrayOf(type));
    return array;
}

// The number of ascending bounds that the value has reached.
Formula bucketAmongBounds(const Catalog& catalog, const Scalar& value, const Scalar& given)
{
    FS_TRY(const Scalar bounds,
           given.type.isArray() ? given
                                : makeCast(given, literalArrayType(given, arrayOf(value.type))));
    if (!bounds.type.isTypedArray())
        return wrongArguments("width_bucket", "(x, ARRAY[bound, ...])");
    FS_TRY(const Scalars arrays, asArraysOfOneType(catalog, "width_bucket", {bounds, value}));
    return asInt(catalog, onlyIf(isPresent(value), makeCall("$width_bucket", arrays)));
}

// PostgreSQL converts the names to text.
Formula objectWithTextNames(const Catalog& catalog, const std::string& name, Scalars arguments)
{
    for (std::size_t i = 0; i < arguments.size(); i += 2) {
        if (arguments[i].type.kind == TypeKind::kText) continue;
        FS_TRY(arguments[i], jsonOperand(arguments[i], catalog.timeZone));
        FS_TRY(arguments[i], castInDialect(catalog, arguments[i], {TypeKind::kText}));
    }
    return postgresCall(name, std::move(arguments), catalog.timeZone);
}

// The last argument says what to do with a NULL value.
Formula laxJsonbSet(Scalars arguments)
{
    if (arguments.size() == 3) arguments.push_back(literalOf(TypeKind::kBoolean, 1));
    if (arguments.size() == 4) arguments.push_back(textLiteral("use_json_null"));
    const Scalar treatment = arguments.back();
    if (arguments.size() != 5 || !isLiteral(treatment)
        || !isListedIn(" use_json_null delete_key return_target ", treatment.text))
        return wrongArguments(
            "jsonb_set_lax",
            "(json, path, value [, create [, treatment]]), where the treatment is "
            "'use_json_null', 'delete_key' or 'return_target'");
    const DataType jsonb{TypeKind::kJson, 0, TypeForm::kJsonb};
    const Formula target = makeCast(arguments[0], jsonb);
    const Formula path = makeCast(arguments[1], arrayOf({TypeKind::kText}));
    const Formula value = makeCast(arguments[2], jsonb);
    Formula changed =
        formula("jsonb_set",
                {target, path, formula("coalesce", {value, makeCast(textLiteral("null"), jsonb)}),
                 arguments[3]});
    if (treatment.text == "use_json_null") return changed;
    const Formula otherwise = treatment.text == "delete_key"
                                  ? formula("jsonb_delete_path", {target, path})
                                  : onlyIf(isPresent(path), target);
    return formula("case", {isPresent(value), changed, isPresent(arguments[3]), otherwise});
}

std::optional<Formula> containerCall(const Catalog& catalog, const std::string& name,
                                     const Scalars& arguments)
{
    const std::size_t count = arguments.size();
    if ((name == "array_positions" && count == 2) || (name == "array_position" && count == 3))
        return positionsInArray(catalog, name, arguments);
    if (name == "array_replace" && count == 3) {
        const Result<Scalars> arrays = asArraysOfOneType(catalog, name, arguments);
        return arrays.ok() ? makeCall("$array_replace", *arrays) : arrays.error();
    }
    if (catalog.isPostgres()
        && (name == kBuildCompactObject
            || isListedIn(" json_build_object jsonb_build_object ", name)))
        return objectWithTextNames(catalog, name, arguments);
    if (name == "jsonb_set_lax") return laxJsonbSet(arguments);
    if (count != 2) return std::nullopt;
    if (name == "array_fill") return filledWithValue(arguments[0], arguments[1]);
    if (name == "width_bucket") return bucketAmongBounds(catalog, arguments[0], arguments[1]);
    if ((name == "#>" || name == "#>>") && arguments[1].type.isArray())
        return makeCall(name == "#>" ? "$json_extract" : "$json_extract_text", arguments);
    return std::nullopt;
}

// Other names of functions and operators. Drivers that take ? for a parameter need some of them.
constexpr auto kFunctionAliases = std::to_array<std::pair<std::string_view, const char*>>({
    {"#-", "jsonb_delete_path"},
    {"@", "abs"},
    {"^@", "starts_with"},
    {"jsonb_contained", "<@"},
    {"jsonb_contains", "@>"},
    {"jsonb_exists", "?"},
    {"jsonb_exists_all", "?&"},
    {"jsonb_exists_any", "?|"},
    {"|/", "sqrt"},
    {"||/", "cbrt"},
});

struct ComposedFunction {
    const char* name;
    const char* usage;
};

constexpr auto kComposedFunctions = std::to_array<ComposedFunction>({
    {"age", "(later, earlier), for example with CURRENT_DATE as the later time"},
    {"array_fill", "(value, ARRAY[length, ...])"},
    {"array_positions", "(array, element)"},
    {"array_replace", "(array, old, new)"},
    {"bit_length", "(text)"},
    {"isfinite", "(time)"},
    {"jsonb_set_lax", "(json, path, value [, create [, treatment]])"},
    {"justify_days", "(interval)"},
    {"justify_hours", "(interval)"},
    {"justify_interval", "(interval)"},
    {"make_interval", "(years, months, weeks, days, hours, mins, secs), or name them: days => 3"},
    {"make_timestamptz", "(year, month, day, hour, minute, second [, zone])"},
    {"num_nonnulls", "(value, ...)"},
    {"num_nulls", "(value, ...)"},
    {"overlaps", "(start, end, other start, other end)"},
    {"quote_nullable", "(value)"},
    {"to_number", "(text, format)"},
});

}  // namespace

std::vector<std::string> composedFunctionNames()
{
    std::vector<std::string> names(kComposedFunctions.size());
    std::ranges::transform(kComposedFunctions, names.begin(), &ComposedFunction::name);
    for (const auto& alias : kFunctionAliases)
        if (alias.first.starts_with('j')) names.emplace_back(alias.first);
    return names;
}

std::optional<Formula> composedCall(const Catalog& catalog, const std::string& name,
                                    const Scalars& arguments)
{
    for (const auto& [alias, known] : kFunctionAliases)
        if (name == alias)
            return catalog.isPostgres() ? postgresCall(known, arguments, catalog.timeZone)
                                        : makeCall(known, arguments);
    for (const auto rules : {textCall, containerCall, composedTimeCall})
        if (auto call = arguments.empty() ? std::nullopt : rules(catalog, name, arguments))
            return call;
    for (const ComposedFunction& function : kComposedFunctions)
        if (name == function.name) return wrongArguments(name, function.usage);
    return std::nullopt;
}

Formula castInDialect(const Catalog& catalog, const Formula& value, DataType type)
{
    if (!value.ok()) return value;
    if (catalog.isPostgres()) return postgresCast(*value, type, catalog.timeZone);
    return formulaAs(operandInZone(*value, type, catalog.timeZone), type);
}

Formula formulaInDialect(const Catalog& catalog, const std::string& name,
                         std::initializer_list<Formula> parts)
{
    Scalars arguments;
    for (const Formula& part : parts) {
        FS_TRY(arguments.emplace_back(), part);
    }
    return catalog.isPostgres() ? postgresCall(name, std::move(arguments), catalog.timeZone)
                                : makeCallInZone(name, std::move(arguments), catalog.timeZone);
}

Error wrongArguments(const std::string& name, const std::string& usage)
{
    return withState(SqlState::kUndefinedFunction,
                     {Errc::kInvalid, name + "() has the wrong arguments: write " + name + usage});
}

}  // namespace foreshard::sql::planner
