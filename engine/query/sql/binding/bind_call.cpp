#include "engine/query/sql/binding/bind_call.h"

#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/bind_type.h"
#include "engine/query/sql/functions/composed_functions.h"
#include "engine/query/sql/functions/foreign_calls.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

// Unlike a cast, concat() writes a boolean as one letter.
Status shortenBooleans(Scalars& parts)
{
    for (Scalar& part : parts) {
        if (part.type.kind != TypeKind::kBoolean) continue;
        FS_TRY(part, makeCast(std::move(part), {TypeKind::kText}));
        FS_TRY(part, makeCall("left", {std::move(part), literalOf(TypeKind::kBigint, 1)}));
    }
    return {};
}

bool isArrayArgument(const Scalar& value)
{
    return value.type.isArray() || (isLiteral(value) && value.text.starts_with('{'));
}

Result<Scalar> objectOfTextArrays(const std::string& name, Scalars arrays)
{
    if (arrays.empty() || arrays.size() > 2)
        return Error{Errc::kInvalid, name + " has the wrong arguments: give it one or two arrays"};
    for (Scalar& array : arrays) {
        if (array.type.isTypedArray()) continue;
        FS_TRY(array, makeCast(std::move(array), arrayOf({TypeKind::kText})));
    }
    FS_TRY(Scalar object, makeCall("$pg_object", std::move(arrays)));
    if (name == "json_object") return object;
    return makeCast(std::move(object), {TypeKind::kJson, 0, TypeForm::kJsonb});
}

// As in (n || ' months')::interval.
bool appendsMonths(const Scalar& text)
{
    if (!isCall(text, "||") && !isCall(text, "concat")) return false;
    return std::ranges::any_of(text.arguments, [](const Scalar& part) {
        const std::string words = isLiteral(part) ? lowerCase(part.text) : "";
        return words.find("mon") != std::string::npos || words.find("year") != std::string::npos
               || appendsMonths(part);
    });
}

Result<Scalar> callInDialect(const Catalog& catalog, const std::string& name, Scalars arguments)
{
    if ((name == "row_to_json" || name == "array_to_json") && arguments.size() == 1)
        return callInDialect(catalog, "to_json", std::move(arguments));
    if (name == "concat" || name == "concat_ws") FS_TRY_STATUS(shortenBooleans(arguments));
    if (name == "json_object" && (arguments.empty() || !isArrayArgument(arguments[0])))
        return callInDialect(catalog, "json_build_object", std::move(arguments));
    if (name == "json_object" || name == "jsonb_object")
        return objectOfTextArrays(name, std::move(arguments));
    if (auto call = composedCall(catalog, name, arguments)) return std::move(*call);
    return catalog.isPostgres() ? postgresCall(name, std::move(arguments), catalog.timeZone)
                                : makeCallInZone(name, std::move(arguments), catalog.timeZone);
}

}  // namespace

Result<Scalar> bindCall(const Catalog& catalog, TextPosition at, const std::string& name,
                        Scalars arguments)
{
    Result<Scalar> call = callOnForeignTypes(name, std::move(arguments),
                                             std::bind_front(callInDialect, std::cref(catalog)));
    if (!call.ok() && call.error().code == Errc::kNotFound) return unknownFunction(at, name);
    return located(at, std::move(call));
}

Result<Scalar> bindConversion(const Catalog& catalog, Scalar value, const Syntax& typeName)
{
    FS_TRY(DataType type, bindType(typeName));
    if (catalog.isPostgres() && type.kind == TypeKind::kInterval && appendsMonths(value))
        type = foreignType(ForeignKind::kCalendarInterval);
    if (catalog.isPostgres())
        return located(typeName.at, postgresCast(std::move(value), type, catalog.timeZone, true));
    if (castsElements(value.type, type)) {
        Syntax elementName = typeName;
        std::erase_if(elementName.items,
                      [](const Syntax& part) { return part.field == "arrayBounds"; });
        return located(typeName.at, castElements(std::move(value), type, [&](Scalar element) {
                           Result<Scalar> cast =
                               bindConversion(catalog, std::move(element), elementName);
                           return cast.ok() ? cast : cast.error().withoutPosition();
                       }));
    }
    FS_TRY(value, located(typeName.at, operandInZone(std::move(value), type, catalog.timeZone)));
    return bindCast(std::move(value), typeName);
}

Status checkComparedTypes(const Catalog& catalog, const Subquery& subquery)
{
    for (std::size_t i = 0; catalog.isPostgres() && i < subquery.operands.size(); ++i) {
        const DataType a = subquery.operands[i].type;
        const DataType b = catalog.graph.field(subquery.rows.columns[i].id).type;
        const bool needsZone = isInstant(a) != isInstant(b) && a.kind != TypeKind::kNull
                               && !catalog.timeZone.empty() && catalog.timeZone != "UTC";
        const bool ordersJsonb =
            a.form == TypeForm::kJsonb && isListedIn(" < <= > >= ", subquery.symbol);
        if (needsZone || ordersJsonb || (a.isNumber() && isReal(a) != isReal(b)))
            return refusedAt(subquery.at,
                             "this comparison of " + declaredTypeText(a) + " with a subquery of "
                                 + declaredTypeText(b),
                             "cast both sides to one type, or use EXISTS");
    }
    return {};
}

Result<Scalar> bindAssignment(const Catalog& catalog, TextPosition at, Scalar value, DataType type)
{
    const bool isUnlimited = type.modifier == 0 && !isReal(value.type);
    if (value.type == type && (isUnlimited || value.type.modifier == type.modifier)) {
        value.type.modifier = type.modifier;
        return value;
    }
    if (catalog.isPostgres()) {
        FS_TRY(value, located(at, postgresCast(std::move(value), type, catalog.timeZone)));
    }
    return located(at, makeCast(std::move(value), type));
}

}  // namespace foreshard::sql::planner
