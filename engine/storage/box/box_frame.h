#pragma once
// A frame on its way into a buffer box.
#include "engine/common/base/ids.h"
#include "engine/storage/correlation/segment_index.h"
#include "engine/common/model/rows/frame.h"
#include "engine/common/wire/column_frame.h"

namespace foreshard {

struct BoxFrame {
    BoxId box;
    Frame frame;                  // its header's batch, part and parts are set by BoxStore
    IndexedRecords indexed = {};  // of all its records, or nothing: then they are unpacked
    UnsealedFrame unsealed = {};  // has the records, in place of frame.records; needs `indexed`
    Bytes linked = {};            // the form to store, if there is one: wire/linked_frame.h
};

// The same as it lies there.
struct SealedFrame {
    BoxId box;
    ShardId shard;
    SharedBytes bytes;
};

}  // namespace foreshard
