#pragma once
// The records of a file, read and parsed beforehand and handed out from memory as often as wanted:
// what the engine takes without any reading.
#include "engine/common/base/result.h"
#include "engine/connectors/source/source.h"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

// Shared by the sources that read it, one after the other.
class ParsedFile {
public:
    // Of a csv file with the columns `key` and `value`.
    static Result<std::shared_ptr<const ParsedFile>> read(const std::string& csvPath);

    const std::vector<Source::Batch>& batches() const { return batches_; }

private:
    std::vector<Source::Batch> batches_;
};

// The file's records `passes` times over, behind one header.
std::unique_ptr<Source> memorySource(std::shared_ptr<const ParsedFile> file, std::uint64_t passes);

}  // namespace foreshard
