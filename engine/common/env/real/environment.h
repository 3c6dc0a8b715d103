#pragma once
// Settings from the environment of the process, which the program never changes. Any thread.
#include <cstdlib>
#include <string_view>
#include <sysexits.h>

namespace foreshard {

// Empty if the variable is not set.
inline std::string_view environmentValue(const char* name)
{
    const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe)
    return value == nullptr ? "" : value;
}

// The exit code of a failure that a restart may fix. A service manager asks for a separate one,
// because an exceeded row limit also exits with 1. Allocates no memory.
inline int failureExitCode()
{
    return environmentValue("FORESHARD_TEMPFAIL") == "1" ? EX_TEMPFAIL : 1;
}

}  // namespace foreshard
