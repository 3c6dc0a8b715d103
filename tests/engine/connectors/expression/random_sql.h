#pragma once
// RandomSql draws SQL expressions, and values for their fields. The first letter of a field's name
// says what it usually holds: i integers, r decimals, s strings, t ISO times, u Unix times.
#include "engine/common/base/bytes.h"
#include "engine/common/base/split_mix.h"

#include <optional>
#include <span>
#include <string>

namespace foreshard {

class RandomSql {
public:
    explicit RandomSql(std::uint64_t seed) : random_(seed) {}

    // Mostly well typed, and often without the brackets that would make precedence irrelevant.
    std::string expression();
    // Nothing: NULL. `oddPerMille`: how often it is an edge case or of another field's kind.
    std::optional<Bytes> value(BytesView field, std::uint32_t oddPerMille);

private:
    std::string expand(BytesView form, int depth);
    std::string nonterminal(char kind, int depth);
    Bytes usualValue(char kind);
    Bytes digits(std::uint64_t most);
    Bytes twoDigits(std::uint64_t least, std::uint64_t most);
    Bytes isoTime();
    BytesView pick(std::span<const BytesView> from) { return from[random_.below(from.size())]; }

    SplitMix64 random_;
};

}  // namespace foreshard
