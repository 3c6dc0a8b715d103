#include "app/manual/completion.h"

#include "app/manual/completion_scripts.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace foreshard {
namespace {

std::string replaced(std::string text, std::string_view from, std::string_view to)
{
    for (std::size_t at = text.find(from); at != std::string::npos;
         at = text.find(from, at + to.size()))
        text.replace(at, from.size(), to);
    return text;
}

// In the quotes of bash and zsh a quote is left and entered again; fish has an escape for it.
std::string quoted(const std::string& text) { return "'" + replaced(text, "'", "'\\''") + "'"; }
std::string fishQuoted(const std::string& text)
{
    return "'" + replaced(replaced(text, "\\", "\\\\"), "'", "\\'") + "'";
}

// "csv:<file> sync interval:", as the helpers in the scripts read it.
std::string formsOf(const OptionPage& option)
{
    std::string words;
    for (const ValueForm& form : valueForms(option.value)) {
        const std::string word = form.fixed
                                 + (form.isFile()     ? "<file>"
                                    : form.isFolder() ? "<folder>"
                                                      : "");
        if (!word.empty()) words += (words.empty() ? "" : " ") + word;
    }
    return words;
}

// A command with the words that lead to it, the program's name first.
struct Place {
    const CommandPage& page;
    std::vector<const CommandPage*> above;

