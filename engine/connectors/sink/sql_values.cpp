#include "engine/connectors/sink/sql_values.h"

#include "engine/common/base/overloaded.h"
#include "engine/common/model/key_hash.h"
#include "engine/common/model/plain_text.h"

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

}  // namespace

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
                   [&](EventTime time) { return orText(std::chrono::milliseconds(time.ms)); }},
        cell);
}

// Only PostgreSQL shortens keys. ADD COLUMN IF NOT EXISTS would lock out readers every time.
SqlStatement addIfMissing(const SqlTable& table, const SqlTable::Column& column)
{
    const std::string body = "BEGIN PERFORM " + sqlName(column.name) + " FROM "
                             + sqlName(table.name)
                             + " LIMIT 0; EXCEPTION WHEN undefined_column THEN ALTER TABLE "
                             + sqlName(table.name) + " ADD " + sqlName(column.name) + " text; END";
    std::string quote = "$$";
    while (body.find(quote) != std::string::npos)
        quote.insert(1, 1, 'q');
    return {"DO " + quote + body + ' ' + quote};
}

}  // namespace foreshard::sql_values
