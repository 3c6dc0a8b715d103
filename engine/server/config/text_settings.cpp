#include "engine/server/config/text_settings.h"

#include "engine/common/base/hex.h"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <ranges>

namespace foreshard {
namespace {

constexpr BytesView kTextPlanLine = "#stored-plan=";
constexpr BytesView kTextRewriteLine = "#rewrites=";

BytesView withoutOuterBlanks(BytesView text)
{
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
    return text.substr(0, text.find_last_not_of(" \t\r") + 1);
}

// A word, a string or a list of strings. Nothing: a string does not end.
std::optional<std::vector<std::string>> storedTextValues(BytesView text)
{
    if (text.find_first_of("\"'[") != 0) {
        std::string word(withoutOuterBlanks(text.substr(0, text.find('#'))));
        std::erase(word, '_');
        return std::vector{word};
    }
    std::vector<std::string> values;
    for (std::size_t i = 0; i < text.size() && text[i] != '#'; ++i) {
        const char quote = text[i];
        if (quote != '"' && quote != '\'') continue;
        std::string& value = values.emplace_back();
        while (++i < text.size() && text[i] != quote) {
            const bool isEscape = quote == '"' && text[i] == '\\' && i + 1 < text.size();
            if (isEscape) ++i;
            const std::size_t letter = isEscape ? BytesView("ntr").find(text[i]) : BytesView::npos;
            value += letter == BytesView::npos ? text[i] : BytesView("\n\t\r")[letter];
        }
        if (i == text.size()) return std::nullopt;
    }
    return values;
}

}  // namespace

Result<TextSettings> readTextSettings(BytesView text)
{
    TextSettings settings;
    settings.currentRules = text.ends_with("#rules=2");
    for (const auto part : std::views::split(text, '\n')) {
        const BytesView raw(part.begin(), part.end());
        if (raw.starts_with(kTextPlanLine))
            settings.plan = fromHex(raw.substr(kTextPlanLine.size()));
        if (raw.starts_with(kTextRewriteLine))
            settings.rewrittenStreams.push_back(
                std::strtoull(Bytes(raw.substr(kTextRewriteLine.size())).c_str(), nullptr, 10));
        const BytesView line = withoutOuterBlanks(raw);
        if (line.empty() || line.starts_with('#') || line.starts_with('[')) continue;
        const std::size_t equals = line.find('=');
        const auto values = storedTextValues(withoutOuterBlanks(line.substr(equals + 1)));
        if (equals == BytesView::npos || !values)
            return Error{Errc::kCorrupt, "the stored settings are damaged: restore a backup"};
        const std::string key(withoutOuterBlanks(line.substr(0, equals)));
        const bool isOfOneSource = key.contains('.');
        for (const std::string& value : *values)
            settings.values[isOfOneSource ? "set" : key].push_back(
                isOfOneSource ? (key + '=').append(value) : value);
    }
    return settings;
}

}  // namespace foreshard
