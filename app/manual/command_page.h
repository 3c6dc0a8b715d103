#pragma once
// What a command line offers, as plain values: made from the parser's own tables, and turned into
// completion scripts and manual pages, so that none of them can know more or less than the program.
#include <string>
#include <string_view>
#include <vector>

namespace foreshard {

struct OptionPage {
    std::vector<std::string> names;  // "--verbose", "-v"; of an argument without dashes one name
    // What stands behind it, as valueForms() reads it: "DIR", "off|propose|auto", "fixed:MS";
    // empty: nothing.
    std::string value;
    std::string help;  // part of a sentence, or some
    bool required = false;
    bool repeats = false;
    std::vector<std::string> excludes = {};  // options that cannot be combined with this one
};

struct CommandPage {
    std::string name;  // one word
    std::string help;
    std::vector<OptionPage> options;    // also of the commands below
    std::vector<OptionPage> arguments;  // in order
    std::vector<CommandPage> commands;
};

// One way to write a value: what is to be typed as it stands, then a word in capitals for what is
// up to the one who types. Of "csv:FILE|-" there are two: "csv:" with FILE, and "-".
struct ValueForm {
    std::string fixed;
    std::string open;

    bool isFile() const { return open == "FILE"; }
    bool isFolder() const { return open == "DIR"; }
};
std::vector<ValueForm> valueForms(std::string_view value);

}  // namespace foreshard
