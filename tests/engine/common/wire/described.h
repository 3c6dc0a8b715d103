#pragma once
// Values for tests, made and compared by the descriptions of engine/common/wire, which fuzzers
// begin with too. A member that its description has forgotten ends the test.
#include "engine/common/base/check.h"
#include "engine/common/wire/descriptions.h"

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>

namespace foreshard::test {

template <class T>
inline constexpr bool kIsOptional = false;
template <class T>
inline constexpr bool kIsOptional<std::optional<T>> = true;

struct Anything {
    // An optional takes it through its own constructor, and would not know which of two to use.
    template <class T>
    requires(!kIsOptional<T>) operator T() const;  // never defined: only for counting
};

// How many initializers an aggregate takes, as Boost.PFR counts (A. Polukhin); a base is one.
template <class T, class... Args>
constexpr std::size_t countMembers()
{
    if constexpr (requires { T{Args{}..., Anything{}}; })
        return countMembers<T, Args..., Anything>();
    else
        return sizeof...(Args);
}
template <class T>
inline constexpr std::size_t kMembers =
    countMembers<T>() + (std::derived_from<T, Tenure> && !std::same_as<T, Tenure> ? 1 : 0);
// Arrays and variants cannot be counted that way.
template <>
inline constexpr std::size_t kMembers<ShardTick> = 11;
template <>
inline constexpr std::size_t kMembers<Command> = 9;
template <>
inline constexpr std::size_t kMembers<ClusterSnapshot> = countMembers<ClusterSnapshotFields>();
// The two members of `backfill` are described one by one.
template <>
inline constexpr std::size_t kMembers<SourceOffer> = countMembers<SourceOffer>() + 1;
// The members of its base are described one by one.
template <>
inline constexpr std::size_t kMembers<StageSnapshot> = countMembers<StageSnapshot>()
                                                       + countMembers<StageSample>() - 1;
// Only format 3 frames have stageProgress, and their header is not a Cap'n Proto struct.
template <>
inline constexpr std::size_t kMembers<SourcePosition> = countMembers<SourcePosition>() - 1;
// The members of its two notes are described one by one.
template <>
inline constexpr std::size_t kMembers<SourceSnapshot> = countMembers<SourceSnapshot>()
                                                        + 2 * (countMembers<RejectNote>() - 1);
// So are those of `segments` and `refusal`.
template <>
inline constexpr std::size_t kMembers<CommandReply> =
    countMembers<CommandReply>() + countMembers<SegmentCounts>() + countMembers<RefusalParts>() - 2;

// Gives every member, at every depth, a value that is not its default; enums get 1, or 0 when 1 is
// the default. Lists get two items, a variant the alternative with this index.
class Filler {
public:
    explicit Filler(std::size_t alternative = 1) : alternative_(alternative) {}

    template <class T>
    void fill(T& value)
    {
        if constexpr (HasDescription<T>) {
            Filler members(alternative_, count_);
            Described<T>::walk(members, value);
            count_ = members.count_;
            if constexpr (std::is_aggregate_v<T> || std::same_as<T, ClusterSnapshot>)
                FS_CHECK(members.seen_ == kMembers<T>);
        } else if constexpr (std::is_empty_v<T>) {
            static_cast<void>(value);  // an alternative that says all by being there
        } else if constexpr (std::is_same_v<T, bool>) {
            value = !value;
        } else if constexpr (std::is_enum_v<T>) {
            const bool one = value != static_cast<T>(1) && kLastOf<T> != static_cast<T>(0);
            value = static_cast<T>(one ? 1 : 0);
        } else if constexpr (std::is_arithmetic_v<T>) {
            value = static_cast<T>(++count_) + static_cast<T>(0.25);
        } else if constexpr (std::is_same_v<T, std::string>) {
            value = "text\xFF" + std::to_string(++count_) + std::string(1, '\0') + "end";
        } else if constexpr (std::is_same_v<T, SharedBytes>) {
            value = Bytes("bytes" + std::to_string(++count_));
        } else if constexpr (requires { value.nanos; }) {
            fill(value.nanos);
        } else if constexpr (requires { value.value; }) {
            fill(value.value);
        } else {
            if constexpr (requires { value.resize(2); }) value.resize(2);
            for (auto& item : value)
                fill(item);
        }
    }

    template <class T, class A>
    void field(const Part&, T& value, const A&)
    {
        ++seen_;
        fill(value);
    }
    template <class Words, class Code>
    void failure(const Part&, std::optional<Error>& value, const Words&, const Code&)
    {
        ++seen_;
        value = Error{Errc::kNotFound, "failure " + std::to_string(++count_), ErrorReason{200}}
                    .withAdvice("retry");
    }
    template <class A>
    void version(std::uint32_t, const A&)
    {
    }
    template <class T, class Variant, class Inner, class Is, class A>
    void choice(const char*, Variant& value, Inner inner, const Is&, const A&)
    {
        T one;
        if (Variant(one).index() != alternative_) return;
        fill(inner(one));
        value = one;
    }

private:
    Filler(std::size_t alternative, std::uint32_t count) : alternative_(alternative), count_(count)
    {
    }

    std::size_t alternative_;
    std::uint32_t count_ = 100;
    std::size_t seen_ = 0;
};

// Every value at every depth, as bytes: two values are the same when their bytes are, NaN or not.
class Everything {
public:
    template <class T>
    static std::string of(const T& value)
    {
        Everything all;
        all.add(value);
        return all.bytes_;
    }

    template <class T, class A>
    void field(const Part&, const T& value, const A&)
    {
        add(value);
    }
    template <class Words, class Code>
    void failure(const Part&, const std::optional<Error>& value, const Words&, const Code&)
    {
        add(value.has_value());
        if (value)
            add(value->code), add(value->message), add(value->reason), add(value->adviceBytes);
    }
    template <class A>
    void version(std::uint32_t, const A&)
    {
    }
    template <class T, class Variant, class Inner, class Is, class A>
    void choice(const char*, const Variant& value, Inner inner, const Is&, const A&)
    {
        const T* const one = std::get_if<T>(&value);
        if (one == nullptr) return;
        add(value.index());
        add(inner(*one));
    }

private:
    template <class T>
    void add(const T& value)
    {
        if constexpr (HasDescription<T>) {
            Described<T>::walk(*this, value);
        } else if constexpr (std::is_empty_v<T>) {
            static_cast<void>(value);
        } else if constexpr (std::is_same_v<T, SharedBytes>) {
            add(std::string(BytesView(value)));
        } else if constexpr (requires { std::size(value); }) {
            add(std::size(value));
            for (const auto& item : value)
                add(item);
        } else {
            static_assert(std::is_trivially_copyable_v<T>);
            bytes_.append(reinterpret_cast<const char*>(&value), sizeof(value));
        }
    }

    std::string bytes_;
};

template <class T>
bool same(const T& a, const T& b)
{
    return Everything::of(a) == Everything::of(b);
}

}  // namespace foreshard::test
