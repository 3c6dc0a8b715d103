#pragma once
// The manual page of a program (section 1, for man): commands and options as its own tables have
// them, joined with what a text file says beyond that.
//
// The file begins with "% " and the day of its last change. "# TITLE" begins a section; behind the
// text of OPTIONS the program's own options follow, behind that of COMMANDS the commands. There,
// "## ctl move" begins what is to be said of a command, and "### --node" of an option of it, behind
// the sentence that --help has. Paragraphs are parted by empty lines. `this` is what is typed,
// *this* stands for something; four blanks begin a line that stays as it is, and "- `0`: text" is
// an entry of a list.
#include "app/manual/command_page.h"
#include "engine/common/base/result.h"

#include <string>
#include <string_view>

namespace foreshard {

// kInvalid when `text` speaks of a command or option that the program does not have.
Result<std::string> manualPage(const CommandPage& program, std::string_view text,
                               const std::string& version);

}  // namespace foreshard
