// Preloaded into a program: its wall clock is ahead by the seconds in the first eight bytes of the
// file FORESHARD_SKEW, at any moment. (libfaketime hangs beside jemalloc.)
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

namespace {

constexpr std::time_t kWallTimesBegin = 1'000'000'000;  // no machine runs for so many seconds

const volatile std::int64_t* skew = nullptr;
decltype(&clock_gettime) nextClock = nullptr;

__attribute__((constructor)) void mapSkew()
{
    nextClock = reinterpret_cast<decltype(nextClock)>(::dlsym(RTLD_NEXT, "clock_gettime"));
    const char* const path = std::getenv("FORESHARD_SKEW");
    const int file = path == nullptr ? -1 : ::open(path, O_RDONLY | O_CLOEXEC);
    void* const memory = ::mmap(nullptr, sizeof *skew, PROT_READ, MAP_SHARED, file, 0);
    if (memory != MAP_FAILED) skew = static_cast<const std::int64_t*>(memory);
}

std::int64_t seconds() { return skew == nullptr ? 0 : *skew; }

}  // namespace

#pragma GCC visibility push(default)
extern "C" {

int clock_gettime(clockid_t clock, timespec* time) noexcept
{
    const long done =
        nextClock != nullptr ? nextClock(clock, time) : ::syscall(SYS_clock_gettime, clock, time);
    if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) time->tv_sec += seconds();
    return static_cast<int>(done);
}

int gettimeofday(timeval* time, void*) noexcept
{
    timespec now{};
    clock_gettime(CLOCK_REALTIME, &now);
    *time = {now.tv_sec, now.tv_nsec / 1000};
    return 0;
}

// The kernel's clock is not moved.
int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex, const timespec* until)
{
    if (until->tv_sec < kWallTimesBegin)
        return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, until);
    const timespec real{until->tv_sec - seconds(), until->tv_nsec};
    return pthread_cond_clockwait(condition, mutex, CLOCK_REALTIME, &real);
}
}
#pragma GCC visibility pop
