#pragma once
// Result and Status: the outcome of anything the outside world can refuse. A bug is not an Error
// (see check.h), and exceptions of other people's libraries are turned into one at their border.
#include "engine/common/base/check.h"
#include "engine/common/base/error.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>

namespace foreshard {

// The error is on the heap and is copied out of line, so that passing it on costs each caller one
// call instead of inlined string operations. A move copies: a failure never turns into a success.
class [[nodiscard]] Status {
public:
    Status() = default;
    // NOLINTNEXTLINE(google-explicit-constructor)
    Status(const Error& error) : error_(copyOf(error)) {}
    Status(const Status& other) noexcept : error_(other.ok() ? nullptr : copyOf(*other.error_)) {}
    Status& operator=(Status other) noexcept
    {
        std::swap(error_, other.error_);
        return *this;
    }
    ~Status()
    {
        if (!ok()) destroy(error_);
    }

    bool ok() const { return error_ == nullptr; }
    explicit operator bool() const { return ok(); }
    const Error& error() const
    {
        FS_CHECK(!ok());
        return *error_;
    }
    Status during(const std::string& task) const;

private:
    [[gnu::cold, gnu::returns_nonnull]] static const Error* copyOf(const Error& error) noexcept;
    [[gnu::cold]] static void destroy(const Error* error) noexcept;

    const Error* error_ = nullptr;
};

template <class T>
class [[nodiscard]] Result {
public:
    // A value or an Error becomes a Result by itself: `return frame;`, `return Error{...};`.
    // NOLINTNEXTLINE(google-explicit-constructor)
    Result(T value) : value_(std::in_place, std::move(value)) {}
    // NOLINTNEXTLINE(google-explicit-constructor)
    Result(const Error& error) : status_(error) {}

    bool ok() const { return value_.has_value(); }
    explicit operator bool() const { return ok(); }

    // REQUIRES: ok().
    T& value() &
    {
        FS_CHECK(ok());
        return *value_;
    }
    const T& value() const&
    {
        FS_CHECK(ok());
        return *value_;
    }
    T&& value() &&
    {
        FS_CHECK(ok());
        return std::move(*value_);
    }
    T& operator*() & { return value(); }
    const T& operator*() const& { return value(); }
    T* operator->() { return &value(); }
    const T* operator->() const { return &value(); }

    // REQUIRES: !ok().
    const Error& error() const { return status_.error(); }
    Result during(const std::string& task) &&
    {
        if (ok()) return std::move(*this);
        return error().during(task);
    }

private:
    std::optional<T> value_;
    Status status_;
};

#define FS_CONCAT_INNER(a, b) a##b
#define FS_CONCAT(a, b) FS_CONCAT_INNER(a, b)
// FS_TRY(auto frame, decode(bytes)); declares `frame`, or returns the error to the caller.
#define FS_TRY(declaration, expression) \
    FS_TRY_IMPL(declaration, expression, FS_CONCAT(fsResult, __LINE__))
#define FS_TRY_IMPL(declaration, expression, name) \
    auto name = (expression);                      \
    if (!name.ok()) return name.error();           \
    declaration = std::move(name).value()
// FS_TRY_STATUS(file.sync()); returns the error to the caller.
#define FS_TRY_STATUS(expression) FS_TRY_STATUS_IMPL(FS_CONCAT(fsStatus, __LINE__), expression)
#define FS_TRY_STATUS_IMPL(name, ...)                                   \
    do {                                                                \
        if (auto name = (__VA_ARGS__); !name.ok()) return name.error(); \
    } while (false)

}  // namespace foreshard
