#include "engine/query/pipeline/scalar/exact_number.h"
#include "engine/query/pipeline/scalar/function_table.h"

#include <algorithm>
#include <numbers>
#include <numeric>

namespace foreshard::sql {
namespace {

void addDigits(KernelCall& c)
{
    c.forEachPair([&](auto a, auto b) { return exact::narrow(c, exact::Wide{a} + b); });
}

void subtractDigits(KernelCall& c)
{
    c.forEachPair([&](auto a, auto b) { return exact::narrow(c, exact::Wide{a} - b); });
}

void multiplyDigits(KernelCall& c)
{
    c.forEachPair([&](auto a, auto b) { return exact::narrow(c, exact::Wide{a} * b); });
}

void divideDigits(KernelCall& c)
{
    c.forEachPair([&](auto a, auto b) { return b == 0 ? c.divisionByZero() : a / b; });
}

void remainderOfDigits(KernelCall& c)
{
    c.forEachPair([&](auto a, auto b) -> std::int64_t {
        if (b == 0) return c.divisionByZero();
        // Many processors divide 32 bits several times as fast.
        if ((a | b) >> 32 == 0)
            return static_cast<std::uint32_t>(a) % static_cast<std::uint32_t>(b);
        return a % b;
    });
}

template <class Operation>
void combineDoubles(KernelCall& c)
{
    c.forEachPair(
        [&](auto a, auto b) { return c.ofDouble(Operation{}(doubleOfCell(a), doubleOfCell(b))); });
}

template <double (*Function)(double)>
std::int64_t mapDouble(KernelCall& c)
{
    return c.ofDouble(Function(c.number(0)));
}

std::int64_t placesWanted(const KernelCall& c)
{
    return c.has(1) ? std::clamp<std::int64_t>(c.cell(1), -300, 300) : 0;
}

// Drops the digits after the wanted places by dividing with `divide`.
std::int64_t roundDigits(KernelCall& c, std::int64_t (*divide)(std::int64_t, std::int64_t))
{
    const std::int64_t scale = c.in[0].type.scale;
    const std::int64_t places = std::min(placesWanted(c), scale);
    if (scale - places > exact::kDigitsMax) return 0;
    const exact::Wide kept = divide(c.cell(0), exact::tenTo(scale - places));
    const std::int64_t zeros = c.out.type.scale - places;
    // Only a damaged plan gives the result such a scale.
    if (zeros < 0 || zeros > exact::kDigitsMax) return c.overflow();
    return exact::narrow(c, kept * exact::tenTo(zeros));
}

std::int64_t roundDouble(KernelCall& c, double (*toWhole)(double))
{
    const std::int64_t places = placesWanted(c);
    if (places == 0) return c.ofDouble(toWhole(c.number(0)));
    const double unit = std::pow(10.0, static_cast<double>(std::abs(places)));
    if (places < 0) return c.ofDouble(toWhole(c.number(0) / unit) * unit);
    const double scaled = c.number(0) * unit;
    if (!(std::abs(scaled) < 0x1p52)) return c.cell(0);
    // 0.29 * 100 is 28.999..., but 0.29 is the double that stands for 29 / 100.
    const double nearestHalf = std::round(scaled * 2) / 2;
    return c.ofDouble(toWhole(nearestHalf / unit == c.number(0) ? nearestHalf : scaled) / unit);
}

std::int64_t widthBucket(KernelCall& c)
{
    if (c.cell(3) <= 0 || c.cell(1) == c.cell(2))
        return c.fail("the bounds are equal or the count is not positive");
    const auto count = static_cast<double>(c.cell(3));
    const double bucket = count * (c.number(0) - c.number(1)) / (c.number(2) - c.number(1));
    return exact::nearest(c, std::clamp(std::floor(bucket), -1.0, count) + 1);
}

void addExactFunctions(FunctionTable& table, const std::string& type)
{
    const std::string pair = "(" + type + ", " + type + ") " + type;
    table.add("+" + pair, addDigits);
    table.add("-" + pair, subtractDigits);
    table.add("negate(" + type + ") ANY", [](KernelCall& c) { return -c.cell(0); });
    table.add("abs(" + type + ") ANY", [](KernelCall& c) { return std::abs(c.cell(0)); });
    table.add("*" + pair, multiplyDigits);
    table.add("% mod" + pair, remainderOfDigits);
    table.add("round(" + type + ", BIGINT?) " + type,
              [](KernelCall& c) { return roundDigits(c, exact::divideRounded); });
    table.add("trunc truncate(" + type + ", BIGINT?) " + type,
              [](KernelCall& c) { return roundDigits(c, [](auto a, auto b) { return a / b; }); });
    table.add("floor(" + type + ") " + type, [](KernelCall& c) {
        return roundDigits(c, [](auto a, auto b) { return a / b - (a % b < 0 ? 1 : 0); });
    });
    table.add("ceil ceiling(" + type + ") " + type, [](KernelCall& c) {
        return roundDigits(c, [](auto a, auto b) { return a / b + (a % b > 0 ? 1 : 0); });
    });
}

void addIntegerFunctions(FunctionTable& table)
{
    table.add("/ div(BIGINT, BIGINT) BIGINT", divideDigits);
    table.add("*(BIGINT, DECIMAL) DECIMAL", multiplyDigits);
    table.add("*(DECIMAL, BIGINT) DECIMAL", multiplyDigits);
    table.add("gcd(BIGINT, BIGINT) BIGINT",
              [](KernelCall& c) { return std::gcd(c.cell(0), c.cell(1)); });
    table.add("lcm(BIGINT, BIGINT) BIGINT", [](KernelCall& c) {
        const std::int64_t divisor = std::max<std::int64_t>(1, std::gcd(c.cell(0), c.cell(1)));
        return exact::narrow(c, exact::Wide{std::abs(c.cell(0) / divisor)} * std::abs(c.cell(1)));
    });
    table.add("~(BIGINT) ANY", [](KernelCall& c) { return exact::narrow(c, ~c.cell(0)); });
    table.add("&(BIGINT, BIGINT) BIGINT",
              [](KernelCall& c) { return exact::narrow(c, c.cell(0) & c.cell(1)); });
    table.add("|(BIGINT, BIGINT) BIGINT", [](KernelCall& c) { return c.cell(0) | c.cell(1); });
    table.add("#(BIGINT, BIGINT) BIGINT",
              [](KernelCall& c) { return exact::narrow(c, c.cell(0) ^ c.cell(1)); });
    table.add("<<(BIGINT, BIGINT) BIGINT",
              [](KernelCall& c) { return exact::narrow(c, c.cell(0) << (c.cell(1) & 63)); });
    table.add(">>(BIGINT, BIGINT) BIGINT",
              [](KernelCall& c) { return c.cell(0) >> (c.cell(1) & 63); });
}

void addDoubleArithmetic(FunctionTable& table)
{
    table.add("+(DOUBLE, DOUBLE) DOUBLE", combineDoubles<std::plus<>>);
    table.add("-(DOUBLE, DOUBLE) DOUBLE", combineDoubles<std::minus<>>);
    table.add("*(DOUBLE, DOUBLE) DOUBLE", combineDoubles<std::multiplies<>>);
    table.add("/(DOUBLE, DOUBLE) DOUBLE", [](KernelCall& c) {
        return c.cell(1) == 0 ? c.divisionByZero() : c.ofDouble(c.number(0) / c.number(1));
    });
    table.add("% mod(DOUBLE, DOUBLE) DOUBLE", [](KernelCall& c) {
        return c.cell(1) == 0 ? c.divisionByZero()
                              : c.ofDouble(std::fmod(c.number(0), c.number(1)));
    });
    table.add("negate(DOUBLE) DOUBLE", [](KernelCall& c) { return c.ofDouble(-c.number(0)); });
    table.add("abs(DOUBLE) DOUBLE", mapDouble<std::fabs>);
    table.add("sign(DOUBLE) BIGINT",
              [](KernelCall& c) { return std::clamp<std::int64_t>(c.cell(0), -1, 1); });
    table.add("round(DOUBLE, BIGINT?) DOUBLE",
              [](KernelCall& c) { return roundDouble(c, std::round); });
    table.add("trunc truncate(DOUBLE, BIGINT?) DOUBLE",
              [](KernelCall& c) { return roundDouble(c, std::trunc); });
    table.add("floor(DOUBLE) DOUBLE", mapDouble<std::floor>);
    table.add("ceil ceiling(DOUBLE) DOUBLE", mapDouble<std::ceil>);
    table.add("width_bucket(DOUBLE, DOUBLE, DOUBLE, BIGINT) BIGINT", widthBucket);
}

void addElementaryFunctions(FunctionTable& table)
{
    static constexpr double kDegree = std::numbers::pi / 180;
    table.add("^ power pow(DOUBLE, DOUBLE) DOUBLE",
              [](KernelCall& c) { return c.ofDouble(std::pow(c.number(0), c.number(1))); });
    table.add("sqrt(DOUBLE) DOUBLE", mapDouble<std::sqrt>);
    table.add("cbrt(DOUBLE) DOUBLE", mapDouble<std::cbrt>);
    table.add("exp(DOUBLE) DOUBLE", mapDouble<std::exp>);
    table.add("ln(DOUBLE) DOUBLE", mapDouble<std::log>);
    table.add("log log10(DOUBLE) DOUBLE", mapDouble<std::log10>);
    table.add("log2(DOUBLE) DOUBLE", mapDouble<std::log2>);
    table.add("log(DOUBLE, DOUBLE) DOUBLE", [](KernelCall& c) {
        if (c.cell(0) == 0) return c.fail("the base is zero");
        return c.ofDouble(std::log2(c.number(1)) / std::log2(c.number(0)));
    });
    table.add("sin(DOUBLE) DOUBLE", mapDouble<std::sin>);
    table.add("cos(DOUBLE) DOUBLE", mapDouble<std::cos>);
    table.add("tan(DOUBLE) DOUBLE", mapDouble<std::tan>);
    table.add("asin(DOUBLE) DOUBLE", mapDouble<std::asin>);
    table.add("acos(DOUBLE) DOUBLE", mapDouble<std::acos>);
    table.add("atan(DOUBLE) DOUBLE", mapDouble<std::atan>);
    table.add("sinh(DOUBLE) DOUBLE", mapDouble<std::sinh>);
    table.add("cosh(DOUBLE) DOUBLE", mapDouble<std::cosh>);
    table.add("tanh(DOUBLE) DOUBLE", mapDouble<std::tanh>);
    table.add("asinh(DOUBLE) DOUBLE", mapDouble<std::asinh>);
    table.add("acosh(DOUBLE) DOUBLE", mapDouble<std::acosh>);
    table.add("atanh(DOUBLE) DOUBLE", mapDouble<std::atanh>);
    table.add("cot(DOUBLE) DOUBLE",
              [](KernelCall& c) { return c.ofDouble(1 / std::tan(c.number(0))); });
    table.add("atan2(DOUBLE, DOUBLE) DOUBLE",
              [](KernelCall& c) { return c.ofDouble(std::atan2(c.number(0), c.number(1))); });
    table.add("degrees(DOUBLE) DOUBLE",
              [](KernelCall& c) { return c.ofDouble(c.number(0) / kDegree); });
    table.add("radians(DOUBLE) DOUBLE",
              [](KernelCall& c) { return c.ofDouble(c.number(0) * kDegree); });
    table.add("pi() DOUBLE", [](KernelCall&) { return cellOfDouble(std::numbers::pi); });
}

}  // namespace

void addNumberFunctions(FunctionTable& table)
{
    addExactFunctions(table, "BIGINT");
    addExactFunctions(table, "DECIMAL");
    addIntegerFunctions(table);
    addDoubleArithmetic(table);
    addElementaryFunctions(table);
}

}  // namespace foreshard::sql
