#include "engine/query/pipeline/scalar/value_input.h"

#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/utf8.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/json/json_forms.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/numeric.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/time_input.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/sql_state.h"

namespace foreshard::sql {
namespace {

using InputOutcome = std::expected<void, SqlState>;

// Of a text that the type's parser has refused.
SqlState stateOfUnparsed(BytesView text, DataType type)
{
    const std::optional<Numeric> number =
        type.isNumber() ? Numeric::parse(trimmed(text)) : std::nullopt;
    const bool isTooLarge = number && (type.kind != TypeKind::kBigint || number->scale == 0);
    return isTooLarge ? SqlState::kOutOfRange : stateOfInvalid(type);
}

// 20260301
bool isBasicDate(BytesView text)
{
    constexpr std::size_t kBasicDateBytes = 8;
    return text.size() == kBasicDateBytes && readTime(Bytes(text) + "T0000").has_value();
}

InputOutcome fitLastValue(Column& column)
{
    const DataType type = column.type;
    if (!type.isText()) {
        const std::optional<std::int64_t> cell = fittedCell(column.cells.back(), type);
        if (!cell) return std::unexpected(SqlState::kOutOfRange);
        column.cells.back() = *cell;
    } else if (const std::optional<BytesView> text = fittedText(column.texts.back(), type)) {
        column.texts.back() = *text;
    } else {
        return std::unexpected(type.isNumber()                ? SqlState::kOutOfRange
                               : type.form == TypeForm::kUuid ? SqlState::kInvalidText
                                                              : SqlState::kTextTooLong);
    }
    return {};
}

// `isQuoted`: a JSON value is written as a string with its text.
InputOutcome appendInputOfJson(Column& column, BytesView value, bool isQuoted, const TimeZone& zone,
                               ValueContext& context)
{
    const bool isJson = column.type.kind == TypeKind::kJson && !isQuoted;
    const BytesView text = isJson ? value : json::textOf(value, context);
    if (isNull(text)) return std::unexpected(SqlState::kInvalidText);
    return appendInputValue(column, text, zone, context);
}

InputOutcome appendInputArray(Column& column, BytesView text, const TimeZone& zone,
                              ValueContext& context)
{
    const std::optional<Bytes> literal = json::arrayOfPostgresLiteral(text);
    const BytesView array = literal ? BytesView(*literal) : json::Validator().valueOf(text);
    if (!isUtf8(array) || !isRectangular(array, column.type))
        return std::unexpected(SqlState::kInvalidText);
    Bytes stored;
    InputOutcome outcome;
    rewriteElements(stored, array, column.type, [&](BytesView element) {
        if (element == "null" || !outcome) return void(stored += element);
        outcome = appendInputElement(stored, element, innermostOf(column.type), zone,
                                     literal.has_value());
    });
    if (outcome) column.texts.push_back(context.keep(stored));
    return outcome;
}

// A ROW is kept as written.
InputOutcome checkInputMembers(BytesView row, DataType type, ValueContext& context)
{
    for (const Field& member : detailOf(type).members) {
        if (!json::Items(row).isObject()) return std::unexpected(SqlState::kInvalidText);
        const BytesView value = memberOfRow(row, member.name, context);
        Column one{member.type};
        if (isNull(value)) continue;
        if (InputOutcome outcome = appendInputOfJson(one, value, false, {}, context); !outcome)
            return outcome;
    }
    return {};
}

Result<Kernel> prepareInput(const Scalar& call)
{
    FS_TRY(const TimeZone zone, TimeZone::named(call.arguments[1].text));
    const std::string problem = "is not a valid " + typeText(call.type);
    return Kernel([zone, problem](KernelCall& c) {
        c.function = "cast";
        const SqlState state = stateOfInvalid(c.out.type);
        if (c.out.type.isText())
            return c.forEachRow([&] {
                Column one{c.out.type};
                return appendInputArray(one, c.text(0), zone, c.context)
                           ? one.texts[0]
                           : c.failText(problem, c.text(0), state);
            });
        c.forEachRow([&] {
            const std::optional<std::int64_t> cell = timeOfInput(c.text(0), c.out.type, zone);
            return cell ? *cell : c.fail(problem, c.text(0), state);
        });
    });
}

}  // namespace

bool isNumberForTime(BytesView text, DataType type)
{
    text.remove_prefix(std::min(text.find_first_not_of(" +-"), text.size()));
    return (type.kind == TypeKind::kTimestamp || type.kind == TypeKind::kDate)
           && parseNumber(text).has_value();
}

bool underflows(BytesView text, const Column& column, std::size_t row)
{
    return column.type.kind == TypeKind::kDouble && column.cells[row] == 0
           && text.find_first_of("123456789") < text.find_first_of("eE");
}

InputOutcome appendInputValue(Column& column, BytesView text, const TimeZone& zone,
                              ValueContext& context)
{
    const DataType type = column.type;
    if (text.empty()) text = kZeroLengthText;
    if (type.isArray()) return appendInputArray(column, text, zone, context);
    if (isDateOrTime(type)) {
        const std::optional<std::int64_t> cell = timeOfInput(text, type, zone);
        if (!cell || (isNumberForTime(text, type) && !isBasicDate(text)))
            return std::unexpected(SqlState::kInvalidTime);
        column.cells.push_back(*cell);
    } else if (!appendParsedValue(column, text, context)) {
        return std::unexpected(stateOfUnparsed(text, type));
    }
    if (underflows(text, column, column.cells.size() - 1))
        return std::unexpected(SqlState::kOutOfRange);
    if (type.kind == TypeKind::kJson) return checkInputMembers(column.texts.back(), type, context);
    return fitLastValue(column);
}

InputOutcome appendInputElement(Bytes& out, BytesView element, DataType type, const TimeZone& zone,
                                bool isQuoted)
{
    ValueContext context;
    Column one{type};
    const InputOutcome outcome = appendInputOfJson(one, element, isQuoted, zone, context);
    if (!outcome) return outcome;
    Bytes converted;
    json::appendValue(converted, Operand::of(one), 0);
    appendStoredElement(out, converted, type);
    return {};
}

void addInputFunctions(FunctionTable& table)
{
    for (const std::string result : {"TIMESTAMP", "DATE", "TIME", "JSON"})
        table.add("$pg_input(TEXT, TEXT!) " + result, prepareInput);
}

}  // namespace foreshard::sql
