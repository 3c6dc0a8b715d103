#pragma once
// The text of --help, formatted from a CommandPage. Does not depend on the parser, so the layout is
// the same with every version of CLI11.
#include "app/manual/command_page.h"

#include <string>
#include <string_view>
#include <vector>

namespace foreshard {

struct HelpGroup {
    std::string_view heading;
    std::string_view names;  // of long options or commands, in order, separated by spaces
};

// `path` is what the user typed: "foreshard ctl". Whatever no group names is listed before the
// groups, under "Options" or "Subcommands". Empty groups are omitted.
std::string helpText(const CommandPage& page, const std::string& path,
                     const std::vector<HelpGroup>& groups);
// Only what the groups name, and where to find the rest. Without groups: everything.
std::string briefHelpText(const CommandPage& page, const std::string& path,
                          const std::vector<HelpGroup>& groups);

}  // namespace foreshard
