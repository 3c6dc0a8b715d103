#include "engine/query/pipeline/scalar/array_calls.h"

#include "engine/query/pipeline/scalar/evaluator.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

bool isWordOf(std::string_view words, const std::string& name)
{
    return words.find(' ' + name + ' ') != std::string_view::npos;
}

Scalar placeholderOf(const char* name, DataType type)
{
    type.isLoose = false;
    return {Scalar::Kind::kCall, type, kNullCell, name, {Scalar{.type = type}}};
}

bool castIfPossible(Scalar& value, DataType type)
{
    Result<Scalar> cast = makeCast(value, type);
    const auto isConstant = [](const Scalar& one) { return one.kind == Scalar::Kind::kLiteral; };
    if (!cast.ok() || (isConstant(value) && !isConstant(*cast))) return false;
    value = std::move(cast).value();
    return true;
}

// A constant text or array of texts, or NULL.
bool adaptsToArray(const Scalar& value)
{
    return value.type.kind == TypeKind::kNull
           || (value.kind == Scalar::Kind::kLiteral
               && innermostOf(value.type) == DataType{TypeKind::kText});
}

void unifyArrays(Scalar& a, Scalar& b)
{
    if (a.type.isTypedArray() && adaptsToArray(b) && !(adaptsToArray(a) && b.type.isArray()))
        castIfPossible(b, literalArrayType(b, a.type));
    else if (b.type.isTypedArray() && adaptsToArray(a) && !(adaptsToArray(b) && a.type.isArray()))
        castIfPossible(a, literalArrayType(a, b.type));
    if (!a.type.isTypedArray() || !b.type.isTypedArray()) return;
    if (const auto common = commonElementType(innermostOf(a.type), innermostOf(b.type)))
        for (Scalar* const one : {&a, &b})
            castIfPossible(*one, withInnermost(one->type, *common));
}

void unifyWithElement(Scalar& array, Scalar& value, bool storesValue)
{
    if (!array.type.isTypedArray()) return;
    const DataType element = elementOf(array.type);
    if (adaptsToArray(value) && element.kind != TypeKind::kJson && !value.type.isArray())
        castIfPossible(value, literalArrayType(value, element));
    const std::optional<DataType> common = commonElementType(element, value.type);
    if (common && castIfPossible(value, *common) && storesValue)
        castIfPossible(array, arrayOf(*common));
}

// A constant that fails stays a call, as in makeCall().
Result<Scalar> foldedElementCast(Scalar cast)
{
    if (cast.arguments[0].kind != Scalar::Kind::kLiteral) return cast;
    FS_TRY(const Evaluator evaluator, Evaluator::compile(cast));
    ValueContext context;
    const Column value = evaluator.evaluate(seedRow(0), context);
    if (context.errors.count > 0) return cast;
    if (value.isNullAt(0)) return Scalar{.type = cast.type};
    return Scalar{Scalar::Kind::kLiteral, cast.type, 0, std::string(value.texts[0])};
}

}  // namespace

std::size_t dimensionsOf(DataType type)
{
    return type.isArray() ? dimensionsOf(elementOf(type)) + 1 : 0;
}

DataType withInnermost(DataType type, DataType innermost)
{
    return type.isArray() ? arrayOf(withInnermost(elementOf(type), innermost)) : innermost;
}

DataType computedArray(DataType array)
{
    DataType innermost = innermostOf(array);
    innermost.isLoose = true;
    return withInnermost(array, innermost);
}

std::optional<DataType> commonElementType(DataType a, DataType b)
{
    if (a.kind == TypeKind::kNull || b.kind == TypeKind::kNull) return commonType(a, b);
    if (a.isArray() && b.isArray()) {
        const auto innermost = commonElementType(innermostOf(a), innermostOf(b));
        if (!innermost) return std::nullopt;
        return withInnermost(dimensionsOf(a) < dimensionsOf(b) ? b : a, *innermost);
    }
    if ((a.kind == TypeKind::kJson || b.kind == TypeKind::kJson) && a != b) return std::nullopt;
    const bool isLoose = a.isLoose || b.isLoose;
    a.isLoose = b.isLoose = false;
    // A common scale would print ARRAY[1, 2.5] with 1.0.
    const bool differsInScale = a.isExact() && b.isExact() && a.scale != b.scale;
    auto common = differsInScale ? preciseType(TypeKind::kNumeric) : commonType(a, b);
    if (common) common->isLoose = isLoose;
    return common;
}

DataType literalArrayType(const Scalar& literal, DataType type)
{
    DataType element = innermostOf(type);
    if (element.isExact()) element = preciseType(TypeKind::kNumeric);
    if (element.isTemporal()) element.scale = preciseType(element.kind).scale;
    const DataType wide = withInnermost(type, element);
    Scalar exact = literal;
    Scalar rounded = literal;
    const bool fits = castIfPossible(exact, wide) && castIfPossible(rounded, type)
                      && castIfPossible(rounded, wide) && exact == rounded;
    return fits ? type : wide;
}

DataType arrayResultType(const std::string& name, const std::vector<Scalar>& arguments)
{
    if (isWordOf(" split string_to_array map_keys regexp_match regexp_split_to_array parse_ident ",
                 name))
        return computedArray(arrayOf({TypeKind::kText}));
    if (!name.starts_with("array_")) return arrayOf({});
    DataType array = arguments.front().type;
    DataType other = arguments.back().type;
    if (name == "array_prepend") std::swap(array, other);
    if (name.ends_with("pend"))
        other = arrayOf(other);
    else if (!name.ends_with("cat"))
        other = array;
    // Equal types may still differ in their limits, as INT and BIGINT do.
    return array.isArray() && other == array
               ? computedArray(commonType(array, other).value_or(array))
               : arrayOf({});
}

