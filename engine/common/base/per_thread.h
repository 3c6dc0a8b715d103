#pragma once
// Replaces a thread_local variable that has a destructor. The first use of such a variable in each
// thread takes the dynamic loader's lock, which LibTorch holds for seconds while it is loaded.
#include <memory>
#include <pthread.h>
#include <utility>

namespace foreshard {

// The calling thread's object for `Tag`, which is destroyed when the thread ends.
template <class T, class Tag>
T& perThread()
{
    thread_local T* object = nullptr;
    if (object != nullptr) [[likely]]
        return *object;
    static const std::pair<pthread_key_t, bool> key = [] {
        const auto destroy = [](void*) { std::default_delete<T>()(std::exchange(object, {})); };
        pthread_key_t created{};
        const bool exists = pthread_key_create(&created, destroy) == 0;
        return std::pair(created, exists);
    }();
    object = std::make_unique<T>().release();
    if (key.second) pthread_setspecific(key.first, object);
    return *object;
}

}  // namespace foreshard
