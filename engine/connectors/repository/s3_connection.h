#pragma once
// S3Connection signs and sends one request at a time over a persistent connection. It knows nothing
// of buckets and objects. One thread at a time; internal to this folder.
#include "engine/common/base/shared_bytes.h"
#include "engine/connectors/repository/aws_http_client.h"
#include "engine/connectors/repository/s3_address.h"
#include "engine/connectors/repository/s3_credentials.h"
#include "engine/connectors/repository/s3_reply.h"

#include <atomic>
#include <memory>
#include <string>

namespace foreshard {

struct S3Call {
    std::string method;
    std::string path;
    std::string query = {};  // encoded, and sorted by name
    Pieces payload = {};
    std::string header = {};  // a further one, which is not signed
};

class S3Connection {
public:
    S3Connection(S3Address address, std::shared_ptr<S3CredentialSource> credentials,
                 const std::atomic<bool>& ending);

    // Call this before the first request. kInvalid: no credentials are configured.
    static Result<std::shared_ptr<S3CredentialSource>> prepare();
    // Succeeds if a complete reply arrived, whatever its status. If the address has no region, the
    // server may correct the default one.
    Result<S3Reply> send(const S3Call& call);
    static Error refusal(const std::string& request, const S3Reply& reply);

private:
    Result<S3Reply> sendTo(const S3Address& address, const S3Call& call);

    S3Address address_;
    const bool isRegionGiven_;
    const std::shared_ptr<S3CredentialSource> credentials_;
    const std::atomic<bool>& ending_;
    AwsHttpClient http_;
};

}  // namespace foreshard
