#pragma once
// A job tried on the first rows of a file, by the engine's own parser and operators. Writes
// nothing.
#include "app/host/run_options.h"
#include "ui/bridge/stream_preview.h"

#include <string>
#include <vector>

namespace foreshard {

struct FileStart {
    static constexpr std::size_t kRowsMax = 1000;  // that are tried

    std::string source;
    std::string pattern;
    std::vector<std::string> fields;
    Bytes bytes;
    bool whole = false;  // the file has no more
    std::vector<std::string> dialect = {};
    std::function<Result<Bytes>()> readFurther = {};  // a longer beginning; may be empty
};

// Those of the first `rows` that are records, each with one text a field.
Result<std::vector<std::vector<std::string>>> firstRowsOf(const FileStart& file, std::size_t rows);

// Without a source.
RunWords runWordsOf(const ui::JobWords& job);

// REQUIRES: the operator is no script and no plug-in, which would run in this process.
ui::StreamTrial tryJob(const FileStart& file, const ui::JobWords& job);

}  // namespace foreshard
