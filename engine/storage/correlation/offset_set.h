#pragma once
// An exact set of stream offsets: Roaring bitmaps (D. Lemire et al. 2016), one for each 2^32
// numbers. Private to engine/storage/correlation; offset_set.cpp alone includes CRoaring.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

struct roaring_bitmap_s;

namespace foreshard {

class NumberReader;

// Movable, not copyable.
class OffsetSet {
public:
    // `offsets` in any order; each is kept as its distance from `base`. REQUIRES: none is below
    // `base`.
    static OffsetSet of(std::vector<Offset> offsets, Offset base);

    // Adds the distances `first` + each of `steps`. REQUIRES: `steps` ascend.
    void add(std::uint64_t first, std::vector<std::uint32_t> steps);
    // Once all are added.
    void compress();

    bool contains(std::uint64_t distance) const;
    std::uint64_t size() const;

    // u32 count, then per bitmap u32 high half, u32 length, the portable Roaring format.
    void encodeTo(Bytes& out) const;
    static Result<OffsetSet> decodeFrom(NumberReader& reader);

private:
    struct Free {
        void operator()(roaring_bitmap_s* bitmap) const;
    };
    using Bitmap = std::unique_ptr<roaring_bitmap_s, Free>;

    std::map<std::uint32_t, Bitmap> bitmaps_;  // by the high half of the distance
};

}  // namespace foreshard
