#include "engine/connectors/format/csv/csv_header.h"

#include "engine/connectors/format/csv/csv_syntax.h"
#include "engine/connectors/format/field_values.h"

#include <algorithm>
#include <cctype>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kLinesSearched = 30;
constexpr std::size_t kHeaderLinesMax = 16;  // quoted names may contain line breaks

class HeaderSearch {
public:
    HeaderSearch(BytesView text, bool complete, Dialect dialect,
                 std::span<const std::string> wanted)
        : text_(text), complete_(complete), dialect_(std::move(dialect)), wanted_(wanted)
    {
    }

    std::optional<CsvHeader> run();
    std::optional<CsvHeader> guess();

private:
    struct Candidate {
        CsvHeader header;
        std::size_t matches = 0;  // of the wanted names
        bool unfinished = false;  // the rest of a quoted name is still to come
    };

    // npos: the line is incomplete.
    std::size_t endOfLine(std::size_t begin) const
    {
        const std::size_t feed = text_.find('\n', begin);
        if (feed != BytesView::npos) return feed + 1;
        return complete_ && begin < text_.size() ? text_.size() : BytesView::npos;
    }
    bool skips(BytesView line);
    Candidate readAs(std::size_t begin, char delimiter) const;
    Candidate bestAt(std::size_t begin) const;
    bool fitsRowsAfter(const CsvHeader& header) const;

    BytesView text_;
    bool complete_;
    Dialect dialect_;
    std::span<const std::string> wanted_;
};

bool HeaderSearch::skips(BytesView line)
{
    line = withoutByteOrderMark(withoutLineEnd(line));
    const BytesView hint = line.substr(line.starts_with('"') ? 1 : 0);
    if (hint.starts_with("sep=") && hint.size() > 4 && hint[4] != '"'
        && std::ispunct(static_cast<unsigned char>(hint[4] == '\t' ? ',' : hint[4])) != 0) {
        if (!std::exchange(dialect_.delimiterGiven, true)) dialect_.delimiter = hint[4];
        return true;
    }
    return line.find_first_not_of(" \t,;") == BytesView::npos
           || (!dialect_.comment.empty() && line.starts_with(dialect_.comment));
}

HeaderSearch::Candidate HeaderSearch::readAs(std::size_t begin, char delimiter) const
{
    Dialect dialect = dialect_;
    dialect.delimiter = delimiter;
    dialect.padded = false;
    const CsvSyntax syntax(dialect);
    Candidate candidate{{begin, endOfLine(begin), delimiter}};
    std::vector<CsvField> fields;
    for (std::size_t end = candidate.header.end, lines = 1;; ++lines) {
        const RejectReason fault =
            syntax.split(withoutLineEnd(text_.substr(begin, end - begin)), fields);
        if (fault == RejectReason::kNone) {
            candidate.header.end = end;
            break;
        }
        if (fault != RejectReason::kUnclosedQuote || lines == kHeaderLinesMax) return candidate;
        end = endOfLine(end);
        candidate.unfinished = end == BytesView::npos && !complete_;
        if (end == BytesView::npos) return candidate;
    }
    ByteArena arena;
    CsvHeader& header = candidate.header;
    for (const CsvField& field : fields) {
        const bool followsBlank = !header.names.empty() && field.text.starts_with(' ');
        header.padded = header.padded || (!field.quoted && followsBlank);
        header.names.emplace_back(trimmed(syntax.text(field, arena)));
    }
    for (const std::string& name : wanted_)
        candidate.matches += columnsNamed(name, header.names).empty() ? 0U : 1U;
    return candidate;
}

