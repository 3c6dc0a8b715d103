#pragma once
// Appends computed values to a vector in one pass. resize() would first fill the memory with zeros,
// and push_back() would check the capacity for each value.
#include <cstddef>
#include <iterator>
#include <vector>

namespace foreshard {

// Has only the operations that std::vector::insert() uses.
template <class T, class ValueAt>
struct ComputedIterator {
    // NOLINTBEGIN(readability-identifier-naming): the standard library's names
    using iterator_category = std::random_access_iterator_tag;
    using value_type = T;
    using difference_type = std::ptrdiff_t;
    using pointer = const T*;
    using reference = T;
    // NOLINTEND(readability-identifier-naming)

    T operator*() const { return static_cast<T>(valueAt(static_cast<std::size_t>(at))); }
    ComputedIterator& operator+=(difference_type count)
    {
        at += count;
        return *this;
    }
    ComputedIterator& operator++() { return *this += 1; }
    ComputedIterator& operator--() { return *this += -1; }
    difference_type operator-(const ComputedIterator& other) const { return at - other.at; }
    bool operator==(const ComputedIterator& other) const { return at == other.at; }

    ValueAt valueAt;
    difference_type at = 0;
};

// Appends valueAt(0) to valueAt(count - 1), in this order.
template <class T, class ValueAt>
void appendComputed(std::vector<T>& to, std::size_t count, ValueAt valueAt)
{
    using Iterator = ComputedIterator<T, ValueAt>;
    to.insert(to.end(), Iterator{valueAt}, Iterator{valueAt, static_cast<std::ptrdiff_t>(count)});
}

}  // namespace foreshard
