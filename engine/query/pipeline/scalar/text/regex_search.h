#pragma once
// Compiles regular expressions and finds their matches, for the kernels of pattern functions.
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"

#include <re2/re2.h>

namespace foreshard::sql {

using Regex = std::shared_ptr<const RE2>;
using RegexGroups = std::vector<re2::StringPiece>;

// `onlyTests`: the caller does not ask where a match is.
Result<Regex> compileRegex(std::string pattern, BytesView flags, bool onlyTests = false);

inline BytesView flagsAt(const Scalar& call, std::size_t i)
{
    return i < call.arguments.size() ? BytesView(call.arguments[i].text) : BytesView();
}

inline bool findMatch(const RE2& regex, BytesView text, std::size_t from,
                      std::span<re2::StringPiece> groups)
{
    return regex.Match({text.data(), text.size()}, from, text.size(), RE2::UNANCHORED,
                       groups.data(), static_cast<int>(groups.size()));
}

// Calls `visit` with the start of each match from the byte `from` on, until it returns false.
template <class Visit>
void forEachMatch(const RE2& regex, BytesView text, RegexGroups& groups, Visit visit,
                  std::size_t from = 0)
{
    while (findMatch(regex, text, from, groups)) {
        const auto at = static_cast<std::size_t>(groups[0].data() - text.data());
        if (!visit(at) || at == text.size()) return;
        from =
            at
            + (groups[0].empty() ? unicode::prefix(text.substr(at), 1).size() : groups[0].size());
    }
}

// In `replacement`, \1 is a group and \& is the match.
void appendReplacement(Bytes& out, BytesView replacement, const RegexGroups& groups);

void addRegexSearches(FunctionTable& table);

}  // namespace foreshard::sql