HeaderSearch::Candidate HeaderSearch::bestAt(std::size_t begin) const
{
    Candidate best = readAs(begin, dialect_.delimiter);
    if (dialect_.delimiterGiven) return best;
    for (const char delimiter : {',', ';', '\t', '|'}) {
        if (delimiter == dialect_.quote || delimiter == dialect_.escape) continue;
        Candidate other = readAs(begin, delimiter);
        const bool splits = best.matches == 0 && best.header.names.size() < 2
                            && other.header.names.size() > best.header.names.size();
        if (other.matches > best.matches || splits) best = std::move(other);
    }
    return best;
}

std::optional<CsvHeader> HeaderSearch::run()
{
    std::optional<Candidate> best;
    std::size_t widest = 0;  // the most non-empty cells in a line so far
    for (std::size_t begin = 0, lines = 0, end = 0;
         lines < kLinesSearched && (end = endOfLine(begin)) != BytesView::npos; begin = end) {
        if (skips(text_.substr(begin, end - begin))) continue;
        ++lines;
        Candidate line = bestAt(begin);
        if (line.unfinished) break;
        const std::vector<std::string>& names = line.header.names;
        const std::size_t cells = names.size() - std::size_t(std::ranges::count(names, ""));
        // A single name may also be a value in a row, but a row is no wider than its header.
        const bool plausible = line.matches > 1 || cells > widest;
        widest = std::max(widest, cells);
        if (!best || (plausible && line.matches > best->matches)) best = std::move(line);
        if (best->matches >= std::min<std::size_t>(2, wanted_.size())) break;
    }
    return best ? std::optional(std::move(best->header)) : std::nullopt;
}

bool HeaderSearch::fitsRowsAfter(const CsvHeader& header) const
{
    const std::vector<std::string>& names = header.names;
    // A spreadsheet pads a title with delimiters.
    if (names.size() < 2 || std::count(names.begin() + 1, names.end(), "") + 1 == std::ssize(names))
        return false;
    std::size_t rows = 0;
    std::size_t fitting = 0;
    for (std::size_t at = header.end; rows < kLinesSearched && endOfLine(at) != BytesView::npos;) {
        const CsvHeader row = readAs(at, header.delimiter).header;
        if (!trimmed(withoutLineEnd(text_.substr(at, row.end - at))).empty()) ++rows;
        // Some programs end every row but the header with a delimiter.
        const bool isPadded = row.names.size() == names.size() + 1 && row.names.back().empty();
        if (row.names.size() == names.size() || isPadded) ++fitting;
        at = row.end;
    }
    return 2 * fitting > rows;
}

std::optional<CsvHeader> HeaderSearch::guess()
{
    std::optional<CsvHeader> first;
    for (std::size_t begin = 0, lines = 0, end = 0;
         lines < kLinesSearched && (end = endOfLine(begin)) != BytesView::npos; begin = end) {
        if (skips(text_.substr(begin, end - begin))) continue;
        CsvHeader line = bestAt(begin).header;
        const bool hasNumber = std::ranges::any_of(
            line.names, [](BytesView name) { return parseNumber(name).has_value(); });
        if (++lines > 1 && hasNumber) break;
        if (fitsRowsAfter(line)) return line;
        if (!first) first = std::move(line);
    }
    return first;
}

}  // namespace

std::optional<CsvHeader> guessCsvHeader(BytesView text, const Dialect& dialect)
{
    return HeaderSearch(text, true, dialect, {}).guess();
}

std::optional<CsvHeader> findCsvHeader(BytesView text, bool complete, const Dialect& dialect,
                                       std::span<const std::string> wanted)
{
    return HeaderSearch(text, complete, dialect, wanted).run();
}

std::vector<std::size_t> columnsNamed(const std::string& wanted,
                                      const std::vector<std::string>& names)
{
    const auto folded = [](char c) { return c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : int{c}; };
    const bool exact = std::ranges::find(names, wanted) != names.end();
    std::vector<std::size_t> columns;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (exact ? names[i] == wanted : std::ranges::equal(names[i], wanted, {}, folded, folded))
            columns.push_back(i);
    }
    return columns;
}

}  // namespace foreshard