    std::string path(std::string_view between) const
    {
        std::string text;
        for (const CommandPage* one : above)
            text += one->name + std::string(between);
        return text + page.name;
    }
};

void forEach(const Place& place, const std::function<void(const Place&)>& visit)
{
    visit(place);
    std::vector<const CommandPage*> above = place.above;
    above.push_back(&place.page);
    for (const CommandPage& command : place.page.commands)
        forEach({command, above}, visit);
}

std::string commandWords(const CommandPage& page)
{
    std::string words;
    for (const CommandPage& command : page.commands)
        words += (words.empty() ? "" : " ") + command.name;
    return words;
}

std::vector<const OptionPage*> optionsAt(const Place& place)
{
    std::vector<const OptionPage*> options;
    for (const OptionPage& option : place.page.options)
        options.push_back(&option);
    for (auto above = place.above.rbegin(); above != place.above.rend(); ++above)
        for (const OptionPage& option : (*above)->options)
            options.push_back(&option);
    return options;
}

// "foreshard-console" makes functions called _foreshard_console.
std::string functionName(const CommandPage& program)
{
    std::string name = program.name;
    std::replace(name.begin(), name.end(), '-', '_');
    return name;
}

std::string bashScript(const CommandPage& program)
{
    std::string words;
    std::string values;
    forEach({program, {}}, [&](const Place& place) {
        const std::string path = place.path(" ");
        std::string options;
        for (const OptionPage* option : optionsAt(place))
            for (const std::string& name : option->names)
                options += (options.empty() ? "" : " ") + name;
        words += "        " + quoted(path) + ") commands=" + quoted(commandWords(place.page))
                 + " options=" + quoted(std::as_const(options)) + " ;;\n";
        const auto add = [&values](const std::string& pattern, const OptionPage& option) {
            values += "        " + pattern + ") value=" + quoted(formsOf(option)) + " ;;\n";
        };
        for (const OptionPage& option : place.page.options) {
            if (option.value.empty()) continue;
            std::string pattern;
            for (const std::string& name : option.names)
                pattern += (pattern.empty() ? "" : " | ") + quoted(path + ":" + name) + " | "
                           + quoted(path + " ") + "*" + quoted(":" + name);
            add(pattern, option);
        }
        for (std::size_t i = 0; i < place.page.arguments.size(); ++i) {
            const OptionPage& argument = place.page.arguments[i];
            const std::string number = argument.repeats ? "#" : "#" + std::to_string(i + 1);
            add(quoted(path + ":" + number) + (argument.repeats ? "*" : ""), argument);
        }
    });
    const std::string script =
        replaced(replaced(kBashScript, "%WORDS%", words), "%VALUES%", values);
    return replaced(replaced(script, "%PROGRAM%", program.name), "%NAME%", functionName(program));
}

// Part of a specification for _arguments, whose parts are parted by colons.
std::string zshText(const std::string& text)
{
    std::string out;
    for (const char c : text) {
        if (c == ':' || c == '[' || c == ']' || c == '\\') out += '\\';
        out += c;
    }
    return out;
}

std::string zshAction(const OptionPage& option, const std::string& name)
{
    std::string words;
    const std::string forms = formsOf(option);
    for (std::size_t begin = 0; begin < forms.size();) {
        const std::size_t end = std::min(forms.find(' ', begin), forms.size());
        words += " \"" + forms.substr(begin, end - begin) + '"';
        begin = end + 1;
    }
    return words.empty() ? " " : "{_" + name + "_value" + zshText(words) + "}";
}

std::string zshOption(const OptionPage& option, const std::string& name)
{
    std::string all;
    for (const std::string& one : option.names)
        all += (all.empty() ? "" : " ") + one;
    std::string specs;
    for (const std::string& one : option.names) {
        const bool takes = !option.value.empty();
        const bool isLong = one.starts_with("--");
        std::string spec = option.repeats ? "*" : "(" + all + ")";
        spec += one + (!takes ? "" : isLong ? "=" : "+") + "[" + zshText(option.help) + "]";
        if (takes) spec += ":" + zshText(option.value) + ":" + zshAction(option, name);
        specs += " \\\n        " + quoted(std::as_const(spec));
    }
    return specs;
}

std::string zshScript(const CommandPage& program)
{
    const std::string name = functionName(program);
    std::string functions;
    forEach({program, {}}, [&](const Place& place) {
        const CommandPage& page = place.page;
        const std::string own = replaced(place.path("__"), program.name, name);
        std::string specs;
        for (const OptionPage* option : optionsAt(place))
            specs += zshOption(*option, name);
        if (page.commands.empty()) {
            for (const OptionPage& argument : page.arguments) {
                const std::string spec = std::string(argument.repeats ? "*" : "") + ":"
                                         + zshText(argument.names.front()) + ":"
                                         + zshAction(argument, name);
                specs += " \\\n        " + quoted(spec);
            }
            functions += "\n_" + own + "()\n{\n    _arguments -s" + specs + "\n}\n";
            return;
        }
        std::string described;
        std::string below;
        for (const CommandPage& command : page.commands) {
            described += "\n        " + quoted(command.name + ":" + command.help);
            below += "        (" + command.name + ") _" + own + "__" + command.name + " ;;\n";
        }
        std::string function = replaced(kZshFunction, "%SPECS%", specs);
        function = replaced(replaced(function, "%DESCRIBED%", described), "%BELOW%", below);
        functions += replaced(function, "%OWN%", own);
    });
    const std::string script = replaced(kZshScript, "%FUNCTIONS%", functions);
    return replaced(replaced(script, "%PROGRAM%", program.name), "%NAME%", name);
}

std::string fishValue(const OptionPage& option, const std::string& name)
{
    const std::string forms = formsOf(option);
    if (forms == "<file>") return " -r -F";
    if (forms.find('<') == std::string::npos) return " -x -a " + fishQuoted(forms);
    return " -x -a " + fishQuoted("(__" + name + "_value (string split ' ' '" + forms + "'))");
}

std::string fishScript(const CommandPage& program)
{
    const std::string name = functionName(program);
    std::string commands;
    std::string lines;
    forEach({program, {}}, [&](const Place& place) {
        const std::string path =
            place.above.empty() ? "/" : place.path("/").substr(program.name.size()) + "/";
        const std::string begin = "complete -c " + program.name;
        const auto only = [&](const char* where) {
            return " -n " + fishQuoted("__" + name + where + path);
        };
        for (const OptionPage& option : place.page.options) {
            lines += begin + (place.above.empty() ? "" : only("_in "));
            for (const std::string& one : option.names)
                lines += one.starts_with("--") ? " -l " + one.substr(2) : " -s " + one.substr(1);
            if (!option.value.empty()) lines += fishValue(option, name);
            lines += " -d " + fishQuoted(option.help) + "\n";
        }
        for (const OptionPage& argument : place.page.arguments)
            lines += begin + only("_at ") + fishValue(argument, name) + "\n";
        for (const CommandPage& command : place.page.commands) {
            commands += " " + path + command.name;
            lines += begin + only("_at ") + " -a " + command.name + " -d "
                     + fishQuoted(command.help) + "\n";
        }
    });
    const std::string script =
        replaced(replaced(kFishScript, "%COMMANDS%", commands), "%LINES%", lines);
    return replaced(replaced(script, "%PROGRAM%", program.name), "%NAME%", name);
}

}  // namespace

std::string completionScript(const CommandPage& program, Shell shell)
{
    switch (shell) {
        case Shell::kBash:
            return bashScript(program);
        case Shell::kZsh:
            return zshScript(program);
        case Shell::kFish:
            return fishScript(program);
    }
    return {};
}

}  // namespace foreshard
