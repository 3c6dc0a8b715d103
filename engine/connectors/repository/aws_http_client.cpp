#include "engine/connectors/repository/aws_http_client.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kConnectTimeout = 2s;
constexpr Nanos kStallMin = 4s;
constexpr Nanos kStallMax = 512s;
constexpr std::size_t kObjectBytesMax = 5ULL << 30U;  // unless the reply announces a larger size
constexpr std::size_t kTextBytesMax = 16U << 20U;     // of any other reply

Error transportError(const Error& error)
{
    const char* const advice = error.code == Errc::kInvalid
                                   ? "use a valid URL with a host name from the server's "
                                     "certificate, and add its CA to the system's trust store"
                                   : "check the URL, and that the server is running";
    return Error{Errc::kUnavailable, "no reply: " + error.message}.withAdvice(advice);
}

}  // namespace

std::string signingTimeNow()
{
    const std::time_t now = std::time(nullptr);
    std::tm parts{};
    ::gmtime_r(&now, &parts);
    std::array<char, 32> text{};
    return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", &parts)};
}

AwsHttpClient::AwsHttpClient(const std::atomic<bool>& ending)
    : ending_(ending), writeStall_(kStallMin)
{
}

Result<S3Reply> AwsHttpClient::send(const AwsHttpCall& call)
{
    if (ending_) return Error{Errc::kUnavailable, "the connection is closing"};
    const bool writes = call.method == "PUT" || call.method == "POST";
    const bool readsObject = call.method == "GET" && call.transfersObject;
    Result<HttpResponse> reply =
        http_.send({.method = call.method,
                    .url = call.url,
                    .headers = call.headers,
                    .body = call.payload,
                    .limits = {.connecting = kConnectTimeout,
                               .stall = writes ? writeStall_ : kStallMin,
                               .replyBytes = readsObject ? kObjectBytesMax : kTextBytesMax,
                               .allowsAnnouncedSize = readsObject},
                    .usesProxy = !call.isLocal,
                    .isCancelled = [this](std::uint64_t) { return ending_.load(); }});
    // The quick requests of a multipart upload say nothing about the time its completion takes.
    if (writes && (!reply.ok() || call.transfersObject)) adaptStallLimit(reply);
    if (!reply.ok()) return transportError(reply.error());
    return S3Reply{reply->status, std::move(reply->body), http_.replyHeader("ETag"),
                   http_.replyHeader("x-amz-bucket-region")};
}

// With a fixed limit, no write would succeed on a server that always needs longer to confirm it.
void AwsHttpClient::adaptStallLimit(const Result<HttpResponse>& outcome)
{
    if (outcome.ok()) {
        if (4 * http_.duration() < writeStall_) writeStall_ = std::max(writeStall_ / 2, kStallMin);
    } else if (outcome.error().code == Errc::kTimeout && http_.wasSent()) {
        writeStall_ = std::min(2 * writeStall_, kStallMax);
    }
}

}  // namespace foreshard
