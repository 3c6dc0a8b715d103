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

    bool succeeded() const { return status == 200 || status == 204; }
    // The contents of the XML elements with this name, which must contain only text.
    std::vector<std::string> texts(const std::string& element) const;
    // The first of them, or an empty string.
    std::string text(const std::string& element) const;
};

// The error for a refused `request`, with the codes of ObjectStore::put(). `renewable` says
// whether the credentials can change while the process runs.
Error s3Refusal(const std::string& request, const S3Reply& reply, bool renewable);

}  // namespace foreshard
