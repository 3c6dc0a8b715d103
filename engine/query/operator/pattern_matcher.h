#pragma once
// PatternMatcher matches a pattern of Lua 5.1 within a budget of steps, which LuaJIT's own matcher
// cannot do. Pure. It owns no memory, so a Lua error may unwind past it.
#include "engine/common/base/bytes.h"

#include <array>
#include <cstdint>

namespace foreshard {

class PatternMatcher {
public:
    static constexpr std::size_t kNoMatch = SIZE_MAX;
    static constexpr std::size_t kPosition = SIZE_MAX;  // the `end` of the capture ()
    struct Span {
        std::size_t begin;
        std::size_t end;
    };

    // Borrows all three. A leading ^ is an ordinary character. Nothing matches once `stepsLeft` is
    // negative.
    PatternMatcher(BytesView text, BytesView pattern, std::int64_t& stepsLeft);

    // The end of the match that begins at `start`, or kNoMatch. REQUIRES: start <= text.size().
    std::size_t matchAt(std::size_t start) { return match({.at = start}); }
    // Null unless a match has reached a malformed part of the pattern.
    const char* fault() const { return fault_; }

    // Of the last match.
    unsigned captureCount() const { return last_.captures; }
    bool isClosed(unsigned index) const { return (last_.open >> index & 1U) == 0; }
    Span capture(unsigned index) const { return captures_[index]; }

private:
    // A pattern has no alternatives, so a copy of this is all that backtracking needs.
    struct Cursor {
        std::size_t at = 0;      // in the text, or kNoMatch
        std::size_t item = 0;    // in the pattern
        std::uint32_t open = 0;  // a bit for each unfinished capture
        std::uint8_t captures = 0;
        std::uint8_t repetitions = 0;
        std::uint8_t depth = 0;
    };

    std::size_t match(Cursor cursor);
    std::size_t repeat(Cursor rest, BytesView characters, bool isLazy);
    bool passSpecialItem(Cursor& cursor);
    std::size_t passParenthesis(Cursor& cursor);
    std::size_t passBalanced(Cursor& cursor);
    std::size_t passFrontier(Cursor& cursor);
    std::size_t passReference(Cursor& cursor);
    BytesView takeCharacters(Cursor& cursor);
    bool accepts(BytesView characters, std::size_t at);
    std::size_t fail(const char* fault);
    bool hasStopped() const { return stepsLeft_ < 0 || fault_ != nullptr; }
    char patternAt(std::size_t index) const
    {
        return index < pattern_.size() ? pattern_[index] : '\0';
    }

    BytesView text_;
    BytesView pattern_;
    std::int64_t& stepsLeft_;
    const char* fault_ = nullptr;
    Cursor last_;
    std::array<Span, 32> captures_;
    // For each of the first repetitions, the positions from which it is known to lead to no match.
    // This makes the usual patterns linear, such as ^%s*(.-)%s*$.
    std::array<Span, 8> hopeless_{};
    bool hasReference_ = false;  // then a failure also depends on the captures
};

}  // namespace foreshard
