#include "engine/query/sql/functions/collecting_calls.h"

#include "engine/query/pipeline/operators/aggregation/aggregate_calls.h"
#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/binding/bind_expression.h"

namespace foreshard::sql::planner {
namespace {

Error callUsage(const BoundCall& call, const std::string& arguments)
{
    return invalidAt(
        call.at, call.function + "() has the wrong arguments: write " + call.function + arguments);
}

// The value becomes the argument and the only sort key.
Status adaptPercentile(BoundCall& call, bool isWithinGroup)
{
    const bool needsGroup = call.function.starts_with("percentile_");
    const std::size_t arguments = call.function == "percentile" ? 2 : 1;
    if (needsGroup != isWithinGroup || call.order.size() != (needsGroup ? 1 : 0)
        || call.arguments.size() != arguments)
        return callUsage(call, needsGroup       ? "(fraction) WITHIN GROUP (ORDER BY value)"
                               : arguments == 2 ? "(value, fraction)"
                                                : "(value)");
    if (!needsGroup) call.order.push_back({call.arguments[0]});
    Scalar fraction = call.function == "median" ? literalOf(TypeKind::kDouble, cellOfDouble(0.5))
                                                : call.arguments.back();
    if (fraction.type.isNumber()) {
        FS_TRY(fraction, located(call.at, makeCast(fraction, {TypeKind::kDouble})));
    }
    if (!isConstantOf(fraction, TypeKind::kDouble) || doubleOfCell(fraction.cell) < 0
        || doubleOfCell(fraction.cell) > 1)
        return invalidAt(call.at,
                         "the fraction of a percentile is invalid: write a constant from 0 to 1");
    call.collects = std::move(fraction);
    Scalar& value = call.order[0].value;
    if (call.function != "percentile_disc" && value.type.isNumber()) {
        FS_TRY(value, located(call.at, makeCast(value, {TypeKind::kDouble})));
    }
    call.arguments = {value};
    return {};
}

Status adaptJoinedTexts(BoundCall& call)
{
    if (call.function == "listagg" && call.arguments.size() == 1)
        call.arguments.push_back(textLiteral(","));
    if (call.arguments.size() != 2 || !isConstantOf(call.arguments[1], TypeKind::kText))
        return callUsage(call, "(value, 'separator' [ORDER BY ...])");
    call.collects = call.arguments[1];
    call.arguments.pop_back();
    FS_TRY(call.arguments[0], located(call.at, makeCast(call.arguments[0], {TypeKind::kText})));
    return {};
}

// An aggregate that takes no JSON reads a ROW member in its declared type.
Status convertMembers(BoundCall& call, Reduction reduction)
{
    using enum Reduction;
    for (const Reduction takesJson :
         {kCount, kDiscretePercentile, kStringAgg, kArrayAgg, kFirst, kLast, kLag})
        if (reduction == takesJson) return {};
    for (Scalar& value : call.arguments) {
        FS_TRY(value, makeCast(value, declaredTypeOf(value.type)));
    }
    for (BoundOrder& key : call.order) {
        FS_TRY(key.value, makeCast(key.value, declaredTypeOf(key.value.type)));
    }
    return {};
}

Result<Scalar> arrayOfArgument(const BoundCall& call)
{
    const Scalar& value = call.arguments[0];
    if (call.function != "array_agg") return callAt(call.at, "json_array", {value});
    DataType element = declaredTypeOf(value.type);
    element.isLoose = element.isLoose || element != value.type;
    return located(call.at, makeArray({value}, element));
}

}  // namespace

Status adaptCollectingCall(BoundCall& call, bool isWithinGroup)
{
    using enum Reduction;
    const Reduction reduction = reductionOf(call.function).value_or(kCount);
    FS_TRY_STATUS(convertMembers(call, reduction));
    if (reduction == kPercentile || reduction == kDiscretePercentile)
        return adaptPercentile(call, isWithinGroup);
    if (isWithinGroup && call.function != "listagg")
        return refusedAt(call.at, "WITHIN GROUP on " + call.function + "()", "remove it");
    if (reduction == kFirst || reduction == kLast) {
        if (!call.order.empty()) call.collects = literalOf(TypeKind::kBoolean, 1);
        return {};
    }
    if (!alwaysCollects(reduction)) {
        call.order.clear();
        return {};
    }
    if (call.arguments.empty()) return callUsage(call, "(value)");
    if (call.distinct && call.order.empty()) call.order.push_back({call.arguments[0]});
    if (call.distinct && (call.order.size() > 1 || call.order[0].value != call.arguments[0]))
        return invalidAt(call.at, "DISTINCT drops the values of ORDER BY: order by the argument");
    if (reduction == kStringAgg) return adaptJoinedTexts(call);
    call.collects = textLiteral(",");
    // Such an array is never NULL, so the result keeps NULL elements.
    FS_TRY(call.arguments[0], arrayOfArgument(call));
    return {};
}

}  // namespace foreshard::sql::planner
