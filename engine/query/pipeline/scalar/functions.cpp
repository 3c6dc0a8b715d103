#include "engine/query/pipeline/scalar/functions.h"

#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/scalar/evaluator.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

using Scalars = std::vector<Scalar>;

constexpr int kNoConversion = 1000;
// A product with more fractional digits would leave too few of its 18 digits before the point.
constexpr int kProductScaleMax = 9;

bool isAmong(std::string_view name, std::initializer_list<std::string_view> names)
{
    return std::ranges::find(names, name) != names.end();
}

bool isLiteral(const Scalar& value) { return value.kind == Scalar::Kind::kLiteral; }

bool isTextLiteral(const Scalar& value)
{
    return isLiteral(value) && value.type.kind == TypeKind::kText;
}

bool isExact(DataType type)
{
    return type.kind == TypeKind::kBigint || type.kind == TypeKind::kDecimal;
}

bool isNumeric(DataType type) { return isExact(type) || type.kind == TypeKind::kDouble; }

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

// The type that a text literal takes next to a value of type `other`, without losing digits.
DataType adaptedType(const Scalar& literal, DataType other)
{
    if (other.kind == TypeKind::kNull || other.kind == TypeKind::kJson) return literal.type;
    const std::size_t point = literal.text.find('.');
    if (!isExact(other) || point == std::string::npos) return other;
    const std::size_t scale = literal.text.size() - point - 1;
    if (scale > kProductScaleMax) return {TypeKind::kDouble};
    return {TypeKind::kDecimal, static_cast<std::uint8_t>(scale)};
}

Status unify(const std::string& name, std::vector<Scalar*> values)
{
    std::stable_partition(values.begin(), values.end(),
                          [](const Scalar* one) { return !isTextLiteral(*one); });
    DataType type;
    for (const Scalar* value : values) {
        const auto common =
            commonType(type, isTextLiteral(*value) ? adaptedType(*value, type) : value->type);
        if (!common) {
            return Error{Errc::kInvalid, name + " cannot combine " + typeText(type) + " and "
                                             + typeText(value->type)
                                             + ": convert one of them with CAST"};
        }
        type = *common;
    }
    for (Scalar* value : values)
        FS_TRY_STATUS(convert(*value, type));
    return {};
}

Status unifyAll(const std::string& name, Scalars& arguments)
{
    std::vector<Scalar*> values;
    for (Scalar& argument : arguments)
        values.push_back(&argument);
    return unify(name, std::move(values));
}

int conversionCost(const Scalar& value, TypeKind to)
{
    using enum TypeKind;
    const TypeKind from = value.type.kind;
    if (from == to || from == kNull || to == kNull) return 0;
    if ((from == kBigint && to == kDecimal) || (from == kDate && to == kTimestamp)) return 1;
    if (isExact(value.type) && to == kDouble) return 2;
    if (to == kDecimal) return kNoConversion;
    if (from == kJson) return to == kText || to == kDouble ? 3 : 6;
    if (from == kText && to == kJson) return 3;
    return isTextLiteral(value) && parseCell(value.text, {to}) ? 4 : kNoConversion;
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
    return {Errc::kInvalid, name + " does not take (" + given + "): it takes " + accepted};
}

std::uint8_t resultScale(const std::string& name, const Scalars& arguments)
{
    const std::uint8_t scale = arguments[0].type.scale;
    if (name == "*") return static_cast<std::uint8_t>(scale + arguments[1].type.scale);
    if (!isAmong(name, {"round", "trunc", "truncate", "floor", "ceil", "ceiling"})) return scale;
    if (arguments.size() == 1) return 0;
    if (!isLiteral(arguments[1])) return scale;
    return static_cast<std::uint8_t>(std::clamp<std::int64_t>(arguments[1].cell, 0, scale));
}

// Calls the overload that needs the cheapest conversions.
Result<Scalar> resolveCall(const std::string& name, Scalars arguments)
{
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
        if (wanted != TypeKind::kNull && wanted != arguments[i].type.kind)
            FS_TRY_STATUS(convert(arguments[i], {wanted}));
    }
    DataType type = best->result == TypeKind::kNull ? arguments[0].type : DataType{best->result};
    if (best->result == TypeKind::kDecimal) type.scale = resultScale(name, arguments);
    return foldedCall(name, type, std::move(arguments));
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
            return Error{Errc::kInvalid, name + " takes BOOLEAN conditions, not "
                                             + typeText(arguments[i].type)
                                             + ": write a comparison"};
        }
        FS_TRY_STATUS(convert(arguments[i], {TypeKind::kBoolean}));
    }
    FS_TRY_STATUS(unify(name, std::move(results)));
    const DataType type = arguments.back().type;
    return foldedCall(name, type, std::move(arguments));
}

Result<Scalar> comparisonCall(const std::string& name, Scalars pair)
{
    // An equality of two columns may become a join key, which needs one type.
    const bool mayBeKey = name == "=" && !isLiteral(pair[0]) && !isLiteral(pair[1]);
    for (std::size_t i = 0; i < 2 && name != "=" && name != "<>"; ++i) {
        const DataType other = pair[1 - i].type;
        if (pair[i].type.kind == TypeKind::kJson && (isNumeric(other) || other == pair[i].type))
            FS_TRY_STATUS(convert(pair[i], {TypeKind::kDouble}));
    }
    // Exact numbers are compared in their own scales, because rescaling could overflow.
    if (mayBeKey || !isExact(pair[0].type) || !isExact(pair[1].type))
        FS_TRY_STATUS(unifyAll(name, pair));
    return resolveCall(name, std::move(pair));
}

