#pragma once
// FileStorage holds files that are written once: a file system, or an S3 bucket whose keys are the
// paths. Calls block, and come from one thread at a time. kUnavailable and kBusy may pass.
#include "engine/common/base/result.h"
#include "engine/common/base/shared_bytes.h"

#include <functional>
#include <memory>

namespace foreshard {

struct StoredFile {
    std::string path;
    std::uint64_t size = 0;
    std::int64_t modifiedNs = 0;
    std::uint64_t version = 0;  // changes when the file is rewritten
};

class FileStorage {
public:
    using Filter = std::function<bool(const std::string& path, bool isFolder)>;
    struct Range {
        Bytes bytes;  // fewer than requested only at the end of the file
        std::uint64_t version = 0;
    };
    static constexpr std::size_t kWhole = SIZE_MAX;

    virtual ~FileStorage() = default;
    // The files at any depth whose paths begin with `prefix`, in any order. `filter` may be empty.
    virtual Result<std::vector<StoredFile>> list(const std::string& prefix,
                                                 const Filter& filter) = 0;
    // kNotFound. REQUIRES: length > 0.
    virtual Result<Range> read(const std::string& path, std::uint64_t position,
                               std::size_t length) = 0;
    // Atomic and durable. False: the file exists, and is unchanged. A crash may leave a temporary
    // file whose path begins with `scratch`.
    virtual Result<bool> create(const std::string& path, const SharedBytes& content,
                                const std::string& scratch) = 0;
    // Durable, and in this order. A missing file is no error.
    virtual Status remove(const std::vector<std::string>& paths) = 0;
};

// Paths are absolute.
std::unique_ptr<FileStorage> localFileStorage();
// Creates `path`, unless it exists, with the group and the permissions of the folder `model`.
// kUnsupported: files could not be renamed from one to the other, or a stranger owns `path`.
Status createFolderLike(const std::string& path, const std::string& model);
// `bucketUrl` is http[s]://HOST/BUCKET?region=REGION. Sends no request. kInvalid: the URL is wrong,
// or no credentials are configured. Above 64 MiB, create() replaces an existing object.
Result<std::unique_ptr<FileStorage>> s3FileStorage(const std::string& bucketUrl);

}  // namespace foreshard
