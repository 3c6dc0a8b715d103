// GCC makes a global variable of each UBSan check, over 200 MB in one program. Guarding these at
// the start and scanning them for pointers at the exit would take most of the tests' time.
#include <cstdint>
#include <link.h>
#include <sys/auxv.h>
#include <sys/mman.h>

// The layout of the sanitizer's __asan_global.
struct AsanGlobal {
    std::uintptr_t extent[3];
    const char* name;
    std::uintptr_t origin[4];
};

// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming): named by the linker
extern "C" {

extern char __bss_start;
void __real___asan_register_globals(AsanGlobal* globals, std::size_t count);

void __wrap___asan_register_globals(AsanGlobal* globals, std::size_t count)
{
    std::size_t first = 0;
    for (std::size_t i = 0; i <= count; ++i) {
        // The compiler's own names are "*.LC1" for a constant and "*.Lubsan_data1" for a check.
        if (i < count && (globals[i].name[0] != '*' || globals[i].name[3] != 'u')) continue;
        if (i > first) __real___asan_register_globals(globals + first, i - first);
        first = i + 1;
    }
}

// A program is never unloaded.
void __wrap___asan_unregister_globals(AsanGlobal* /*globals*/, std::size_t /*count*/) {}
}
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

// LeakSanitizer finds its roots in the program headers. Fewer roots cannot hide a leak.
[[gnu::destructor]] static void omitInitialisedDataFromRoots()
{
    const auto zeroed = reinterpret_cast<std::uintptr_t>(&__bss_start);
    // NOLINTBEGIN(performance-no-int-to-ptr)
    auto* const segments = reinterpret_cast<ElfW(Phdr)*>(getauxval(AT_PHDR));
    void* const page = reinterpret_cast<void*>(getauxval(AT_PHDR) & -getauxval(AT_PAGESZ));
    // NOLINTEND(performance-no-int-to-ptr)
    // NOLINTNEXTLINE(clang-analyzer-security.MmapWriteExec): the page may also hold code
    if (mprotect(page, 1, PROT_READ | PROT_WRITE | PROT_EXEC) != 0) return;
    for (auto* segment = segments; segment < segments + getauxval(AT_PHNUM); ++segment) {
        if (segment->p_type != PT_LOAD || zeroed - segment->p_vaddr >= segment->p_memsz) continue;
        segment->p_memsz -= zeroed - segment->p_vaddr;
        segment->p_vaddr = zeroed;
    }
}
