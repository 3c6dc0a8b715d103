#include "engine/query/sql/binding/bind_nested.h"

#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/sql/binding/bind_call.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

using PathParts = std::span<const Syntax>;

// A longer constant array is not turned into the list of IN, so that it stays one term.
constexpr std::size_t kListedElementsMax = 100;

Result<Scalar> typedPart(const Catalog& catalog, Scalar part, DataType type, bool isOfRow)
{
    const bool isLooseValue = type.isLoose && (type.isNumber() || type.kind == TypeKind::kBoolean);
    const bool isJson = type.kind == TypeKind::kJson && type.form == TypeForm::kPlain;
    type.isLoose = type.isLoose && !catalog.isPostgres() && !isLooseValue && !isJson;
    if (!catalog.isPostgres() && !isJson && (isOfRow || isLooseValue))
        type = withDetail({TypeKind::kJson}, {.element = type});
    return makeCast(std::move(part), type);
}

Result<Scalar> typedMember(const Catalog& catalog, DataType row, const std::string& name,
                           Scalar part)
{
    const Fields& members = detailOf(row).members;
    auto member = std::ranges::find(members, name, &Field::name);
    if (member == members.end())
        member = std::ranges::find_if(members,
                                      [&](const Field& one) { return sameName(one.name, name); });
    return member == members.end() ? part : typedPart(catalog, std::move(part), member->type, true);
}

Result<Scalar> bindBound(const Syntax& part, const char* side, std::int64_t omitted,
                         ExpressionBinder& binder)
{
    return part.has(side) ? binder.bind(part[side]) : literalOf(TypeKind::kBigint, omitted);
}

Result<Scalar> bindSubscript(const Catalog& catalog, const Scalar& value, const Syntax& part,
                             ExpressionBinder& binder)
{
    FS_TRY(const Scalar index, bindBound(part, "uidx", INT64_MAX, binder));
    if (part.has("is_slice")) {
        FS_TRY(const Scalar first, bindBound(part, "lidx", 1, binder));
        return callAt(part.at, "array_slice", {value, first, index});
    }
    FS_TRY(Scalar element, bindCall(catalog, part.at, "element_at", {value, index}));
    return isConstantOf(index, TypeKind::kText)
               ? typedMember(catalog, value.type, index.text, std::move(element))
               : typedElement(catalog, value.type, std::move(element));
}

// In PostgreSQL, all subscripts apply to one array, whatever dimensions its type has. Too few of
// them give NULL, and one slice makes slices of all.
Result<Scalar> bindDimensions(const Catalog& catalog, Scalar value, PathParts parts,
                              ExpressionBinder& binder)
{
    const DataType element = innermostOf(value.type);
    const TextPosition at = parts[0].at;
    Scalars arguments{value};
    for (const Syntax& part : parts) {
        for (const auto& [side, omitted] : {std::pair{"lidx", 1}, std::pair{"uidx", INT32_MAX}}) {
            FS_TRY(Scalar bound, bindBound(part, side, omitted, binder));
            FS_TRY(arguments.emplace_back(),
                   located(at, makeCast(std::move(bound), {TypeKind::kBigint})));
        }
        FS_TRY(value, callAt(at, "element_at", {std::move(value), arguments.back()}));
    }
    if (std::ranges::any_of(parts, [](const Syntax& part) { return part.has("is_slice"); }))
        return callAt(at, "$slice", std::move(arguments));
    FS_TRY(value, callAt(at, "$unless_array", {std::move(value)}));
    return typedPart(catalog, std::move(value), element, false);
}

// The arguments of IN, or only the operand if the array is not a short constant.
Scalars listedElements(const Scalar& operand, const Scalar& array)
{
    Scalars list{operand};
    if (!isLiteral(array)) return list;
    ValueContext context;
    const Column elements = elementColumn(array.text, array.type, context);
    if (elements.cells.size() + elements.texts.size() > kListedElementsMax) return list;
    for (const std::int64_t cell : elements.cells)
        list.push_back({Scalar::Kind::kLiteral, elements.type, cell});
    for (const BytesView text : elements.texts)
        list.push_back(
            {Scalar::Kind::kLiteral, elements.type, isNull(text) ? kNullCell : 0, Bytes(text)});
    return list;
}

