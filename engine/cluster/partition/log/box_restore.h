#pragma once
// BoxRestore makes the buffer boxes of a directory end with the last batch of the partition log.
// A crash at any point leaves boxes that a later restore continues or discards.
#include "engine/cluster/partition/cuts/batch_cut.h"
#include "engine/cluster/partition/log/log_summary.h"
#include "engine/cluster/partition/log/partition_log.h"

namespace foreshard::partition_log {

struct RestoreContext {
    Disk& disk;
    Random& random;
    BrokerLog& log;
    const PartitionLogOptions& options;
    std::optional<RestoreDepth> copy = {};  // empty: the restore is for a new owner
    DataDirectory data = options.dataDirectory;
};

// Writes a complete journal segment atomically.
Status writeSegment(const RestoreContext& context, const std::string& directory,
                    std::uint64_t number, const Pieces& envelopes);

// Keeps a batch complete, with its source position, without its first `count` frames. Placeholders
// belong to no shard, so a replay finds a gap instead of an empty frame.
Pieces placeholders(const FrameHeader& withCursor, std::size_t count);

class BoxRestore {
public:
    // Borrows the first two.
    BoxRestore(const RestoreContext& context, const Summary& summary, const ControlState& state);

    // Truncates the local boxes after batch `agreed`. False: they are damaged, too old or lack
    // needed frames, and the caller must delete them before run().
    Result<bool> reuse(std::uint64_t agreed);
    // kUnavailable: call again. kGap: the log was trimmed meanwhile.
    Status run();

    std::uint64_t reusedBatch() const { return reused_; }
    std::uint64_t progress() const { return read_.batch + written_; }

private:
    void seek(const Mark& mark);
    Status readMessage(const std::function<void(LoggedBatch&)>& take);
    bool isWanted(const LoggedBatch& batch) const;
    bool rebuilds(const LoggedBatch& batch) const;
    Status readChunk();
    Result<Pieces> giveUp(const LoggedBatch& batch, const Error& cause) const;
    Status writeNext();
    Status flush();

    const RestoreContext& context_;
    const Summary& summary_;
    Floors floors_;
    FrameNumbers wanted_;
    const Mark* start_;  // null: the log lacks required frames
    FencedLog reader_;
    Mark read_;
    std::uint64_t reused_ = 0;
    std::uint64_t written_ = 0;  // the last batch in the boxes or in segment_
    std::deque<LoggedBatch> chunk_;
    std::size_t chunkBytes_ = 0;
    bool chunkComplete_ = false;
    std::unique_ptr<CutReader> cuts_;
    Pieces segment_;
    std::size_t segmentBytes_ = 0;
    bool beginsLate_ = false;
};

}  // namespace foreshard::partition_log
