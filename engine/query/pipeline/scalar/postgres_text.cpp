#include "engine/query/pipeline/scalar/postgres_text.h"

#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/time_fields.h"
#include "engine/query/pipeline/scalar/type_modifier.h"

#include <algorithm>
#include <charconv>

namespace foreshard::sql {
namespace {

// Of the text from `start` on.
void dropZerosOfFraction(Bytes& out, std::size_t start)
{
    if (out.find('.', start) != Bytes::npos) out.erase(out.find_last_not_of('0') + 1);
}

void appendZoneOffset(Bytes& out, std::int64_t offsetMs, bool hasMinutes)
{
    const std::int64_t seconds = std::abs(offsetMs) / 1000;
    appendPadded(out += offsetMs < 0 ? '-' : '+', seconds / 3600, 2);
    if (hasMinutes || seconds % 3600 != 0) appendPadded(out += ':', seconds / 60 % 60, 2);
    if (seconds % 60 != 0) appendPadded(out += ':', seconds % 60, 2);
}

void appendPostgresTime(Bytes& out, std::int64_t cell, DataType type, const TimeZone& zone,
                        bool isForJson)
{
    const bool isTimestamp = type.kind == TypeKind::kTimestamp;
    const bool isInstant = isTimestamp && type.form != TypeForm::kLocal;
    const std::int64_t ms = millisOfCell(cell, type);
    const std::int64_t offsetMs = isInstant ? zone.localOf(ms) - ms : 0;
    const std::size_t start = out.size();
    appendCellText(out, cell + offsetMs * (type.scale == 0 ? 1 : 1000), type);
    dropZerosOfFraction(out, start);
    if (isTimestamp && isForJson) out[out.find(' ', start)] = 'T';
    if (isInstant) appendZoneOffset(out, offsetMs, isForJson);
}

// `exactDigits`: how many the type always holds.
void appendPostgresFloat(Bytes& out, std::int64_t cell, std::int64_t exactDigits)
{
    const double size = std::abs(doubleOfCell(cell));
    if (size == 0 || (size >= 1e-4 && size < std::pow(10.0, static_cast<double>(exactDigits))))
        return appendCellText(out, cell, {TypeKind::kDouble});
    std::array<char, 32> digits{};
    out.append(digits.begin(), std::to_chars(digits.begin(), digits.end(), doubleOfCell(cell),
                                             std::chars_format::scientific)
                                   .ptr);
}

Bytes postgresTextOf(const Column& one, const TimeZone& zone)
{
    Bytes text;
    appendPostgresText(text, Operand::of(one), 0, zone);
    return text;
}

void appendPostgresRecord(Bytes& out, BytesView record, DataType type, const TimeZone& zone)
{
    ValueContext context;
    out += '(';
    for (BytesView separator; const Column& member : membersOfRecord(record, type, context)) {
        out += std::exchange(separator, ",");
        if (member.isNullAt(0)) continue;
        const Bytes text = postgresTextOf(member, zone);
        const bool needsQuotes =
            text.empty() || text.find_first_of("(),\"\\ \t\n\r\v\f") != Bytes::npos;
        if (needsQuotes) out += '"';
        for (const char c : text)
            out.append(c == '"' || c == '\\' ? 2 : 1, c);
        if (needsQuotes) out += '"';
    }
    out += ')';
}

// The time, the zone, and whether the text is for JSON.
Result<Kernel> preparePostgresTimeText(const Scalar& call)
{
    FS_TRY(const TimeZone zone, TimeZone::named(call.arguments[1].text));
    return Kernel([zone](KernelCall& c) {
        c.forEachRow([&] {
            appendPostgresTime(c.scratch, c.cell(0), c.in[0].type, zone, c.cell(2) != 0);
            return c.ofScratch();
        });
    });
}

// The value, the zone, and the modifier, in which equal expressions may differ.
Result<Kernel> preparePostgresText(const Scalar& call)
{
    FS_TRY(const TimeZone zone, TimeZone::named(call.arguments[1].text));
    return Kernel([zone](KernelCall& c) {
        c.forEachRow([&] {
            Operand values = c.in[0];
            values.type.modifier = static_cast<std::uint16_t>(c.cell(2));
            appendPostgresText(c.scratch, values, c.row, zone);
            return c.ofScratch();
        });
    });
}

// An object or array, the text between its items, and the text within its brackets.
BytesView spacedJson(KernelCall& c)
{
    json::Items items(c.text(0));
    c.scratch.append(items.isObject() ? "{" : "[").append(c.text(2));
    for (BytesView separator; items.next(); separator = c.text(1)) {
        c.scratch += separator;
        if (items.isObject()) c.scratch.append(items.name()).append(" : ");
        c.scratch += items.value();
    }
    c.scratch.append(c.text(2)).append(items.isObject() ? "}" : "]");
    return c.ofScratch();
}

}  // namespace

bool isRecord(DataType type)
{
    const Fields& members = detailOf(type).members;
    return !members.empty() && (members[0].name.empty() || members[0].name == "f1");
}

std::vector<Column> membersOfRecord(BytesView record, DataType type, ValueContext& context)
{
    std::vector<Column> members;
    json::Items items(record);
    for (const Field& field : detailOf(type).members) {
        const BytesView value = !field.name.empty() ? memberOfRow(record, field.name, context)
                                : items.next()      ? items.value()
                                                    : kNullText;
        readElement(members.emplace_back(Column{field.type}), isNull(value) ? "null" : value,
                    context);
    }
    return members;
}

CalendarSpan spanOfValue(const Operand& values, std::size_t row)
{
    if (values.type.isText()) return parseCalendarSpan(values.text(row)).value_or(CalendarSpan{});
    const std::int64_t micros =
        values.type.scale != 0
            ? values.cell(row)
            : std::clamp(values.cell(row), INT64_MIN / 1000, INT64_MAX / 1000) * 1000;
    return {.micros = micros,
            .days = values.type.modifier == kOnlyHours ? 0 : micros / (kDayMs * 1000)};
}

void appendPostgresInterval(Bytes& out, CalendarSpan span)
{
    const std::size_t start = out.size();
    bool followsNegative = false;
    const auto begin = [&](std::int64_t count) {
        if (out.size() > start) out += ' ';
        if (std::exchange(followsNegative, count < 0) && count > 0) out += '+';
    };
    for (const auto& [count, unit] :
         {std::pair{span.months / 12, " year"}, {span.months % 12, " mon"}, {span.days, " day"}}) {
        if (count == 0) continue;
        begin(count);
        out.append(std::to_string(count)).append(unit).append(count == 1 ? "" : "s");
    }
    const std::int64_t clock = span.clockMicros();
    if (clock == 0 && out.size() > start) return;
    begin(clock);
    appendCellText(out += clock < 0 ? "-" : "", std::abs(clock), preciseType(TypeKind::kTime));
    dropZerosOfFraction(out, start);
}

void appendPostgresText(Bytes& out, const Operand& values, std::size_t row, const TimeZone& zone)
{
    const DataType type = values.type;
    if (type.kind == TypeKind::kBoolean)
        out += values.cell(row) != 0 ? 't' : 'f';
    else if (type.kind == TypeKind::kDouble)
        appendPostgresFloat(out, values.cell(row), isReal(type) ? 6 : 15);
    else if (type.kind == TypeKind::kInterval || hasMonths(type))
        appendPostgresInterval(out, spanOfValue(values, row));
    else if (type.isTemporal())
        appendPostgresTime(out, values.cell(row), type, zone, false);
    else if (isPaddedChar(type))
        out += paddedText(values.text(row), type.modifier);
    else if (type.isArray())
        out += postgresArrayText(values.text(row), type,
                                 [&zone](const Column& one) { return postgresTextOf(one, zone); });
    else if (type.kind == TypeKind::kJson && isRecord(type))
        appendPostgresRecord(out, values.text(row), type, zone);
    else
        appendValueText(out, values, row);
}

void addPostgresTextFunctions(FunctionTable& table)
{
    table.add("$pg_text(ANY, TEXT!, BIGINT) TEXT", preparePostgresText);
    table.add("$pg_time_text(ANY, TEXT!, BOOLEAN) TEXT", preparePostgresTimeText);
    table.add("$pg_float_text(DOUBLE, BIGINT) TEXT", [](KernelCall& c) {
        appendPostgresFloat(c.scratch, c.cell(0), c.cell(1));
        return c.ofScratch();
    });
    table.add("$pg_spaced(JSON, TEXT, TEXT) JSON", spacedJson);
}

}  // namespace foreshard::sql
