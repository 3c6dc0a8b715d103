#pragma once
// What a terminal is given beside plain text: colours, and a line that is written over itself.
#include "app/cli/progress_line.h"
#include "engine/common/base/log.h"

#include <string>
#include <string_view>

namespace foreshard {

struct TerminalManners {
    bool rewrites = false;  // a line may be written over itself
    bool colours = false;
};
// `term` and `noColor` are TERM and NO_COLOR (https://no-color.org) from the environment, or null.
TerminalManners mannersOf(bool terminal, const char* term, const char* noColor);
TerminalManners mannersOfStandardError();

// Standard error, when it is a terminal that can show such a line; else one that nobody sees.
ProgressLine::Screen errorScreen();

enum class Tone {
    kNote,
    kWarning,  // the work goes on, but not all is as it was meant
    kError
};
Tone toneOf(LogLevel level);
std::string labelText(std::string_view label, Tone tone, bool colours);
// "foreshard: <text>". In colours the label says how grave it is, and the next step, with which a
// message ends, steps back behind what happened. REQUIRES: `text` is printable.
std::string messageLine(std::string_view text, Tone tone, bool colours);

}  // namespace foreshard
