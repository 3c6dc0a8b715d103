#pragma once
// A positional encoding of plain structs. Integers are LEB128, and floating-point numbers are
// little-endian. A text, list or map begins with its length, and an optional value with 0 or 1.
// `Layout::eachMember(codec, value)` passes the members of each struct to `codec`, in order.
#include "engine/common/base/names.h"
#include "engine/common/wire/varint.h"

#include <cmath>
#include <map>
#include <optional>
#include <vector>

namespace foreshard {

template <class T, class Plain>
inline constexpr bool kIsA = std::is_same_v<std::remove_const_t<T>, Plain>;

template <class Layout>
struct CompactWriter {
    Bytes out = {};

    void operator()(const auto&... members) { (value(members), ...); }
    void value(const std::string& text)
    {
        value(text.size());
        out += text;
    }
    template <class T>
    void value(const T& one)
    {
        if constexpr (std::is_floating_point_v<T>)
            appendNumber(out, one);
        else if constexpr (std::is_scalar_v<T>)
            appendVarint(out, static_cast<std::uint64_t>(one));
        else
            Layout::eachMember(*this, one);
    }
    template <class T>
    void value(const std::optional<T>& one)
    {
        value(one.has_value());
        if (one) value(*one);
    }
    template <class T>
    void value(const std::vector<T>& all)
    {
        value(all.size());
        for (const T& one : all)
            value(one);
    }
    template <class Key, class T>
    void value(const std::map<Key, T>& all)
    {
        value(all.size());
        for (const auto& [key, one] : all) {
            value(key);
            value(one);
        }
    }
};

template <class Layout>
struct CompactReader {
    static constexpr std::uint64_t kElementsMax = 1'000'000;

    NumberReader in;
    bool valid = true;
    std::uint64_t elementsLeft = kElementsMax;

    bool ok() const { return valid && in.ok(); }
    void operator()(auto&... members) { (value(members), ...); }
    void value(std::string& text) { text = in.takeBytes(takeVarint(in)); }
    std::uint64_t count()
    {
        const std::uint64_t size = takeVarint(in);
        valid = valid && size <= elementsLeft && size <= in.rest().size();
        if (valid) elementsLeft -= size;
        return valid ? size : 0;
    }
    template <class T>
    void value(T& one)
    {
        if constexpr (std::is_floating_point_v<T>) {
            one = in.take<T>();
            valid = valid && std::isfinite(one);
        } else if constexpr (std::is_scalar_v<T>) {
            const std::uint64_t number = takeVarint(in);
            if constexpr (std::is_enum_v<T>) valid = valid && number < kNames<T>.size();
            one = static_cast<T>(number);
        } else {
            Layout::eachMember(*this, one);
        }
    }
    template <class T>
    void value(std::optional<T>& one)
    {
        if (takeVarint(in) != 0) value(one.emplace());
    }
    template <class T>
    void value(std::vector<T>& all)
    {
        all.clear();
        for (std::uint64_t left = count(); left > 0 && ok(); --left)
            value(all.emplace_back());
    }
    template <class Key, class T>
    void value(std::map<Key, T>& all)
    {
        for (std::uint64_t left = count(); left > 0; --left) {
            Key key{};
            value(key);
            value(all[key]);
        }
    }
};

}  // namespace foreshard
