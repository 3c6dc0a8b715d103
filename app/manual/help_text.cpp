#include "app/manual/help_text.h"

#include <algorithm>
#include <set>
#include <sstream>

namespace foreshard {
namespace {

constexpr std::size_t kHelpColumns = 100;
constexpr std::size_t kHelpIndent = 30;
constexpr std::size_t kInlineValueMax = 60;  // longer values are listed in the description

struct HelpEntry {
    std::string name;
    std::string lines;
};

std::string helpLines(const std::string& term, const std::string& description)
{
    std::string finished;
    std::string line = "  " + term;
    std::istringstream words(description);
    bool first = true;
    for (std::string word; words >> word; first = false) {
        if (first ? line.size() >= kHelpIndent : line.size() + 1 + word.size() > kHelpColumns) {
            finished += line + '\n';
            line.clear();
        }
        line.resize(std::max(line.size() + 1, kHelpIndent), ' ');
        line += word;
    }
    return finished + line + '\n';
}

HelpEntry optionEntry(const OptionPage& option)
{
    std::string term;
    for (const std::string& name : option.names)
        term += (term.empty() ? "" : ",") + name;
    std::string choices;
    // A positional argument's name stands for its value, unless there are fixed choices.
    bool showValue = term.starts_with('-');
    for (const ValueForm& form : valueForms(option.value)) {
        choices += (choices.empty() ? "one of " : ", ") + form.fixed + form.open;
        showValue = showValue || !form.fixed.empty();
    }
    const bool isLong = option.value.size() > kInlineValueMax;
    if (showValue && !option.value.empty()) term += isLong ? " VALUE" : " " + option.value;
    if (option.repeats) term += " ...";
    if (option.required) term += " REQUIRED";
    for (const std::string& other : option.excludes)
        term += " (not with " + other + ")";
    return {option.names.back(),
            helpLines(term, isLong ? choices + ": " + option.help : option.help)};
}

std::string helpSection(std::string_view heading, const std::string& lines)
{
    return lines.empty() ? lines : '\n' + std::string(heading) + ":\n" + lines;
}

std::string groupedEntries(std::vector<HelpEntry> entries, std::string_view defaultHeading,
                           const std::vector<HelpGroup>& groups)
{
    std::string sections;
    for (const HelpGroup& group : groups) {
        std::string lines;
        std::istringstream names{std::string(group.names)};
        for (std::string name; names >> name;) {
            const auto entry =
                std::find_if(entries.begin(), entries.end(),
                             [&name](const HelpEntry& one) { return one.name == name; });
            if (entry == entries.end()) continue;
            lines += entry->lines;
            entries.erase(entry);
        }
        sections += helpSection(group.heading, lines);
    }
    std::string rest;
    for (const HelpEntry& entry : entries)
        rest += entry.lines;
    return helpSection(defaultHeading, rest) + sections;
}

}  // namespace

std::string helpText(const CommandPage& page, const std::string& path,
                     const std::vector<HelpGroup>& groups)
{
    std::string usage = "Usage: " + path + " [OPTIONS]";
    std::string arguments;
    for (const OptionPage& argument : page.arguments) {
        const std::string name = argument.names.front() + (argument.repeats ? "..." : "");
        usage += argument.required ? " " + name : " [" + name + "]";
        arguments += optionEntry(argument).lines;
    }
    if (!page.commands.empty()) usage += " SUBCOMMAND";
    std::vector<HelpEntry> options(page.options.size());
    std::transform(page.options.begin(), page.options.end(), options.begin(), optionEntry);
    std::vector<HelpEntry> commands;
    commands.reserve(page.commands.size());
    for (const CommandPage& command : page.commands)
        commands.push_back({command.name, helpLines(command.name, command.help)});
    return page.help + '\n' + usage + '\n' + helpSection("Positionals", arguments)
           + groupedEntries(std::move(options), "Options", groups)
           + groupedEntries(std::move(commands), "Subcommands", groups);
}

std::string briefHelpText(const CommandPage& page, const std::string& path,
                          const std::vector<HelpGroup>& groups)
{
    std::set<std::string> common;
    for (const HelpGroup& group : groups) {
        std::istringstream names{std::string(group.names)};
        for (std::string name; names >> name;)
            common.insert(name);
    }
    const auto isRare = [&](const std::string& name) {
        return !groups.empty() && !common.contains(name);
    };
    CommandPage brief = page;
    const std::size_t commands =
        std::erase_if(brief.commands, [&](const CommandPage& one) { return isRare(one.name); });
    const std::size_t options = std::erase_if(
        brief.options, [&](const OptionPage& one) { return isRare(one.names.back()); });
    std::string text = helpText(brief, path, groups);
    if (commands + options == 0) return text;
    const std::size_t all = commands > 0 ? page.commands.size() : page.options.size();
    return text + "\n`" + path + " --help-all` lists all " + std::to_string(all)
           + (commands > 0 ? " commands.\n" : " options.\n");
}

}  // namespace foreshard
