// The C11 thread functions that librdkafka uses, on POSIX threads. Those of glibc bypass
// ThreadSanitizer, which then misses the locks and crashes in the new threads.
#include <bit>
#include <cerrno>
#include <cstdint>
#include <memory>
#include <pthread.h>
#include <threads.h>
#include <tuple>

namespace {

int statusOf(int error)
{
    if (error == 0) return thrd_success;
    return error == ETIMEDOUT ? thrd_timedout : thrd_error;
}

// glibc gives the types of both interfaces the same layout.
pthread_mutex_t* posix(mtx_t* mutex) { return reinterpret_cast<pthread_mutex_t*>(mutex); }

pthread_cond_t* posix(cnd_t* condition) { return reinterpret_cast<pthread_cond_t*>(condition); }

struct ThreadStart {
    thrd_start_t function;
    void* argument;
};

void* runThread(void* owned)
{
    const std::unique_ptr<ThreadStart> start(static_cast<ThreadStart*>(owned));
    return std::bit_cast<void*>(std::intptr_t{start->function(start->argument)});
}

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): glibc's are reserved names
int thrd_create(thrd_t* thread, thrd_start_t function, void* argument)
{
    auto start = std::make_unique<ThreadStart>(ThreadStart{function, argument});
    const int error = pthread_create(thread, nullptr, runThread, start.get());
    if (error == 0) std::ignore = start.release();
    return statusOf(error);
}

int thrd_join(thrd_t thread, int* result)
{
    void* value = nullptr;
    const int error = pthread_join(thread, &value);
    if (result != nullptr) *result = static_cast<int>(std::bit_cast<std::intptr_t>(value));
    return statusOf(error);
}

int mtx_init(mtx_t* mutex, int type)
{
    pthread_mutexattr_t attributes;
    pthread_mutexattr_init(&attributes);
    if ((type & mtx_recursive) != 0)
        pthread_mutexattr_settype(&attributes, PTHREAD_MUTEX_RECURSIVE);
    return statusOf(pthread_mutex_init(posix(mutex), &attributes));
}

int mtx_lock(mtx_t* mutex) { return statusOf(pthread_mutex_lock(posix(mutex))); }

int mtx_unlock(mtx_t* mutex) { return statusOf(pthread_mutex_unlock(posix(mutex))); }

void mtx_destroy(mtx_t* mutex) { pthread_mutex_destroy(posix(mutex)); }

int cnd_wait(cnd_t* condition, mtx_t* mutex)
{
    return statusOf(pthread_cond_wait(posix(condition), posix(mutex)));
}

int cnd_timedwait(cnd_t* condition, mtx_t* mutex, const timespec* deadline)
{
    return statusOf(pthread_cond_timedwait(posix(condition), posix(mutex), deadline));
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
