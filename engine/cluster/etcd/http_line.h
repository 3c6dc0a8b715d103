#pragma once
// HttpLine posts one request at a time and waits for its answer; connections are kept for the next.
// It knows nothing of what is said. Used by one thread at a time.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/cluster/etcd/etcd_uri.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace foreshard {

struct HttpReply {
    long status = 0;
    Bytes body;
};

class HttpLine {
public:
    // Gets the answer piece by piece. False ends the request.
    using Take = std::function<bool(BytesView piece)>;
    // Asked ten times a second at least, with the bytes sent and received so far. False ends the
    // request.
    using GoesOn = std::function<bool(std::uint64_t moved)>;

    // Of `uri` it takes the files for TLS.
    explicit HttpLine(const EtcdUri& uri);
    ~HttpLine();
    HttpLine(const HttpLine&) = delete;
    HttpLine& operator=(const HttpLine&) = delete;

    // Sets the Authorization header of later requests; an empty `token` removes it.
    void authorize(const std::string& token);
    // Returns the HTTP status once a whole answer came. kTimeout: `goesOn` has ended it; else
    // kUnavailable. After an error the server may have got the request or not.
    Result<long> post(const std::string& url, BytesView body, const Take& take,
                      const GoesOn& goesOn);

private:
    struct Handles;
    Status await(const GoesOn& goesOn);

    std::unique_ptr<Handles> handles_;
};

}  // namespace foreshard
