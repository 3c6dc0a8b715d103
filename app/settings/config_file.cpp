#include "app/settings/config_file.h"

#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cstdio>
#include <iterator>

namespace foreshard {
namespace {

[[noreturn]] void refuse(const ConfigPlace& place, const std::string& why)
{
    throw ConfigRefusal(atConfigPlace(place, {Errc::kInvalid, why}));
}

// Null when there is none of this name.
const CLI::App* commandOf(const CLI::App& app, const std::string& name)
{
    const auto found =
        app.get_subcommands([&name](const CLI::App* one) { return one->get_name() == name; });
    return found.empty() ? nullptr : found.front();
}

// NAME.FLAG
bool isOfSource(const std::string& key, const CLI::App& run)
{
    const std::size_t point = key.find('.');
    return point != std::string::npos && point > 0
           && run.get_option_no_throw("--" + key.substr(point + 1)) != nullptr;
}

// An address may have a login before its host, or in a parameter.
std::string unlessSecret(const std::string& value)
{
    for (const char* sign : {"@", "password", "secret=", "token="})
        if (value.find(sign) != std::string::npos) return "(secret)";
    return value;
}

}  // namespace

std::string configPathOf(const CLI::App& app)
{
    // Option::as() of CLI11 2.4 crashes for a configuration option that has no value.
    const CLI::results_t& given = app.get_config_ptr()->results();
    return given.empty() ? std::string() : given.back();
}

void ConfigFile::check(const std::string& section, const std::string& key, const Value& value,
                       const ConfigPlace& place) const
{
    const CLI::App* command = &app_;
    if (!section.empty()) command = commandOf(app_, section);
    if (command == nullptr) refuse(place, "there is no command [" + section + "]");
    const CLI::Option* option = command->get_option_no_throw("--" + key);
    const bool usable = option != nullptr && option->get_configurable() && key != "config";
    if (!usable) {
        refuse(place, section.empty() ? "the setting is outside any [section]: add [run] above it"
                                      : "`foreshard " + section + "` has no flag --" + key);
    }
    const bool flag = option->get_items_expected_max() == 0;
    const bool text = option->get_type_name().starts_with("TEXT");  // its check may follow
    const bool many = option->get_expected_max() > 1;
    const bool fits =
        flag                               ? value.kind == Value::Kind::kBool
        : value.kind == Value::Kind::kList ? many
        : value.kind == Value::Kind::kString
            ? text || option->get_option_text() == "SIZE" || option->get_option_text() == "BYTES"
            : value.kind == Value::Kind::kNumber
                  && (!text || key == "rate" || key == "max-rejects" || key == "time-year");
    if (fits) return;
    refuse(place, std::string("the value has the wrong type: expected ")
                      + (flag   ? "true or false"
                         : many ? "a list of strings"
                         : text ? "a \"string\""
                                : "a whole number"));
}

std::vector<CLI::ConfigItem> ConfigFile::itemsOf(const std::vector<ConfigEntry>& entries) const
{
    std::vector<CLI::ConfigItem> found;
    CLI::ConfigItem ofSources{{"run"}, "set", {}};  // NAME.key = "customer"
    for (const auto& [section, key, value, line, lastLine] : entries) {
        if (!section.empty() && commandOf(app_, section) == nullptr)
            refuse({line}, "there is no command [" + section + "]");
        if (key.empty()) continue;
        const bool ofSource = section == "run" && isOfSource(key, *commandOf(app_, section));
        if (ofSource || (section == "run" && key == "set")) {
            for (const std::string& text : value.texts)
                ofSources.inputs.push_back(ofSource ? key + '=' + text : text);
            continue;
        }
        const ConfigPlace place{line, key};
        check(section, key, value, place);
        places_[key] = place;
        CLI::ConfigItem& item = found.emplace_back();
        if (!section.empty()) item.parents = {section};
        item.name = key;
        item.inputs = value.texts;
    }
    if (!ofSources.inputs.empty()) found.push_back(ofSources);
    return found;
}

std::vector<CLI::ConfigItem> ConfigFile::from_config(std::istream& input) const
{
    const auto entries = parseConfig(std::string(std::istreambuf_iterator<char>(input), {}));
    if (!entries.ok()) throw ConfigRefusal(entries.error());
    std::vector<CLI::ConfigItem> found = itemsOf(*entries);
    std::string said;
    for (const CLI::ConfigItem& item : found) {
        const bool ofSources = item.name == "set";
        if (!ofSources) said += " " + item.name + "=";
        for (const std::string& text : item.inputs) {
            said += ofSources ? " " : said.back() == '=' ? "" : ",";
            said += item.name == "alert-to" ? "(secret)" : unlessSecret(text);
        }
    }
    std::fprintf(stderr, "foreshard: configured:%s\n", printable(said).c_str());
    return found;
}

std::optional<Error> ConfigFile::locate(const Error& error) const
{
    const std::string& message = error.message;
    for (const auto& [key, place] : places_) {
        const std::size_t at = message.find("--" + key);
        if (at == std::string::npos) continue;
        const std::size_t end = at + 2 + key.size();
        if (end == message.size() || message[end] == ':' || message[end] == ' ')
            return atConfigPlace(place, error);
    }
    return std::nullopt;
}

}  // namespace foreshard
