#pragma once
// The entries of a partition log, as values and as bytes (FORMAT.md). Pure.
#include "engine/common/wire/little_endian.h"
#include "engine/dataflow/edge/box_replica.h"

namespace foreshard::partition_log {

struct LoggedBatch {
    Bytes cut;      // stands for the first frames; may be empty
    Pieces frames;  // the others
    std::vector<SourceAid> files;
    std::vector<FrameHeader> headers = {};  // of all frames; never empty, and not stored

    std::uint64_t number() const { return headers.front().batch; }
    std::size_t cutFrames() const { return headers.size() - frames.size(); }
};

// One group commit.
struct Entry {
    Bytes snapshot;  // the Summary of all earlier entries; usually empty
    Bytes control;   // envelopes of the control log
    std::vector<LoggedBatch> batches;
};

Result<LoggedBatch> toLogged(const ReplicaBatch& batch);
Result<Bytes> encodeLogEntry(const Entry& entry);
// kCorrupt, kUnsupported.
Result<Entry> decodeLogEntry(BytesView bytes);

void appendSized(Bytes& out, BytesView bytes);
BytesView takeSized(NumberReader& in);
void appendFiles(Bytes& out, const std::vector<SourceAid>& files);
Result<std::vector<SourceAid>> takeFiles(NumberReader& in);

}  // namespace foreshard::partition_log
