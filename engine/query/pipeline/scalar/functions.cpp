#include "engine/query/pipeline/scalar/functions.h"

#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/evaluator.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/sql_state.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

using Scalars = std::vector<Scalar>;

constexpr int kNoConversion = 1000;

bool isAmong(std::string_view name, std::initializer_list<std::string_view> names)
{
    return std::ranges::find(names, name) != names.end();
}

bool isLiteral(const Scalar& value) { return value.kind == Scalar::Kind::kLiteral; }

bool isTextLiteral(const Scalar& value)
{
    return isLiteral(value) && value.type.kind == TypeKind::kText
           && value.type.form != TypeForm::kForeign;
}

bool isExactCell(DataType type) { return type.isExact() && !type.isText(); }

// Checks the call's settings, and computes it if it is constant. A constant that fails stays a
// call, since a CASE may never reach it.
Result<Scalar> foldedCall(const std::string& name, DataType type, Scalars arguments)
{
    Scalar call{Scalar::Kind::kCall, type, kNullCell, name, std::move(arguments)};
    if (!std::ranges::all_of(call.arguments, isLiteral)) {
        if (!isConditional(call)) FS_TRY_STATUS(FunctionTable::builtIn().kernelOf(call));
        return call;
    }
    FS_TRY(const Evaluator evaluator, Evaluator::compile(call));
    RowBatch oneRow;
    oneRow.origins.push_back(0);
    ValueContext context;
    const Column value = evaluator.evaluate(oneRow, context);
    if (context.errors.count > 0) return call;
    if (value.isNullAt(0)) return Scalar{Scalar::Kind::kLiteral, type};
    if (!type.isText()) return Scalar{Scalar::Kind::kLiteral, type, value.cells[0]};
    return Scalar{Scalar::Kind::kLiteral, type, 0, std::string(value.texts[0])};
}

Status convert(Scalar& value, DataType type)
{
    FS_TRY(value, makeCast(std::move(value), type));
    return {};
}

// An object, an array or a string. Other texts are compared with the text of a JSON value.
bool isJsonLiteral(const Scalar& value, BytesView openings)
{
    return isTextLiteral(value) && value.text.find_first_of(openings) == 0
           && !isNull(json::Validator().valueOf(value.text));
}

// The type that a text literal takes next to a value of type `other`, without losing digits.
DataType adaptedType(const Scalar& literal, DataType other)
{
    if (other.form == TypeForm::kJsonb && isJsonLiteral(literal, "{[\"")) return other;
    if (other.isArray() && literal.text.find_first_of("{[") == 0)
        for (const DataType array : {literalArrayType(literal, other), arrayOf({})})
            if (makeCast(literal, array).ok()) return array;
    if (other.kind == TypeKind::kNull || other.kind == TypeKind::kJson) return literal.type;
    if (other.isExact()) return typeOfNumeral(literal.text).value_or(other);
    if (!other.isTemporal()) return other;
    const auto cell = parseCell(literal.text, preciseType(other.kind));
    if (cell && microsOfCell(*cell, preciseType(other.kind)) != 0) other.scale = kMicrosScale;
    return other;
}

Result<DataType> unify(const std::string& name, std::vector<Scalar*> values)
{
    std::stable_partition(values.begin(), values.end(),
                          [](const Scalar* one) { return !isTextLiteral(*one); });
    const bool compares = isAmong(name, {"=", "<>", "<", "<=", ">", ">=", "in", "is_distinct"});
    DataType type;
    for (const Scalar* value : values) {
        const DataType own = isTextLiteral(*value) ? adaptedType(*value, type) : value->type;
        auto common = commonType(type, own);
        if (!common) {
            return withState(isInternalFunction(name) && name != "case"
                                 ? SqlState::kUndefinedFunction
                                 : SqlState::kDatatypeMismatch,
                             Error{Errc::kInvalid, name + " cannot combine " + typeText(type)
                                                       + " and " + typeText(value->type)
                                                       + ": convert one of them with CAST"});
        }
        // Two spellings of a value are equal if either side says so.
        for (const DataType side : {type, own})
            if (compares && side.form != TypeForm::kForeign && side.isString()
                && side.kind == common->kind && common->form == TypeForm::kPlain)
                common->form = side.form;
        type = *common;
    }
    const auto isWritten = [](const Scalar* one) { return isLiteral(*one); };
    if (compares) type = normalizedType(type, std::ranges::any_of(values, isWritten));
    for (Scalar* value : values)
        FS_TRY_STATUS(convert(*value, type));
    return type;
}

