#pragma once
// The beginning of a file that is to be read as a stream. Worked out by the program around the
// console.
#include "engine/common/base/result.h"
#include "engine/common/model/record.h"
#include "ui/bridge/result_rows.h"

#include <functional>
#include <string>
#include <vector>

namespace foreshard::ui {

// What is done with a stream, as `foreshard run` takes it. What is empty is not given.
struct JobWords {
    std::vector<std::string> lets = {};
    std::string where = {};
    std::string key = {};
    std::string time = {};
    std::string aggregates = {};
    std::string operation = {};  // --operator
    friend bool operator==(const JobWords&, const JobWords&) = default;
};

// The members of JobWords; each may use those before it.
enum class JobPart : std::uint8_t {
    kLets,
    kWhere,
    kKey,
    kTime,
    kAggregates,
    kOperation
};

struct JobFault {
    JobPart part = JobPart::kLets;
    std::string message;
};

struct TriedRow {
    std::uint64_t line = 0;
    std::vector<std::string> texts = {};  // by StreamTrial::fields
    RejectReason reason = RejectReason::kNone;
    bool late = false;
    bool duplicate = false;
};

// What a job makes of the first rows of a file.
struct StreamTrial {
    std::optional<JobFault> fault;    // then there is nothing else
    std::vector<std::string> fields;  // the new ones, then those of the file
    std::vector<TriedRow> rows;
    std::string absentField;      // asked for, and in none of these rows
    std::int64_t disorderMs = 0;  // the most that a record lay behind one before it
    ResultRows results;
    // Rows after the tried ones are further out of order than the lateness; see `disorderMs`.
    bool laterDisorder = false;
};

// How a file is written.
struct FileForm {
    std::string format;                     // csv, jsonl, json, lines
    std::string pattern = {};               // of lines; empty: one is guessed
    std::vector<std::string> dialect = {};  // as StreamSchema has it
};

struct StreamPreview {
    std::string source;               // as `foreshard run --source` takes it
    std::string pattern = {};         // of lines: as `--pattern`
    std::vector<std::string> fields;  // at least one
    // The first ones, each with one text a field.
    std::vector<std::vector<std::string>> rows;
    std::string timeField = {};  // the first one that holds times, if any
    // For any thread; may take a second. Empty: nobody can.
    std::function<StreamTrial(const JobWords&)> tryOut = {};
    std::vector<std::string> dialect = {};
    // The same file, taken as written so. Empty: nobody can.
    std::function<Result<StreamPreview>(const FileForm&)> readAs = {};
};

// kInvalid: what it holds is no text, or nothing.
using StreamPreviewer = std::function<Result<StreamPreview>(const std::string& path)>;

}  // namespace foreshard::ui
