#pragma once
// FactDivision collects the facts of star joins for the buckets of new partitions. The facts of
// several old buckets may meet in one, so their pages get new numbers and lose their indexes. Pure.
#include "engine/common/base/bytes.h"

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

namespace foreshard {

class FactDivision {
public:
    struct Bucket {
        std::size_t partition = 0;
        std::uint32_t slot = 0;
        std::size_t tables = 0;  // of its stage
        friend auto operator<=>(const Bucket&, const Bucket&) = default;
    };
    using Put =
        std::function<void(const Bucket&, BytesView key, std::int64_t word, BytesView bytes)>;

    void addPage(Bucket to, BytesView facts) { pages_[to].emplace_back(facts); }
    void merge(FactDivision other);
    // Passes on the entries of each bucket's log.
    void finish(const Put& put) &&;

private:
    std::map<Bucket, std::vector<Bytes>> pages_;
};

}  // namespace foreshard
