#include "engine/query/sql/functions/derived_aggregates.h"

#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/sql/binding/bind_call.h"
#include "engine/query/sql/functions/composed_calls.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

constexpr DataType kFraction{TypeKind::kDouble};

Formula asFraction(const Formula& number) { return formulaAs(number, kFraction); }

// NULL if the divisor is zero.
Formula ratioOf(const Formula& dividend, const Formula& divisor)
{
    return formula(
        "/", {asFraction(dividend), formula("nullif", {asFraction(divisor), wholeNumber(0)})});
}

// A double keeps all its digits.
Formula exactNumberOf(const Scalar& number)
{
    if (number.type.isExact()) return makeCast(number, {TypeKind::kNumeric, number.type.scale});
    return formulaAs(formulaAs(asFraction(widenedReal(number)), {TypeKind::kText}),
                     preciseType(TypeKind::kNumeric));
}

class AggregateFormulas {
public:
    using Record = std::function<Result<Scalar>(BoundCall, bool)>;

    AggregateFormulas(const Catalog& catalog, BoundCall call, const Record& record)
        : catalog_(catalog), call_(std::move(call)), name_(call_.function), record_(record)
    {
    }

    Formula derive(bool isWithinGroup)
    {
        if (isWithinGroup && isListedIn(" rank dense_rank percent_rank cume_dist ", name_))
            return hypotheticalRank();
        if (isWithinGroup && name_.starts_with("percentile_") && call_.arguments.size() == 1
            && call_.arguments[0].type.isArray() && isLiteral(call_.arguments[0]))
            return percentiles();
        if (isWithinGroup && name_ == "percentile_cont" && call_.order.size() == 1
            && call_.order[0].value.type.kind == TypeKind::kInterval)
            return percentileOfIntervals();
        if (catalog_.isPostgres() && name_ == "string_agg" && call_.arguments.size() == 2
            && call_.arguments[0].type.kind == TypeKind::kBytes)
            return joinedBytes();
        if (name_ == "mode")
            return isWithinGroup ? mode() : usage("() WITHIN GROUP (ORDER BY value)");
        if (!isDerivedAggregate(name_) || isWithinGroup) return record_(call_, isWithinGroup);
        if (name_.starts_with("bit_")) return bits();
        if (name_.ends_with("_object_agg")) return object();
        if (name_ == "corr" || name_.starts_with("covar_") || name_.starts_with("regr_"))
            return regression();
        return record_(call_, false);
    }

private:
    Error usage(const std::string& arguments) const
    {
        return invalidAt(call_.at,
                         name_ + "() has the wrong arguments: write " + name_ + arguments);
    }

    // Over the rows that also meet the condition.
    Formula part(const char* function, std::initializer_list<Formula> arguments,
                 const Formula& condition, bool isDistinct = false) const
    {
        BoundCall call = call_;
        call.function = function;
        call.distinct = isDistinct;
        call.arguments.clear();
        for (const Formula& argument : arguments) {
            FS_TRY(call.arguments.emplace_back(), argument);
        }
        FS_TRY(call.filter, call.filter ? formula("and", {*call.filter, condition}) : condition);
        return record_(std::move(call), false);
    }

    Formula mode() const
    {
        if (!call_.arguments.empty() || call_.order.size() != 1)
            return usage("() WITHIN GROUP (ORDER BY value)");
        const Scalar& value = call_.order[0].value;
        return formulaAs(formula("$most_frequent", {part("array_agg", {value}, isPresent(value))}),
                         value.type);
    }

    Formula percentileOfIntervals()
    {
        Scalar& key = call_.order[0].value;
        FS_TRY(key, formula("epoch", {key}));
        return formula("*", {record_(call_, true), literalOf(TypeKind::kInterval, 1000)});
    }

    Formula joinedBytes()
    {
        const Scalar hex = textLiteral("hex");
        const Scalar bytes = call_.arguments[0];
        for (Scalar& one : call_.arguments) {
            FS_TRY(one, formula("encode", {one, hex}));
        }
        for (BoundOrder& key : call_.order)
            if (key.value == bytes) key.value = call_.arguments[0];
        return formula("decode", {record_(call_, false), hex});
    }

