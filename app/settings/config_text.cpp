#include "app/settings/config_text.h"

#include "engine/common/model/password_text.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

// The only file that compiles toml++. Its assertions also fail for some invalid documents, which
// it otherwise reports.
#define TOML_EXCEPTIONS 0
#define TOML_ENABLE_FORMATTERS 0
#define TOML_ASSERT(condition) static_assert(true)
#include <toml++/toml.h>

namespace foreshard {
namespace {

Error badLine(const ConfigPlace& place, const std::string& why)
{
    return atConfigPlace(place, {Errc::kInvalid, why});
}

// Empty if the line does not start with one. After a stray quote, a password could look like a key.
std::string keyInLine(std::string_view text, int number)
{
    for (int i = 1; i < number && !text.empty(); ++i)
        text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
    std::string key(text.substr(0, text.find_first_of("=\n")));
    if (!text.substr(key.size()).starts_with('=')) return {};
    key.erase(0, key.find_first_not_of(" \t"));
    key.erase(key.find_last_not_of(" \t") + 1);
    const auto isInName = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')
               || c == '-' || c == '_' || c == '.';
    };
    const bool isSecret = key.contains('.') && mayContainPassword(key + '=');
    return !isSecret && std::ranges::all_of(key, isInName) ? key : std::string();
}

std::string adviceOnToml(std::string_view cause)
{
    if (cause.contains("redefine"))
        return "write each section and setting once, and several values as a list";
    if (cause.contains("utf-8")) return "save the file as UTF-8";
    if (cause.contains("string")) return R"(check its quotes; use """ around several lines)";
    return R"(write `name = value`, with a "string", a number, true or false, or a list)";
}

Error tomlError(std::string_view text, const toml::parse_error& error)
{
    const int line = std::max(1, static_cast<int>(error.source().begin.line));
    std::string_view cause = error.description();
    const std::string advice = adviceOnToml(cause);
    // The rest quotes the text, which may be part of a password.
    cause = cause.substr(0, cause.find(", saw "));
    constexpr std::string_view kStart = "Error while parsing ";
    const std::string what = cause.starts_with(kStart)
                                 ? "invalid " + std::string(cause.substr(kStart.size()))
                                 : std::string(cause);
    return atConfigPlace({line, keyInLine(text, line)},
                         Error{Errc::kInvalid, what}.withAdvice(advice));
}

template <class Number>
ConfigValue configNumber(Number number)
{
    std::array<char, 32> digits{};
    char* const end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
    return {ConfigValue::Kind::kNumber, {std::string(digits.data(), end)}};
}

std::optional<ConfigValue> valueOfToml(const toml::node& node)
{
    using Kind = ConfigValue::Kind;
    if (const auto* text = node.as_string()) return ConfigValue{Kind::kString, {text->get()}};
    if (const auto* whole = node.as_integer()) return configNumber(whole->get());
    if (const auto* real = node.as_floating_point()) return configNumber(real->get());
    if (const auto* isOn = node.as_boolean())
        return ConfigValue{Kind::kBool, {isOn->get() ? "true" : "false"}};
    const toml::array* const items = node.as_array();
    if (items == nullptr) return std::nullopt;
    ConfigValue list{Kind::kList, {}};
    for (const toml::node& item : *items) {
        const auto* const text = item.as_string();
        if (text == nullptr) return std::nullopt;
        list.texts.push_back(text->get());
    }
    return list;
}

Status addTomlEntries(const toml::node& node, const std::string& section, const std::string& key,
                      std::vector<ConfigEntry>& entries)
{
    const int line = static_cast<int>(node.source().begin.line);
    if (const toml::table* const table = node.as_table()) {
        if (key.empty()) entries.push_back({.section = section, .line = line, .lastLine = line});
        for (const auto& [name, inner] : *table) {
            if (name.empty()) return badLine({line}, "a setting has no name: give it one");
            const std::string dotted = (key.empty() ? key : key + '.') + std::string(name.str());
            FS_TRY_STATUS(addTomlEntries(inner, section, dotted, entries));
        }
        return {};
    }
    const std::optional<ConfigValue> value = valueOfToml(node);
    if (!value)
        return badLine({line, key},
                       "the value has the wrong type: use a \"string\", a number, true or false, "
                       "or a list of strings");
    const int last = static_cast<int>(node.source().end.line);
    entries.push_back({section, key, *value, line, std::max(line, last)});
    return {};
}

std::string asString(const std::string& text)
{
    constexpr std::string_view kSpecial = "\"\\\n\t\r";
    constexpr std::string_view kLetters = "\"\\ntr";
    std::string out = "\"";
    for (const char c : text) {
        const std::size_t special = kSpecial.find(c);
        if (special == std::string_view::npos)
            out += c;
        else
            out.append({'\\', kLetters[special]});
    }
    return out + '"';
}

}  // namespace

Error atConfigPlace(const ConfigPlace& place, const Error& error)
{
    const TextPosition position{static_cast<std::size_t>(place.line)};
    const std::string line = "line " + std::to_string(place.line);
    if (place.key.empty()) return error.withPosition(position, line + ": ");
    const std::string key = "key '" + place.key + "': ";
    if (error.message.starts_with("--")) return error.withPosition(position, line + ", " + key);
    return error.withPrefix(key).withPosition(position, line + ", ");
}

Result<std::vector<ConfigEntry>> parseConfig(std::string_view text)
{
    if (text.substr(0, 4).contains('\0'))
        return badLine({1}, "the file seems to be UTF-16: save it as UTF-8");
    if (text.contains('\r') && !text.contains('\n'))
        return badLine({1}, "the lines end with CR alone: save the file with LF or CRLF");
    const toml::parse_result parsed = toml::parse(text);
    if (!parsed) return tomlError(text, parsed.error());
    std::vector<ConfigEntry> entries;
    for (const auto& [name, node] : parsed.table()) {
        const std::string word(name.str());
        if (word.empty())
            return badLine({static_cast<int>(node.source().begin.line)},
                           "a name is empty: write one");
        FS_TRY_STATUS(node.is_table() ? addTomlEntries(node, word, {}, entries)
                                      : addTomlEntries(node, {}, word, entries));
    }
    std::ranges::stable_sort(entries, {}, &ConfigEntry::line);
    return entries;
}

std::string formatConfigLine(const std::string& key, const ConfigValue& value)
{
    using Kind = ConfigValue::Kind;
    if (value.kind == Kind::kNumber || value.kind == Kind::kBool)
        return key + " = " + value.texts.front();
    std::string all;
    for (const std::string& text : value.texts)
        all.append(all.empty() ? "" : ", ").append(asString(text));
    return key + " = " + (value.kind == Kind::kList ? '[' + all + ']' : all);
}

}  // namespace foreshard
