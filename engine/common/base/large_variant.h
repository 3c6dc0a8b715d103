#pragma once
// A std::variant whose constructors, assignments and destructor are compiled once. With dozens of
// alternatives, they otherwise add up to 15 s to every translation unit that uses them. One source
// file includes large_variant_members.h and instantiates the class explicitly.
#include <concepts>
#include <cstddef>
#include <variant>

namespace foreshard {

template <class Variant>
class LargeVariant;

template <class... Alternatives>
class LargeVariant<std::variant<Alternatives...>> : public std::variant<Alternatives...> {
public:
    LargeVariant();
    template <class T>
    requires(std::same_as<T, Alternatives> || ...)
        LargeVariant(T value)  // NOLINT(google-explicit-constructor): converts as std::variant does
        : LargeVariant(indexOf<T>(), &value)
    {
    }
    LargeVariant(const LargeVariant& other);
    LargeVariant(LargeVariant&& other) noexcept;
    LargeVariant& operator=(const LargeVariant& other);
    LargeVariant& operator=(LargeVariant&& other) noexcept;
    ~LargeVariant();

    // Qt's meta types would find std::variant's comparisons, which the alternatives do not support.
    bool operator==(const LargeVariant&) const = delete;
    bool operator<(const LargeVariant&) const = delete;

private:
    // Moves from `value`, which points to the alternative with this index.
    LargeVariant(std::size_t index, void* value);

    template <class T>
    static constexpr std::size_t indexOf()
    {
        std::size_t index = 0;
        static_cast<void>(((std::same_as<T, Alternatives> || (++index, false)) || ...));
        return index;
    }
};

}  // namespace foreshard

// NOLINTBEGIN(bugprone-std-namespace-modification): specialisations for a type of the project
template <class Variant>
struct std::variant_size<foreshard::LargeVariant<Variant>> : std::variant_size<Variant> {
};

template <std::size_t kIndex, class Variant>
struct std::variant_alternative<kIndex, foreshard::LargeVariant<Variant>>
    : std::variant_alternative<kIndex, Variant> {
};
// NOLINTEND(bugprone-std-namespace-modification)
