#include "engine/server/tables/row_codec.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/broker/whole_writes.h"
#include "engine/connectors/format/readable.h"
#include "engine/query/adhoc/row_index.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_input.h"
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

Bytes packedKey(const sql::Output& table, BytesView row)
{
    Bytes key;
    sql::packRow(unpackedRow(table.columns, row), 0, table.primaryKey, key);
    return key;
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

Error RowCodec::misfit(std::size_t column, BytesView text, sql::SqlState state) const
{
    const auto& [name, type] = table_.columns[column];
    const Error error{Errc::kInvalid, "column \"" + name + "\" cannot hold '"
                                          + readable(text, kShownValueBytes) + "': its type is "
                                          + sql::declaredTypeText(type)};
    return sql::withState(state, error.withAdvice("correct the value"));
}

Result<Bytes> RowCodec::cellOfText(std::size_t column, BytesView text, const TimeZone& zone) const
{
    sql::Column value{table_.columns[column].type};
    sql::ValueContext context;
    if (const auto converted = sql::appendInputValue(value, text, zone, context); !converted)
        return misfit(column, text, converted.error());
    if (!isWrittenAsJson(column)) return packedCell(std::move(value));
    // A message has one line, and only one kind of null.
    if (value.texts[0] == "null")
        return sql::withState(sql::SqlState::kInvalidText,
                              Error{Errc::kInvalid, "column \"" + table_.columns[column].name
                                                        + "\" cannot hold the JSON value null: the "
                                                          "table has no primary key"}
                                  .withAdvice("write NULL, or give the table a key"));
    Bytes line(value.texts[0]);
    std::ranges::replace_if(
        line, [](char c) { return c == '\n' || c == '\r'; }, ' ');
    value.texts[0] = line;
    return packedCell(std::move(value));
}

Result<Bytes> RowCodec::cellOfJson(std::size_t column, BytesView value, const TimeZone& zone) const
{
    if (value == "null") return nullCell(column);
    sql::ValueContext context;
    const sql::DataType type = table_.columns[column].type;
    const bool isJson = type.kind == TypeKind::kJson && !type.isArray();
    const BytesView text = isJson ? value : sql::json::textOf(value, context);
    // NUL and half of a surrogate pair are not characters.
    if ((value != R"("")" && isNull(text)) || sql::isNumberForTime(value, type))
        return misfit(column, value, sql::stateOfInvalid(type));
    return cellOfText(column, text, zone);
}

Result<Bytes> RowCodec::cellOfValue(std::size_t column, const sql::Column& value) const
{
    if (value.isNullAt(0)) return nullCell(column);
    Bytes text;
    sql::appendValueText(text, sql::Operand::of(value), 0);
    return cellOfText(column, text, {});
}

std::optional<Bytes> RowCodec::cellOfStoredText(std::size_t column, BytesView text) const
{
    sql::ValueContext context;
    sql::Column cell{table_.columns[column].type};
    if (!sql::appendParsedValue(cell, text.empty() ? kZeroLengthText : text, context))
        return std::nullopt;
    return packedCell(std::move(cell));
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
    return sql::normalKeyOf(unpackedRow(table_.columns, row), table_.primaryKey);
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

// Without a key, the object is the message itself, and already open.
void RowCodec::appendObject(Bytes& message, BytesView row) const
{
    const sql::RowBatch cells = unpackedRow(table_.columns, row);
    for (std::size_t i = 0; i < cells.columns.size(); ++i) {
        const sql::Column& value = cells.columns[i];
        message += (i == 0 && hasKey() ? '{' : ',') + jsonString(table_.columns[i].name) + ':';
        if (value.type.kind == TypeKind::kJson && !isWrittenAsJson(i) && !value.isNullAt(0))
            message += jsonString(value.texts[0]);
        else
            sql::json::appendValue(message, sql::Operand::of(value), 0);
    }
    message += '}';
}

Bytes RowCodec::messageAfterMark(const RowEdit& edit) const
{
    Bytes message;
    if (hasKey())
        message += edit.after.empty()    ? R"(,"op":"d","before":)"
                   : edit.before.empty() ? R"(,"op":"c","after":)"
                                         : R"(,"op":"u","after":)";
    appendObject(message, edit.after.empty() ? edit.before : edit.after);
    if (!hasKey()) return message;
    // For a job, another spelling is another key.
    if (!edit.before.empty() && !edit.after.empty()
        && packedKey(table_, edit.before) != packedKey(table_, edit.after))
        appendObject(message += R"(,"before":)", edit.before);
    return message + '}';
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
        const std::optional<Bytes> cell =
            value == "null" ? nullCell(i)
                            : cellOfStoredText(
                                i, isWrittenAsJson(i) ? value : sql::json::textOf(value, context));
        if (!cell) return foreign;
        row += *cell;
    }
    if (deletes) return RowEdit{std::move(row)};
    return RowEdit{{}, std::move(row)};
}

}  // namespace foreshard
