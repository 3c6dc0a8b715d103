#include "engine/query/sql/functions/postgres_arrays.h"

#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/json/json_forms.h"
#include "engine/query/pipeline/scalar/time_input.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

// Unlike a cast, an array prints a boolean as one letter, and a CHAR(n) with its blanks.
Result<Scalar> printedElements(Scalar array, const std::string& zone)
{
    return castElements(
        std::move(array), arrayOf({TypeKind::kText}), [&](Scalar element) -> Result<Scalar> {
            const bool isTruth = element.type.kind == TypeKind::kBoolean;
            FS_TRY(element, paddedChar(std::move(element)));
            FS_TRY(element, postgresCast(std::move(element), {TypeKind::kText}, zone));
            return isTruth ? makeCall("left", {element, literalOf(TypeKind::kBigint, 1)}) : element;
        });
}

// The default dialect would read such a constant by its own rules, and without the zone.
Status convertArrayLiterals(const std::string& name, Scalars& arguments, const std::string& zone)
{
    const auto typed = std::ranges::find_if(arguments, &DataType::isTypedArray, &Scalar::type);
    const bool takesElement =
        isListedIn(" array_append array_prepend array_remove array_position ", name);
    if (typed == arguments.end()
        || (!takesOneType(name) && !takesElement && !isListedIn(" @> <@ && || array_cat ", name)))
        return {};
    DataType element = innermostOf(typed->type);
    if (element.kind == TypeKind::kJson || (takesElement && !isDateOrTime(element))) return {};
    element.modifier = 0;
    if (element.isTemporal()) element.scale = preciseType(element.kind).scale;
    for (Scalar& argument : arguments) {
        if (!isConstantOf(argument, TypeKind::kText)
            || argument.text.starts_with('{') == takesElement)
            continue;
        if (!isDateOrTime(element)) {
            argument.text = json::arrayOfPostgresLiteral(argument.text).value_or(argument.text);
            continue;
        }
        const DataType type = takesElement ? element : withInnermost(typed->type, element);
        FS_TRY(argument, postgresCast(argument, type, zone));
    }
    return {};
}

}  // namespace

Result<Scalar> flattenedArray(Scalar value)
{
    if (!value.type.isTypedArray()) return value;
    const DataType type = arrayOf(innermostOf(value.type));
    FS_TRY(value, makeCall("$flatten", {std::move(value)}));
    value.type = type;
    return value;
}

Result<Scalar> postgresTextOfArray(Scalar array, const std::string& zone)
{
    FS_TRY(array, array.type.isTypedArray() ? printedElements(array, zone) : array);
    return makeCall("$array_text", {std::move(array)});
}

Status convertArrays(const std::string& name, Scalars& arguments, const std::string& zone)
{
    const bool buildsJson =
        name.starts_with("to_json") || name.find("_build_") != std::string::npos;
    const bool ignoresShape = isListedIn(" cardinality array_to_string @> <@ && ", name);
    FS_TRY_STATUS(convertArrayLiterals(name, arguments, zone));
    if (ignoresShape) adaptArrayArguments(name, arguments);
    for (Scalar& array : arguments) {
        if (!array.type.isTypedArray()) continue;
        FS_TRY(array, ignoresShape ? flattenedArray(array) : array);
        FS_TRY(array, name == "array_to_string" ? printedElements(array, zone) : array);
        const DataType element = innermostOf(array.type);
        if (!buildsJson || (!element.isTemporal() && element.form != TypeForm::kChar)) continue;
        FS_TRY(array, castElements(array, arrayOf({TypeKind::kText}), [&zone](Scalar one) {
                   return jsonOperand(std::move(one), zone);
               }));
    }
    return {};
}

}  // namespace foreshard::sql::planner
