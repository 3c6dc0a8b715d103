#pragma once
// A shared_ptr that any thread may read and replace. std::atomic<std::shared_ptr> would spin for a
// whole time slice when the thread that holds its lock is preempted.
#include <memory>
#include <utility>

namespace foreshard {

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
template <class T>
class AtomicSharedPtr {
public:
    explicit AtomicSharedPtr(std::shared_ptr<T> value = nullptr) : value_(std::move(value)) {}
    AtomicSharedPtr(const AtomicSharedPtr&) = delete;
    AtomicSharedPtr& operator=(const AtomicSharedPtr&) = delete;

    std::shared_ptr<T> load() const { return std::atomic_load(&value_); }
    void store(std::shared_ptr<T> value) { std::atomic_store(&value_, std::move(value)); }
    // On failure, `expected` becomes the current value.
    bool compareExchange(std::shared_ptr<T>& expected, std::shared_ptr<T> value)
    {
        return std::atomic_compare_exchange_strong(&value_, &expected, std::move(value));
    }

private:
    std::shared_ptr<T> value_;
};
#pragma GCC diagnostic pop

}  // namespace foreshard
