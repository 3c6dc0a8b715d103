#include "app/cli/command_tree.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <string>
#include <string_view>

namespace foreshard {
namespace {

// "TEXT:{csv,jsonl}" gives "csv|jsonl".
std::string setIn(const std::string& type)
{
    const std::size_t open = type.find('{');
    const std::size_t close = type.find('}', std::min(open, type.size()));
    if (close == std::string::npos) return {};
    std::string set = type.substr(open + 1, close - open - 1);
    std::replace(set.begin(), set.end(), ',', '|');
    return set;
}

// "UINT:UINT in [1 - 256]" gives "1 to 256"; bounds that only keep nonsense out say nothing.
std::string rangeIn(const std::string& type)
{
    constexpr std::string_view kIn = " in [";
    constexpr std::string_view kTo = " - ";
    const std::size_t open = type.find(kIn);
    const std::size_t dash = type.find(kTo, std::min(open, type.size()));
    const std::size_t close = type.find(']', std::min(dash, type.size()));
    if (close == std::string::npos) return {};
    const std::string first = type.substr(open + kIn.size(), dash - open - kIn.size());
    const std::string last = type.substr(dash + kTo.size(), close - dash - kTo.size());
    return last.find('e') == std::string::npos ? first + " to " + last : std::string();
}

std::string valueOf(const CLI::Option& option)
{
    if (option.get_items_expected_max() == 0) return {};
    if (!option.get_option_text().empty()) return option.get_option_text();
    const std::string type = option.get_type_name();
    const std::string set = setIn(type);
    return !set.empty() ? set : type.starts_with("TEXT") ? "TEXT" : "N";
}

OptionPage optionPage(const CLI::Option& option)
{
    OptionPage page;
    for (const std::string& name : option.get_snames())
        page.names.push_back("-" + name);
    for (const std::string& name : option.get_lnames())
        page.names.push_back("--" + name);
    if (page.names.empty()) page.names.push_back(option.get_name(true));
    page.value = valueOf(option);
    page.help = option.get_description();
    const std::string range = rangeIn(option.get_type_name());
    if (!range.empty()) page.help += (page.help.empty() ? "" : "; ") + range;
    page.required = option.get_required();
    page.repeats = option.get_expected_max() > 1;
    return page;
}

std::string wrapped(const std::string& text, std::size_t width)
{
    std::string out;
    std::size_t column = 0;
    for (std::size_t begin = 0; begin < text.size();) {
        const std::size_t end = std::min(text.find(' ', begin), text.size());
        const std::size_t size = end - begin;
        const bool fits = column + size + 1 <= width;
        if (column > 0) out += fits ? ' ' : '\n';
        out.append(text, begin, size);
        column = (column > 0 && fits ? column + 1 : 0) + size;
        begin = end + 1;
    }
    return out;
}

// What may be typed as it stands; an argument's own name says the rest.
bool hasChoices(const OptionPage& page)
{
    const std::vector<ValueForm> forms = valueForms(page.value);
    return std::any_of(forms.begin(), forms.end(),
                       [](const ValueForm& form) { return !form.fixed.empty(); });
}

class HelpFormatter final : public CLI::Formatter {
public:
    std::string make_option_opts(const CLI::Option* option) const override
    {
        const OptionPage page = optionPage(*option);
        const bool said = option->nonpositional() || hasChoices(page);
        const bool isShort = page.value.size() <= kValueMax;
        std::string text;
        if (said && !page.value.empty()) text = isShort ? " " + page.value : " VALUE";
        if (page.repeats) text += " ...";
        if (page.required) text += " REQUIRED";
        for (const CLI::Option* other : option->get_excludes())
            text += " (not with " + other->get_name() + ")";
        return text;
    }
    std::string make_option_desc(const CLI::Option* option) const override
    {
        const OptionPage page = optionPage(*option);
        std::string text;
        if (page.value.size() > kValueMax) {
            for (const ValueForm& form : valueForms(page.value))
                text += (text.empty() ? "one of " : ", ") + form.fixed + form.open;
            text += ": ";
        }
        return wrapped(text + page.help, kColumns - get_column_width());
    }
    std::string make_subcommand(const CLI::App* command) const override
    {
        std::ostringstream out;
        CLI::detail::format_help(out, command->get_name(),
                                 wrapped(command->get_description(), kColumns - get_column_width()),
                                 get_column_width());
        return out.str();
    }

private:
    static constexpr std::size_t kColumns = 100;
    static constexpr std::size_t kValueMax = 60;  // longer ones are listed in the description
};

}  // namespace

CommandPage commandPage(const CLI::App& app)
{
    CommandPage page;
    page.name = app.get_name();
    page.help = app.get_description();
    for (const CLI::Option* option : app.get_options()) {
        const bool repeated = app.get_parent() != nullptr && option == app.get_help_ptr();
        if (option->get_group().empty() || repeated) continue;
        (option->nonpositional() ? page.options : page.arguments).push_back(optionPage(*option));
    }
    for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; }))
        if (!command->get_group().empty()) page.commands.push_back(commandPage(*command));
    return page;
}

std::shared_ptr<CLI::FormatterBase> helpFormatter() { return std::make_shared<HelpFormatter>(); }

}  // namespace foreshard
