// Highway compiles the middle part of this file once for each instruction set.
#include "engine/connectors/format/row_scan.h"

#include <algorithm>
#include <bit>
#include <cstring>

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "engine/connectors/format/row_scan.cpp"
#include <hwy/foreach_target.h>
#include <hwy/highway.h>

HWY_BEFORE_NAMESPACE();
namespace foreshard::HWY_NAMESPACE {
namespace {

namespace hn = hwy::HWY_NAMESPACE;

constexpr std::size_t kChunkBytes = 64;
constexpr std::size_t kChunksAtOnce = 64;  // between two checks for room
constexpr std::size_t kBytesAhead = 2048;

// Bit i says whether `test` holds for byte i of the chunk.
template <class Test>
HWY_INLINE std::uint64_t bitsOf(const char* chunk, Test test)
{
    const hn::CappedTag<std::int8_t, kChunkBytes> tag;
    std::uint64_t all = 0;
    HWY_UNROLL(4)
    for (std::size_t at = 0; at < kChunkBytes; at += hn::Lanes(tag)) {
        const auto bytes = hn::LoadU(tag, reinterpret_cast<const std::int8_t*>(chunk + at));
        std::uint64_t bits = 0;
        hn::StoreMaskBits(tag, test(tag, bytes), reinterpret_cast<std::uint8_t*>(&bits));
        all |= bits << at;
    }
    return all;
}

struct Equals {
    template <class Tag, class Vector>
    HWY_INLINE auto operator()(Tag tag, Vector bytes) const
    {
        return hn::Eq(bytes, hn::Set(tag, static_cast<std::int8_t>(wanted)));
    }
    char wanted;
};

// Whether any byte of the chunks it has seen is NUL or not ASCII.
class UnusualBytes {
public:
    HWY_INLINE UnusualBytes() : lowest_(hn::Set(Tag(), std::int8_t{1})) {}

    HWY_INLINE void see(const char* chunk)
    {
        HWY_UNROLL(4)
        for (std::size_t at = 0; at < kChunkBytes; at += hn::Lanes(Tag()))
            lowest_ = hn::Min(lowest_,
                              hn::LoadU(Tag(), reinterpret_cast<const std::int8_t*>(chunk + at)));
    }
    HWY_INLINE bool any() const
    {
        return !hn::AllFalse(Tag(), hn::Lt(lowest_, hn::Set(Tag(), std::int8_t{1})));
    }

private:
    using Tag = hn::CappedTag<std::int8_t, kChunkBytes>;

    hn::Vec<Tag> lowest_;
};

// Tracks quotes across chunks. Each carry is the state of the previous chunk's last byte.
struct Quotes {
    HWY_INLINE bool matter(std::uint64_t quotes) const { return (quotes | carried) != 0; }

    // Removes quoted delimiters from `borders`. Returns the bytes at which the quoting is not
    // that of RFC 4180, or leaves its line.
    HWY_INLINE std::uint64_t apply(std::uint64_t quotes, std::uint64_t returns,
                                   std::uint64_t lineFeeds, std::uint64_t& borders)
    {
        std::uint64_t quoted = quotes;
        HWY_UNROLL(6)
        for (unsigned shift = 1; shift < kChunkBytes; shift *= 2)
            quoted ^= quoted << shift;
        quoted ^= 0 - inside;
        borders &= ~quoted;
        const std::uint64_t closing = quotes & ~quoted;
        const std::uint64_t afterClosing = closing << 1U | closed;
        const std::uint64_t endReturns = afterClosing & returns;
        const std::uint64_t fieldStarts = borders << 1U | border;
        const std::uint64_t wrong = (quotes & quoted & ~(fieldStarts | afterClosing))
                                    | (afterClosing & ~(borders | quotes | returns))
                                    | ((endReturns << 1U | closedReturn) & ~lineFeeds)
                                    | (lineFeeds & quoted);
        inside = quoted >> 63U;
        closed = closing >> 63U;
        closedReturn = endReturns >> 63U;
        carried = inside | closed | closedReturn;
        return wrong;
    }

