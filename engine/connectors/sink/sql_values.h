#pragma once
// Values and statement parts that all kinds of sink tables share. Pure.
#include "engine/connectors/sink/sql_tables.h"

namespace foreshard::sql_values {

inline constexpr std::size_t kValuesAtOnce = 2000;

// Escaped, unless it is valid UTF-8 without NUL.
std::string storable(BytesView text);
// Also shortened, for a key or a name. Different texts stay different.
std::string distinctText(BytesView text, std::size_t bytesMax);
bool isShortened(BytesView text, std::size_t bytesMax);
SqlValue valueOf(const Cell& cell, CellType type);
SqlStatement addIfMissing(const SqlTable& table, const SqlTable::Column& column);

// What `word` gives for each, with commas; empty ones are left out.
template <class Range, class Word>
std::string listOf(const Range& range, Word word)
{
    std::string list;
    for (const auto& item : range)
        if (const std::string text = word(item); !text.empty())
            list.append(list.empty() ? "" : ",").append(text);
    return list;
}

}  // namespace foreshard::sql_values
