#pragma once
// A Source is also a StreamMember if it can share one ordered stream with other sources, as the
// tables of a database do. A read of the first member takes the next part of the stream. Each other
// member must then be read once, and all their records and cursors must be stored as one batch.
#include "engine/connectors/source/source.h"

namespace foreshard {

class StreamMember {
public:
    enum class Standing : std::uint8_t {
        kInCursor,  // see source_cursors.h; the stream begins with a snapshot
        kUnknown,   // the stored position may be within a transaction
        kAtCommit,
        kInTransaction  // a record will follow
    };

    virtual ~StreamMember() = default;
    // False: `first` reads another stream. REQUIRES: neither source has been read.
    virtual Result<bool> join(Source& first) = 0;
    // Of the whole stream.
    virtual Standing standing() const { return Standing::kInCursor; }
};

}  // namespace foreshard
