#pragma once
// Ownership of what a C library has made.
#include <memory>

namespace foreshard {

template <auto destroy>
struct DestroyWith {
    template <class T>
    void operator()(T* thing) const
    {
        destroy(thing);
    }
};

template <class T, auto destroy>
using Handle = std::unique_ptr<T, DestroyWith<destroy>>;

// For a parameter by which a function hands out what it has made: `make(Into(handle))`. The handle
// has it at the end of the full expression.
template <class Owner>
class Into {
public:
    explicit Into(Owner& owner) : owner_(owner) {}
    Into(const Into&) = delete;
    Into& operator=(const Into&) = delete;
    ~Into() { owner_.reset(made_); }

    // NOLINTNEXTLINE(google-explicit-constructor)
    operator typename Owner::pointer *() { return &made_; }

private:
    Owner& owner_;
    typename Owner::pointer made_ = nullptr;
};

}  // namespace foreshard
