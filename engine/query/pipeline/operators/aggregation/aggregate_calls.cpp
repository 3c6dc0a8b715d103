#include "engine/query/pipeline/operators/aggregation/aggregate_calls.h"

#include "engine/query/pipeline/scalar/result_types.h"

namespace foreshard::sql {
namespace {

const std::map<std::string, Reduction>& reductions()
{
    using enum Reduction;
    static const std::map<std::string, Reduction> kAll = {{"count", kCount},
                                                          {"sum", kSum},
                                                          {"avg", kAvg},
                                                          {"$sum", kSum},
                                                          {"$avg", kAvg},
                                                          {"min", kMin},
                                                          {"max", kMax},
                                                          {"bool_and", kMin},
                                                          {"every", kMin},
                                                          {"bool_or", kMax},
                                                          {"percentile_cont", kPercentile},
                                                          {"percentile", kPercentile},
                                                          {"median", kPercentile},
                                                          {"percentile_disc", kDiscretePercentile},
                                                          {"string_agg", kStringAgg},
                                                          {"listagg", kStringAgg},
                                                          {"array_agg", kArrayAgg},
                                                          {"json_agg", kArrayAgg},
                                                          {"jsonb_agg", kArrayAgg},
                                                          {"first_value", kFirst},
                                                          {"last_value", kLast},
                                                          {"var_pop", kVarPop},
                                                          {"var_samp", kVarSamp},
                                                          {"variance", kVarSamp},
                                                          {"stddev_pop", kStddevPop},
                                                          {"stddev_samp", kStddevSamp},
                                                          {"stddev", kStddevSamp},
                                                          {"lag", kLag},
                                                          {"row_number", kRowNumber},
                                                          {"rank", kRank},
                                                          {"dense_rank", kDenseRank}};
    return kAll;
}

// Null: the use is supported.
const char* problemOfUse(Reduction reduction, std::size_t arguments, bool distinct, bool over)
{
    const bool ordered = reduction == Reduction::kFirst || reduction == Reduction::kLast;
    if (reduction >= Reduction::kLag && !over) return " is a window function: add OVER (...)";
    if (distinct && over) return "(DISTINCT ...) with OVER is not supported: use GROUP BY";
    if (distinct && ordered) return " does not support DISTINCT: remove it";
    if (over && alwaysCollects(reduction)) return " with OVER is not supported: use GROUP BY";
    if (reduction > Reduction::kLag)
        return arguments == 0 ? nullptr : " takes no argument: remove it";
    if (arguments == 1 || (arguments == 0 && reduction == Reduction::kCount)) return nullptr;
    return " is supported with exactly one argument: correct the call";
}

}  // namespace

std::optional<Reduction> reductionOf(const std::string& function)
{
    const auto found = reductions().find(function);
    return found == reductions().end() ? std::nullopt : std::optional(found->second);
}

Result<DataType> aggregateType(const std::string& function, const std::vector<DataType>& arguments,
                               bool distinct, bool over)
{
    using enum Reduction;
    const std::optional<Reduction> reduction = reductionOf(function);
    if (!reduction) return Error{Errc::kNotFound, "there is no aggregate function " + function};
    if (const char* problem = problemOfUse(*reduction, arguments.size(), distinct, over))
        return Error{Errc::kInvalid, function + problem};
    if (reduction == kCount || reduction > kLag) return DataType{TypeKind::kBigint};
    const DataType type = arguments.front();
    const auto takes = [&](const char* what) {
        return Error{Errc::kInvalid,
                     function + " takes " + what + ", not " + nameOf(type.kind) + ": add a CAST"};
    };
    if ((function.starts_with("bool_") || function == "every") && type.kind != TypeKind::kBoolean)
        return takes("a BOOLEAN");
    if ((reduction == kMin || reduction == kMax) && type.kind == TypeKind::kJson
        && !type.isTypedArray())
        return takes("a value that can be ordered");
    if (reduction == kPercentile && type.kind != TypeKind::kDouble) return takes("a number");
    if (reduction == kStringAgg && type.kind != TypeKind::kText) return takes("a text");
    if (reduction == kArrayAgg && type.kind != TypeKind::kJson) return takes("JSON");
    if (reduction == kLag || (reduction >= kMin && reduction <= kLast)) return type;
    if (type.kind == TypeKind::kInterval && reduction <= kAvg) return type;
    if (!type.isNumber()) return takes("a number");
    if (reduction == kSum) return sumType(type);
    const bool isExact = reduction == kAvg && type.isExact() && type.kind != TypeKind::kBigint;
    return preciseType(isExact ? TypeKind::kNumeric : TypeKind::kDouble);
}

std::vector<std::string> aggregateNames()
{
    std::vector<std::string> names;
    for (const auto& [name, reduction] : reductions())
        if (name == standardAggregate(name)) names.push_back(name);
    return names;
}

}  // namespace foreshard::sql
