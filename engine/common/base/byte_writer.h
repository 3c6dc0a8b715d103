#pragma once
// ByteWriter builds a byte string from many short parts, with one bounds check for each part.
#include "engine/common/base/short_copy.h"

#include <algorithm>
#include <utility>

namespace foreshard {

class ByteWriter {
public:
    explicit ByteWriter(std::size_t capacity = 0) : bytes_(capacity, '\0') {}

    // Where up to `size` bytes may be written. commit() then says where they end.
    char* room(std::size_t size)
    {
        if (bytes_.size() - used_ < size) bytes_.resize(std::max(used_ + size, used_ * 3 / 2));
        return bytes_.data() + used_;
    }
    void commit(const char* end) { used_ = static_cast<std::size_t>(end - bytes_.data()); }

    void append(BytesView part) { commit(copyShort(room(part.size()), part)); }
    void append(char byte)
    {
        *room(1) = byte;
        ++used_;
    }

    std::size_t size() const { return used_; }
    BytesView view() const { return {bytes_.data(), used_}; }
    void clear() { used_ = 0; }
    // Leaves the writer empty.
    Bytes take()
    {
        bytes_.resize(std::exchange(used_, 0));
        return std::exchange(bytes_, {});
    }

private:
    Bytes bytes_;
    std::size_t used_ = 0;
};

}  // namespace foreshard
