#pragma once
// ClientEncoding converts between the server's UTF-8 and a connection's client_encoding. Copies
// share their converters, so all must stay on one thread.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <memory>

namespace foreshard::pg {

class ClientEncoding {
public:
    // Takes PostgreSQL's names and aliases. kUnsupported.
    static Result<ClientEncoding> named(const std::string& name);

    const char* name() const { return name_; }
    // Bytes that are not UTF-8 become U+FFFD. kInvalid: the encoding lacks a character.
    Status encode(Bytes& text) const;
    // For names and messages: a missing character becomes a question mark.
    Bytes encodedLossily(BytesView text) const;
    // kInvalid. The text of a UTF-8 client is not checked.
    Result<Bytes> decoded(BytesView text) const;

private:
    const char* name_ = "UTF8";
    std::shared_ptr<void> encoder_;  // both are null for UTF-8
    std::shared_ptr<void> decoder_;
};

}  // namespace foreshard::pg
