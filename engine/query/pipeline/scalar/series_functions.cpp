#include "engine/query/pipeline/scalar/series_functions.h"

#include "engine/common/model/job/event_time.h"
#include "engine/common/model/job/time_zone.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/numeric_functions.h"
#include "engine/query/pipeline/scalar/time_fields.h"

namespace foreshard::sql {
namespace {

constexpr std::int64_t kSeriesValuesMax = 100'000'000;
// Of a series that is one array, or whose values cannot be computed from their positions.
constexpr std::int64_t kListedValuesMax = 1'000'000;

// Which values of a series a call lists.
class SeriesList {
public:
    explicit SeriesList(KernelCall& c)
        : c_(c),
          isPart_(c.function == "$series_part"),
          stride_(c.function == "$series_starts" ? kSeriesPartValues : 1)
    {
        c.function = "generate_series";
    }

    BytesView ofNumbers(const Numeric& first, const Numeric& last, const Numeric& step)
    {
        if (step.digits.sign() == 0) return c_.failText("the step is zero");
        const Numeric span = last + -first;
        if (span.digits.sign() == -step.digits.sign()) return "[]";
        std::int64_t steps = span.wholeQuotient(step).digits.cell().value_or(INT64_MAX);
        if (isPart_) steps = std::min(steps, kSeriesPartValues - 1);
        if (const auto most = stride_ > 1 ? kSeriesValuesMax : kListedValuesMax; steps >= most)
            return tooMany(most);
        const Numeric leap = step * Numeric{BigInteger(stride_)};
        Numeric value = first;
        for (std::int64_t i = 0; i <= steps; i += stride_, value = value + leap) {
            const auto cell = value.scale == 0 ? value.digits.cell() : std::nullopt;
            add(cell ? std::to_string(*cell) : value.text());
            if (c_.scratch.size() > 32 * kTextGrowthMax) return c_.tooLong();
        }
        return finish();
    }

    // As in PostgreSQL, each value is the previous one plus the step.
    BytesView ofTimes(const TimeZone& zone)
    {
        constexpr std::int64_t kStepDayMicros = kDayMs * 1000;
        const BigInteger::Small micros = BigInteger::Small{c_.millis(2)} * 1000 + c_.micros(2);
        const std::int64_t months = c_.cell(3);
        const auto days = c_.cell(4) == 0 ? 0 : static_cast<std::int64_t>(micros / kStepDayMicros);
        if (months == 0 && days == 0)
            return ofNumbers(numericAt(c_.in[0], c_.row), numericAt(c_.in[1], c_.row),
                             {BigInteger(micros)});
        const bool ascends = BigInteger::Small{months} * 30 * kDayMs * 1000 + micros > 0;
        const auto rest = static_cast<std::int64_t>(micros % kStepDayMicros);
        const auto fixedDays = static_cast<std::int64_t>(micros / kStepDayMicros) - days;
        std::int64_t value = c_.cell(0);
        for (std::int64_t i = 0; ascends ? value <= c_.cell(1) : value >= c_.cell(1); ++i) {
            if (isPart_ && i == kSeriesPartValues) break;
            if (i == kListedValuesMax) return tooMany(kListedValuesMax);
            if (i % stride_ == 0) add(std::to_string(value));
            const std::int64_t ms = floorTo(value, 1000) / 1000;
            const std::optional<std::int64_t> next = shifted(zone, ms, months, days);
            if (!next || !isEventTime(*next + fixedDays * kDayMs)) break;
            value += (*next + fixedDays * kDayMs - ms) * 1000 + rest;
        }
        return finish();
    }

private:
    // Nothing: the time is out of range.
    static std::optional<std::int64_t> shifted(const TimeZone& zone, std::int64_t ms,
                                               std::int64_t months, std::int64_t days)
    {
        const auto instantOf = [&zone](std::int64_t localMs) {
            const std::int64_t earlier = zone.instantOf(localMs);
            return earlier + zone.repeatsAfter(earlier);
        };
        if (!isEventTime(zone.localOf(ms))) return std::nullopt;
        if (months != 0) {
            const std::optional<std::int64_t> local = addMonths(zone.localOf(ms), months);
            if (!local) return std::nullopt;
            ms = instantOf(*local);
        }
        if (!isEventTime(ms + days * kDayMs)) return std::nullopt;
        return days == 0 ? ms : instantOf(zone.localOf(ms) + days * kDayMs);
    }

