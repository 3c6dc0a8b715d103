#pragma once
// A reply of an S3 server, and the meaning of a refusal. Pure; internal to this folder.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <string>
#include <vector>

namespace foreshard {

struct S3Reply {
    long status = 0;
    Bytes body;
    std::string etag;
    std::string bucketRegion = {};

    bool succeeded() const { return status == 200 || status == 204; }
    // The server is throttling or failing, and the same request may succeed later.
    bool isTransient() const;
    bool refusesRegion() const;
    // The contents of the XML elements with this name, which must contain only text.
    std::vector<std::string> texts(const std::string& element) const;
    // The first of them, or an empty string.
    std::string text(const std::string& element) const;
};

// Such as: 403 AccessDenied ("the server's reason"). The code and the reason may be empty.
std::string describeStatus(long status, const std::string& code, const std::string& reason);

// The error for a refused `request`, with the codes of ObjectStore::put(). `renewable` says
// whether the credentials can change while the process runs.
Error s3Refusal(const std::string& request, const S3Reply& reply, bool renewable);

}  // namespace foreshard