    std::uint64_t inside = 0;
    std::uint64_t closed = 0;        // a closing quote
    std::uint64_t closedReturn = 0;  // a carriage return after one
    std::uint64_t carried = 0;       // any of the three
    std::uint64_t border = 1;
};

// Writes in groups, also past the last bit, because the count is hard to predict.
template <int kGroup, class ItemOf>
HWY_INLINE std::uint32_t* putBits(std::uint32_t* to, std::uint64_t bits, ItemOf itemOf)
{
    std::uint32_t* const end = to + hwy::PopCount(bits);
    do {
        HWY_UNROLL(8)
        for (int i = 0; i < kGroup; ++i, bits &= bits - 1)
            to[i] = itemOf(bits);
        to += kGroup;
    } while (HWY_UNLIKELY(to < end));
    return end;
}

struct PositionOfBit {
    HWY_INLINE std::uint32_t operator()(std::uint64_t bits) const
    {
        // Without the top bit, the compiler adds a branch for zero that is hard to predict.
        return chunkAt + static_cast<std::uint32_t>(std::countr_zero(bits | 1ULL << 63U));
    }
    std::uint32_t chunkAt;
};

struct BordersUpToBit {
    HWY_INLINE std::uint32_t operator()(std::uint64_t bits) const
    {
        return before + static_cast<std::uint32_t>(hwy::PopCount(borders & (bits ^ (bits - 1))));
    }
    std::uint64_t borders;
    std::uint32_t before;
};

std::size_t chunksEnd(BytesView text, std::size_t at)
{
    return std::min(text.size(), at + kChunksAtOnce * kChunkBytes);
}

// Scans the chunks from `at` up to chunksEnd(), or until `out` has `rowsEnd` rows. False: the scan
// stopped early. Without kFields the rows have neither delimiters nor quotes.
template <bool kFields>
HWY_INLINE bool scanChunks(BytesView text, std::size_t at, const RowSyntax& syntax,
                           std::size_t rowsEnd, Quotes& state, RowBorders& out)
{
    const std::size_t end = chunksEnd(text, at);
    std::uint32_t* borderTo = out.borders.room(end - at + kChunkBytes);
    std::uint32_t* rowTo = out.rowEnds.room(end - at + kChunkBytes);
    const std::uint32_t* const firstBorder = out.borders.data();
    const std::uint32_t* const firstRow = out.rowEnds.data();
    const std::uint32_t* const rowToEnd = rowTo + std::min(rowsEnd - out.rows(), end - at + 1);
    const Equals isDelimiter{syntax.delimiter};
    const Equals isQuote{syntax.quote.value_or('\0')};
    const std::uint64_t quoting = syntax.quote ? ~std::uint64_t{0} : 0;
    UnusualBytes unusual;
    bool understood = true;
    char last[kChunkBytes];
    for (; at < end && rowTo < rowToEnd && understood; at += kChunkBytes) {
        const char* chunk = text.data() + at;
        std::uint64_t valid = ~std::uint64_t{0};
        if (HWY_UNLIKELY(end - at < kChunkBytes)) {
            std::memset(last, ' ', kChunkBytes);
            chunk = static_cast<char*>(std::memcpy(last, chunk, end - at));
            valid = (std::uint64_t{1} << (end - at)) - 1;
        }
        __builtin_prefetch(text.data() + std::min(at + kBytesAhead, text.size()));
        unusual.see(chunk);
        const std::uint64_t lineFeeds = bitsOf(chunk, Equals{'\n'});
        std::uint64_t borders = lineFeeds;
        if constexpr (kFields) {
            const std::uint64_t quotes = bitsOf(chunk, isQuote) & quoting & valid;
            borders |= bitsOf(chunk, isDelimiter) & valid;
            if (state.matter(quotes)) {
                const std::uint64_t wrong =
                    state.apply(quotes, bitsOf(chunk, Equals{'\r'}), lineFeeds, borders);
                borders &= (wrong & (0 - wrong)) - 1;
                understood = wrong == 0;
            }
            state.border = borders >> 63U;
        }
        const auto before = static_cast<std::uint32_t>(borderTo - firstBorder);
        rowTo = putBits<2>(rowTo, lineFeeds & borders, BordersUpToBit{borders, before});
        borderTo = putBits<(kFields ? 6 : 2)>(borderTo, borders,
                                              PositionOfBit{static_cast<std::uint32_t>(at)});
    }
    out.borders.setSize(static_cast<std::size_t>(borderTo - firstBorder));
    out.rowEnds.setSize(static_cast<std::size_t>(rowTo - firstRow));
    out.plainAscii = out.plainAscii && !unusual.any();
    return at >= end && understood;
}

// Once the start of the text has shown how dense its borders are, so that the list is not copied
// again and again while it grows.
void reserveBorders(std::size_t at, std::size_t end, std::size_t textBytes, RowBorders& out)
{
    constexpr std::size_t kSampleBytes = 32U << 10U;
    if (at >= kSampleBytes || end < kSampleBytes) return;
    out.borders.room(out.borders.size() * (textBytes / kSampleBytes) / 4 * 5);
}

[[maybe_unused]] void scanRows(BytesView text, const RowSyntax& syntax, std::size_t rowsMax,
                               RowBorders& out)
{
    const std::size_t rowsEnd = out.rows() + std::min(rowsMax, text.size());
    const bool fields = syntax.delimiter != '\n' || syntax.quote;
    Quotes state;
    for (std::size_t at = out.endOf(out.rows()); at < text.size() && out.rows() < rowsEnd;) {
        const std::size_t end = chunksEnd(text, at);
        reserveBorders(at, end, text.size(), out);
        if (!(fields ? scanChunks<true>(text, at, syntax, rowsEnd, state, out)
                     : scanChunks<false>(text, at, syntax, rowsEnd, state, out)))
            break;
        at = end;
    }
    out.truncate(std::min(out.rows(), rowsEnd));
}

}  // namespace
}  // namespace foreshard::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace foreshard {