Status unifyAll(const std::string& name, Scalars& arguments)
{
    std::vector<Scalar*> values;
    for (Scalar& argument : arguments)
        values.push_back(&argument);
    FS_TRY(const DataType type, unify(name, std::move(values)));
    // greatest() has the type of its first argument, but may return another one.
    if (!arguments.empty() && isAmong(name, {"greatest", "least"})) arguments[0].type = type;
    return {};
}

int conversionCost(const Scalar& value, TypeKind to)
{
    using enum TypeKind;
    const TypeKind from = value.type.kind;
    if (from == to || from == kNull || to == kNull) return 0;
    if ((from == kBigint && to == kDecimal) || (from == kDate && to == kTimestamp)) return 1;
    if (value.type.isExact() && to == kDouble) return 2;
    if (to == kDecimal || to == kNumeric) return kNoConversion;
    if (from == kJson) return to == kText || to == kDouble ? 3 : 6;
    if (from == kText && to == kJson) return 3;
    if (!isTextLiteral(value)) return kNoConversion;
    return to == kBytes || parseCell(value.text, preciseType(to)) ? 4 : kNoConversion;
}

std::string parameterList(const Overload& overload)
{
    std::string text;
    for (std::size_t i = 0; i < overload.parameters.size(); ++i) {
        const TypeKind kind = overload.parameters[i];
        text.append(i < overload.required ? "" : "[").append(i == 0 ? "" : ", ");
        text.append(kind == TypeKind::kNull ? "value" : nameOf(kind));
        if (i >= overload.required) text += overload.variadic ? "...]" : "]";
    }
    return "(" + text + ")";
}

Error noOverload(const std::string& name, const Scalars& arguments)
{
    std::string accepted;
    for (const Overload& overload : FunctionTable::builtIn().overloads(name))
        accepted += (accepted.empty() ? "" : " or ") + parameterList(overload);
    if (accepted.empty()) {
        const std::string nearest = nearestName(name, functionNames());
        return {Errc::kNotFound, "there is no function " + name + ": "
                                     + (nearest.empty() ? "see the SQL function reference"
                                                        : "did you mean " + nearest + "?")};
    }
    std::string given;
    for (const Scalar& argument : arguments)
        given.append(given.empty() ? "" : ", ").append(nameOf(argument.type.kind));
    return withState(
        SqlState::kUndefinedFunction,
        {Errc::kInvalid, name + " does not take (" + given + "): it takes " + accepted});
}

DataType parameterType(const std::string& name, const Scalars& arguments, std::size_t i,
                       TypeKind wanted)
{
    const Scalar& value = arguments[i];
    const bool takesArray =
        name.starts_with("array") || name == "trim_array"
        || (i == 1 && isAmong(name, {"?|", "?&", "jsonb_set", "jsonb_insert", "jsonb_delete_path"}))
        || std::ranges::any_of(arguments,
                               [](const Scalar& one) { return one.type.form == TypeForm::kArray; });
    // '{a,b}' is PostgreSQL's form of an array.
    if (wanted == TypeKind::kJson && isTextLiteral(value) && takesArray)
        return {wanted, 0, TypeForm::kArray};
    return value.type.isString() || wanted == TypeKind::kTime ? preciseType(wanted)
                                                              : DataType{wanted};
}

// Calls the overload that needs the cheapest conversions.
Result<Scalar> resolveCall(const std::string& name, Scalars arguments)
{
    adaptArrayArguments(name, arguments);
    const Overload* best = nullptr;
    std::int64_t bestCost = kNoConversion;
    for (const Overload& overload : FunctionTable::builtIn().overloads(name)) {
        if (!overload.takes(arguments.size())) continue;
        std::int64_t cost = 0;
        for (std::size_t i = 0; i < arguments.size(); ++i)
            cost += conversionCost(arguments[i], overload.parameter(i));
        if (cost >= bestCost) continue;
        best = &overload;
        bestCost = cost;
    }
    if (best == nullptr) return noOverload(name, arguments);
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const TypeKind wanted = best->parameter(i);
        if (wanted == TypeKind::kNull || wanted == arguments[i].type.kind) continue;
        FS_TRY_STATUS(convert(arguments[i], parameterType(name, arguments, i, wanted)));
        arguments[i] = inWholeMillis(std::move(arguments[i]));
    }
    const DataType type = resultType(name, best->result, arguments);
    FS_TRY(Scalar call, foldedCall(name, type, std::move(arguments)));
    if (type.kind != TypeKind::kJson || name.find("jsonb") == std::string::npos)
        return inWholeMillis(std::move(call));
    return makeCast(std::move(call), {TypeKind::kJson, 0, TypeForm::kJsonb});
}

