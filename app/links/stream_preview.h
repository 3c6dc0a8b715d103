#pragma once
// What a file looks like as a stream: its format and dialect are guessed, and its rows read by the
// engine's own parser. Reads its first 256 KiB.
#include "engine/common/base/result.h"

#include <string>
#include <vector>

namespace foreshard {

struct StreamPreview {
    std::string source;               // as `foreshard run --source` takes it
    std::string pattern = {};         // of lines: as `--pattern`
    std::vector<std::string> fields;  // at least one
    // The first ones, each with one text a field.
    std::vector<std::vector<std::string>> rows;
    std::vector<std::string> dialect = {};
    std::string timeField = {};  // the first one that holds times, if any
};

// kInvalid: the file is empty, or is not text.
Result<StreamPreview> previewStream(const std::string& path);

// A number counts if it is a Unix time from 2001 to 2100.
bool looksLikeATime(const std::string& text);

}  // namespace foreshard
