#include "engine/connectors/repository/s3_connection.h"

#include "engine/common/base/sha256.h"

#include <utility>

namespace foreshard {

S3Connection::S3Connection(S3Address address, std::shared_ptr<S3CredentialSource> credentials,
                           const std::atomic<bool>& ending)
    : address_(std::move(address)),
      isRegionGiven_(!address_.region.empty()),
      credentials_(std::move(credentials)),
      ending_(ending),
      http_(ending)
{
    if (address_.region.empty()) address_.region = address_.regionOfHost();
    if (address_.region.empty()) address_.region = AwsConfig::ofProcess().region();
}

Result<std::shared_ptr<S3CredentialSource>> S3Connection::prepare()
{
    auto credentials = std::make_shared<S3CredentialSource>();
    FS_TRY_STATUS(credentials->check());
    return credentials;
}

Error S3Connection::refusal(const std::string& request, const S3Reply& reply)
{
    return s3Refusal(request, reply, S3CredentialSource::isRenewable());
}

Result<S3Reply> S3Connection::send(const S3Call& call)
{
    FS_TRY(S3Reply reply, sendTo(address_, call));
    if (isRegionGiven_ || !reply.refusesRegion()) return reply;
    std::string region = reply.bucketRegion.empty() ? reply.text("Region") : reply.bucketRegion;
    if (region.empty()) region = kDefaultAwsRegion;
    const S3Address corrected = address_.inRegion(region);
    if (corrected.region == address_.region) return reply;
    FS_TRY(reply, sendTo(corrected, call));
    if (!reply.refusesRegion()) address_ = corrected;
    return reply;
}

Result<S3Reply> S3Connection::sendTo(const S3Address& address, const S3Call& call)
{
    FS_TRY(const S3Credentials keys, credentials_->current(ending_));
    const Bytes hash = Sha256().addAll(call.payload).digest();
    std::vector<std::string> headers = signedHeaders(
        {call.method, address.host, call.path, call.query, address.region, signingTimeNow(), hash},
        keys);
    if (!call.header.empty()) headers.push_back(call.header);
    const std::string url =
        address.scheme + address.host + call.path + (call.query.empty() ? "" : "?" + call.query);
    FS_TRY(S3Reply reply,
           http_.send({call.method, url, std::move(headers), call.payload, call.query.empty()}));
    if (reply.status >= 400 && reply.status <= 403) credentials_->invalidate();
    return reply;
}

}  // namespace foreshard
