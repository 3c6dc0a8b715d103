#include "engine/query/sql/dialect_warnings.h"

#include "engine/query/pipeline/scalar/postgres_functions.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

bool hasOtherType(const Scalar& value) { return value.type.differsInPostgres; }

// PostgreSQL's sum of such values is an integer too.
bool isNarrowInteger(const Scalar& value)
{
    constexpr int kIntDigits = 9;
    if (value.type.kind != TypeKind::kBigint || hasOtherType(value)) return false;
    if (value.type.digits != 0) return value.type.digits <= kIntDigits;
    if (value.kind != Scalar::Kind::kCall) return isLiteral(value);
    return returnsInt(value.text)
           || (isListedIn(" + - * / % ", value.text)
               && std::ranges::all_of(value.arguments, isNarrowInteger));
}

}  // namespace

bool resultDiffersInPostgres(const std::string& name, const Scalars& arguments)
{
    if (arguments.empty()) return false;
    const auto has = [&arguments](TypeKind kind) {
        return std::ranges::any_of(arguments,
                                   [kind](const Scalar& one) { return one.type.kind == kind; });
    };
    if (name == "sum") return has(TypeKind::kBigint) && !isNarrowInteger(arguments[0]);
    if (isListedIn(" extract date_part round trunc floor ceil ceiling sign make_timestamp ", name)
        || (has(TypeKind::kDate) && (has(TypeKind::kInterval) || has(TypeKind::kTime))))
        return true;
    const auto passesItOn = [](const Scalar& one) {
        return hasOtherType(one) && one.type.kind != TypeKind::kInterval && !one.type.isText();
    };
    return std::ranges::any_of(arguments, passesItOn)
           && isListedIn(
               " + - * % mod negate abs case coalesce nullif least greatest date_trunc date_bin"
               " min max lag first_value last_value percentile_disc ",
               name);
}

}  // namespace foreshard::sql::planner
