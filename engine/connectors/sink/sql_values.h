#pragma once
// Values and statement parts that all kinds of sink tables share. Pure.
#include "engine/connectors/sink/sql_tables.h"

namespace foreshard::sql_values {

inline constexpr std::size_t kValuesAtOnce = 2000;
// SQLite keeps this comment in the definition of a table that the sink has created.
inline constexpr const char* kCreatorComment = "/* created by Foreshard */ ";

// An empty last piece is left out.
std::vector<std::string> piecesOf(const std::string& text, char separator);
// Whether `name` is a whole word of `sql`, ignoring case.
bool mentionsName(const std::string& sql, const std::string& name);

// Escaped, unless it is valid UTF-8 without NUL.
std::string storable(BytesView text);
// Also shortened, for a key or a name. Different texts stay different.
std::string distinctText(BytesView text, std::size_t bytesMax);
bool isShortened(BytesView text, std::size_t bytesMax);
SqlValue valueOf(const Cell& cell, CellType type);
// NULL is empty, and a time is in ISO 8601.
std::string plainTextOf(const SqlValue& value);
// The OID of the PostgreSQL type that the sink gives a new column.
std::uint32_t nativeTypeOf(CellType type);
// Adds the value, converted to the type that the column has, and returns its placeholder.
std::string bindValue(SqlStatement& statement, const SqlTable::Column& column, SqlValue value,
                      const SqlDialect& dialect);

std::string declarationOf(const SqlTable::Column& column, const SqlDialect& dialect);
std::string columnList(const std::vector<SqlTable::Column>& columns);
// An INSERT up to its rows. The table has the alias t.
std::string insertInto(const SqlTable& table, const std::vector<SqlTable::Column>& columns);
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
