#pragma once
// The names of the files that rotation has closed. The third one of out.jsonl is the hidden
// .out.000003.jsonl, until it is published as out.000003.jsonl, perhaps with .gz or .zst. Pure.
#include "engine/common/base/result.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace foreshard {

struct ClosedFile {
    std::uint64_t number = 0;  // from 1
    bool hidden = false;
    std::string suffix = {};  // of its compression
};

class ClosedFiles {
public:
    explicit ClosedFiles(const std::string& sinkPath);

    const std::string& folder() const { return folder_; }
    std::string pathOf(const ClosedFile& file) const;
    // Of a name in folder(). Nothing: it is none of them.
    std::optional<ClosedFile> parse(std::string_view name) const;

private:
    std::string fileName(const ClosedFile& file) const;

    std::string folder_;
    std::string stem_;
    std::string extension_;  // with its dot
};

// Of somebody else's file that is named like a closed one.
Error nameIsTaken(const std::string& path);

// It is named like a closed file of some sink, and not compressed.
bool isClosedFile(const std::string& path);

}  // namespace foreshard
