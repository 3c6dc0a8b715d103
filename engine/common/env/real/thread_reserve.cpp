#include "engine/common/env/real/thread_reserve.h"

#include "engine/common/env/real/helper_thread.h"

#include <future>
#include <mutex>
#include <sys/resource.h>
#include <system_error>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

// A repository starts up to eight threads for each round of checkpoints.
constexpr std::size_t kReservedThreads = 32;

struct ReservedThread {
    std::promise<std::function<void()>> body;  // an empty function ends the thread
    std::thread thread;
};

struct ReservedThreads {
    std::mutex mutex;
    std::size_t users = 0;
    std::vector<ReservedThread> waiting;
};

// Never destroyed: the process may exit while a library is still being loaded.
ReservedThreads& reservedThreads()
{
    static ReservedThreads* const all = std::make_unique<ReservedThreads>().release();
    return *all;
}

// Fewer, if the process reaches its limit of threads.
std::vector<ReservedThread> startReservedThreads()
{
    std::vector<ReservedThread> started;
    while (started.size() < kReservedThreads) {
        ReservedThread one;
        try {
            one.thread = startHelperThread("fs-reserve", [body = one.body.get_future().share()] {
                if (body.get()) body.get()();
            });
        } catch (const std::system_error&) {
            break;
        }
        started.push_back(std::move(one));
    }
    return started;
}

}  // namespace

ThreadReserve::ThreadReserve()
{
    ReservedThreads& all = reservedThreads();
    if (const std::lock_guard lock(all.mutex); all.users++ > 0) return;
    std::vector<ReservedThread> started = startReservedThreads();
    const std::lock_guard lock(all.mutex);
    all.waiting = std::move(started);
}

ThreadReserve::~ThreadReserve()
{
    ReservedThreads& all = reservedThreads();
    std::vector<ReservedThread> unused;
    if (const std::lock_guard lock(all.mutex); --all.users == 0) unused.swap(all.waiting);
    for (ReservedThread& one : unused)
        one.body.set_value({});
    for (ReservedThread& one : unused)
        one.thread.join();
}

std::thread ThreadReserve::run(std::function<void()>& body)
{
    ReservedThreads& all = reservedThreads();
    const std::lock_guard lock(all.mutex);
    if (all.waiting.empty()) return {};
    ReservedThread one = std::move(all.waiting.back());
    all.waiting.pop_back();
    one.body.set_value([body = std::move(body), niceness = getpriority(PRIO_PROCESS, 0)] {
        setpriority(PRIO_PROCESS, 0, niceness);  // of this thread alone
        body();
    });
    return std::move(one.thread);
}

}  // namespace foreshard
