#include "engine/connectors/format/csv/csv_syntax.h"

#include "engine/connectors/format/field_values.h"

namespace foreshard {

RejectReason CsvSyntax::split(BytesView line, std::vector<CsvField>& fields) const
{
    constexpr std::size_t kNone = BytesView::npos;
    line = withoutByteOrderMark(line);
    fields.clear();
    std::size_t from = 0;
    while (true) {
        const std::size_t first = behindBlanks(line, from);
        if (!quoteAt(line, first)) {
            const std::size_t end = find(line, delimiter_, from);
            // emplace_back() first: copying bytes that were written a moment ago stalls.
            fields.emplace_back().text = line.substr(from, end == kNone ? kNone : end - from);
            if (padded_) fields.back().text = trimmed(fields.back().text);
            if (end == kNone) return RejectReason::kNone;
            from = end + 1;
            continue;
        }
        std::size_t quote = findQuote(line, first + 1);
        while (quote != kNone && quoteAt(line, quote + 1))
            quote = findQuote(line, quote + 2);
        if (quote == kNone) return RejectReason::kUnclosedQuote;
        fields.push_back({line.substr(first + 1, quote - first - 1), true});
        const std::size_t next = behindBlanks(line, quote + 1);
        if (next == line.size()) return RejectReason::kNone;
        if (line[next] != delimiter_) return RejectReason::kTextBehindQuote;
        from = next + 1;
    }
}

// In front of anything that needs no escape it is text, as in C:\temp and \N.
BytesView CsvSyntax::unescaped(const CsvField& field, ByteArena& arena) const
{
    const BytesView from = field.text;
    const auto holds = [from](std::optional<char> c) {
        return c && from.find(*c) != BytesView::npos;
    };
    if (!holds(quote_) && !holds(escape_)) return from;
    char* const text = arena.allocate(from.size());
    char* to = text;
    for (std::size_t i = 0; i < from.size(); ++i) {
        if (i + 1 < from.size()) {
            const char next = from[i + 1];
            const bool special =
                next == quote_ || next == escape_ || next == delimiter_ || next == '\n';
            if ((from[i] == escape_ && special) || (field.quoted && from[i] == quote_)) ++i;
        }
        *to++ = from[i];
    }
    return {text, static_cast<std::size_t>(to - text)};
}

bool CsvSyntax::isEscaped(BytesView row, std::size_t at) const
{
    std::size_t escapes = 0;
    while (escapes < at && row[at - escapes - 1] == escape_)
        ++escapes;
    return escapes % 2 == 1;
}

bool CsvSyntax::opensField(BytesView row, std::size_t at) const
{
    while (at > 0 && isBlank(row[at - 1]))
        --at;
    return at == 0 || (row[at - 1] == delimiter_ && !isEscaped(row, at - 1))
           || (at == kByteOrderMark.size() && row.starts_with(kByteOrderMark));
}

}  // namespace foreshard
