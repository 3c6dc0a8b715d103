#pragma once
// A data directory keeps the rules it was created with, so that replaying its records gives the
// same results. The rules and the detected format are stored as words of StreamSchema::dialect;
// engine/job/directory/FORMAT.md lists them. Pure.
#include "engine/common/model/rows/record.h"

#include <algorithm>

namespace foreshard {

inline constexpr char kCurrentRulesWord[] = "rules=2";
inline constexpr BytesView kDetectedPrefix = "detected=";
inline constexpr BytesView kEarlierLimitsPrefix = "earlier=";  // see time_limits.h

inline bool hasCurrentRules(const StreamSchema& schema)
{
    return std::ranges::find(schema.dialect, kCurrentRulesWord) != schema.dialect.end();
}

inline bool isDetectedWord(const std::string& word) { return word.starts_with(kDetectedPrefix); }

// True for the words that no flag produces.
inline bool isImplicitWord(const std::string& word)
{
    return word == kCurrentRulesWord || isDetectedWord(word)
           || word.starts_with(kEarlierLimitsPrefix);
}

}  // namespace foreshard
