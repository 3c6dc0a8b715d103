#include "engine/query/pipeline/scalar/postgres_functions.h"

#include "engine/common/model/job/time_zone.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/readable.h"
#include "engine/query/pipeline/scalar/numeric_functions.h"
#include "engine/query/pipeline/scalar/postgres_text.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/time_input.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_input.h"
#include "engine/query/pipeline/sql_state.h"

#include <charconv>

namespace foreshard::sql {
namespace {

// The modifier is an argument, because equal expressions may have different ones in their types.
void fitToModifier(KernelCall& c)
{
    if (c.rows == 0) return;
    DataType type = c.in[0].type;
    type.modifier = static_cast<std::uint16_t>(c.in[1].cell(0));
    const auto fail = [&] {
        Bytes text;
        appendValueText(text, c.in[0], c.row);
        c.context.errors.add(
            "'" + readable(text) + "' is not a valid " + declaredTypeText(type),
            type.kind == TypeKind::kText ? SqlState::kTextTooLong : SqlState::kOutOfRange);
    };
    const auto orNull = [&fail](auto fitted, auto null) {
        if (!fitted) fail();
        return fitted.value_or(null);
    };
    if (type.isText())
        c.forEachRow([&] { return orNull(fittedText(c.text(0), type), kNullText); });
    else
        c.forEachRow([&] { return orNull(fittedCell(c.cell(0), type), kNullCell); });
}

// Newton's method, rounded to the number's own scale. REQUIRES: the number is positive.
Numeric squareRootOf(const Numeric& number)
{
    const BigInteger square = number.digits * BigInteger::tenTo(number.scale + 2);
    for (BigInteger root = BigInteger::tenTo(std::ssize(square.digits()) / 2 + 1);;) {
        const BigInteger next = (root + square / root) / BigInteger(2);
        if ((next - root).sign() >= 0)
            return Numeric{root, number.scale + 1}.rescaled(number.scale);
        root = next;
    }
}

// The count, the sum, the sum of the squares, the degrees of freedom, and whether to take the root.
BytesView exactVariance(KernelCall& c)
{
    if (c.cell(0) <= 0 || c.cell(3) <= 0) return kNullText;
    const Numeric count = numericAt(c.in[0], c.row);
    const Numeric sum = numericAt(c.in[1], c.row);
    const Numeric spread = count * numericAt(c.in[2], c.row) + -(sum * sum);
    if (spread.digits.sign() <= 0) return numericResult(c, {});
    const Numeric variance = spread / (count * numericAt(c.in[3], c.row));
    const bool takesRoot = c.cell(4) != 0 && variance.digits.sign() > 0;
    return numericResult(c, takesRoot ? squareRootOf(variance) : variance);
}

BytesView numericOfReal(KernelCall& c)
{
    constexpr int kReliablePlaces = 5;
    std::array<char, 32> digits{};
    char* const end = std::to_chars(digits.begin(), digits.end(), static_cast<float>(c.number(0)),
                                    std::chars_format::scientific, kReliablePlaces)
                          .ptr;
    return c.context.keep({digits.begin(), end});
}

// With a zone, the result is an instant. Without one, it is the time as written. Only stored plans
// call this; new ones call $pg_input.
Result<Kernel> preparePostgresTimeInput(const Scalar& call)
{
    FS_TRY(const TimeZone zone,
           TimeZone::named(call.arguments.size() > 1 ? call.arguments[1].text : ""));
    return Kernel([zone](KernelCall& c) {
        c.function = "cast";
        c.forEachRow([&] {
            const std::optional<WrittenTime> time = readTime(c.text(0));
            if (!time) return c.fail("is not a valid TIMESTAMP", c.text(0), SqlState::kInvalidTime);
            if (!c.has(1)) return c.ofTime(time->ms + writtenOffsetMs(c.text(0)), time->micros);
            return c.ofTime(time->local ? laterInstantOf(zone, time->ms) : time->ms, time->micros);
        });
    });
}

// The instant, the interval, the zone, and whether the interval is known to have calendar days.
Result<Kernel> prepareCalendarShift(const Scalar& call)
{
    FS_TRY(const TimeZone zone, TimeZone::named(call.arguments[2].text));
    return Kernel([zone](KernelCall& c) {
        c.function = "+";
        c.forEachRow([&] {
            const std::int64_t wholeMs = c.in[1].type.scale == 0 ? c.cell(1) : c.cell(1) / 1000;
            const std::int64_t daysMs = wholeMs - wholeMs % kDayMs;
            std::int64_t plain = 0;
            if (__builtin_add_overflow(c.millis(0), daysMs, &plain) || !isEventTime(plain))
                return c.overflow();
            const std::int64_t ms =
                daysMs == 0 ? plain : laterInstantOf(zone, zone.localOf(c.millis(0)) + daysMs);
            if (ms != plain && c.cell(3) == 0)
                return c.fail(
                    "the interval spans a clock change, and may mean days or hours: add a multiple "
                    "of INTERVAL '1 day' or of INTERVAL '1 hour'");
            const std::int64_t micros = c.micros(0) + c.micros(1);
            return c.ofTime(ms + c.millis(1) - daysMs + micros / 1000, micros % 1000);
        });
    });
}

}  // namespace

std::string withOppositeOffset(std::string zone)
{
    const std::size_t at = zone.starts_with("UTC") || zone.starts_with("GMT") ? 3 : 0;
    if (zone.find_first_of("+-") == at) zone[at] = zone[at] == '+' ? '-' : '+';
    return zone;
}

void addPostgresFunctions(FunctionTable& table)
{
    table.add("$pg_fit(ANY, BIGINT) ANY", fitToModifier);
    table.add("$pg_widen(DOUBLE) DOUBLE", [](KernelCall& c) {
        return c.ofDouble(static_cast<double>(static_cast<float>(c.number(0))));
    });
    table.add("$pg_round(DOUBLE) DOUBLE",
              [](KernelCall& c) { return c.ofDouble(std::nearbyint(c.number(0))); });
    table.add("$pg_variance(BIGINT, NUMERIC, NUMERIC, BIGINT, BOOLEAN) NUMERIC", exactVariance);
    table.add("$pg_real_digits(DOUBLE) TEXT", numericOfReal);
    table.add("$pg_time(TEXT, TEXT!?) TIMESTAMP", preparePostgresTimeInput);
    table.add("$pg_shift(TIMESTAMP, INTERVAL, TEXT!, BOOLEAN) TIMESTAMP", prepareCalendarShift);
    table.add("$pg_micros(TIMESTAMP) BIGINT",
              [](KernelCall& c) { return c.millis(0) * 1000 + c.micros(0); });
    table.add("$pg_pad(TEXT, BIGINT) TEXT", [](KernelCall& c) {
        return c.context.keep(paddedText(c.text(0), static_cast<std::uint16_t>(c.cell(1))));
    });
    table.add("$pg_zone(TEXT) TEXT", [](KernelCall& c) {
        return c.context.keep(withOppositeOffset(std::string(c.text(0))));
    });
    addJsonbFunctions(table);
    addInputFunctions(table);
    addPostgresTextFunctions(table);
}

}  // namespace foreshard::sql
