#pragma once
// HttpClient sends one request at a time with libcurl, and keeps its connections for the next.
// The client neither retries nor follows redirects, and knows no service. One thread at a time.
#include "engine/common/base/result.h"
#include "engine/common/base/shared_bytes.h"
#include "engine/common/base/time.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

// Paths; each may be empty.
struct HttpTlsFiles {
    std::string authority = {};  // replaces the system's trust store
    std::string certificate = {};
    std::string key = {};
};

// A duration of zero sets no limit.
struct HttpLimits {
    Nanos total{0};
    Nanos connecting{0};
    Nanos stall{0};  // spent below 1,000 bytes per second, in whole seconds
    std::size_t replyBytes = 1U << 20U;
    bool allowsAnnouncedSize = false;  // a larger Content-Length raises `replyBytes`
};

struct HttpRequest {
    std::string method = "GET";
    std::string url = {};
    std::vector<std::string> headers = {};  // "Name: value"
    Pieces body = {};                       // of a PUT, POST or PATCH
    std::string login = {};                 // USER:PASSWORD
    HttpTlsFiles tls = {};
    HttpLimits limits = {};
    bool usesProxy = false;  // the one that the environment names
    bool allowsHttp2 = true;
    // Called at least ten times a second, with the bytes transferred so far. May be empty.
    std::function<bool(std::uint64_t bytes)> isCancelled = {};
    // If set, receives the body instead of the reply, without a size limit. False cancels.
    std::function<bool(BytesView piece)> onPiece = {};
};

struct HttpResponse {
    long status = 0;
    Bytes body;
};

class HttpClient {
public:
    HttpClient();
    ~HttpClient();
    HttpClient(const HttpClient&) = delete;
    HttpClient& operator=(const HttpClient&) = delete;

    // Blocks, and succeeds if a complete reply arrives, whatever its status. After an error, the
    // server may or may not have received the request.
    // kTimeout: a time limit was reached, or the request was cancelled. kUnsupported: the reply is
    // too large. kInvalid: the URL or a certificate is wrong. Any other failure is kUnavailable.
    Result<HttpResponse> send(const HttpRequest& request);

    // These three describe the latest request. A missing header is empty.
    std::string replyHeader(const char* name) const;
    bool wasSent() const;
    Nanos duration() const;

private:
    struct Handles;
    std::unique_ptr<Handles> handles_;  // null until the first request, which loads libcurl
};

}  // namespace foreshard
