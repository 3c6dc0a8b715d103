#include "engine/server/tables/row_codec.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/broker/whole_writes.h"
#include "engine/connectors/format/readable.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/problem.h"

#include <algorithm>
#include <array>

namespace foreshard {
namespace {

using sql::TypeKind;

constexpr std::size_t kShownValueBytes = 60;

Bytes packedCell(sql::Column column)
{
    sql::RowBatch row;
    row.columns.push_back(std::move(column));
    Bytes cell;
    sql::packRow(row, 0, std::array<std::size_t, 1>{}, cell);
    return cell;
}

sql::RowBatch unpackedRow(const sql::Fields& columns, BytesView row)
{
    sql::RowBatch cells(columns);
    sql::unpackRow(row, cells.columns);
    return cells;
}

bool hasWrittenOffset(BytesView time)
{
    constexpr std::size_t kDateBytes = 10;
    return time.find('-') == BytesView::npos
           || time.find_first_not_of("0123456789:. ", kDateBytes + 1) != BytesView::npos;
}

}  // namespace

bool RowCodec::isStorableName(const std::string& name)
{
    const std::string lower = lowerCase(name);
    constexpr auto kReserved =
        std::to_array<BytesView>({"_write", "_tombstone", "_topic", "_partition", "_offset", "_key",
                                  "_key_hex", "_subject", "_timestamp"});
    return std::ranges::count(kReserved, lower) == 0 && name.find_first_of(".[") == Bytes::npos;
}

Error RowCodec::misfit(std::size_t column, BytesView text, bool isParsed) const
{
    const auto& [name, type] = table_.columns[column];
    const bool isLong = type.kind == TypeKind::kText && type.form != sql::TypeForm::kUuid;
    const sql::SqlState state = !isParsed || type.form == sql::TypeForm::kUuid
                                    ? sql::stateOfInvalid(type)
                                : isLong ? sql::SqlState::kTextTooLong
                                         : sql::SqlState::kOutOfRange;
    const Error error{Errc::kInvalid, "column \"" + name + "\" cannot hold '"
                                          + readable(text, kShownValueBytes) + "': its type is "
                                          + sql::declaredTypeText(type)};
    return sql::withState(state, error.withAdvice("correct the value"));
}

bool RowCodec::isNumberForTime(std::size_t column, BytesView text) const
{
    const TypeKind kind = table_.columns[column].type.kind;
    text.remove_prefix(std::min(text.find_first_not_of(" +-"), text.size()));
    return (kind == TypeKind::kTimestamp || kind == TypeKind::kDate)
           && text.find_first_not_of("0123456789.eE+ ") == BytesView::npos;
}

Result<Bytes> RowCodec::cellOfText(std::size_t column, BytesView text, const TimeZone& zone) const
{
    const sql::DataType type = table_.columns[column].type;
    sql::Column value{type};
    sql::ValueContext context;
    if (isNumberForTime(column, text)) return misfit(column, text, false);
    if (!sql::appendParsedValue(value, text.empty() ? kZeroLengthText : text, context))
        return misfit(column, text, false);
    if (!sql::fitWrittenValue(value, 0, text)) return misfit(column, text, true);
    if (type.kind == TypeKind::kTimestamp && type.form != sql::TypeForm::kLocal
        && !hasWrittenOffset(text)) {
        const std::int64_t ms = value.millisAt(0);
        value.cells[0] += (zone.instantOf(ms) - ms) * (type.scale == 0 ? 1 : 1000);
    }
    return cellOfValue(column, value);
}

Result<Bytes> RowCodec::cellOfJson(std::size_t column, BytesView value, const TimeZone& zone) const
{
    if (value == "null") return nullCell(column);
    sql::ValueContext context;
    const bool isJson = table_.columns[column].type.kind == TypeKind::kJson;
    const BytesView text = isJson ? value : sql::json::textOf(value, context);
    // NUL and half of a surrogate pair are not characters.
    if (value != R"("")" && isNull(text)) return misfit(column, value, false);
    return cellOfText(column, text, zone);
}

Result<Bytes> RowCodec::cellOfValue(std::size_t column, const sql::Column& value) const
{
    if (value.isNullAt(0)) return nullCell(column);
    const sql::DataType type = table_.columns[column].type;
    const auto written = [&value] {
        Bytes text;
        sql::appendValueText(text, sql::Operand::of(value), 0);
        return text;
    };
    if (value.type != type) return cellOfText(column, written(), {});
    sql::Column fitted{type};
    Bytes line;
    if (!type.isText()) {
        const std::optional<std::int64_t> cell = sql::fittedCell(value.cells[0], type);
        if (!cell) return misfit(column, written(), true);
        fitted.cells.push_back(*cell);
    } else if (isWrittenAsJson(column)) {
        // A message has one line, and only one kind of null.
        if (value.texts[0] == "null") return nullCell(column);
        line = value.texts[0];
        std::ranges::replace_if(
            line, [](char c) { return c == '\n' || c == '\r'; }, ' ');
        fitted.texts.push_back(line);
    } else {
        const std::optional<BytesView> text = sql::fittedText(value.texts[0], type);
        if (!text) return misfit(column, written(), true);
        fitted.texts.push_back(*text);
    }
    return packedCell(std::move(fitted));
}

Bytes RowCodec::nullCell(std::size_t column) const
{
    sql::Column value{table_.columns[column].type};
    value.appendNull();
    return packedCell(std::move(value));
}

// The source of a changelog takes a string for the text of a JSON value.
bool RowCodec::isWrittenAsJson(std::size_t column) const
{
    return table_.columns[column].type.kind == TypeKind::kJson && !hasKey();
}

std::vector<BytesView> RowCodec::cellsOf(BytesView row) const
{
    std::vector<BytesView> cells;
    cells.reserve(table_.columns.size());
    for (const sql::Field& field : table_.columns) {
        const BytesView rest = row;
        sql::Column value{field.type};
        sql::unpackRow(row, {&value, 1});
        cells.push_back(rest.substr(0, rest.size() - row.size()));
    }
    return cells;
}

Bytes RowCodec::keyOf(BytesView row) const
{
    if (!hasKey()) return Bytes(row);
    const std::vector<BytesView> cells = cellsOf(row);
    Bytes key;
    for (const std::size_t column : table_.primaryKey)
        key += cells[column];
    return key;
}

std::string RowCodec::keyText(BytesView row) const
{
    const sql::RowBatch cells = unpackedRow(table_.columns, row);
    std::vector<std::string> names;
    std::vector<std::string> values;
    for (const std::size_t column : table_.primaryKey) {
        names.push_back(table_.columns[column].name);
        sql::appendValueText(values.emplace_back(), sql::Operand::of(cells.columns[column]), 0);
    }
    return '(' + sql::planner::listText(names) + ")=("
           + readable(sql::planner::listText(values), kShownValueBytes) + ')';
}

sql::CountedRow RowCodec::counted(BytesView row, std::int64_t copies) const
{
    return {sql::hashOfKey(keyOf(row)), row, copies};
}

Bytes RowCodec::messageAfterMark(const RowEdit& edit) const
{
    const sql::RowBatch cells =
        unpackedRow(table_.columns, edit.after.empty() ? edit.before : edit.after);
    Bytes message;
    if (hasKey())
        message += edit.after.empty()    ? R"(,"op":"d","before":)"
                   : edit.before.empty() ? R"(,"op":"c","after":)"
                                         : R"(,"op":"u","after":)";
    for (std::size_t i = 0; i < cells.columns.size(); ++i) {
        const sql::Column& value = cells.columns[i];
        message += (i == 0 && hasKey() ? '{' : ',') + jsonString(table_.columns[i].name) + ':';
        if (value.type.kind == TypeKind::kJson && !isWrittenAsJson(i) && !value.isNullAt(0))
            message += jsonString(value.texts[0]);
        else
            sql::json::appendValue(message, sql::Operand::of(value), 0);
    }
    return message + (hasKey() ? "}}" : "}");
}

Result<RowEdit> RowCodec::editOf(BytesView message) const
{
    const Error foreign{Errc::kCorrupt, "another program has published to the table's stream"};
    JsonItems members(message);
    if (!message.starts_with(WriteMark::kPrefix) || !members.next()) return foreign;
    const bool deletes = hasKey() && members.next() && members.value() == R"("d")";
    if (hasKey()) members = JsonItems(members.next() ? members.value() : BytesView());
    Bytes row;
    for (std::size_t i = 0; i < table_.columns.size(); ++i) {
        if (!members.next()) return foreign;
        sql::ValueContext context;
        const BytesView value = members.value();
        const Result<Bytes> cell =
            value == "null"
                ? nullCell(i)
                : cellOfText(i, isWrittenAsJson(i) ? value : sql::json::textOf(value, context), {});
        if (!cell.ok()) return foreign;
        row += *cell;
    }
    if (deletes) return RowEdit{std::move(row)};
    return RowEdit{{}, std::move(row)};
}

}  // namespace foreshard