Result<Scalar> conditionalCall(const std::string& name, Scalars arguments)
{
    if (arguments.empty())
        return Error{Errc::kInvalid, name + " has no arguments: give it at least one"};
    if (name == "case" && arguments.size() % 2 == 0) arguments.emplace_back();
    std::vector<Scalar*> results;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        if (name == "coalesce" || (name == "case" && (i % 2 == 1 || i + 1 == arguments.size()))) {
            results.push_back(&arguments[i]);
            continue;
        }
        if (conversionCost(arguments[i], TypeKind::kBoolean) == kNoConversion) {
            return withState(
                SqlState::kDatatypeMismatch,
                Error{Errc::kInvalid, name + " takes BOOLEAN conditions, not "
                                          + typeText(arguments[i].type) + ": write a comparison"});
        }
        FS_TRY_STATUS(convert(arguments[i], {TypeKind::kBoolean}));
    }
    if (results.empty()) return foldedCall(name, {TypeKind::kBoolean}, std::move(arguments));
    FS_TRY(const DataType type, unify(name, std::move(results)));
    return foldedCall(name, type, std::move(arguments));
}

Result<Scalar> comparisonCall(const std::string& name, Scalars pair)
{
    if (pair[0].type.isArray() && pair[1].type.isArray()) adaptArrayArguments("=", pair);
    // An equality of two columns may become a join key, which needs one type.
    const bool mayBeKey = name == "=" && !isLiteral(pair[0]) && !isLiteral(pair[1]);
    for (std::size_t i = 0; i < 2 && name != "=" && name != "<>"; ++i) {
        const DataType other = pair[1 - i].type;
        if (pair[i].type.isArray() || other.isArray()) {
            FS_TRY_STATUS(unifyAll(name, pair));
            if (pair[i].type.isTypedArray()) break;
            return Error{
                Errc::kUnsupported,
                name
                    + " orders only arrays of one element type: cast both, for example to "
                      "BIGINT[]"};
        }
        if (pair[i].type.kind == TypeKind::kJson
            && (other.isNumber() || other.kind == TypeKind::kJson))
            FS_TRY_STATUS(convert(pair[i], {TypeKind::kDouble}));
    }
    // Cells are compared in their own scales, which is faster than a cast.
    const DataType a = pair[0].type;
    const DataType b = pair[1].type;
    const bool haveScales =
        (isExactCell(a) && isExactCell(b)) || (a.isTemporal() && a.kind == b.kind);
    if (mayBeKey || !haveScales) FS_TRY_STATUS(unifyAll(name, pair));
    return resolveCall(name, std::move(pair));
}

Result<Scalar> shiftedByMonths(Scalar time, CalendarSpan span, std::int64_t sign)
{
    const Scalar months{Scalar::Kind::kLiteral, {TypeKind::kBigint}, sign * span.months};
    FS_TRY(time, resolveCall("add_months", {std::move(time), months}));
    if (span.micros == 0) return time;
    const Scalar rest{Scalar::Kind::kLiteral, preciseType(TypeKind::kInterval), sign * span.micros};
    return resolveCall("+", {std::move(time), inWholeMillis(rest)});
}

