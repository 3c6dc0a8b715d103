#include "app/manual/manual_page.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

bool isWordCharacter(std::string_view text, std::size_t at)
{
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
}

// What roff would take as a command, or turn into another character than the one to be typed.
std::string escaped(std::string_view text, bool typed)
{
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const bool hyphen =
            !typed && i > 0 && isWordCharacter(text, i - 1) && isWordCharacter(text, i + 1);
        switch (text[i]) {
            case '\\':
                out += "\\e";
                break;
            case '-':
                out += hyphen ? "-" : "\\-";
                break;
            case '~':
                out += "\\(ti";
                break;
            case '^':
                out += "\\(ha";
                break;
            case '\'':
                out += typed ? "\\(aq" : "'";
                break;
            default:
                out += text[i];
        }
    }
    return out;
}

std::string bold(std::string_view text) { return "\\fB" + escaped(text, true) + "\\fR"; }
std::string italic(std::string_view text) { return "\\fI" + escaped(text, true) + "\\fR"; }

// One line of text with `typed` and *meant* words.
std::string marked(std::string_view line)
{
    std::string out;
    while (!line.empty()) {
        const std::size_t open = line.find_first_of("`*");
        const std::size_t close =
            open == std::string_view::npos ? open : line.find(line[open], open + 1);
        out += escaped(line.substr(0, close == std::string_view::npos ? close : open), false);
        if (close == std::string_view::npos) break;
        const std::string_view inside = line.substr(open + 1, close - open - 1);
        out += line[open] == '`' ? bold(inside) : italic(inside);
        line.remove_prefix(close + 1);
    }
    return out.starts_with('.') || out.starts_with('\'') ? "\\&" + out : out;
}

// "off|fixed:MS": what is typed is bold, what stands for something is not.
std::string markedValue(std::string_view value)
{
    std::string out;
    for (const ValueForm& form : valueForms(value)) {
        if (!out.empty()) out += " | ";
        if (!form.fixed.empty()) out += bold(form.fixed);
        if (!form.open.empty()) out += italic(form.open);
    }
    return out;
}

// The words of --help are a part of a sentence.
std::string sentence(std::string help)
{
    if (help.empty()) return help;
    const std::size_t end = std::min(help.find_first_of(" ,;"), help.size());
    const bool word = std::all_of(help.begin(), help.begin() + static_cast<std::ptrdiff_t>(end),
                                  [](char c) { return c >= 'a' && c <= 'z'; });
    if (word) help[0] = static_cast<char>(help[0] - 'a' + 'A');
    return help.back() == '.' ? help : help + '.';
}

