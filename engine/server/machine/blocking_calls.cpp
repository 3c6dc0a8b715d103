#include "engine/server/machine/blocking_calls.h"

#include <algorithm>
#include <atomic>
#include <future>
#include <thread>
#include <vector>

namespace foreshard {

Status repeatWhile(std::initializer_list<Errc> codes, const std::function<Status()>& attempt)
{
    constexpr Nanos kPatience = 20s;
    Status status = attempt();
    const auto deadline = std::chrono::steady_clock::now() + kPatience;
    while (!status.ok() && std::ranges::count(codes, status.error().code) > 0
           && std::chrono::steady_clock::now() < deadline) {
        std::this_thread::sleep_for(100ms);
        status = attempt();
    }
    return status;
}

Status runInParallel(std::size_t count, const std::function<Status(std::size_t)>& task)
{
    constexpr std::size_t kThreadsMax = 8;
    std::atomic<std::size_t> next{0};
    const auto work = [&]() -> Status {
        for (std::size_t i = next++; i < count; i = next++) {
            Status status = task(i);
            if (status.ok()) continue;
            next = count;
            return status;
        }
        return {};
    };
    std::vector<std::future<Status>> threads(std::min(count, kThreadsMax));
    for (std::future<Status>& thread : threads)
        thread = std::async(std::launch::async, work);
    for (std::future<Status>& thread : threads)
        FS_TRY_STATUS(thread.get());
    return {};
}

}  // namespace foreshard
