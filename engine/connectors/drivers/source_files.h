#pragma once
// SourceFiles lists the files that a source's address names, on a file system or in S3, without
// reading their rows. Calls block. One thread at a time; copy it only before the first listing.
#include "engine/common/env/file_tree.h"

#include <chrono>
#include <memory>
#include <optional>

namespace foreshard {

class FileStorage;
class ParquetAddress;

class SourceFiles {
public:
    // Nothing: the source does not read files.
    static std::optional<SourceFiles> of(const std::string& uri);

    // The files that are not empty, described as the source's FileLedger does. `withRotated` adds
    // those whose names begin like the source's.
    Result<std::vector<FileFacts>> list(bool withRotated = false);
    // Whether S3 was listed so recently that a caller who repeats the listing should wait.
    bool wasJustListed() const;
    // Identifies the file's first `end` bytes: the CRC-32C of the last 4 KiB of them, or in S3 the
    // object's version. Nothing: the file is shorter, or cannot be read.
    std::optional<std::uint32_t> checksumBefore(const FileFacts& file, std::uint64_t end) const;

private:
    bool isInS3() const;
    Result<std::vector<FileFacts>> listParquetFiles();

    std::string path_;
    std::shared_ptr<const ParquetAddress> parquet_;  // null: text files
    std::shared_ptr<FileStorage> storage_;
    std::chrono::steady_clock::time_point nextListing_;
};

}  // namespace foreshard
