#include "engine/server/catalog/time_constants.h"

#include "engine/query/pipeline/scalar/postgres_text.h"
#include "engine/query/pipeline/scalar/value_input.h"

namespace foreshard::catalog {
namespace {

// Before the year 1 as an instant, but valid as a local time, a date and a text. So the planner
// refuses it exactly where it reads an instant.
constexpr const char* kEarliestTime = "0001-01-01 00:00:00+15";

// Nothing: the text is no instant or array of instants.
std::optional<std::string> instantsText(const std::string& text, const TimeZone& readIn,
                                        const TimeZone& shownIn)
{
    const sql::DataType instant = sql::preciseType(sql::TypeKind::kTimestamp);
    sql::Column value{text.starts_with('{') ? sql::arrayOf(instant) : instant};
    sql::ValueContext context;
    if (!sql::appendInputValue(value, text, readIn, context)) return std::nullopt;
    std::string written;
    sql::appendPostgresText(written, sql::Operand::of(value), 0, shownIn);
    return written;
}

void setString(Token& token, const std::string& text)
{
    token.text = text;
    token.sql = inQuotes(text, '\'');
}

}  // namespace

Tokens withBoundTimes(Tokens definition, const TimeZone& zone,
                      const std::function<bool(const Tokens&)>& isValid)
{
    const TimeZone other = TimeZone::named("+01:01").value();
    std::vector<std::size_t> local;
    for (std::size_t i = 0; i < definition.size(); ++i)
        if (const std::string& text = definition[i].text;
            definition[i].kind == Token::Kind::kString
            && instantsText(text, zone, {}) != instantsText(text, other, {}))
            local.push_back(i);
    const auto hasInstant = [&](std::span<const std::size_t> places) {
        Tokens probe = definition;
        for (const std::size_t i : places)
            setString(probe[i], probe[i].text.starts_with('{')
                                    ? std::string("{\"") + kEarliestTime + "\"}"
                                    : kEarliestTime);
        return !isValid(probe);
    };
    if (local.empty() || !hasInstant(local) || !isValid(definition)) return definition;
    for (const std::size_t i : local)
        if (const auto bound = instantsText(definition[i].text, zone, zone);
            bound && hasInstant({&i, 1}))
            setString(definition[i], *bound);
    return definition;
}

}  // namespace foreshard::catalog
