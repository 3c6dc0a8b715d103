#pragma once
// A sanitizer reserves terabytes of address space and holds freed memory back, so only builds
// without one can check the memory of a process.

namespace foreshard {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
inline constexpr bool kIsSanitized = true;
#else
inline constexpr bool kIsSanitized = false;
#endif

// Multiplies the time that a test allows.
inline constexpr int kSanitizerSlowdown = kIsSanitized ? 4 : 1;

}  // namespace foreshard