    Formula bits()
    {
        if (call_.arguments.size() != 1 || call_.arguments[0].type.kind != TypeKind::kBigint)
            return usage("(integer)");
        const Scalar& value = call_.arguments[0];
        call_.order.clear();
        const bool isDistinct = call_.distinct || name_ != "bit_xor";
        FS_TRY(Scalar result,
               formula("$" + name_, {part("array_agg", {value}, isPresent(value), isDistinct)}));
        result.type.modifier = value.type.modifier;
        return result;
    }

    Formula object() const
    {
        if (call_.arguments.size() != 2 || call_.distinct)
            return usage("(name, value [ORDER BY ...])");
        const Scalar& key = call_.arguments[0];
        FS_TRY(const Scalar name, catalog_.isPostgres()
                                      ? key
                                      : bindAssignment(catalog_, call_.at, key, {TypeKind::kText}));
        Formula member = bindCall(catalog_, call_.at,
                                  catalog_.isPostgres() ? kBuildCompactObject : "json_build_object",
                                  {name, call_.arguments[1]});
        // A name that is NULL is an error only in the rows that pass the filter.
        if (call_.filter) member = onlyIf(*call_.filter, member);
        const Formula merged = formula(
            "$merge_objects", {part("array_agg", {member}, literalOf(TypeKind::kBoolean, 1))});
        if (name_.starts_with("jsonb"))
            return formulaAs(merged, {TypeKind::kJson, 0, TypeForm::kJsonb});
        return catalog_.isPostgres() && merged.ok() ? spacedJson(*merged, ", ", " ") : merged;
    }

    Formula percentiles() const
    {
        FS_TRY(const Scalar fractions, makeCast(call_.arguments[0], arrayOf(kFraction)));
        ValueContext context;
        Scalars values;
        for (const std::int64_t cell :
             elementColumn(fractions.text, fractions.type, context).cells) {
            BoundCall one = call_;
            one.arguments = {literalOf(TypeKind::kDouble, cell)};
            FS_TRY(values.emplace_back(), AggregateFormulas(catalog_, one, record_).derive(true));
        }
        if (values.empty()) return usage("(ARRAY[fraction, ...]) with at least one fraction");
        return onlyIf(isPresent(values[0]), makeArray(values, values[0].type));
    }

    // The sums are exact, so a difference of two large ones loses nothing.
    Formula regression()
    {
        const auto isNumber = [](const Scalar& one) { return one.type.isNumber(); };
        if (call_.arguments.size() != 2 || call_.distinct
            || !std::ranges::all_of(call_.arguments, isNumber))
            return usage("(y, x) with two numbers");
        const Formula y = exactNumberOf(call_.arguments[0]);
        const Formula x = exactNumberOf(call_.arguments[1]);
        const Formula isPair =
            formula("and", {isPresent(call_.arguments[0]), isPresent(call_.arguments[1])});
        Formula n = part("count", {}, isPair);
        const auto sum = [&](const Formula& value) { return part("sum", {value}, isPair); };
        const auto times = [](const Formula& a, const Formula& b) { return formula("*", {a, b}); };
        // n times the sum of the products of the deviations from the means.
        const auto moment = [&](const Formula& a, const Formula& b) {
            return formula("-", {times(n, sum(times(a, b))), times(sum(a), sum(b))});
        };
        const auto root = [](const Formula& value) { return formula("sqrt", {asFraction(value)}); };
        if (name_ == "regr_count") return n;
        if (name_.starts_with("regr_avg")) return ratioOf(sum(name_.back() == 'x' ? x : y), n);
        if (isListedIn(" regr_sxx regr_sxy regr_syy ", name_))
            return ratioOf(moment(name_[6] == 'x' ? x : y, name_[7] == 'x' ? x : y), n);
        if (name_.starts_with("covar_"))
            return ratioOf(
                moment(x, y),
                times(asFraction(n), formula("-", {n, wholeNumber(name_ == "covar_pop" ? 0 : 1)})));
        if (name_ == "regr_slope") return ratioOf(moment(x, y), moment(x, x));
        if (name_ == "regr_intercept")
            return ratioOf(
                formula("-", {times(sum(y), sum(times(x, x))), times(sum(x), sum(times(x, y)))}),
                moment(x, x));
        if (name_ == "corr") return ratioOf(moment(x, y), root(times(moment(x, x), moment(y, y))));
        const Formula share =
            ratioOf(times(moment(x, y), moment(x, y)), times(moment(x, x), moment(y, y)));
        return onlyIf(formula("<>", {moment(x, x), wholeNumber(0)}),
                      formula("coalesce", {share, wholeNumber(1)}));
    }