std::uint32_t* PositionList::room(std::size_t more)
{
    if (capacity_ - size_ < more) {
        capacity_ = 2 * size_ + more + 16;
        // Not make_unique, which would fill the list with zeros first.
        std::unique_ptr<std::uint32_t[]> larger(new std::uint32_t[capacity_]);
        std::copy_n(items_.get(), size_, larger.get());
        items_ = std::move(larger);
    }
    return items_.get() + size_;
}

std::span<const RowScanner> rowScanners()
{
    static const std::vector<RowScanner> kUsable = [] {
        const std::pair<std::int64_t, RowScanner> compiled[] = {
            {HWY_AVX3, {"AVX-512", HWY_CHOOSE_AVX3(scanRows)}},
            {HWY_AVX2, {"AVX2", HWY_CHOOSE_AVX2(scanRows)}},
            {HWY_SSE4, {"SSE4", HWY_CHOOSE_SSE4(scanRows)}},
            {HWY_SSSE3, {"SSSE3", HWY_CHOOSE_SSSE3(scanRows)}},
            {HWY_NEON, {"NEON", HWY_CHOOSE_NEON(scanRows)}},
        };
        std::vector<RowScanner> usable;
        for (const auto& [target, scanner] : compiled)
            if (scanner.scan != nullptr && (hwy::SupportedTargets() & target) != 0)
                usable.push_back(scanner);
        usable.push_back({"portable", HWY_CHOOSE_FALLBACK(scanRows)});
        return usable;
    }();
    return kUsable;
}

}  // namespace foreshard
#endif
