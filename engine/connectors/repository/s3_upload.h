#pragma once
// S3Upload writes one object as a multipart upload. It remembers the confirmed parts, so a retry
// resumes after them. One thread at a time; internal to this folder.
#include "engine/connectors/repository/s3_connection.h"

#include <string>
#include <utility>
#include <vector>

namespace foreshard {

class S3Upload {
public:
    static constexpr std::size_t kSinglePutBytesMax = 64U << 20U;

    S3Upload(S3Connection& connection, std::string path)
        : connection_(connection), path_(std::move(path))
    {
    }

    const std::string& path() const { return path_; }
    // One attempt, with the errors of ObjectStore::put(). REQUIRES: the same `data` in every call.
    Status resume(const Pieces& data);

private:
    Status create();
    Status sendParts(const Pieces& data);
    Status complete();
    Error refused(const std::string& request, const S3Reply& reply);

    S3Connection& connection_;
    const std::string path_;
    std::string idQuery_;  // "uploadId=..."; empty if no upload is open
    std::vector<std::string> etags_;
};

}  // namespace foreshard
