#include "engine/common/wire/field_compressor.h"

#include "engine/common/base/check.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <utility>
#if defined(__SSE2__)
#include <emmintrin.h>
#endif

namespace foreshard {
namespace {

constexpr std::size_t kWord = sizeof(std::uint64_t);
constexpr std::size_t kVector = 16;
constexpr std::size_t kStep = 2 * kVector;   // bytes compared at once
constexpr std::size_t kChunk = 3 * kVector;  // bytes scanned for delimiters at once
constexpr std::size_t kRunBytes = 64 * kChunk;
// Of the block format: a length of 15 continues in further bytes, and matches have 4 bytes or more.
constexpr std::size_t kShortLength = 15;
constexpr std::size_t kMatchMin = 4;
// Shorter fields and matches save too little for their time.
constexpr std::size_t kLongField = kVector;
// The end of the input stays literal. The format asks for 12 bytes; whole steps need more.
constexpr std::size_t kLiteralTail = 2 * kStep;

// One bit for each of 16 bytes that is the same in both.
inline std::uint64_t equalBytes(const char* a, const char* b)
{
#if defined(__SSE2__)
    const auto load = [](const char* at) {
        return _mm_loadu_si128(reinterpret_cast<const __m128i*>(at));
    };
    return static_cast<std::uint32_t>(_mm_movemask_epi8(_mm_cmpeq_epi8(load(a), load(b))));
#else
    std::uint64_t mask = 0;
    for (std::size_t i = 0; i < kVector; ++i)
        mask |= std::uint64_t{a[i] == b[i]} << i;
    return mask;
#endif
}

// How many of the next kStep bytes are equal.
inline std::size_t commonPrefix(const char* a, const char* b)
{
    const std::uint64_t equal = equalBytes(a, b) | equalBytes(a + kVector, b + kVector) << kVector;
    return static_cast<std::size_t>(std::countr_one(equal));
}

// How many of the 16 bytes before `at` equal those that are `distance` earlier.
inline std::size_t commonSuffix(const char* text, std::size_t at, std::size_t distance)
{
    if (at < distance + kVector) return 0;
    const char* const here = text + at - kVector;
    return static_cast<std::size_t>(
        std::countl_one(static_cast<std::uint16_t>(equalBytes(here, here - distance))));
}

struct Separators {
    std::uint64_t fields = 0;  // a bit for each comma and line feed
    std::uint64_t slashes = 0;
};

// Of 16 bytes.
inline Separators separatorsOf(const char* bytes)
{
#if defined(__SSE2__)
    const __m128i all = _mm_loadu_si128(reinterpret_cast<const __m128i*>(bytes));
    const auto are = [all](char byte) { return _mm_cmpeq_epi8(all, _mm_set1_epi8(byte)); };
    return {static_cast<std::uint32_t>(_mm_movemask_epi8(are(',') | are('\n'))),
            static_cast<std::uint32_t>(_mm_movemask_epi8(are('/')))};
#else
    Separators found;
    for (std::size_t i = 0; i < kVector; ++i) {
        found.fields |= std::uint64_t{bytes[i] == ',' || bytes[i] == '\n'} << i;
        found.slashes |= std::uint64_t{bytes[i] == '/'} << i;
    }
    return found;
#endif
}

// The bits that no other follows within a long field.
inline std::uint64_t beforeLongGaps(std::uint64_t bits)
{
    std::uint64_t nearNext = bits >> 1U;
#pragma GCC unroll 4
    for (unsigned shift = 1; shift < kLongField; shift *= 2)
        nearNext |= nearNext >> shift;
    return bits & ~nearNext;
}

// Writes the places of the separators from `first` to `end` that a long field or part of a path
// follows, and returns the end of that list. Reads a vector beyond `end`, and writes one place
// beyond the list.
std::uint32_t* findLongFields(const char* text, std::size_t first, std::size_t end,
                              std::uint32_t* to)
{
    constexpr std::uint64_t kInChunk = (std::uint64_t{1} << kChunk) - 1;
    Separators ahead = separatorsOf(text + first);
    for (std::size_t chunk = first; chunk < end; chunk += kChunk) {
        Separators all = ahead;
#pragma GCC unroll 3
        for (std::size_t at = kVector; at <= kChunk; at += kVector) {
            ahead = separatorsOf(text + chunk + at);
            all.fields |= ahead.fields << at;
            all.slashes |= ahead.slashes << at;
        }
        std::uint64_t found =
            (beforeLongGaps(all.fields) | beforeLongGaps(all.fields | all.slashes)) & kInChunk;
        do {
            *to = static_cast<std::uint32_t>(chunk)
                  + static_cast<unsigned>(std::countr_zero(found | ~kInChunk));
            to += found != 0 ? 1 : 0;
            found &= found - 1;
        } while (found != 0);
    }
    return to;
}

// Where a hash was seen last, modulo the 64 KiB that a match can reach back.
class RecentPlaces {
public:
    // Notes `at`, and returns the distance to the place noted before: from 0 to `at`.
    std::size_t exchange(std::uint64_t bytes, std::size_t at)
    {
        std::uint16_t& place = places_[bytes * 0x9E3779B97F4A7C15U >> (64U - kBits)];
        const auto distance = static_cast<std::uint16_t>(at - place);
        place = static_cast<std::uint16_t>(at);
        return distance;
    }

private:
    static constexpr unsigned kBits = 12;
    std::array<std::uint16_t, std::size_t{1} << kBits> places_{};
};

// Writes what a length has beyond the token. Always stores one byte, which it keeps only if needed.
inline char* putLongLength(std::size_t length, char* to)
{
    for (; length >= kShortLength + UINT8_MAX; length -= UINT8_MAX)
        *to++ = static_cast<char>(UINT8_MAX);
    *to = static_cast<char>(length - kShortLength);
    return to + (length >= kShortLength ? 1 : 0);
}

inline char* putToken(std::size_t literals, std::size_t matchCode, char* to)
{
    *to = static_cast<char>(std::min(literals, kShortLength) << 4U
                            | std::min(matchCode, kShortLength));
    return putLongLength(literals, to + 1);
}

// The most that a sequence writes, with the surplus of its last step.
constexpr std::size_t roomFor(std::size_t literals, std::size_t match)
{
    return literals + (literals + match) / 128 + 3 * kStep;
}

struct Match {
    std::size_t distance = 0;  // 0: there is none
    std::size_t length = 0;
};

// Reads at most a step beyond `end`.
inline Match findMatch(const char* text, std::size_t at, std::size_t end, RecentPlaces& places)
{
    const auto wordsAt = [](const char* from) {
        return std::pair(loadNumber<std::uint64_t>(from), loadNumber<std::uint64_t>(from + kWord));
    };
    const char* const here = text + at;
    const auto [first, last] = wordsAt(here);
    Match match{places.exchange(first ^ std::rotl(last, 29), at), kLongField};
    const char* const there = here - match.distance;
    const auto [firstThere, lastThere] = wordsAt(there);
    if (((first ^ firstThere) | (last ^ lastThere)) != 0) return {};
    for (; at + match.length < end; match.length += kStep) {
        const std::size_t more = commonPrefix(here + match.length, there + match.length);
        if (more < kStep) return {match.distance, match.length + more};
    }
    return match;
}

// REQUIRES: two steps can be read at the start of `literals`.
inline char* putSequence(BytesView literals, Match match, char* to)
{
    to = putToken(literals.size(), match.length - kMatchMin, to);
    std::memcpy(to, literals.data(), 2 * kStep);
    if (literals.size() > 2 * kStep) std::memcpy(to, literals.data(), literals.size());
    to += literals.size();
    storeNumber(to, static_cast<std::uint16_t>(match.distance));
    return putLongLength(match.length - kMatchMin, to + sizeof(std::uint16_t));
}

}  // namespace

std::size_t compressFields(BytesView input, std::span<char> room)
{
    FS_CHECK(input.size() <= UINT32_MAX);
    const char* const text = input.data();
    const std::size_t end = (input.size() - std::min(input.size(), kLiteralTail)) / kChunk * kChunk;
    char* to = room.data();
    const char* const last = to + room.size();
    RecentPlaces places;
    std::size_t done = 0;
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-member-init): written before it is read
    std::array<std::uint32_t, 2 * (kRunBytes / kLongField + 1)> fields;
    for (std::size_t run = 0; run < end; run += kRunBytes) {
        const std::size_t runEnd = std::min(run + kRunBytes, end);
        for (const std::size_t at :
             std::span(fields.data(), findLongFields(text, run, runEnd, fields.data()))) {
            if (at < done) continue;
            Match match = findMatch(text, at, end, places);
            if (match.distance == 0) continue;
            const std::size_t before = std::min(at - done, commonSuffix(text, at, match.distance));
            match.length += before;
            if (roomFor(at - done, match.length) > static_cast<std::size_t>(last - to)) return 0;
            to = putSequence({text + done, at - before - done}, match, to);
            done = at - before + match.length;
        }
    }
    const BytesView rest = input.substr(done);
    if (roomFor(rest.size(), 0) > static_cast<std::size_t>(last - to)) return 0;
    to = std::ranges::copy(rest, putToken(rest.size(), 0, to)).out;
    return static_cast<std::size_t>(to - room.data());
}

}  // namespace foreshard
