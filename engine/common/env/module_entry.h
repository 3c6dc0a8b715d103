#pragma once
// Loads a module that is installed with the program. Any thread.
#include "engine/common/base/result.h"

#include <array>
#include <climits>
#include <cstdlib>
#include <dlfcn.h>

namespace foreshard {

// Returns the result of the module's function `symbol`. An error has only the loader's messages.
template <class Interface>
Result<const Interface*> loadModuleEntry(const char* file, const char* symbol)
{
    // Once an upgrade has replaced the running program, only the loader knows its folder.
    std::array<char, PATH_MAX> resolved{};
    const std::string program =
        realpath("/proc/self/exe", resolved.data()) != nullptr ? resolved.data() : "$ORIGIN/";
    const std::string folder = program.substr(0, program.rfind('/'));
    std::string reasons;
    for (const char* place : {"/", "/../lib/foreshard/", "/../bin/"}) {
        const std::string path = folder + place + file;
        void* const module = dlopen(path.c_str(), RTLD_LAZY | RTLD_LOCAL);
        if (void* const entry = module ? dlsym(module, symbol) : nullptr)
            return reinterpret_cast<const Interface* (*)()>(entry)();
        // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc keeps the message per thread
        reasons.append(reasons.empty() ? "" : "; ").append(dlerror());
    }
    return Error{Errc::kInvalid, reasons};
}

}  // namespace foreshard
