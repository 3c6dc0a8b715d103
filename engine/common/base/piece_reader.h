#pragma once
// Reads pieces as if they were one. Borrows them. Pure.
#include "engine/common/base/shared_bytes.h"

namespace foreshard {

class PieceReader {
public:
    explicit PieceReader(const Pieces& pieces) : pieces_(pieces) {}

    // Copies the next `length` bytes, or as many as are left, and says how many.
    std::size_t read(char* to, std::size_t length)
    {
        std::size_t done = 0;
        while (done < length && (!rest_.empty() || next_ < pieces_.size())) {
            if (rest_.empty()) rest_ = pieces_[next_++];
            const std::size_t copied = rest_.copy(to + done, length - done);
            rest_.remove_prefix(copied);
            done += copied;
        }
        return done;
    }
    void rewind()
    {
        next_ = 0;
        rest_ = {};
    }

private:
    const Pieces& pieces_;
    std::size_t next_ = 0;
    BytesView rest_;  // of the piece in front of that
};

}  // namespace foreshard
