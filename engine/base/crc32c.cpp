#include "engine/base/crc32c.h"

#include <array>
#include <cstring>

namespace foreshard {
namespace {

constexpr std::uint32_t kPolynomial = 0x82F63B78U;  // reflected

constexpr std::array<std::uint32_t, 256> makeTable()
{
    std::array<std::uint32_t, 256> table{};
    for (std::uint32_t i = 0; i < 256; ++i) {
        std::uint32_t crc = i;
        for (int bit = 0; bit < 8; ++bit)
            crc = (crc >> 1U) ^ ((crc & 1U) != 0 ? kPolynomial : 0U);
        table[i] = crc;
    }
    return table;
}

std::uint32_t extendPortable(BytesView data, std::uint32_t crc)
{
    static constexpr auto kTable = makeTable();
    for (const char c : data) {
        crc = (crc >> 8U) ^ kTable[(crc ^ static_cast<unsigned char>(c)) & 0xFFU];
    }
    return crc;
}

#if defined(__x86_64__)
// The instruction takes three cycles and begins every one, so three blocks are summed side by side.
// What stands in front of a block counts in its sum like the same sum with a block of zeros behind
// it, which is linear in its bits: one look-up for each byte. (V. Gopal and others, "Fast CRC
// Computation for iSCSI Polynomial Using CRC32 Instruction", Intel, 2011.)
constexpr std::size_t kBlock = 1024;
constexpr std::size_t kCacheLine = 64;

class BehindBlock {
public:
    BehindBlock()
    {
        std::array<std::uint32_t, 32> ofBit{};
        const std::array<char, kBlock> zeros{};
        for (std::size_t bit = 0; bit < ofBit.size(); ++bit)
            ofBit[bit] = extendPortable({zeros.data(), zeros.size()}, 1U << bit);
        for (std::size_t byte = 0; byte < 4; ++byte) {
            for (std::size_t value = 0; value < 256; ++value) {
                for (std::size_t bit = 0; bit < 8; ++bit)
                    if ((value >> bit & 1U) != 0) of_[byte][value] ^= ofBit[8 * byte + bit];
            }
        }
    }
    std::uint32_t operator()(std::uint64_t crc) const
    {
        return of_[0][crc & 0xFFU] ^ of_[1][crc >> 8U & 0xFFU] ^ of_[2][crc >> 16U & 0xFFU]
               ^ of_[3][crc >> 24U & 0xFFU];
    }

private:
    std::array<std::array<std::uint32_t, 256>, 4> of_{};
};

std::uint64_t wordAt(const char* at)
{
    std::uint64_t word = 0;
    std::memcpy(&word, at, sizeof word);
    return word;
}

__attribute__((target("sse4.2"))) std::uint32_t extendBlocks(BytesView& data, std::uint32_t crc)
{
    static const BehindBlock kBehind;
    for (; data.size() >= 3 * kBlock; data.remove_prefix(3 * kBlock)) {
        std::uint64_t first = crc;
        std::uint64_t second = 0;
        std::uint64_t third = 0;
        const char* const end = data.data() + kBlock;
        // Three short streams defeat the processor's own prefetcher.
        const char* ahead = data.data() + (data.size() >= 6 * kBlock ? 3 * kBlock : 0);
        for (const char* line = data.data(); line != end; line += kCacheLine) {
            for (int i = 0; i < 3; ++i, ahead += kCacheLine)
                __builtin_prefetch(ahead);
#pragma GCC unroll 8
            for (const char* at = line; at != line + kCacheLine; at += sizeof(std::uint64_t)) {
                first = __builtin_ia32_crc32di(first, wordAt(at));
                second = __builtin_ia32_crc32di(second, wordAt(at + kBlock));
                third = __builtin_ia32_crc32di(third, wordAt(at + 2 * kBlock));
            }
        }
        const std::uint64_t two = kBehind(first) ^ second;
        crc = kBehind(two) ^ static_cast<std::uint32_t>(third);
    }
    return crc;
}

__attribute__((target("sse4.2"))) std::uint32_t extendSse42(BytesView data, std::uint32_t crc)
{
    crc = extendBlocks(data, crc);
    std::uint64_t wide = crc;
    while (data.size() >= sizeof(std::uint64_t)) {
        wide = __builtin_ia32_crc32di(wide, wordAt(data.data()));
        data.remove_prefix(sizeof(std::uint64_t));
    }
    auto narrow = static_cast<std::uint32_t>(wide);
    for (const char c : data)
        narrow = __builtin_ia32_crc32qi(narrow, static_cast<unsigned char>(c));
    return narrow;
}
#endif

}  // namespace

std::uint32_t crc32c(BytesView data, std::uint32_t seed)
{
#if defined(__x86_64__)
    if (__builtin_cpu_supports("sse4.2")) return ~extendSse42(data, ~seed);
#endif
    return ~extendPortable(data, ~seed);
}

}  // namespace foreshard