Result<Scalar> arithmeticCall(const std::string& name, Scalars pair)
{
    if (name == "+" && isTextLiteral(pair[0])) std::swap(pair[0], pair[1]);
    if (name == "-" && pair[0].type.form == TypeForm::kJsonb
        && pair[1].type.kind == TypeKind::kText)
        return resolveCall("jsonb_delete", std::move(pair));
    if (isAmong(name, {"+", "-"}) && isTextLiteral(pair[1])) {
        if (const auto span = parseCalendarSpan(pair[1].text); span && span->months != 0)
            return shiftedByMonths(std::move(pair[0]), *span, name == "+" ? 1 : -1);
    }
    for (std::size_t i = 0; i < 2; ++i) {
        const DataType other = pair[1 - i].type;
        if (other.isExact() && isTextLiteral(pair[i]) && typeOfNumeral(pair[i].text))
            FS_TRY_STATUS(convert(pair[i], adaptedType(pair[i], other)));
        if (other.kind == TypeKind::kNumeric && pair[i].type.kind == TypeKind::kNull)
            FS_TRY_STATUS(convert(pair[i], other));
    }
    const DataType a = pair[0].type;
    const DataType b = pair[1].type;
    if (a.isExact() && b.isExact() && (a.kind != b.kind || a.kind != TypeKind::kBigint)) {
        const DataType type = exactResultType(name, a, b);
        if (type.kind == TypeKind::kNumeric) return foldedCall(name, type, std::move(pair));
        if (name != "*") FS_TRY_STATUS(unifyAll(name, pair));
    }
    return resolveCall(name, std::move(pair));
}

// || joins arrays, JSONB values and bytes as such, and anything else as text.
Result<Scalar> concatenation(Scalars pair)
{
    for (std::size_t i = 0; i < 2; ++i) {
        const DataType other = pair[1 - i].type;
        if (isTextLiteral(pair[i]) && pair[i].text.find_first_of("{[") == 0
            && other.kind == TypeKind::kJson)
            FS_TRY_STATUS(convert(pair[i], adaptedType(pair[i], other)));
        if (other.kind == TypeKind::kBytes && isLiteral(pair[i]))
            FS_TRY_STATUS(convert(pair[i], other));
    }
    const DataType a = pair[0].type;
    const DataType b = pair[1].type;
    const bool areJson = a.kind == TypeKind::kJson && b.kind == a.kind;
    if (a.form == TypeForm::kArray || b.form == TypeForm::kArray) {
        const bool isElement =
            (a.isTypedArray() && innermostOf(a) == b) || (b.isTypedArray() && innermostOf(b) == a);
        const bool joins =
            (areJson && !isElement) || a.kind == TypeKind::kNull || b.kind == TypeKind::kNull;
        return resolveCall(joins                        ? "array_cat"
                           : a.form == TypeForm::kArray ? "array_append"
                                                        : "array_prepend",
                           std::move(pair));
    }
    if (areJson) return resolveCall("jsonb_concat", std::move(pair));
    for (Scalar& part : pair)
        if (a.kind != TypeKind::kBytes || b.kind != a.kind)
            FS_TRY_STATUS(convert(part, {TypeKind::kText}));
    return resolveCall("||", std::move(pair));
}

// Rewrites a call that has no overloads of its own, and otherwise resolves it.
Result<Scalar> binaryCall(const std::string& name, Scalars pair)
{
    if (isAmong(name, {"=", "<>", "<", "<=", ">", ">="}))
        return comparisonCall(name, std::move(pair));
    if (isAmong(name, {"+", "-", "*", "/", "%", "mod", "div"}))
        return arithmeticCall(name, std::move(pair));
    if (name == "!=") return comparisonCall("<>", std::move(pair));
    if (name.starts_with("!~")) {
        FS_TRY(Scalar positive, resolveCall(name.substr(1), std::move(pair)));
        return resolveCall("not", {std::move(positive)});
    }
    if (name == "||") return concatenation(std::move(pair));
    // These two fields have a fraction.
    if (isAmong(name, {"extract", "date_part"}) && isTextLiteral(pair[0])) {
        FS_TRY(const Scalar field, resolveCall("lower", {pair[0]}));
        if (pair[1].type.kind == TypeKind::kTime)
            FS_TRY_STATUS(convert(pair[1], preciseType(TypeKind::kInterval)));
        if (isAmong(field.text, {"microsecond", "microseconds"}))
            return resolveCall("$microseconds", {std::move(pair[1])});
        if (field.text == "epoch") return resolveCall("epoch", {std::move(pair[1])});
        if (isAmong(field.text, {"second", "seconds"}))
            return resolveCall("fractional_second", {std::move(pair[1])});
    }
    return resolveCall(name, std::move(pair));
}

const char* literalAdvice(TypeKind kind)
{
    if (kind == TypeKind::kInterval)
        return "write it like '90 seconds'; months and years can only be added to a time";
    if (kind == TypeKind::kTime) return "write it like '10:05:00'";
    if (kind == TypeKind::kTimestamp) return "write it like '2024-05-17 10:05:00'";
    return kind == TypeKind::kDate ? "write it like '2024-05-17'" : "correct the value or the type";
}

