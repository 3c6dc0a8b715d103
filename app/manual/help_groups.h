#pragma once
// The headings in the --help of the `foreshard` commands with long lists.
#include "app/manual/help_text.h"

namespace foreshard {

// `command` is the last word, such as "run". Every heading above commands ends in "commands", by
// which scripts recognise the list.
std::vector<HelpGroup> helpGroupsOf(std::string_view command);
// What --help shows; --help-all has the rest. Empty if the command's list is short.
std::vector<HelpGroup> briefHelpGroupsOf(std::string_view command);

}  // namespace foreshard