    // Whether a row comes before the arguments in the call's order. `orIsPeer` decides a tie.
    Formula sortsBefore(const std::vector<BoundOrder>& order, bool orIsPeer) const
    {
        Formula before = literalOf(TypeKind::kBoolean, orIsPeer ? 1 : 0);
        for (std::size_t i = order.size(); i-- > 0;) {
            const Scalars pair{order[i].value, call_.arguments[i]};
            const Formula isLess =
                bindCall(catalog_, call_.at, order[i].descending ? ">" : "<", pair);
            before = formula(
                "case", {bindCall(catalog_, call_.at, "is_distinct", pair),
                         formula("coalesce",
                                 {isLess, formula("is_null", {pair[order[i].nullsFirst ? 0 : 1]})}),
                         before});
        }
        return before;
    }

    // The rank that a row with the arguments would have.
    Formula hypotheticalRank()
    {
        const std::vector<BoundOrder> order = std::exchange(call_.order, {});
        if (order.size() != call_.arguments.size())
            return usage("(value, ...) WITHIN GROUP (ORDER BY one key for each value)");
        const auto next = [](const Formula& count) {
            return formula("+", {count, wholeNumber(1)});
        };
        const Formula isBefore = sortsBefore(order, name_ == "cume_dist");
        if (name_ == "dense_rank") {
            Scalars keys;
            for (const BoundOrder& key : order)
                keys.push_back(key.value);
            return next(part("count", {makeCall("json_array", keys)}, isBefore, true));
        }
        const Formula before = part("count", {}, isBefore);
        if (name_ == "rank") return next(before);
        const Formula all = part("count", {}, literalOf(TypeKind::kBoolean, 1));
        if (name_ == "cume_dist") return ratioOf(next(before), next(all));
        return ratioOf(before, formula("greatest", {all, wholeNumber(1)}));
    }

    const Catalog& catalog_;
    BoundCall call_;
    std::string name_;
    const Record& record_;
};

}  // namespace

std::vector<std::string> derivedAggregateNames()
{
    return {"bit_and",          "bit_or",     "bit_xor",    "corr",
            "covar_pop",        "covar_samp", "cume_dist",  "json_object_agg",
            "jsonb_object_agg", "mode",       "nth_value",  "ntile",
            "percent_rank",     "regr_avgx",  "regr_avgy",  "regr_count",
            "regr_intercept",   "regr_r2",    "regr_slope", "regr_sxx",
            "regr_sxy",         "regr_syy"};
}

bool isDerivedAggregate(const std::string& function)
{
    static const std::vector<std::string> kDerivedAggregates = derivedAggregateNames();
    return std::ranges::count(kDerivedAggregates, function) > 0;
}

Result<Scalar> deriveAggregate(
    const Catalog& catalog, BoundCall call, bool isWithinGroup,
    const std::function<Result<Scalar>(BoundCall, bool isWithinGroup)>& record)
{
    const TextPosition at = call.at;
    Formula value = AggregateFormulas(catalog, std::move(call), record).derive(isWithinGroup);
    return value.ok() || value.error().position.line != 0 ? value : located(at, std::move(value));
}

}  // namespace foreshard::sql::planner
