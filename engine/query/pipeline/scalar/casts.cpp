#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/exact_number.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/json/json_forms.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/numeric_functions.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/sql_state.h"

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
    c.forEachRow([&] { return floorTo(c.millis(0), kDayMs); });
}

void castBetweenUnits(KernelCall& c)
{
    if (c.out.type.scale >= c.in[0].type.scale) return castBetweenScales(c);
    c.forEachRow([&] { return c.millis(0); });
}

void castToTimeOfDay(KernelCall& c)
{
    c.forEachRow([&] { return (c.millis(0) - floorTo(c.millis(0), kDayMs)) * 1000 + c.micros(0); });
}

void castToNumeric(KernelCall& c)
{
    c.forEachRow([&] {
        if (c.in[0].type.kind != TypeKind::kDouble)
            return numericResult(c, numericAt(c.in[0], c.row));
        // As in PostgreSQL, a plain NUMERIC gets only the digits that every double holds.
        constexpr int kReliablePlaces = 14;
        std::array<char, 32> digits{};
        const auto written = c.out.type.scale == kAnyScale
                                 ? std::to_chars(digits.begin(), digits.end(), c.number(0),
                                                 std::chars_format::scientific, kReliablePlaces)
                                 : std::to_chars(digits.begin(), digits.end(), c.number(0));
        return numericResult(c, Numeric::parse({digits.begin(), written.ptr}).value_or(Numeric{}));
    });
}

void castFromNumeric(KernelCall& c)
{
    c.forEachRow([&]() -> std::int64_t {
        const Numeric value = numericAt(c.in[0], c.row);
        if (c.out.type.kind == TypeKind::kDouble) return c.ofDouble(value.toDouble());
        if (c.out.type.kind == TypeKind::kBoolean) return value.digits.sign() == 0 ? 0 : 1;
        const std::optional<std::int64_t> cell = value.rescaled(c.out.type.scale).digits.cell();
        return cell ? *cell : c.overflow();
    });
}

// NULL for JSON's null.
BytesView writtenText(KernelCall& c)
{
    const DataType type = c.in[0].type;
    if (type.isString())
        return type.kind == TypeKind::kJson ? json::textOf(c.text(0), c.context) : c.text(0);
    appendValueText(c.scratch, c.in[0], c.row);
    return c.ofScratch();
}

BytesView storedResult(KernelCall& c, BytesView written)
{
    if (isNull(written) || isStoredAsWritten(c.out.type)) return written;
    if (appendStoredText(c.scratch, written, c.out.type)) return c.ofScratch();
    return c.failText("is not a valid " + typeText(c.out.type), written,
                      stateOfInvalid(c.out.type));
}

void castThroughText(KernelCall& c)
{
    c.forEachRow([&] { return storedResult(c, writtenText(c)); });
}

void castFromText(KernelCall& c)
{
    const std::string problem = "is not a valid " + typeText(c.out.type);
    c.forEachRow([&] {
        const BytesView text = writtenText(c);
        if (isNull(text)) return kNullCell;
        const auto cell = parseCell(text, c.out.type);
        return cell ? *cell : c.fail(problem, text, stateOfInvalid(c.out.type));
    });
}

// In PostgreSQL's form of an array, a JSONB element is a quoted text.
BytesView literalArrayResult(KernelCall& c, BytesView array, json::Validator& validator)
{
    if (innermostOf(c.out.type).form != TypeForm::kJsonb) return storedResult(c, array);
    Bytes unquoted;
    rewriteElements(unquoted, array, c.out.type, [&](BytesView element) {
        const BytesView value = validator.valueOf(json::textOf(element, c.context));
        unquoted += isNull(value) ? element : value;
    });
    return storedResult(c, unquoted);
}

void castToJson(KernelCall& c)
{
    json::Validator validator;
    c.forEachRow([&] {
        if (c.in[0].type.kind != TypeKind::kText) {
            json::appendValue(c.scratch, c.in[0], c.row);
            return storedResult(c, c.ofScratch());
        }
        if (c.out.type.form == TypeForm::kArray)
            if (const auto array = json::arrayOfLiteral(c.text(0)))
                return literalArrayResult(c, *array, validator);
        const BytesView value = validator.valueOf(c.text(0));
        return isNull(value) ? c.failText("is not valid JSON", c.text(0), SqlState::kInvalidText)
                             : storedResult(c, value);
    });
}

Overload::AllRows temporalCastKernel(TypeKind from, TypeKind to)
{
    using enum TypeKind;
    if (from == kTimestamp && to == kDate) return castToDate;
    if (to == kTime && from != kDate) return castToTimeOfDay;
    if (to == kTimestamp) return from == kDate || from == kTimestamp ? castBetweenUnits : nullptr;
    return to == kInterval && (from == kInterval || from == kTime) ? castBetweenUnits : nullptr;
}

}  // namespace

Overload::AllRows castKernel(TypeKind from, TypeKind to)
{
    using enum TypeKind;
    if (from == kNull || to == kNull) return nullptr;
    if (to == kText) return castThroughText;
    if (to == kJson) return castToJson;
    if (DataType{from}.isString()) return DataType{to}.isText() ? castThroughText : castFromText;
    if (DataType{from}.isTemporal()) return temporalCastKernel(from, to);
    if (from == kBytes || (to != kBoolean && !DataType{to}.isNumber())) return nullptr;
    if (to == kNumeric) return castToNumeric;
    if (from == kNumeric) return castFromNumeric;
    if (to == kBoolean) return castToBoolean;
    if (from == kDouble) return castDoubleToExact;
    return to == kDouble ? castExactToDouble : castBetweenScales;
}

}  // namespace foreshard::sql
