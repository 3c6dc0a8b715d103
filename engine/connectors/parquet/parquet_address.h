#pragma once
// Where the files of a parquet: or parquet+s3: address are, and what their paths mean. Any thread.
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/repository/file_storage.h"

#include <set>

namespace foreshard {

// The value in the name of a partition folder that stands for NULL.
inline constexpr BytesView kNullPartition = "__HIVE_DEFAULT_PARTITION__";

class ParquetAddress {
public:
    // `place` is what follows the scheme. Opens nothing. kInvalid.
    static Result<ParquetAddress> of(const Connector& connector, const std::string& place,
                                     const std::map<std::string, std::string>& parameters);

    Result<std::unique_ptr<FileStorage>> connect() const;
    bool isLocal() const { return bucket_.empty(); }
    bool sharesStorageWith(const ParquetAddress& other) const;
    // The prefix of the paths in it, if the address is a folder.
    std::string folder() const { return path_.empty() ? path_ : path_ + '/'; }
    // For a sink: the folder beside its own, without a final slash.
    std::string stagingFolder() const;
    // Fails if that folder would not be as durable as the sink's, which must exist.
    Status prepareStagingFolder() const;

    // The rest is for a source: a file, a folder or a pattern. Every file's path begins with
    // root(), and the remainder identifies the file.
    std::string root() const;
    // Of a folder: whether it may contain such a file.
    bool matches(const std::string& path, bool isFolder) const;
    struct Listing {
        std::vector<StoredFile> files;  // in the order of their names
        std::string skipped = {};       // a file that may have rows, but has another extension
        // In S3: the other keys with the listed prefix, which spare requests for table logs.
        std::set<std::string> others = {};
    };
    Result<Listing> list(FileStorage& storage) const;
    // See source/table_formats.h. A single file is always accepted.
    Status checkNoTableFormat(FileStorage& storage, const Listing& listing) const;

private:
    std::string bucket_;        // its URL; empty: the file system
    std::string path_;          // without a final slash
    std::size_t wildcard_ = 0;  // the first one in path_, or npos
};

// By column, from the folders named COLUMN=VALUE in `path`. Nothing is NULL.
std::vector<std::pair<std::string, std::optional<Bytes>>> partitionValuesOf(
    const std::string& path);

}  // namespace foreshard
