#include "engine/query/pipeline/operators/aggregation/row_groups.h"

#include "engine/common/model/rows/key_hash.h"
#include "engine/common/wire/little_endian.h"

#include <bit>

namespace foreshard::sql {
namespace {

constexpr std::uint64_t kHashedText = std::uint64_t{1} << 63U;

// A text of up to seven bytes is its own code. Longer ones have a hash with kHashedText.
inline std::uint64_t codeOfText(BytesView text)
{
    const std::uint64_t size = text.size();
    const auto byteAt = [text](std::size_t i) {
        return std::uint64_t{static_cast<unsigned char>(text[i])} << 8 * i;
    };
    const auto wordAt = [text](std::size_t i) {
        return std::uint64_t{loadNumber<std::uint32_t>(text.data() + i)} << 8 * i;
    };
    if (size >= sizeof size) return textHash(text) | kHashedText;
    if (size >= 4) return size << 56U | wordAt(0) | wordAt(size - 4);
    if (size == 0) return isNull(text) ? 1 : 0;
    return size << 56U | byteAt(0) | byteAt(size / 2) | byteAt(size - 1);
}

}  // namespace

RowGroups::RowGroups(std::size_t rows)
    : groupOf_(rows), lastRows_(rows > 0 ? 1 : 0, static_cast<std::uint32_t>(rows - 1))
{
}

void RowGroups::divide(const auto& codeOf, const auto& isSame)
{
    struct Key {
        std::uint64_t code = 0;
        std::uint32_t parent = 0;
    };
    constexpr std::uint64_t kMixer = 0x9E3779B97F4A7C15U;
    const std::size_t count = groupOf_.size();
    // A place has its group's number plus one. Few groups touch few cache lines of it.
    std::vector<std::uint32_t> places(std::bit_ceil(2 * count + 2));
    const auto shift = static_cast<unsigned>(std::countl_zero(places.size()) + 1);
    const std::size_t mask = places.size() - 1;
    std::vector<Key> keys;
    keys.reserve(count);
    lastRows_.resize(count);
    for (std::uint32_t row = 0; row < count; ++row) {
        const Key key{codeOf(row), groupOf_[row]};
        const std::uint64_t mixed = (key.code + key.parent * kMixer) * kMixer;
        std::size_t at = (mixed ^ mixed >> 32U) * kMixer >> shift;
        for (; places[at] != 0; at = (at + 1) & mask) {
            const Key& known = keys[places[at] - 1];
            if (known.code == key.code && known.parent == key.parent
                && isSame(key.code, row, lastRows_[places[at] - 1]))
                break;
        }
        if (places[at] == 0) {
            keys.push_back(key);
            places[at] = static_cast<std::uint32_t>(keys.size());
        }
        lastRows_[groupOf_[row] = places[at] - 1] = row;
    }
    lastRows_.resize(keys.size());
}

void RowGroups::divideBy(const Column& column)
{
    if (!column.type.isText())
        return divide(
            [cells = column.cells.data()](std::size_t row) { return std::uint64_t(cells[row]); },
            [](auto... /*equal*/) { return true; });
    const BytesView* const texts = column.texts.data();
    divide([texts](std::size_t row) { return codeOfText(texts[row]); },
           [texts](std::uint64_t code, std::size_t one, std::size_t other) {
               return code < kHashedText || texts[one] == texts[other];
           });
}

std::vector<std::uint32_t> RowGroups::countRows() const
{
    std::vector<std::uint32_t> counts(size());
    for (const std::uint32_t group : groupOf_)
        ++counts[group];
    return counts;
}

}  // namespace foreshard::sql
