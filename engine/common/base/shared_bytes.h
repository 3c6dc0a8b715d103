#pragma once
// Bytes that several hold and nobody changes: what was built once is written, sent and kept from
// where it lies. Any thread may hold and drop them.
#include "engine/common/base/bytes.h"

#include <memory>
#include <utility>
#include <vector>

namespace foreshard {

class SharedBytes {
public:
    SharedBytes() : SharedBytes(Bytes{}) {}
    // Implicit both ways: a message is built as Bytes and read as Bytes.
    SharedBytes(Bytes bytes) : bytes_(std::make_shared<const Bytes>(std::move(bytes))) {}
    SharedBytes(const char* text) : SharedBytes(Bytes(text)) {}
    operator const Bytes&() const { return *bytes_; }
    operator BytesView() const { return *bytes_; }

    std::size_t size() const { return bytes_->size(); }
    bool empty() const { return bytes_->empty(); }
    friend bool operator==(const SharedBytes& a, const SharedBytes& b)
    {
        return *a.bytes_ == *b.bytes_;
    }

private:
    std::shared_ptr<const Bytes> bytes_;  // never null
};

// What is to lie one behind the other.
using Pieces = std::vector<SharedBytes>;

inline std::size_t sizeOf(const Pieces& pieces)
{
    std::size_t bytes = 0;
    for (const SharedBytes& piece : pieces)
        bytes += piece.size();
    return bytes;
}

inline Bytes joined(const Pieces& pieces)
{
    Bytes all;
    all.reserve(sizeOf(pieces));
    for (const SharedBytes& piece : pieces)
        all += BytesView(piece);
    return all;
}

}  // namespace foreshard
