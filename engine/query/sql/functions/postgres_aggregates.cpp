#include "engine/query/pipeline/operators/aggregation/aggregate_calls.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/sql/functions/postgres_rules.h"

namespace foreshard::sql::planner {
namespace {

bool measuresSpread(Reduction reduction)
{
    return reduction >= Reduction::kVarPop && reduction <= Reduction::kStddevSamp;
}

Result<Scalar> numericSum(BoundCall call, const Scalar& value, const RecordAggregate& record)
{
    call.function = "sum";
    call.arguments = {value};
    FS_TRY(const Scalar sum, record(std::move(call)));
    return makeCast(sum, {TypeKind::kNumeric, sum.type.scale});
}

// DISTINCT would merge the squares of x and -x, so each sign gets its own sum.
Result<Scalar> sumOfSquares(const BoundCall& call, const RecordAggregate& record)
{
    const Scalar& value = call.arguments[0];
    const Scalar zero = literalOf(TypeKind::kBigint, 0);
    Scalars parts{value};
    if (call.distinct) {
        FS_TRY(parts[0], makeCall("least", {value, zero}));
        FS_TRY(parts.emplace_back(), makeCall("greatest", {value, zero}));
    }
    for (Scalar& part : parts) {
        part.type.digits = 0;
        FS_TRY(const Scalar square, makeCall("*", {part, part}));
        FS_TRY(part, numericSum(call, square, record));
    }
    return call.distinct ? makeCall("+", parts) : parts[0];
}

Result<Scalar> exactSpread(BoundCall call, Reduction reduction, const RecordAggregate& record)
{
    using enum Reduction;
    FS_TRY(const Scalar sum, numericSum(call, call.arguments[0], record));
    FS_TRY(const Scalar squares, sumOfSquares(call, record));
    call.function = "count";
    FS_TRY(const Scalar count, record(std::move(call)));
    const bool isSample = reduction == kVarSamp || reduction == kStddevSamp;
    FS_TRY(const Scalar freedom,
           isSample ? makeCall("-", {count, literalOf(TypeKind::kBigint, 1)}) : count);
    return Scalar{.kind = Scalar::Kind::kCall,
                  .type = preciseType(TypeKind::kNumeric),
                  .text = "$pg_variance",
                  .arguments = {count, sum, squares, freedom,
                                literalOf(TypeKind::kBoolean, reduction >= kStddevPop ? 1 : 0)}};
}

// The aggregate itself gives an array.
Result<Scalar> jsonAggregate(const BoundCall& call, const RecordAggregate& record)
{
    FS_TRY(Scalar array, record(call));
    if (call.function == "jsonb_agg")
        return makeCast(std::move(array), {TypeKind::kJson, 0, TypeForm::kJsonb});
    const Scalars& elements = call.arguments[0].arguments;
    const bool hasLines = !elements.empty() && elements[0].type.kind == TypeKind::kJson
                          && elements[0].type.detail != nullptr;
    return spacedJson(std::move(array), hasLines ? ", \n " : ", ");
}

}  // namespace

Status convertAggregateInput(BoundCall& call, const std::string& zone)
{
    for (BoundOrder& key : call.order) {
        if (call.function == "percentile_cont") {
            FS_TRY(key.value, widenedReal(key.value));
        } else if (!call.distinct && call.function != "percentile_disc") {
            FS_TRY(key.value, postgresSortKey(key.value));
        }
    }
    if (call.arguments.empty() || !call.function.starts_with("json")) return {};
    const Scalar written = call.arguments[0];
    FS_TRY(call.arguments[0], jsonOperand(written, zone));
    if (call.distinct && !call.order.empty() && call.order[0].value == written)
        call.order[0].value = call.arguments[0];
    return {};
}

Result<Scalar> postgresAggregate(BoundCall call, const RecordAggregate& record)
{
    using enum Reduction;
    const Reduction reduction = reductionOf(call.function).value_or(kCount);
    if (reduction == kArrayAgg && call.function != "array_agg") return jsonAggregate(call, record);
    if (call.arguments.size() != 1
        || (reduction != kSum && reduction != kAvg && !measuresSpread(reduction)))
        return record(std::move(call));
    Scalar& value = call.arguments[0];
    const DataType type = value.type;
    // A DECIMAL without places has the cells of a BIGINT, and its sum is a NUMERIC.
    if (type.kind == TypeKind::kBigint && (reduction != kSum || type.modifier == 0)) {
        FS_TRY(value, makeCast(value, {TypeKind::kDecimal}));
    }
    FS_TRY(value, widenedReal(value));
    if (type.kind == TypeKind::kInterval && type.modifier != kOnlyHours) value.type.modifier = 0;
    if (type.isExact() && measuresSpread(reduction))
        return exactSpread(std::move(call), reduction, record);
    FS_TRY(Scalar result, record(std::move(call)));
    if (reduction != kSum || !isReal(type)) return result;
    return withModifier(std::move(result), kRealBits);
}

}  // namespace foreshard::sql::planner