Result<Scalar> shiftedByMonths(Scalar time, CalendarSpan span, std::int64_t sign)
{
    const Scalar months{Scalar::Kind::kLiteral, {TypeKind::kBigint}, sign * span.months};
    FS_TRY(time, resolveCall("add_months", {std::move(time), months}));
    if (span.ms == 0) return time;
    const Scalar rest{Scalar::Kind::kLiteral, {TypeKind::kInterval}, sign * span.ms};
    return resolveCall("+", {std::move(time), rest});
}

Result<Scalar> arithmeticCall(const std::string& name, Scalars pair)
{
    if (name == "+" && isTextLiteral(pair[0])) std::swap(pair[0], pair[1]);
    if (isAmong(name, {"+", "-"}) && isTextLiteral(pair[1])) {
        if (const auto span = parseCalendarSpan(pair[1].text); span && span->months != 0)
            return shiftedByMonths(std::move(pair[0]), *span, name == "+" ? 1 : -1);
    }
    const DataType a = pair[0].type;
    const DataType b = pair[1].type;
    if (name != "*" && isExact(a) && isExact(b)) FS_TRY_STATUS(unifyAll(name, pair));
    if (name == "*" && a.scale > 0 && b.scale > 0 && a.scale + b.scale > kProductScaleMax)
        FS_TRY_STATUS(convert(pair[0], {TypeKind::kDouble}));
    return resolveCall(name, std::move(pair));
}

// Rewrites a call that has no overloads of its own, and otherwise resolves it.
Result<Scalar> binaryCall(const std::string& name, Scalars pair)
{
    if (isAmong(name, {"=", "<>", "<", "<=", ">", ">="}))
        return comparisonCall(name, std::move(pair));
    if (isAmong(name, {"+", "-", "*", "%", "mod"})) return arithmeticCall(name, std::move(pair));
    if (name == "!=") return comparisonCall("<>", std::move(pair));
    if (name.starts_with("!~")) {
        FS_TRY(Scalar positive, resolveCall(name.substr(1), std::move(pair)));
        return resolveCall("not", {std::move(positive)});
    }
    if (name == "||") {
        if (pair[0].type.kind == TypeKind::kJson && pair[1].type == pair[0].type)
            return Error{Errc::kInvalid,
                         "|| does not merge JSON values: cast them to TEXT to join their texts"};
        for (Scalar& part : pair)
            FS_TRY_STATUS(convert(part, {TypeKind::kText}));
    }
    // These two fields have a fraction.
    if (isAmong(name, {"extract", "date_part"}) && isTextLiteral(pair[0])) {
        FS_TRY(const Scalar field, resolveCall("lower", {pair[0]}));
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
    if (kind == TypeKind::kTimestamp) return "write it like '2024-05-17 10:05:00'";
    return kind == TypeKind::kDate ? "write it like '2024-05-17'" : "correct the value or the type";
}

}  // namespace

Result<Scalar> makeCall(const std::string& name, std::vector<Scalar> arguments)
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
    if (arguments.size() == 2) return binaryCall(name, std::move(arguments));
    return resolveCall(name, std::move(arguments));
}

Result<Scalar> makeCast(Scalar value, DataType type)
{
    if (value.type == type) return value;
    if (value.type.kind == TypeKind::kNull) return Scalar{Scalar::Kind::kLiteral, type};
    if (castKernel(value.type.kind, type.kind) == nullptr) {
        return Error{Errc::kInvalid,
                     "cannot cast " + typeText(value.type) + " to " + typeText(type)
                         + ": convert it with a function, such as to_timestamp or extract"};
    }
    const bool mustFold = isTextLiteral(value);
    Scalars arguments;
    arguments.push_back(std::move(value));
    FS_TRY(Scalar cast, foldedCall("cast", type, std::move(arguments)));
    if (!mustFold || isLiteral(cast)) return cast;
    return Error{Errc::kInvalid, scalarText(cast.arguments[0], {}) + " is not a valid "
                                     + typeText(type) + ": " + literalAdvice(type.kind)};
}

std::optional<DataType> commonType(DataType a, DataType b)
{
    if (a.kind > b.kind) std::swap(a, b);
    if (a == b || a.kind == TypeKind::kNull) return b;
    if (isExact(a) && isExact(b)) return DataType{TypeKind::kDecimal, std::max(a.scale, b.scale)};
    if (isExact(a) && b.kind == TypeKind::kDouble) return b;
    if (a.kind == TypeKind::kTimestamp && b.kind == TypeKind::kDate) return a;
    if (b.kind != TypeKind::kJson) return std::nullopt;
    return a.kind == TypeKind::kDecimal ? DataType{TypeKind::kDouble} : a;
}

std::vector<std::string> functionNames()
{
    std::vector<std::string> names = FunctionTable::builtIn().names();
    std::erase_if(names, [](const std::string& name) {
        return name[0] < 'a' || name[0] > 'z' || name.starts_with("is_")
               || name.ends_with("_escape")
               || isAmong(name, {"negate", "not", "in", "like", "ilike", "fractional_second"});
    });
    names.insert(names.end(), {"coalesce", "if", "ifnull", "nvl"});
    std::ranges::sort(names);
    return names;
}

}  // namespace foreshard::sql
