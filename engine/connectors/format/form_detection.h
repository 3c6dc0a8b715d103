#pragma once
// Works out from the first rows of a CSV file how its numbers and dates are written, and from
// those of a JSON file how its dates are. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"
#include "engine/connectors/format/csv/csv_header.h"

#include <optional>
#include <string>
#include <vector>

namespace foreshard {

struct DetectedForms {
    std::vector<std::string> words;     // of the dialect, such as "decimal=,"
    std::vector<std::string> findings;  // for the user: "the delimiter ';'"
    std::vector<std::string> doubts;    // whole messages, each with a value and a flag
    char delimiter = ',';
    bool isDecimalGiven = false;
    // The doubt about numbers that could be misread without a rejected row. It refuses a new job.
    std::optional<std::size_t> refusal = {};
};

// From the values of number columns. `commasNeeded`: how many must have a comma for it to be the
// decimal mark.
void detectNumbers(const std::vector<std::string>& values, std::size_t commasNeeded,
                   DetectedForms& found);
// From the values of time columns, if the first one looks like a date with its year last.
void detectDates(const std::vector<std::string>& values, DetectedForms& found);
// Of a header that was found in `text`.
void describeLayout(BytesView text, const CsvHeader& header, const Dialect& dialect,
                    DetectedForms& found);

// `text`: the start of the file; `complete`: all of it. Options that the job has are not detected.
Result<DetectedForms> detectForms(const StreamSchema& schema, std::size_t source, BytesView text,
                                  bool complete);

// Such as "9 Jan 2026" and "Friday, January 9th, 2026 10:00". Empty if the value is no such date.
// The format is that of the date, without the time of day.
std::string formatOfNamedDate(BytesView value);

}  // namespace foreshard
