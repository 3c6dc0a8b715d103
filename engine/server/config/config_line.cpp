#include "engine/server/config/config_line.h"

#include "engine/common/model/password_text.h"

#include <algorithm>
#include <map>

namespace foreshard {
namespace {

// A stray quote can separate the end of a password, with its "@HOST" or "?table=", from its name.
std::string quotedUnlessSecret(const std::string& text)
{
    const bool secret = mayContainPassword(text) || text.find_first_of("@?") != std::string::npos;
    return secret ? "text that may contain a password" : "'" + text + "'";
}

Error badLine(const ConfigPlace& place, const std::string& why)
{
    return atConfigPlace(place, {Errc::kInvalid, why});
}

bool isBlank(char c) { return c == ' ' || c == '\t' || c == '\r'; }

std::string trimmed(const std::string& text)
{
    const auto first = std::find_if_not(text.begin(), text.end(), isBlank);
    const auto last = std::find_if_not(text.rbegin(), text.rend(), isBlank).base();
    return first < last ? std::string(first, last) : std::string();
}

bool isName(const std::string& text)
{
    return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')
               || c == '-' || c == '_';
    });
}

// Takes a quoted string off the front of `rest`.
Result<std::string> takeString(std::string& rest, const ConfigPlace& place)
{
    const char quote = rest[0];
    std::string out;
    for (std::size_t i = 1; i < rest.size(); ++i) {
        const char c = rest[i];
        if (c == quote) {
            rest = trimmed(rest.substr(i + 1));
            return out;
        }
        if (static_cast<unsigned char>(c) < 0x20 && c != '\t')
            return badLine(place, "a control character in a string: write it as an escape");
        if (quote == '\'' || c != '\\') {
            out += c;
            continue;
        }
        static const std::map<char, char> kEscapes = {
            {'"', '"'}, {'\\', '\\'}, {'n', '\n'}, {'t', '\t'}, {'r', '\r'}};
        const auto escape = ++i < rest.size() ? kEscapes.find(rest[i]) : kEscapes.end();
        if (escape == kEscapes.end()) return badLine(place, "unknown escape sequence");
        out += escape->second;
    }
    return badLine(place, "the string is not terminated");
}

// What follows a value may be a comment only.
Status endOfLine(const std::string& rest, const ConfigPlace& place)
{
    if (!rest.empty() && rest[0] != '#')
        return badLine(place, quotedUnlessSecret(rest) + " follows the value");
    return {};
}

Result<ConfigValue> parseValue(const std::string& text, const ConfigPlace& place)
{
    std::string rest = text;
    if (rest.empty()) return badLine(place, "the value is missing");
    if (rest[0] == '"' || rest[0] == '\'') {
        FS_TRY(const std::string value, takeString(rest, place));
        FS_TRY_STATUS(endOfLine(rest, place));
        return ConfigValue{ConfigValue::Kind::kString, {value}};
    }
    if (rest[0] == '[') {
        ConfigValue list{ConfigValue::Kind::kList, {}};
        rest = trimmed(rest.substr(1));
        while (!rest.empty() && (rest[0] == '"' || rest[0] == '\'')) {
            FS_TRY(list.texts.emplace_back(), takeString(rest, place));
            if (rest.empty() || rest[0] != ',') break;
            rest = trimmed(rest.substr(1));
        }
        if (rest.empty() || rest[0] != ']')
            return badLine(place, "a list of strings like [\"a\", \"b\"] on one line was expected");
        FS_TRY_STATUS(endOfLine(trimmed(rest.substr(1)), place));
        return list;
    }
    std::string word = trimmed(rest.substr(0, rest.find('#')));
    if (word == "true" || word == "false") return ConfigValue{ConfigValue::Kind::kBool, {word}};
    const bool number = !word.empty() && word[0] != '_' && word.back() != '_'
                        && word.find("__") == std::string::npos
                        && std::all_of(word.begin(), word.end(),
                                       [](char c) { return (c >= '0' && c <= '9') || c == '_'; });
    if (!number)
        return badLine(place, quotedUnlessSecret(word)
                                 + " is not a valid value: use a \"string\", a whole number, "
                                   "true or false, or a list of strings");
    word.erase(std::remove(word.begin(), word.end(), '_'), word.end());
    return ConfigValue{ConfigValue::Kind::kNumber, {word}};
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

Result<ConfigLine> parseConfigLine(const std::string& raw, int number)
{
    const ConfigPlace where{number};
    if (number == 1 && raw.find('\0') < 4 && !raw.starts_with('#'))
        return badLine(where, "the file seems to be UTF-16: save it as UTF-8");
    const bool byteOrderMark = number == 1 && raw.starts_with("\xEF\xBB\xBF");
    const std::string line = trimmed(raw.substr(byteOrderMark ? 3 : 0));
    if (line.empty()) return ConfigLine{};
    if (line.find("\r[") != std::string::npos || line.find("]\r") != std::string::npos)
        return badLine(where, "the lines end with CR alone: save the file with LF or CRLF");
    if (line[0] == '#') return ConfigLine{.comment = trimmed(line.substr(1))};
    if (line[0] == '[') {
        const std::size_t end = line.find(']');
        const std::string name = trimmed(line.substr(1, end - 1));
        if (end == std::string::npos || !isName(name))
            return badLine(where, "a section like [run] was expected");
        FS_TRY_STATUS(endOfLine(trimmed(line.substr(end + 1)), where));
        return ConfigLine{.section = name};
    }
    const std::size_t equals = line.find('=');
    const std::string key = trimmed(line.substr(0, equals));
    const std::size_t point = key.find('.');  // SOURCE.OPTION
    const bool strayPassword = point != std::string::npos && mayContainPassword(key + '=');
    if (strayPassword || equals == std::string::npos || !isName(key.substr(0, point))
        || !isName(key.substr(point + 1)))
        return badLine(where, quotedUnlessSecret(line) + " is not of the form `name = value`");
    FS_TRY(const ConfigValue value, parseValue(trimmed(line.substr(equals + 1)), {number, key}));
    return ConfigLine{.key = key, .value = value};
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
