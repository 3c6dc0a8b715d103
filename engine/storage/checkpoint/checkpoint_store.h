#pragma once
// CheckpointStore writes one node's checkpoints, all shards into one journal with group commit, and
// reads anybody's back. A stored checkpoint counts only once the control log lists it. Lives on the
// node's strand.
//
// Where the disk has a repository (env/repository.h), the copy there is the one that counts, and
// the journal is a cache of the newest kCacheBytes. Reading may wait for seconds then, and end with
// kUnavailable, which is no damage.
#include "engine/storage/checkpoint/row_files.h"
#include "engine/common/env/env.h"
#include "engine/storage/journal/journal.h"
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/data_directory.h"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

class SpillStore;
class StateFileCollector;
class StateFilePublisher;

// The records of a checkpoint. Sets the size and checksum in `info`.
Pieces sealCheckpoint(CheckpointInfo& info, const Pieces& state, Bytes outputs = {});

class CheckpointStore {
public:
    static Result<std::unique_ptr<CheckpointStore>> open(Env& env,
                                                         const DataDirectory& dataDirectory,
                                                         NodeId node,
                                                         std::uint64_t segmentBytesMax = 16ULL
                                                                                         << 20U);

    // Larger ones are sealed on another thread.
    static constexpr std::size_t kSealedHereMax = 256U << 10U;
    static constexpr std::uint64_t kCacheBytes = 256U << 20U;

    // Stores `state` (packed states, see node/FORMAT.md, none longer than 32 MiB) under `info`,
    // whose place, size and checksum are filled in; `done` gets the whole info once the state is
    // durable. `outputs` are the packed outputs that the sink has not confirmed. kUnavailable:
    // the repository has not taken it, and a later one may fare better.
    void store(CheckpointInfo info, Pieces state, std::function<void(Result<CheckpointInfo>)> done,
               Bytes outputs = {});

    // A large checkpoint is written while its state is packed, so that it is never in memory as a
    // whole. It has the journal to itself until it is finished or destroyed.
    class Stream {
    public:
        Stream(CheckpointStore& store, CheckpointInfo info);
        ~Stream();
        Stream(const Stream&) = delete;
        Stream& operator=(const Stream&) = delete;

        void add(Pieces state, Bytes outputs = {});
        // The disk is behind: the caller should pause.
        bool isBackedUp() const { return written_->bytesUnderWay > kStreamedBytes; }
        // Other checkpoints wait for this one.
        bool delaysOthers() const { return !store_.delayed_.empty(); }
        // As store(), with the rest of the state.
        void finish(CheckpointInfo info, Pieces state,
                    std::function<void(Result<CheckpointInfo>)> done, Bytes outputs);

    private:
        struct Written {
            std::uint64_t bytesUnderWay = 0;
            Status status;
            std::function<void(const Status&)> finished;
        };

        CheckpointStore& store_;
        CheckpointInfo info_;
        std::vector<std::uint32_t> checksums_;
        std::shared_ptr<Written> written_ = std::make_shared<Written>();
    };
    static constexpr std::size_t kStreamedBytes = 4U << 20U;
    // Null: another stream is open, or checkpoints also go to a repository or refer to state files.
    std::unique_ptr<Stream> openStream(const CheckpointInfo& info);

    // store() waits for the files that were added before it, because the state may refer to them.
    RowFileWriter& rowFiles() { return rowFiles_; }
    // Lets store() take the manifests of spilled states. Without it, stateFiles() is null.
    void useStateFiles(const std::shared_ptr<SpillStore>& spill);
    StateFilePublisher* stateFiles() const { return stateFiles_.get(); }

    // Gives what a checkpoint holds, part by part; an error of `take` ends it. kCorrupt or
    // kNotFound names file and offset; what was given before counts for nothing then.
    static Status read(Disk& disk, const DataDirectory& dataDirectory, const CheckpointInfo& info,
                       const std::function<Status(const CheckpointData&)>& take);
    // The same, but gives the manifest of a spilled state instead of the keys in its files.
    static Status readStored(Disk& disk, const DataDirectory& dataDirectory,
                             const CheckpointInfo& info,
                             const std::function<Status(const CheckpointData&)>& take);
    // The same of the copy that counts, whatever a cache has.
    static Status readKept(Disk& disk, const DataDirectory& dataDirectory,
                           const CheckpointInfo& info,
                           const std::function<Status(const CheckpointData&)>& take);
    // All that a chain holds, in its order; `bad` gets the id of the checkpoint that does not hold.
    struct Part {
        CheckpointId id;
        SharedBytes state;
        std::shared_ptr<void> files = {};  // keeps those of a manifest open
    };
    // With `spill`, manifests are given as they are stored.
    static Result<std::vector<Part>> load(Disk& disk, const DataDirectory& dataDirectory,
                                          const std::vector<CheckpointInfo>& chain,
                                          CheckpointId* bad = nullptr, SpillStore* spill = nullptr);
    // The pending outputs that one checkpoint holds.
    static Result<Bytes> loadOutputs(Disk& disk, const DataDirectory& dataDirectory,
                                     const CheckpointInfo& info);

private:
    CheckpointStore(Env& env, const DataDirectory& data, NodeId node)
        : env_(env), node_(node), rowFiles_(env, data)
    {
    }
    void sealAndAppend(CheckpointInfo info, Pieces state,
                       std::function<void(Result<CheckpointInfo>)> done, Bytes outputs);
    void append(CheckpointInfo info, Pieces sealed,
                std::function<void(Result<CheckpointInfo>)> done);
    void trimCache();
    void trimStateFilesAfter(Nanos delay);

    Env& env_;
    NodeId node_;
    RowFileWriter rowFiles_;
    std::shared_ptr<StateFilePublisher> stateFiles_;
    std::shared_ptr<StateFileCollector> cachedStateFiles_;
    Lifetime lifetime_;
    std::unique_ptr<Journal> journal_;
    bool streams_ = false;
    std::vector<std::function<void()>> delayed_;  // appends that wait for the stream
};

}  // namespace foreshard
