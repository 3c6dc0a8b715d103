#pragma once
// Reads a frame of a buffer box in a form that is valid outside its segment.
#include "engine/common/env/env.h"
#include "engine/common/wire/linked_frame.h"
#include "engine/storage/box/box_core.h"
#include "engine/storage/journal/segment_reader.h"

namespace foreshard {

// Returns the envelope, which may be compressed, and is not checked unless it was linked.
inline Result<Bytes> readStoredFrame(const File& segment, const FramePlace& place,
                                     LinkedFrameReader& links)
{
    const auto readAt = [&segment](std::uint64_t position, std::size_t length) {
        return segment.read(position, length);
    };
    FS_TRY(Bytes stored, readAt(place.position, place.size));
    Result<Bytes> resolved = links.resolve(std::move(stored), place.position, readAt);
    if (resolved.ok() || resolved.error().code != Errc::kCorrupt) return resolved;
    return damagedSegment(segment.path(), place.position, resolved.error().message);
}

inline Result<Bytes> readStoredFrame(const File& segment, const FramePlace& place)
{
    LinkedFrameReader links;
    return readStoredFrame(segment, place, links);
}

}  // namespace foreshard
