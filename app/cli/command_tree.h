#pragma once
// The one table behind --help, the completion scripts and the manual page: the parser's own tree of
// commands and options. What stands for a value is an option's option_text(), as valueForms() reads
// it; without one it follows from the check that the parser makes.
#include "app/manual/command_page.h"

#include <array>
#include <memory>

namespace CLI {
class App;
class FormatterBase;
}  // namespace CLI

namespace foreshard {

// Without what belongs to no group, which is for the program itself. The options of help are those
// of `app` alone.
CommandPage commandPage(const CLI::App& app);

// Prints --help in the same words, in lines that fit a terminal.
std::shared_ptr<CLI::FormatterBase> helpFormatter();

}  // namespace foreshard
