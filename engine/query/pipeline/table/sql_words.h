#pragma once
// Splits SQL into words without parsing it, to compare and redact a job's text. Pure.
#include <string>
#include <string_view>
#include <vector>

namespace foreshard::sql {

// Names, numbers, quoted texts and single symbols, as views of `text`. Comments are left out,
// except those that the compiler must see to refuse them: hints, and a comment without an end.
std::vector<std::string_view> wordsOfSql(std::string_view text);

// Without the quotes around it, if it has any.
std::string unquotedWord(std::string_view word);

// Comments become spaces, so that every word keeps its line and column.
std::string withoutComments(std::string_view text);

}  // namespace foreshard::sql
