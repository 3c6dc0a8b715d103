// Loads the library of a stub from write_stubs.py.
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <dlfcn.h>

// The function's name follows `entry`. Threads may call this concurrently for the same entry.
extern "C" void* foreshardLoadDeferred(const char* soname, std::atomic<void*>* entry)
{
    const int callersErrno = errno;
    const char* const name = reinterpret_cast<const char*>(entry + 1);
    void* const library = ::dlopen(soname, RTLD_LAZY | RTLD_GLOBAL);
    void* const function = library == nullptr ? nullptr : ::dlsym(library, name);
    if (function == nullptr) {
        std::fprintf(stderr, "foreshard: cannot load %s: %s: run `./dev build`\n", soname,
                     ::dlerror());  // NOLINT(concurrency-mt-unsafe): glibc's message is per thread
        std::_Exit(1);
    }
    entry->store(function);
    errno = callersErrno;
    return function;
}
