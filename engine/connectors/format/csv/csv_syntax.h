#pragma once
// The fields of one csv row, in a dialect. Pure.
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/parsed_batch.h"

#include <optional>
#include <vector>

namespace foreshard {

struct CsvField {
    BytesView text;  // inside of its quotes, if any; quotes still doubled, escapes still there
    bool quoted = false;
};

class CsvSyntax {
public:
    explicit CsvSyntax(const Dialect& dialect)
        : delimiter_(dialect.delimiter),
          quote_(dialect.quote),
          escape_(dialect.escape),
          padded_(dialect.padded)
    {
    }

    char delimiter() const { return delimiter_; }
    std::optional<char> quote() const { return quote_; }
    // Cuts `line` (without its end) at its delimiters.
    RejectReason split(BytesView line, std::vector<CsvField>& fields) const;
    // The field's text: itself, or a copy in `arena` without doubled quotes and escapes.
    BytesView text(const CsvField& field, ByteArena& arena) const
    {
        return field.quoted || escape_ ? unescaped(field, arena) : field.text;
    }

    // The first `c` from `from` on that is not escaped. `row` begins where the row does.
    std::size_t find(BytesView row, char c, std::size_t from) const
    {
        std::size_t at = row.find(c, from);
        while (escape_ && at != BytesView::npos && isEscaped(row, at))
            at = row.find(c, at + 1);
        return at;
    }
    std::size_t findQuote(BytesView row, std::size_t from) const
    {
        return quote_ ? find(row, *quote_, from) : BytesView::npos;
    }
    bool quoteAt(BytesView row, std::size_t at) const
    {
        return at < row.size() && row[at] == quote_;
    }
    // Does the quote at `at`, outside of a quoted field, open one?
    bool opensField(BytesView row, std::size_t at) const;
    std::size_t behindBlanks(BytesView text, std::size_t from) const
    {
        while (from < text.size() && isBlank(text[from]))
            ++from;
        return from;
    }

private:
    bool isBlank(char c) const { return (c == ' ' || c == '\t') && c != delimiter_; }
    bool isEscaped(BytesView row, std::size_t at) const;
    BytesView unescaped(const CsvField& field, ByteArena& arena) const;

    char delimiter_;
    std::optional<char> quote_;
    std::optional<char> escape_;
    bool padded_;
};

}  // namespace foreshard
