#pragma once
// Finds the header of a CSV file as people and spreadsheets save it: below a title or a `sep=`
// line, with any usual delimiter, and with names in any letter case. The result depends only on the
// text up to the header's end, so a resumed run finds the same one. Pure.
#include "engine/connectors/format/csv/dialect.h"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace foreshard {

struct CsvHeader {
    std::size_t begin = 0;  // of its line
    std::size_t end = 0;    // after its line end
    char delimiter = ',';
    bool padded = false;  // blanks follow its delimiters
    std::vector<std::string> names = {};
};

// The line that names most of the `wanted` columns; if none names any, the first that is not blank.
// `complete`: no more text will follow. Nothing: there is no such line yet.
std::optional<CsvHeader> findCsvHeader(BytesView text, bool complete, const Dialect& dialect,
                                       std::span<const std::string> wanted);

// For a reader that knows no names: the first line that is as wide as the rows after it.
std::optional<CsvHeader> guessCsvHeader(BytesView text, const Dialect& dialect);

// The columns with exactly this name or, if there is none, with this name in another letter case.
std::vector<std::size_t> columnsNamed(const std::string& wanted,
                                      const std::vector<std::string>& names);

}  // namespace foreshard
