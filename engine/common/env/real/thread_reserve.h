#pragma once
// No thread can start while the dynamic loader maps a library, which takes seconds for LibTorch on
// a busy machine. While a ThreadReserve exists, startHelperThread() uses threads that it has
// started beforehand.
#include <functional>
#include <thread>

namespace foreshard {

class ThreadReserve {
public:
    ThreadReserve();
    // The last reserve of the process ends the unused threads.
    ~ThreadReserve();
    ThreadReserve(const ThreadReserve&) = delete;
    ThreadReserve& operator=(const ThreadReserve&) = delete;

    // Moves `body` to a reserved thread, which takes the caller's niceness. If there is none,
    // `body` is unchanged and the result is not joinable.
    static std::thread run(std::function<void()>& body);
};

}  // namespace foreshard
