#pragma once
// string.find, match, gmatch and gsub with LuaJIT's results and a limit on their work.
#include <cstdint>

struct lua_State;  // NOLINT(readability-identifier-naming)

namespace foreshard {

// For all matches of one record together.
inline constexpr std::int64_t kPatternStepsMax = 200'000'000;

// Replaces them in the global table `string`. They raise an error once they have used up
// `stepsLeft`, which must outlive `lua`.
void openBoundedPatterns(lua_State* lua, std::int64_t& stepsLeft);

}  // namespace foreshard