// A constant text takes its element type from the operand.
Result<Scalar> quantifiedArray(const Catalog& catalog, TextPosition at, DataType operand,
                               const Scalar& array)
{
    if (array.type.kind == TypeKind::kJson) return makeCast(array, declaredTypeOf(array.type));
    operand = declaredTypeOf(operand);
    if (operand.kind != TypeKind::kDouble) operand.modifier = 0;
    const DataType type =
        arrayOf(operand.kind == TypeKind::kNull ? DataType{TypeKind::kText} : operand);
    if (array.type.kind == TypeKind::kText && !isLiteral(array))
        return makeCast(array, arrayOf({}));
    return bindAssignment(catalog, at, array, literalArrayType(array, type));
}

}  // namespace

Result<Scalar> bindArray(const Catalog& catalog, TextPosition at, Scalars elements)
{
    std::optional<DataType> type = DataType{};
    for (const Scalar& element : elements) {
        if (!type
            || (catalog.isPostgres() && isLiteral(element)
                && element.type == DataType{TypeKind::kText}))
            continue;
        const std::uint16_t modifier = commonModifier(*type, element.type);
        type = commonElementType(*type, declaredTypeOf(element.type));
        if (type) type->modifier = modifier;
    }
    for (const Scalar& element : elements)
        if (type && type->kind == TypeKind::kNull) type = element.type;
    if (!type || type->kind == TypeKind::kNull)
        return callAt(at, "json_array", std::move(elements));
    for (Scalar& element : elements) {
        FS_TRY(element, bindAssignment(catalog, at, std::move(element), *type));
    }
    FS_TRY(Scalar array, located(at, makeArray(std::move(elements), *type)));
    array.type = computedArray(array.type);
    return array;
}

Result<Scalar> bindMember(const Catalog& catalog, TextPosition at, const Scalar& value,
                          const std::string& name)
{
    FS_TRY(Scalar part, callAt(at, "field_of", {value, textLiteral(name)}));
    return typedMember(catalog, value.type, name, std::move(part));
}

Result<Scalar> bindPath(const Catalog& catalog, const Syntax& node, ExpressionBinder& binder)
{
    FS_TRY(Scalar value, binder.bind(node["arg"]));
    for (PathParts rest = node["indirection"].items; !rest.empty();) {
        if (rest[0].type == "A_Star") return refusedAt(node.at, ".* of a value", "name its fields");
        std::size_t count = 1;
        if (rest[0].type != "A_Indices") {
            FS_TRY(value, bindMember(catalog, node.at, value, rest[0].text));
        } else if (catalog.isPostgres() && value.type.isArray()
                   && innermostOf(value.type).kind != TypeKind::kJson) {
            while (count < rest.size() && rest[count].type == "A_Indices")
                ++count;
            FS_TRY(value, bindDimensions(catalog, std::move(value), rest.first(count), binder));
        } else {
            FS_TRY(value, bindSubscript(catalog, value, rest[0], binder));
        }
        rest = rest.subspan(count);
    }
    return value;
}

Result<Scalar> typedElement(const Catalog& catalog, DataType array, Scalar element)
{
    const DataType declared = declaredTypeOf(array);
    if (!declared.isTypedArray()) return element;
    return typedPart(catalog, std::move(element), elementOf(declared), declared != array);
}

Result<Scalar> bindQuantifier(const Catalog& catalog, const Syntax& node, const Scalar& operand,
                              const Scalar& array)
{
    const TextPosition at = node.at;
    const std::string& symbol = node["name"].items.back().text;
    const bool needsAll = node["kind"].text == "AEXPR_OP_ALL";
    const bool searches = symbol == (needsAll ? "<>" : "=");
    const auto search = [&](const char* name, Scalars arguments) -> Result<Scalar> {
        FS_TRY(const Scalar isFound, bindCall(catalog, at, name, std::move(arguments)));
        return needsAll ? callAt(at, "not", {isFound}) : isFound;
    };
    const auto compare = [&](Scalar left, Scalar right) {
        return bindCall(catalog, at, symbol, {std::move(left), std::move(right)});
    };
    const Result<Scalar> typed = quantifiedArray(catalog, at, operand.type, array);
    const bool isTyped = typed.ok() && typed->type.isTypedArray() && !operand.type.isArray();
    if (searches && isTyped) {
        Result<Scalar> listed = search("in", listedElements(operand, *typed));
        if (listed.ok()) return listed;
    }
    Result<Scalar> test = typed.ok() ? testElements(operand, *typed, needsAll, compare) : typed;
    if (!searches || (isTyped && test.ok()) || (!typed.ok() && catalog.isPostgres()))
        return test.ok() ? test : located(at, Result<Scalar>(test.error().withoutPosition()));
    // This reads elements of any type as the operand's type.
    return search("array_contains", {array, operand});
}

}  // namespace foreshard::sql::planner