std::string capitals(std::string text)
{
    std::transform(text.begin(), text.end(), text.begin(),
                   [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    return text;
}

struct Section {
    std::string title;
    std::string text;
};

// What the file says, taken apart.
struct Words {
    std::string date;
    std::vector<Section> sections;
    std::map<std::string, std::string> notes;  // by "ctl move", "ctl move --node", "--config"

    std::string take(const std::string& name)
    {
        const auto found = notes.find(name);
        if (found == notes.end()) return {};
        std::string text = std::move(found->second);
        notes.erase(found);
        return text;
    }
};

Words parse(std::string_view text)
{
    Words words;
    std::string command;
    std::string* into = &words.date;
    while (!text.empty()) {
        const std::string line(text.substr(0, text.find('\n')));
        text.remove_prefix(std::min(text.size(), line.size() + 1));
        if (line.starts_with("% ")) {
            words.date = line.substr(2);
        } else if (line.starts_with("# ")) {
            command.clear();
            into = &words.sections.emplace_back(Section{line.substr(2), {}}).text;
        } else if (line.starts_with("## ")) {
            command = line.substr(3);
            into = &words.notes[command];
        } else if (line.starts_with("### ")) {
            into = &words.notes[command + (command.empty() ? "" : " ") + line.substr(4)];
        } else if (into != &words.date) {
            *into += line + '\n';
        }
    }
    return words;
}

// Paragraphs, each begun by `paragraph`; the first one goes on with what is there when `goesOn`.
std::string body(std::string_view text, const std::string& paragraph, bool goesOn)
{
    enum class Kind {
        kText,
        kKept,
        kEntry
    };
    std::string out;
    bool begins = false;  // a paragraph
    Kind kind = Kind::kText;
    while (!text.empty()) {
        const std::string line(text.substr(0, text.find('\n')));
        text.remove_prefix(std::min(text.size(), line.size() + 1));
        const Kind next = line.starts_with("    ") ? Kind::kKept
                          : line.starts_with("- ") ? Kind::kEntry
                                                   : Kind::kText;
        if (kind == Kind::kKept && next != Kind::kKept) out += ".EE\n";
        const bool follows = goesOn || !out.empty();
        if (line.empty()) {
            begins = follows;
        } else if (next == Kind::kKept) {
            if (kind != Kind::kKept) out += paragraph + "\n.EX\n";
            out += escaped(line.substr(4), true) + '\n';
        } else if (const std::size_t colon = line.find(": "); next == Kind::kEntry) {
            out += ".TP\n" + marked(line.substr(2, colon - 2)) + '\n';
            out += marked(line.substr(std::min(colon, line.size() - 2) + 2)) + '\n';
        } else {
            out += (begins ? paragraph + '\n' : "") + marked(line) + '\n';
        }
        if (!line.empty()) begins = false;
        kind = next;
    }
    return kind == Kind::kKept ? out + ".EE\n" : out;
}

std::string optionText(const OptionPage& option, const std::string& path, Words& words)
{
    std::string head;
    std::string notes;
    for (const std::string& name : option.names) {
        head += (head.empty() ? "" : ", ") + bold(name);
        notes += words.take(path + (path.empty() ? "" : " ") + name);
    }
    if (!option.value.empty()) head += " " + markedValue(option.value);
    const std::string help = marked(sentence(option.help)) + '\n';
    return ".TP\n" + head + '\n' + help + body(notes, ".IP", true);
}

// Most arguments are in the heading of their command already, and their name says all.
std::string argumentText(const OptionPage& argument)
{
    const std::vector<ValueForm> forms = valueForms(argument.value);
    const bool chosen = std::any_of(forms.begin(), forms.end(),
                                    [](const ValueForm& form) { return !form.fixed.empty(); });
    if (!chosen && argument.help.empty()) return {};
    return ".TP\n" + italic(capitals(argument.names.front()))
           + (chosen ? ": " + markedValue(argument.value) : "") + '\n'
           + marked(sentence(argument.help)) + '\n';
}

// "ctl move SHARD... NODE [OPTIONS]".
std::string synopsis(const CommandPage& command, const std::string& path)
{
    std::string line = path;
    bool optional = false;
    for (const OptionPage& option : command.options) {
        optional = optional || !option.required;
        if (!option.required) continue;
        const bool isLong = option.value.find('|') != std::string::npos;
        line += " " + option.names.front() + " " + (isLong ? "..." : option.value);
    }
    for (const OptionPage& argument : command.arguments) {
        const std::string name = capitals(argument.names.front()) + (argument.repeats ? "..." : "");
        line += " " + (argument.required ? name : "[" + name + "]");
    }
    if (!command.commands.empty()) line += " COMMAND";
    return line + (optional ? " [OPTIONS]" : "");
}

std::string commandText(const CommandPage& command, const std::string& path, Words& words)
{
    std::string text = ".SS " + escaped(synopsis(command, path), true) + '\n';
    text += marked(sentence(command.help)) + '\n' + body(words.take(path), ".PP", true);
    for (const OptionPage& argument : command.arguments)
        text += argumentText(argument);
    for (const OptionPage& option : command.options)
        text += optionText(option, path, words);
    for (const CommandPage& below : command.commands)
        text += commandText(below, path + " " + below.name, words);
    return text;
}

}  // namespace

Result<std::string> manualPage(const CommandPage& program, std::string_view text,
                               const std::string& version)
{
    Words words = parse(text);
    const std::string title = escaped(capitals(program.name), true) + " 1 " + words.date;
    std::string page = ".\\\" Made by `" + program.name
                       + "` itself: change its options, or the text that is built into it.\n.TH "
                       + title + " \"" + version + "\" \"User Commands\"\n";
    for (const Section& section : std::exchange(words.sections, {})) {
        page += ".SH " + section.title + '\n' + body(section.text, ".PP", false);
        if (section.title == "OPTIONS")
            for (const OptionPage& option : program.options)
                page += optionText(option, "", words);
        if (section.title != "COMMANDS") continue;
        for (const CommandPage& command : program.commands)
            page += commandText(command, command.name, words);
    }
    if (words.notes.empty()) return page;
    return Error{Errc::kInvalid, "the manual text refers to `" + words.notes.begin()->first
                                     + "`: " + program.name
                                     + " has no such command or option: correct its heading"};
}

}  // namespace foreshard
