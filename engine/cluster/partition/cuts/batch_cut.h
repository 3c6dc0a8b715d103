#pragma once
// A cut stands in the partition log for those frames of a batch that can be built again from the
// source's broker (FORMAT.md). Uses no clock, disk or network except through SourceReplay.
#include "engine/connectors/source/source_doors.h"
#include "engine/dataflow/edge/box_replica.h"

namespace foreshard {

struct BatchCut {
    Bytes bytes;             // self-contained; empty: the batch has no cut
    std::size_t frames = 0;  // it replaces so many frames at the start of ReplicaBatch::frames
};

// Any thread. Does no work per record.
BatchCut makeCut(const ReplicaBatch& batch);

// The frames that a cut replaces, without reading the broker. kCorrupt.
Result<std::vector<FrameHeader>> headersOfCut(BytesView cut);

// Builds the frames of many cuts in one pass over the broker. One thread at a time.
class CutReader {
public:
    // `schema` and `doors` are the edge's, and are copied. `cuts` are in batch order, and may skip
    // batches. Waits for nothing. kCorrupt, kUnsupported: a cut cannot be decoded.
    static Result<std::unique_ptr<CutReader>> open(const StreamSchema& schema,
                                                   const SourceDoors& doors,
                                                   const std::vector<Bytes>& cuts);
    ~CutReader();

    // The verified frames of the next cut. Waits about a second for a silent broker.
    // kUnavailable: call again for the same cut. kGap: the broker has deleted the input; kStale: it
    // has other messages. After these two, the next call continues with the following cut. Their
    // reason is kLossAccepted if the job may continue without the input.
    Result<std::vector<SealedFrame>> next();

private:
    struct State;
    CutReader();

    std::unique_ptr<State> state_;
};

}  // namespace foreshard