    void add(BytesView value) { c_.scratch.append(c_.scratch.empty() ? "[" : ",").append(value); }

    BytesView finish()
    {
        c_.scratch += c_.scratch.empty() ? "[]" : "]";
        return c_.ofScratch();
    }

    BytesView tooMany(std::int64_t most)
    {
        return c_.failText("the series has more than " + std::to_string(most) + " values");
    }

    KernelCall& c_;
    bool isPart_;
    std::int64_t stride_;
};

void listNumbers(KernelCall& c)
{
    SeriesList list(c);
    const auto at = [&c](std::size_t i) { return numericAt(c.in[i], c.row); };
    c.forEachRow([&] { return list.ofNumbers(at(0), at(1), at(2)); });
}

Result<Kernel> prepareTimeSeries(const Scalar& call)
{
    FS_TRY(const TimeZone zone, TimeZone::named(call.arguments[5].text));
    return Kernel([zone](KernelCall& c) {
        SeriesList list(c);
        c.forEachRow([&] { return list.ofTimes(zone); });
    });
}

// Pairs of a name or position and a value. Unlike an element, a pair is never null. The second
// argument is the function to name in an error, and the third is whether it takes objects.
BytesView pairsOfItems(KernelCall& c)
{
    json::Items items(c.text(0));
    c.function = c.text(1);
    if (c.cell(2) != 0 ? !items.isObject() : !items.isArray())
        return c.failText(c.cell(2) != 0 ? "is not an object" : "is not an array", c.text(0));
    c.scratch = "[";
    for (std::int64_t number = 1; items.next(); ++number) {
        c.scratch.append(number == 1 ? "[" : ",[");
        c.scratch.append(items.isObject() ? Bytes(items.name()) : std::to_string(number));
        c.scratch.append(",").append(items.value()) += ']';
    }
    c.scratch += ']';
    return c.ofScratch();
}

// Element i is the array of the arguments' elements i. Shorter arguments are filled with null.
void zipArrays(KernelCall& c)
{
    for (c.row = 0; c.row < c.rows; ++c.row) {
        std::vector<std::optional<json::Items>> arrays;
        for (std::size_t i = 0; c.has(i); ++i)
            arrays.emplace_back(json::Items(c.text(i)));
        c.scratch = "[";
        for (bool hasMore = true; hasMore;) {
            Bytes tuple;
            hasMore = false;
            for (std::optional<json::Items>& items : arrays) {
                if (items && (!items->isArray() || !items->next())) items.reset();
                tuple.append(tuple.empty() ? "[" : ",").append(items ? items->value() : "null");
                hasMore = hasMore || items;
            }
            if (hasMore) c.scratch.append(c.scratch.size() > 1 ? "," : "").append(tuple) += ']';
        }
        c.scratch += ']';
        c.out.texts[c.row] = c.ofScratch();
    }
}

}  // namespace

void addSeriesFunctions(FunctionTable& table)
{
    const std::string names = "$series $series_starts $series_part";
    table.add(names + "(BIGINT, BIGINT, BIGINT) JSON", listNumbers);
    table.add(names + "(NUMERIC, NUMERIC, NUMERIC) JSON", listNumbers);
    table.add(names + "(BIGINT, BIGINT, INTERVAL, BIGINT, BOOLEAN, TEXT!) JSON", prepareTimeSeries);
    table.add("$items(JSON, TEXT, BOOLEAN) JSON", pairsOfItems);
    table.add("$zip(JSON*) JSON", zipArrays);
}

}  // namespace foreshard::sql