Result<Scalar> rewrittenCall(const std::string& name, Scalars arguments)
{
    if (isAmong(name, {"and", "or", "case", "coalesce"}))
        return conditionalCall(name, std::move(arguments));
    if (isAmong(name, {"ifnull", "nvl"})) return conditionalCall("coalesce", std::move(arguments));
    if (name == "if") {
        if (arguments.size() == 3) return conditionalCall("case", std::move(arguments));
        return Error{Errc::kInvalid, "if takes three arguments: write if(condition, then, else)"};
    }
    if (isAmong(name, {"in", "is_distinct", "nullif", "greatest", "least"}))
        FS_TRY_STATUS(unifyAll(name, arguments));
    if (isAmong(name, {"concat", "concat_ws"})) {
        for (Scalar& part : arguments)
            FS_TRY_STATUS(convert(part, {TypeKind::kText}));
    }
    // Flink's form takes and returns a text.
    if (name == "convert_tz" && !arguments.empty() && arguments[0].type.kind == TypeKind::kText
        && !isTextLiteral(arguments[0])) {
        FS_TRY_STATUS(convert(arguments[0], {TypeKind::kTimestamp}));
        FS_TRY(Scalar time, resolveCall(name, std::move(arguments)));
        return resolveCall("date_format",
                           {std::move(time),
                            {Scalar::Kind::kLiteral, {TypeKind::kText}, 0, "yyyy-MM-dd HH:mm:ss"}});
    }
    if (arguments.size() == 2) return binaryCall(name, std::move(arguments));
    return resolveCall(name, std::move(arguments));
}

}  // namespace

Result<Scalar> makeCall(const std::string& name, std::vector<Scalar> arguments)
{
    return callOnNestedParts(name, std::move(arguments), rewrittenCall);
}

Result<Scalar> makeCast(Scalar value, DataType type)
{
    value.type.isLoose = type.isLoose;
    if (value.type == type) return value;
    if (value.type.kind == TypeKind::kNull) return Scalar{Scalar::Kind::kLiteral, type};
    if (castsElements(value.type, type))
        return castElements(std::move(value), type, [](Scalar element) { return element; });
    if (castKernel(value.type.kind, type.kind) == nullptr) {
        return withState(
            SqlState::kCannotCoerce,
            Error{Errc::kInvalid,
                  "cannot cast " + typeText(value.type) + " to " + typeText(type)
                      + ": convert it with a function, such as to_timestamp or extract"});
    }
    const bool mustFold = isTextLiteral(value);
    Scalars arguments;
    arguments.push_back(std::move(value));
    FS_TRY(Scalar cast, foldedCall("cast", type, std::move(arguments)));
    if (!mustFold || isLiteral(cast)) return cast;
    return withState(stateOfInvalid(type),
                     Error{Errc::kInvalid, scalarText(cast.arguments[0], {}) + " is not a valid "
                                               + typeText(type) + ": " + literalAdvice(type.kind)});
}

Scalar inWholeMillis(Scalar value)
{
    const TypeKind kind = value.type.kind;
    if (!isLiteral(value) || (kind != TypeKind::kTimestamp && kind != TypeKind::kInterval)
        || (value.cell != kNullCell && microsOfCell(value.cell, value.type) != 0))
        return value;
    value.cell = millisOfCell(value.cell, value.type);
    value.type.scale = 0;
    return value;
}

bool isInternalFunction(const std::string& name)
{
    return name.empty() || name[0] < 'a' || name[0] > 'z'
           || isAmong(name, {"and", "or", "not", "in", "case", "negate", "is_null", "is_true",
                             "is_distinct", "field_of", "fractional_second", "to_instant"});
}

std::vector<std::string> functionNames()
{
    std::vector<std::string> names = FunctionTable::builtIn().names();
    std::erase_if(names, [](const std::string& name) {
        return isInternalFunction(name) || name.ends_with("_escape")
               || isAmong(name, {"like", "ilike"});
    });
    names.insert(names.end(), {"coalesce", "if", "ifnull", "nvl"});
    std::ranges::sort(names);
    return names;
}

}  // namespace foreshard::sql
