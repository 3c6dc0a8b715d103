#include "engine/storage/correlation/offset_set.h"

#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <roaring/roaring.h>
#include <utility>

namespace foreshard {

namespace {

std::uint32_t highHalf(std::uint64_t value) { return static_cast<std::uint32_t>(value >> 32U); }
std::uint32_t lowHalf(std::uint64_t value) { return static_cast<std::uint32_t>(value); }

Error damaged(const char* what)
{
    return {Errc::kCorrupt, std::string("read offset bitmap: ") + what
                                + ": the index is damaged: rebuild it from its segment"};
}

}  // namespace

void OffsetSet::Free::operator()(roaring_bitmap_s* bitmap) const { roaring_bitmap_free(bitmap); }

OffsetSet OffsetSet::of(std::vector<Offset> offsets, Offset base)
{
    if (!std::ranges::is_sorted(offsets)) std::ranges::sort(offsets);
    FS_CHECK(offsets.empty() || offsets.front() >= base);
    OffsetSet set;
    for (auto next = offsets.begin(); next != offsets.end();) {
        const Offset first = *next;
        std::vector<std::uint32_t> steps;
        for (; next != offsets.end() && *next - first <= UINT32_MAX; ++next)
            steps.push_back(static_cast<std::uint32_t>(*next - first));
        set.add(first - base, std::move(steps));
    }
    return set;
}

void OffsetSet::add(std::uint64_t first, std::vector<std::uint32_t> steps)
{
    for (auto from = steps.begin(); from != steps.end();) {
        const std::uint32_t high = highHalf(first + *from);
        const auto to = std::partition_point(
            from, steps.end(), [=](std::uint32_t step) { return highHalf(first + step) == high; });
        std::for_each(from, to, [=](std::uint32_t& step) { step = lowHalf(first + step); });
        Bitmap& bitmap = bitmaps_[high];
        if (bitmap == nullptr) bitmap.reset(roaring_bitmap_create());
        FS_CHECK(bitmap != nullptr);
        roaring_bitmap_add_many(bitmap.get(), static_cast<std::size_t>(to - from), &*from);
        from = to;
    }
}

void OffsetSet::compress()
{
    for (const auto& [high, bitmap] : bitmaps_)
        roaring_bitmap_run_optimize(bitmap.get());
}

bool OffsetSet::contains(std::uint64_t distance) const
{
    const auto found = bitmaps_.find(highHalf(distance));
    return found != bitmaps_.end()
           && roaring_bitmap_contains(found->second.get(), lowHalf(distance));
}

std::uint64_t OffsetSet::size() const
{
    std::uint64_t total = 0;
    for (const auto& [high, bitmap] : bitmaps_)
        total += roaring_bitmap_get_cardinality(bitmap.get());
    return total;
}

void OffsetSet::encodeTo(Bytes& out) const
{
    appendNumber(out, static_cast<std::uint32_t>(bitmaps_.size()));
    for (const auto& [high, bitmap] : bitmaps_) {
        Bytes body(roaring_bitmap_portable_size_in_bytes(bitmap.get()), '\0');
        roaring_bitmap_portable_serialize(bitmap.get(), body.data());
        appendNumber(out, high);
        appendNumber(out, static_cast<std::uint32_t>(body.size()));
        out.append(body);
    }
}

Result<OffsetSet> OffsetSet::decodeFrom(NumberReader& reader)
{
    OffsetSet set;
    const auto count = reader.take<std::uint32_t>();
    for (std::uint32_t i = 0; i < count; ++i) {
        const auto high = reader.take<std::uint32_t>();
        const auto length = reader.take<std::uint32_t>();
        const BytesView body = reader.takeBytes(length);
        if (!reader.ok()) return damaged("it is truncated");
        // The length is checked before reading: CRoaring 0.2.66 must not be given a bitmap whose
        // own size does not fit the bytes.
        if (roaring_bitmap_portable_deserialize_size(body.data(), body.size()) != body.size())
            return damaged("its length is invalid");
        Bitmap bitmap(roaring_bitmap_portable_deserialize_safe(body.data(), body.size()));
        if (bitmap == nullptr) return damaged("it cannot be read");
        if (!set.bitmaps_.emplace(high, std::move(bitmap)).second)
            return damaged("it contains a duplicate part");
    }
    if (!reader.ok()) return damaged("it is missing");
    return set;
}

}  // namespace foreshard
