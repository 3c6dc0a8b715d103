#pragma once
// Encodes the small values that travel as opaque bytes (engine/server/deploy/FORMAT.md). A struct
// lists its members in a function fieldsOf(). Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/names.h"
#include "engine/common/base/result.h"

#include <charconv>
#include <tuple>
#include <vector>

namespace foreshard {
namespace field_codec {

inline constexpr BytesView kStamp = "1 ";
inline constexpr std::uint64_t kItemsMax = 4096;

template <class Value>
void put(Bytes& out, Value& value)
{
    if constexpr (std::is_scalar_v<Value>) {
        out += std::to_string(static_cast<std::uint64_t>(value)) + ' ';
    } else if constexpr (std::is_same_v<Value, std::string>) {
        out += std::to_string(value.size()) + ' ' + value;
    } else if constexpr (std::ranges::range<Value>) {
        out += std::to_string(value.size()) + ' ';
        for (auto& item : value)
            put(out, item);
    } else {
        std::apply([&out](auto&... field) { (put(out, field), ...); }, fieldsOf(value));
    }
}

inline bool takeNumber(BytesView& in, std::uint64_t& number)
{
    const auto [end, error] = std::from_chars(in.data(), in.data() + in.size(), number);
    in.remove_prefix(static_cast<std::size_t>(end - in.data()));
    if (error != std::errc() || !in.starts_with(' ')) return false;
    in.remove_prefix(1);
    return true;
}

template <class Value>
bool take(BytesView& in, Value& value)
{
    [[maybe_unused]] std::uint64_t number = 0;
    if constexpr (std::is_scalar_v<Value>) {
        if (!takeNumber(in, number)) return false;
        if constexpr (Named<Value>) {
            if (number >= kNames<Value>.size()) return false;
        }
        value = static_cast<Value>(number);
        return static_cast<std::uint64_t>(value) == number;
    } else if constexpr (std::is_same_v<Value, std::string>) {
        if (!takeNumber(in, number) || number > in.size()) return false;
        value = in.substr(0, number);
        in.remove_prefix(number);
        return true;
    } else if constexpr (std::ranges::range<Value>) {
        if (!takeNumber(in, number) || number > kItemsMax) return false;
        while (value.size() < number)
            if (!take(in, value.emplace_back())) return false;
        return true;
    } else {
        return std::apply([&in](auto&... field) { return (take(in, field) && ...); },
                          fieldsOf(value));
    }
}

}  // namespace field_codec

template <class Value>
Bytes encodeFields(Value value)
{
    Bytes out(field_codec::kStamp);
    field_codec::put(out, value);
    return out;
}

template <class Value>
Result<Value> decodeFields(BytesView in)
{
    if (in.starts_with(field_codec::kStamp)) {
        in.remove_prefix(field_codec::kStamp.size());
        if (Value value; field_codec::take(in, value)) return value;
    }
    return Error{Errc::kUnsupported, "a record of the job is damaged or from a newer release"}
        .withAdvice("use the same release everywhere");
}

}  // namespace foreshard
