#include "engine/connectors/sink/sql_values.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/rows/key_hash.h"

#include <algorithm>
#include <cctype>

namespace foreshard::sql_values {
namespace {

// RFC 3629, and no NUL.
bool isStorable(BytesView text)
{
    while (!text.empty()) {
        const unsigned lead = static_cast<unsigned char>(text.front());
        const std::size_t length = lead < 0x80U ? 1 : lead < 0xE0U ? 2 : lead < 0xF0U ? 3 : 4;
        const bool broken = length > 1 && printable(text.substr(0, length)).starts_with("\\x");
        if (lead == 0 || broken) return false;
        text.remove_prefix(length);
    }
    return true;
}

// From pg_type.dat; the OIDs of built-in types never change.
constexpr std::uint32_t kBooleanOid = 16;
constexpr std::uint32_t kBytesOid = 17;
constexpr std::uint32_t kBigintOid = 20;
constexpr std::uint32_t kTextOid = 25;
constexpr std::uint32_t kDoubleOid = 701;
constexpr std::uint32_t kMoneyOid = 790;
constexpr std::uint32_t kDateOid = 1082;
constexpr std::uint32_t kTimeOid = 1083;
constexpr std::uint32_t kTimestampOid = 1114;
constexpr std::uint32_t kTimestampTzOid = 1184;
constexpr std::uint32_t kNumericOid = 1700;

bool hasBinaryForm(const SqlValue& value, std::uint32_t type)
{
    return (type == kBigintOid && std::holds_alternative<std::int64_t>(value))
           || (type == kTextOid && std::holds_alternative<std::string>(value))
           || (type == kDoubleOid && std::holds_alternative<double>(value))
           || (type == kTimestampTzOid && std::holds_alternative<std::chrono::milliseconds>(value));
}

SqlTypedText typedTextOf(const SqlValue& value, const SqlTable::Column& column)
{
    const SqlColumnType& type = column.stored;
    if (std::holds_alternative<std::monostate>(value)) return {type.oid};
    std::string text = plainTextOf(value);
    const bool takesDigit = type.category == 'N' || type.category == 'V';
    if (column.type == CellType::kBoolean && !takesDigit) text = text == "0" ? "false" : "true";
    // The type `time` accepts a date only before a blank.
    if (column.type == CellType::kTime && type.category == 'D')
        std::ranges::replace(text, 'T', ' ');
    // The server would read a local time in the zone of its session.
    if (column.type == CellType::kLocalTime && type.category == 'D')
        std::ranges::replace(text += 'Z', 'T', ' ');
    return {type.oid, std::move(text)};
}

}  // namespace

std::vector<std::string> piecesOf(const std::string& text, char separator)
{
    std::vector<std::string> pieces;
    for (std::size_t at = 0; at < text.size(); at += pieces.back().size() + 1)
        pieces.push_back(text.substr(at, text.find(separator, at) - at));
    return pieces;
}

bool mentionsName(const std::string& sql, const std::string& name)
{
    const std::string text = ' ' + lowerCase(sql) + ' ';
    const std::string word = lowerCase(name);
    const auto continues = [](unsigned char c) { return c == '_' || std::isalnum(c) != 0; };
    for (std::size_t at = text.find(word, 1); at < text.size(); at = text.find(word, at + 1))
        if (!continues(static_cast<unsigned char>(text[at - 1]))
            && !continues(static_cast<unsigned char>(text[at + word.size()])))
            return true;
    return false;
}

std::string storable(BytesView text)
{
    return isStorable(text) ? std::string(text) : printable(text);
}

// What has to be changed gets its hash behind it, so that different texts stay different.
std::string distinctText(BytesView text, std::size_t bytesMax)
{
    if (text.size() <= bytesMax && isStorable(text)) return std::string(text);
    const std::string hash = '#' + std::to_string(textHash(text));
    std::string head = storable(text).substr(0, bytesMax - std::min(bytesMax, hash.size()));
    while (!isStorable(head))
        head.pop_back();
    return head + hash;
}

bool isShortened(BytesView text, std::size_t bytesMax)
{
    if (text.size() > bytesMax) return true;
    return !isStorable(text) && !distinctText(text, bytesMax).starts_with(storable(text));
}

SqlValue valueOf(const Cell& cell, CellType type)
{
    const auto orText = [&](SqlValue value) {
        return type == CellType::kText ? SqlValue(csvCell(cell)) : std::move(value);
    };
    return std::visit(
        Overloaded{[](std::monostate) { return SqlValue{}; },
                   [](BytesView text) { return SqlValue(storable(text)); },
                   [&](std::uint64_t whole) { return orText(static_cast<std::int64_t>(whole)); },
                   [](JsonText json) { return SqlValue(storable(json.text)); },
                   [](Boolean truth) { return SqlValue(std::int64_t{truth.value}); },
                   [&](ExactNumber exact) {
                       return exact.scale == 0 ? SqlValue(exact.digits) : SqlValue(csvCell(cell));
                   },
                   [&](Number number) { return orText(number.value); },
                   [](LongNumber number) { return SqlValue(std::string(number.text)); },
                   [&](EventTime time) {
                       return time.micros != 0 ? SqlValue(csvCell(cell))
                                               : orText(std::chrono::milliseconds(time.ms));
                   }},
        cell);
}

std::string plainTextOf(const SqlValue& value)
{
    return std::visit(
        Overloaded{[](std::monostate) { return std::string(); },
                   [](std::int64_t whole) { return std::to_string(whole); },
                   [](double number) { return plainDecimal(number); },
                   [](const std::string& text) { return text; },
                   [](std::chrono::milliseconds time) { return csvCell(EventTime{time.count()}); },
                   [](const SqlTypedText& typed) { return typed.text.value_or(""); }},
        value);
}

std::uint32_t nativeTypeOf(CellType type)
{
    static constexpr std::array kOids = {kBigintOid,    kDoubleOid,  kTextOid, kTimestampTzOid,
                                         kNumericOid,   kBooleanOid, kDateOid, kTextOid,
                                         kTimestampOid, kTimeOid,    kBytesOid};
    return kOids.at(static_cast<std::size_t>(type));
}

std::string bindValue(SqlStatement& statement, const SqlTable::Column& column, SqlValue value,
                      const SqlDialect& dialect)
{
    const SqlColumnType& type = column.stored;
    if (type.oid == 0) return dialect.add(statement, std::move(value));
    // A value must be rounded as it was when it was stored, or a deletion would not find its row.
    // Text is never cast, because a cast truncates where an assignment fails.
    bool casts = std::string_view("NDTA").find(type.category) != std::string_view::npos
                 && type.sql.find('(') != std::string::npos;
    const auto* const text = std::get_if<std::string>(&value);
    if (type.category == 'A' && text != nullptr && text->starts_with('['))
        return "ARRAY(SELECT json_array_elements_text(" + dialect.add(statement, *text)
               + "::json))::" + type.sql;
    if (type.category == 'N' && type.oid != kMoneyOid && std::holds_alternative<double>(value)) {
        casts = type.oid != kDoubleOid;
    } else if (!hasBinaryForm(value, type.oid)) {
        SqlTypedText typed = typedTextOf(value, column);
        // A MONEY of the job has the database's own form, with its currency.
        const bool isAmount =
            type.oid == kMoneyOid
            && (text == nullptr || text->find_first_not_of("+-.eE0123456789") == Bytes::npos);
        if (isAmount || (type.category == 'N' && column.type == CellType::kDecimal))
            typed.type = kNumericOid;
        casts |= typed.type != type.oid;
        value = std::move(typed);
    }
    std::string placeholder = dialect.add(statement, std::move(value));
    if (casts) placeholder.append("::").append(type.sql);
    return placeholder;
}

std::string declarationOf(const SqlTable::Column& column, const SqlDialect& dialect)
{
    return sqlName(column.name).append(" ").append(dialect.typeOf(column.type));
}

std::string columnList(const std::vector<SqlTable::Column>& columns)
{
    return listOf(columns, [](const SqlTable::Column& column) { return sqlName(column.name); });
}

std::string insertInto(const SqlTable& table, const std::vector<SqlTable::Column>& columns)
{
    return "INSERT INTO " + table.target.sql + " AS t (" + columnList(columns) + ") "
           + (table.target.overridesIdentity ? "OVERRIDING SYSTEM VALUE " : "");
}

// Only PostgreSQL shortens keys. ADD COLUMN IF NOT EXISTS would lock out readers every time.
SqlStatement addIfMissing(const SqlTable& table, const SqlTable::Column& column)
{
    const std::string body = "BEGIN PERFORM " + sqlName(column.name) + " FROM " + table.target.sql
                             + " LIMIT 0; EXCEPTION WHEN undefined_column THEN ALTER TABLE "
                             + table.target.sql + " ADD " + sqlName(column.name) + " text; END";
    std::string quote = "$$";
    while (body.find(quote) != std::string::npos)
        quote.insert(1, 1, 'q');
    return {"DO " + quote + body + ' ' + quote};
}

}  // namespace foreshard::sql_values