DataType declaredTypeOf(DataType type)
{
    const DataType held = detailOf(type).element;
    return type.isArray() || held.kind == TypeKind::kNull ? type : held;
}

Result<Scalar> makeArray(std::vector<Scalar> elements, DataType element)
{
    for (Scalar& one : elements) {
        FS_TRY(one, makeCast(std::move(one), element));
    }
    FS_TRY(Scalar array, makeCall("json_array", std::move(elements)));
    // The cast removes the white space of JSON elements.
    if (element.kind == TypeKind::kJson && !element.isArray())
        return makeCast(std::move(array), arrayOf(element));
    array.type = arrayOf(element);
    return array;
}

void adaptArrayArguments(const std::string& name, std::vector<Scalar>& arguments)
{
    if (arguments.size() != 2) return;
    Scalar& a = arguments[0];
    Scalar& b = arguments[1];
    if (name == "array_prepend") unifyWithElement(b, a, true);
    if (isWordOf(" array_append array_remove array_position array_contains ", name))
        unifyWithElement(a, b, name == "array_append");
    const bool joins = isWordOf(" array_cat array_concat ", name);
    if (joins || isWordOf(" = @> <@ && arrays_overlap ", name)) unifyArrays(a, b);
    if (!joins || !a.type.isTypedArray() || !b.type.isTypedArray()) return;
    // An array with one dimension less becomes an element, unless it is empty or NULL.
    Scalar& lower = dimensionsOf(a.type) < dimensionsOf(b.type) ? a : b;
    if (lower.type != elementOf(&lower == &a ? b.type : a.type)) return;
    const Scalar one{Scalar::Kind::kLiteral, {TypeKind::kBigint}, 1};
    const Scalar isEmpty =
        makeCall("is_null", {makeCall("array_length", {lower, one}).value()}).value();
    lower = makeCall("case", {isEmpty, Scalar{}, makeArray({lower}, lower.type).value()}).value();
}

Result<Scalar> callOnNestedParts(const std::string& name, std::vector<Scalar> arguments,
                                 Result<Scalar> (*call)(const std::string&, std::vector<Scalar>))
{
    const auto isHeld = [](const Scalar& one) { return declaredTypeOf(one.type) != one.type; };
    if (std::ranges::any_of(arguments, isHeld)
        && isWordOf(" = <> != < <= > >= in is_distinct ", name)) {
        std::vector<Scalar> typed = arguments;
        for (Scalar& one : typed)
            castIfPossible(one, declaredTypeOf(one.type));
        if (Result<Scalar> exact = call(name, std::move(typed)); exact.ok()) return exact;
    }
    if (std::ranges::none_of(arguments, [](const Scalar& one) { return one.type.isLoose; }))
        return call(name, std::move(arguments));
    Result<Scalar> direct = call(name, arguments);
    if (direct.ok() && !isWordOf(" json_typeof jsonb_typeof ", name)) return direct;
    for (Scalar& one : arguments) {
        FS_TRY(one, one.type.isLoose ? call("to_json", {one}) : one);
    }
    Result<Scalar> converted = call(name, std::move(arguments));
    return converted.ok() ? converted : direct;
}

bool castsElements(DataType from, DataType to)
{
    if (!to.isTypedArray()) return false;
    if (innermostOf(to).kind == TypeKind::kJson)
        return innermostOf(to).form == TypeForm::kJsonb && from == arrayOf({TypeKind::kText});
    const bool isPlainText =
        innermostOf(to) == DataType{TypeKind::kText} && innermostOf(to).modifier == 0;
    return from.isTypedArray() || (from.isString() && !isPlainText);
}

Result<Scalar> castElements(Scalar value, DataType type, const ElementCast& cast)
{
    const bool isWritten =
        value.kind == Scalar::Kind::kLiteral && value.type.kind == TypeKind::kText;
    const Error invalid{Errc::kInvalid,
                        (isWritten ? scalarText(value, {}) : "the value") + " is not a valid "
                            + typeText(type)
                            + ": write it like '{1,2}', with elements of that type"};
    if (!value.type.isTypedArray() && !castIfPossible(value, arrayOf({TypeKind::kText})))
        return invalid;
    const Scalar element = placeholderOf("$element", innermostOf(value.type));
    FS_TRY(Scalar body, cast(element));
    FS_TRY(body, makeCast(std::move(body), innermostOf(type)));
    if (body == element && value.type == type) {
        value.type = type;
        return value;
    }
    FS_TRY(value, foldedElementCast({Scalar::Kind::kCall,
                                     type,
                                     kNullCell,
                                     "$cast_elements",
                                     {std::move(value), std::move(body)}}));
    if (isWritten && value.kind != Scalar::Kind::kLiteral) return invalid;
    return value;
}

Result<Scalar> testElements(Scalar operand, Scalar array, bool needsAll, const ElementTest& test)
{
    const bool isConstant = operand.kind == Scalar::Kind::kLiteral;
    FS_TRY(Scalar body, test(isConstant ? operand : placeholderOf("$operand", operand.type),
                             placeholderOf("$element", innermostOf(elementOf(array.type)))));
    if (body.type.kind != TypeKind::kBoolean)
        return Error{Errc::kInvalid, "the operator of ANY or ALL gives " + typeText(body.type)
                                         + ", not BOOLEAN: use a comparison"};
    return makeCall(needsAll ? "$all" : "$any",
                    {std::move(array), std::move(body), std::move(operand)});
}

}  // namespace foreshard::sql
