// Sums and differences of timestamps, intervals and times of day, whose units may differ.
#include "engine/query/pipeline/scalar/exact_number.h"
#include "engine/query/pipeline/scalar/function_table.h"

namespace foreshard::sql {
namespace {

// What a cell of argument `i` is multiplied by to have the result's unit.
std::int64_t unitFactor(const KernelCall& c, std::size_t i)
{
    return c.in[i].type.scale < c.out.type.scale ? 1000 : 1;
}

template <int Sign>
void combineTimes(KernelCall& c)
{
    const std::int64_t left = unitFactor(c, 0);
    const std::int64_t right = Sign * unitFactor(c, 1);
    const DataType type = c.out.type;
    c.forEachPair([&](auto a, auto b) {
        constexpr std::int64_t kDayMicros = kDayMs * 1000;
        const exact::Wide sum = exact::Wide{a} * left + exact::Wide{b} * right;
        if (type.kind == TypeKind::kTime)
            return static_cast<std::int64_t>((sum % kDayMicros + kDayMicros) % kDayMicros);
        const std::int64_t cell = exact::narrow(c, sum);
        const bool isValid = type.kind == TypeKind::kInterval || cell == kNullCell
                             || isEventTime(millisOfCell(cell, type));
        return isValid ? cell : c.overflow();
    });
}

double intervalInResultUnit(const KernelCall& c, std::size_t i)
{
    return static_cast<double>(c.cell(i)) * static_cast<double>(unitFactor(c, i));
}

}  // namespace

void addTimeArithmetic(FunctionTable& table)
{
    table.add("+(INTERVAL, INTERVAL) INTERVAL", combineTimes<1>);
    table.add("-(INTERVAL, INTERVAL) INTERVAL", combineTimes<-1>);
    table.add("negate(INTERVAL) ANY", [](KernelCall& c) { return -c.cell(0); });
    table.add("abs(INTERVAL) ANY", [](KernelCall& c) { return std::abs(c.cell(0)); });
    table.add("-(TIMESTAMP, TIMESTAMP) INTERVAL", combineTimes<-1>);
    table.add("*(INTERVAL, DOUBLE) INTERVAL", [](KernelCall& c) {
        return exact::nearest(c, intervalInResultUnit(c, 0) * c.number(1));
    });
    table.add("*(DOUBLE, INTERVAL) INTERVAL", [](KernelCall& c) {
        return exact::nearest(c, c.number(0) * intervalInResultUnit(c, 1));
    });
    table.add("/(INTERVAL, DOUBLE) INTERVAL", [](KernelCall& c) {
        if (c.cell(1) == 0) return c.divisionByZero();
        return exact::nearest(c, intervalInResultUnit(c, 0) / c.number(1));
    });
    table.add("+(TIMESTAMP, INTERVAL) TIMESTAMP", combineTimes<1>);
    table.add("+(INTERVAL, TIMESTAMP) TIMESTAMP", combineTimes<1>);
    table.add("-(TIMESTAMP, INTERVAL) TIMESTAMP", combineTimes<-1>);
    table.add("+(TIME, INTERVAL) TIME", combineTimes<1>);
    table.add("+(INTERVAL, TIME) TIME", combineTimes<1>);
    table.add("-(TIME, TIME) INTERVAL", combineTimes<-1>);
    table.add("-(TIME, INTERVAL) TIME", combineTimes<-1>);
    table.add("+(DATE, TIME) TIMESTAMP", combineTimes<1>);
    table.add("+(TIME, DATE) TIMESTAMP", combineTimes<1>);
}

}  // namespace foreshard::sql
