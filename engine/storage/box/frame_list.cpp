#include "engine/storage/box/frame_list.h"

#include "engine/common/wire/varint.h"

namespace foreshard {
namespace {

template <class Visit>
void forEachEntryField(FrameEntry& a, const FrameEntry& b, const Visit& visit)
{
    visit(a.shard.value, b.shard.value);
    visit(a.records, b.records);
    visit(a.epoch.value, b.epoch.value);
    visit(a.n, b.n);
    visit(a.batch, b.batch);
    visit(a.part, b.part);
    visit(a.parts, b.parts);
    visit(a.firstOffset, b.firstOffset);
    visit(a.lastOffset, b.lastOffset);
    visit(a.place.position, b.place.position);
    visit(a.place.size, b.place.size);
}

}  // namespace

void FrameList::add(const FrameEntry& frame)
{
    forEachEntryField(last_, frame, [this](std::uint64_t before, std::uint64_t value) {
        const std::uint64_t delta = value - before;
        appendVarint(deltas_, (delta << 1U) ^ (0 - (delta >> 63U)));  // zigzag
    });
    last_ = frame;
    ++size_;
}

FrameList::Reader::Reader(const FrameList& list) : numbers_(list.deltas_)
{
    frame_.place.box = list.last_.place.box;
    frame_.place.segment = list.last_.place.segment;
}

const FrameEntry* FrameList::Reader::next()
{
    if (numbers_.rest().empty()) return nullptr;
    forEachEntryField(frame_, frame_, [this](auto& field, auto before) {
        const std::uint64_t zigzag = takeVarint(numbers_);
        field = static_cast<decltype(before)>(before + ((zigzag >> 1U) ^ (0 - (zigzag & 1U))));
    });
    return &frame_;
}

}  // namespace foreshard
