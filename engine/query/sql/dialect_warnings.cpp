#include "engine/query/sql/dialect_warnings.h"

#include "engine/query/pipeline/scalar/postgres_functions.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

void warnOfDifference(const Catalog& catalog, TextPosition at, const std::string& problem,
                      const std::string& advice)
{
    catalog.warn(at, problem, advice + ", or begin the job with SET dialect = 'postgresql'");
}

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

bool addsDaysToColumn(const Scalar& time, const Scalar& span)
{
    return isInstant(time.type) && shiftOf(time) && isConstantOf(span, TypeKind::kInterval)
           && span.type.differsInPostgres;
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

void warnAboutCall(const Catalog& catalog, TextPosition at, const std::string& name,
                   const Scalars& arguments)
{
    if (name == "date_trunc" && arguments.size() == 3 && isLiteral(arguments[2]))
        warnAboutZone(catalog, at, arguments[2].text);
    if (arguments.size() != 2) return;
    const Scalar& left = arguments[0];
    const Scalar& right = arguments[1];
    if (name == "/" && left.type.kind == TypeKind::kBigint && right.type.kind == TypeKind::kBigint
        && (hasOtherType(left) || hasOtherType(right)))
        warnOfDifference(catalog, at, "this division drops the fraction, which PostgreSQL keeps",
                         "cast one side to NUMERIC, write div(a, b) for a whole number");
    if (name == "timezone" && isLiteral(left)) warnAboutZone(catalog, at, left.text);
    if (name == "timezone" && isInstant(right.type) && hasOtherType(right))
        warnOfDifference(catalog, at,
                         "AT TIME ZONE takes this TIMESTAMP as an instant, but PostgreSQL as a "
                         "local time",
                         "write TIMESTAMPTZ or TIMESTAMP WITHOUT TIME ZONE");
    if ((name == "+" || name == "-") && hasClockChanges(catalog.timeZone)
        && (addsDaysToColumn(left, right) || addsDaysToColumn(right, left)))
        warnOfDifference(catalog, at,
                         "a day has 24 hours here, but follows the time zone's clock changes in "
                         "PostgreSQL",
                         "write the interval in hours");
}

void warnAboutCast(const Catalog& catalog, TextPosition at, const Scalar& value, DataType type)
{
    const bool isLocal = type.differsInPostgres || type.form == TypeForm::kLocal;
    if (isLocal && isConstantOf(value, TypeKind::kText) && writtenOffsetMs(value.text) != 0)
        warnOfDifference(catalog, at,
                         "this TIMESTAMP is converted from its time zone, which PostgreSQL ignores",
                         "write TIMESTAMPTZ");
    const bool changesType =
        value.type.form == TypeForm::kLocal || (isInstant(value.type) && !hasOtherType(value));
    if (type.differsInPostgres && changesType && !catalog.timeZone.empty()
        && catalog.timeZone != "UTC")
        warnOfDifference(catalog, at,
                         "this cast gives an instant, but in PostgreSQL the time zone's local time",
                         "write TIMESTAMPTZ or TIMESTAMP WITHOUT TIME ZONE");
}

void warnAboutZone(const Catalog& catalog, TextPosition at, const std::string& zone)
{
    if (withOppositeOffset(zone) == zone || zone.find_first_of("123456789") == std::string::npos)
        return;
    warnOfDifference(catalog, at,
                     "the offset of this time zone counts eastwards, but westwards in PostgreSQL",
                     "use the zone's name");
}

}  // namespace foreshard::sql::planner
