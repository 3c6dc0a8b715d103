#pragma once
// Translates PostgreSQL's regular expressions to RE2's syntax. RE2 refuses what it cannot express.
#include "engine/common/base/bytes.h"

namespace foreshard::sql {

// With this prefix, PostgreSQL itself declares the rest to be one of its expressions.
inline constexpr BytesView kPosixRegexPrefix = "***:";

struct PosixRegex {
    enum class Match {
        kLongest,
        kShortest,  // RE2's own order of preference finds it
        kUnknown    // RE2 can tell whether a text matches, but not where the match ends
    };
    Bytes pattern = {};
    Match match = Match::kLongest;
};

PosixRegex translatePosixRegex(BytesView pattern);

}  // namespace foreshard::sql
