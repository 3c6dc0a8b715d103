#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/scalar/exact_number.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/json_view.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <charconv>

namespace foreshard::sql {
namespace {

void castUnchanged(KernelCall& c)
{
    for (std::size_t row = 0; row < c.rows; ++row)
        c.out.cells[row] = c.in[0].cell(row);
}

void castBetweenScales(KernelCall& c)
{
    const int gained = c.out.type.scale - c.in[0].type.scale;
    if (gained == 0) return castUnchanged(c);
    const std::int64_t factor = exact::tenTo(std::abs(gained));
    c.forEachRow([&] {
        return gained > 0 ? exact::narrow(c, exact::Wide{c.cell(0)} * factor)
                          : exact::divideRounded(c.cell(0), factor);
    });
}

void castExactToDouble(KernelCall& c)
{
    const auto unit = static_cast<double>(exact::tenTo(c.in[0].type.scale));
    c.forEachRow([&] { return cellOfDouble(static_cast<double>(c.cell(0)) / unit); });
}

void castDoubleToExact(KernelCall& c)
{
    c.forEachRow([&] {
        if (c.out.type.kind == TypeKind::kBigint)
            return exact::nearest(c, std::nearbyint(c.number(0)));
        // Rounds the digits that the user sees: 1.005 is stored as 1.00499...
        std::array<char, 32> digits{};
        char* const end = std::to_chars(digits.begin(), digits.end(), c.number(0)).ptr;
        const auto cell = parseCell({digits.begin(), end}, c.out.type);
        return cell ? *cell : c.overflow();
    });
}

void castToBoolean(KernelCall& c)
{
    c.forEachRow([&] { return c.cell(0) != 0; });
}

void castToDate(KernelCall& c)
{
    c.forEachRow([&] { return floorTo(c.cell(0), kDayMs); });
}

void castToText(KernelCall& c)
{
    c.forEachRow([&] {
        if (c.in[0].type.isText()) return json::textOf(c.text(0), c.context);
        appendCellText(c.scratch, c.cell(0), c.in[0].type);
        return c.ofScratch();
    });
}

void castFromText(KernelCall& c)
{
    const std::string problem = "is not a valid " + typeText(c.out.type);
    const bool isJson = c.in[0].type.kind == TypeKind::kJson;
    c.forEachRow([&] {
        const BytesView text = isJson ? json::textOf(c.text(0), c.context) : c.text(0);
        if (isNull(text)) return kNullCell;
        const auto cell = parseCell(text, c.out.type);
        return cell ? *cell : c.fail(problem, text);
    });
}

void castToJson(KernelCall& c)
{
    json::Validator validator;
    c.forEachRow([&] {
        if (!c.in[0].type.isText()) {
            json::appendValue(c.scratch, c.in[0], c.row);
            return c.ofScratch();
        }
        const BytesView value = validator.valueOf(c.text(0));
        return isNull(value) ? c.failText("is not valid JSON", c.text(0)) : value;
    });
}

}  // namespace

Overload::AllRows castKernel(TypeKind from, TypeKind to)
{
    using enum TypeKind;
    if (from == kNull || to == kNull) return nullptr;
    if (to == kText) return castToText;
    if (to == kJson) return castToJson;
    if (from >= kText) return castFromText;
    if (from == kDate && to == kTimestamp) return castUnchanged;
    if (from == kTimestamp && to == kDate) return castToDate;
    if (from > kDouble || to > kDouble) return nullptr;
    if (to == kBoolean) return castToBoolean;
    if (from == kDouble) return castDoubleToExact;
    return to == kDouble ? castExactToDouble : castBetweenScales;
}

}  // namespace foreshard::sql
