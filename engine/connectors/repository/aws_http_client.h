#pragma once
// AwsHttpClient sends one request at a time over a persistent connection. It neither signs nor
// retries, and follows no redirect. One thread at a time; internal to this folder.
#include "engine/common/http/http_client.h"
#include "engine/connectors/repository/s3_reply.h"

#include <atomic>

namespace foreshard {

struct AwsHttpCall {
    std::string method;
    std::string url;
    std::vector<std::string> headers = {};
    Pieces payload = {};
    bool transfersObject = false;  // as opposed to a listing, keys or a step of a multipart upload
    bool isLocal = false;          // must not pass through a proxy
};

class AwsHttpClient {
public:
    explicit AwsHttpClient(const std::atomic<bool>& ending);

    // Succeeds if a complete reply arrived, whatever its status.
    Result<S3Reply> send(const AwsHttpCall& call);

private:
    void adaptStallLimit(const Result<HttpResponse>& outcome);

    const std::atomic<bool>& ending_;
    HttpClient http_;
    Nanos writeStall_;
};

// For S3Request::time.
std::string signingTimeNow();

}  // namespace foreshard
