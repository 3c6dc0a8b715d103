#include "engine/common/base/crc32c.h"

#include <array>
#include <cstring>
#include <utility>
#if defined(__x86_64__)
#include <immintrin.h>
#endif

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
constexpr std::size_t kBlock = 512;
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

// x to the power of n, modulo the polynomial.
constexpr std::uint32_t powerOfX(std::size_t n)
{
    std::uint32_t power = 1U << 31U;
    for (; n > 0; --n)
        power = (power >> 1U) ^ ((power & 1U) != 0 ? kPolynomial : 0U);
    return power;
}

// Carry-less multiplication runs on other execution units than the CRC instruction, so it folds
// three more blocks in the same time. (V. Gopal and others, "Fast CRC Computation for Generic
// Polynomials Using PCLMULQDQ Instruction", Intel, 2009.)
__attribute__((target("sse4.2,pclmul"))) std::uint32_t extendBlocks(BytesView& data,
                                                                    std::uint32_t crc)
{
    constexpr std::size_t kLanes = 3;
    constexpr std::size_t kLaneBytes = sizeof(__m128i);
    constexpr std::size_t kFoldedBits = 8 * kLanes * kLaneBytes;
    constexpr std::size_t kRound = 6 * kBlock;
    constexpr std::array kFactors = {powerOfX(kFoldedBits + 31), powerOfX(kFoldedBits - 33)};
    static const BehindBlock kBehind;
    const __m128i factors = _mm_set_epi64x(kFactors[1], kFactors[0]);
    for (; data.size() >= kRound; data.remove_prefix(kRound)) {
        const auto* folded = reinterpret_cast<const __m128i*>(data.data());
        __m128i lanes[kLanes] = {};
        __m128i seed = _mm_cvtsi32_si128(static_cast<int>(crc));
        std::uint64_t streams[3] = {};
        // Short streams defeat the processor's own prefetcher.
        const char* ahead = data.data() + (data.size() >= 2 * kRound ? kRound : 0);
        const char* const end = data.data() + 4 * kBlock;
        for (const char* at = end - kBlock; at != end; at += kLaneBytes, ahead += 6 * kLaneBytes) {
            __builtin_prefetch(ahead);
            __builtin_prefetch(ahead + kCacheLine);
#pragma GCC unroll 3
            for (std::size_t i = 0; i < kLanes; ++i) {
                lanes[i] = _mm_clmulepi64_si128(lanes[i], factors, 0x00)
                           ^ _mm_clmulepi64_si128(lanes[i], factors, 0x11)
                           ^ _mm_loadu_si128(folded++) ^ std::exchange(seed, __m128i{});
                streams[i] = _mm_crc32_u64(streams[i], wordAt(at + i * kBlock));
                streams[i] = _mm_crc32_u64(streams[i], wordAt(at + i * kBlock + 8));
            }
        }
        std::uint64_t sum = 0;
        for (const __m128i lane : lanes) {
            sum = _mm_crc32_u64(sum, static_cast<std::uint64_t>(lane[0]));
            sum = _mm_crc32_u64(sum, static_cast<std::uint64_t>(lane[1]));
        }
        for (const std::uint64_t stream : streams)
            sum = kBehind(sum) ^ stream;
        crc = static_cast<std::uint32_t>(sum);
    }
    return crc;
}

__attribute__((target("sse4.2"))) std::uint32_t extendSse42(BytesView data, std::uint32_t crc)
{
    if (__builtin_cpu_supports("pclmul")) crc = extendBlocks(data, crc);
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
