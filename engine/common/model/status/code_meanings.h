#pragma once
// What each code of an event or a finding means, in a few words. The manual's lists are generated
// from these, and the console translates them.
#include <span>
#include <string_view>

namespace foreshard {

struct CodeMeaning {
    const char* code = "";
    const char* meaning = "";
};

// In the order of EventCode.
std::span<const CodeMeaning> eventMeanings();
std::span<const CodeMeaning> findingMeanings();
// Empty for a code of a later version.
const char* meaningOf(std::span<const CodeMeaning> meanings, std::string_view code);

}  // namespace foreshard
