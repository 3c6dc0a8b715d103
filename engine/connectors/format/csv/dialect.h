#pragma once
// How the rows of a source are written: StreamSchema::dialect, taken apart. Pure.
#include "engine/common/base/result.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/common/model/rows/record.h"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace foreshard {

struct Dialect {
    // Of csv.
    char delimiter = ',';
    std::optional<char> quote = '"';
    std::optional<char> escape;  // makes text of the character behind it
    bool header = true;
    std::vector<std::string> columns;  // in place of the header's names, or of column1, column2...
    bool delimiterGiven = false;
    bool detectsLayout = false;  // see csv_header.h
    bool padded = false;         // blanks around an unquoted field are not part of it
    std::optional<bool> skipsEmptyRows;  // of bare delimiters; by default only in jobs of flags
    bool unionByName = false;    // a column that the header lacks is NULL
    // Of lines: an expression that the first line of every record matches.
    std::string recordStart;
    std::string comment;   // lines that begin so are no rows
    std::string encoding;  // as iconv calls it; empty: UTF-8, or what the first bytes say

    std::vector<std::string> nulls;  // texts that stand for no value
    char decimal = '.';
    std::string thousands;
    std::vector<std::string> timeFormats;  // the first one that fits counts
    std::string timeZone;                  // of times that name none; empty: UTC
    std::string timeYear;                  // likewise

    std::optional<std::int64_t> futureMaxMs;  // --max-future; kNeverMs for off

    friend bool operator==(const Dialect&, const Dialect&) = default;

    bool hasPlainNumbers() const { return decimal == '.' && thousands.empty(); }
    bool hasPlainFields() const
    {
        return hasPlainNumbers() && nulls.empty() && timeFormats.empty() && timeZone.empty();
    }
};

// Ends the error about a file of a set that lacks a column.
inline constexpr const char* kUnionByNameHint =
    "; to read a missing column as NULL, set union_by_name = 'true' or --union-by-name";

// One of the words, for a command line.
struct DialectOption {
    const char* name;
    const char* value;  // what stands for it; null: it has none, and is written NAME=true
    const char* help;
    bool many = false;  // may be given again
};
std::span<const DialectOption> dialectOptions();

// `source`: which of several. kInvalid names the option.
Result<Dialect> dialectOf(const StreamSchema& schema, std::size_t source = 0);
// Whether the files of a set may repeat each other.
bool allowsCopies(const StreamSchema& schema, std::size_t source);
// kInvalid: an option would have no effect on this format.
Status checkDialect(const Dialect& dialect, RecordFormatKind format);

}  // namespace foreshard
