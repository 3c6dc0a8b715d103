#include "app/cli/command_tree.h"

#include "app/manual/help_groups.h"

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
    for (const CLI::Option* other : option.get_excludes())
        page.excludes.push_back(other->get_name());
    return page;
}

class HelpFormatter final : public CLI::FormatterBase {
public:
    std::string make_help(const CLI::App* app, std::string path,
                          CLI::AppFormatMode mode) const override
    {
        CommandPage page = commandPage(*app);
        if (app->get_parent() != nullptr && app->get_help_ptr() != nullptr)
            page.options.insert(page.options.begin(), optionPage(*app->get_help_ptr()));
        const std::string text = mode == CLI::AppFormatMode::All
                                     ? helpText(page, path, helpGroupsOf(page.name))
                                     : briefHelpText(page, path, briefHelpGroupsOf(page.name));
        return text + '\n' + app->get_footer() + '\n';
    }
};

}  // namespace

CommandPage commandPage(const CLI::App& app)
{
    CommandPage page;
    page.name = app.get_name();
    page.help = app.get_description();
    for (const CLI::Option* option : app.get_options()) {
        const bool isHelp = option == app.get_help_ptr() || option == app.get_help_all_ptr();
        const bool repeated = app.get_parent() != nullptr && isHelp;
        if (option->get_group().empty() || repeated) continue;
        (option->nonpositional() ? page.options : page.arguments).push_back(optionPage(*option));
    }
    // The parser requires --source only until it reads an alternative, such as --sql.
    for (OptionPage& option : page.options)
        if (option.names.front() == "--source" && app.get_option_no_throw("--sql") != nullptr)
            option.required = false;
    for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; }))
        if (!command->get_group().empty()) page.commands.push_back(commandPage(*command));
    return page;
}

std::shared_ptr<CLI::FormatterBase> helpFormatter() { return std::make_shared<HelpFormatter>(); }

}  // namespace foreshard
