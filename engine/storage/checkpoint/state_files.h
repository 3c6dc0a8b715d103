#pragma once
// The state files of checkpoints: reading them, and making them durable before a checkpoint refers
// to them. See engine/storage/spill/FORMAT.md.
#include "engine/common/model/checkpoint.h"
#include "engine/storage/spill/spill_store.h"

namespace foreshard {

// Gives the keys in the files of a manifest as packs, to be loaded in order.
Status expandManifest(Disk& disk, const DataDirectory& data, BytesView manifest,
                      const std::function<Status(Bytes)>& take);
// The files that a checkpoint refers to, not opened.
Result<std::vector<StateFileRef>> stateFilesOf(Disk& disk, const DataDirectory& data,
                                               const CheckpointInfo& info);

// The checkpoint for which a state file was uploaded.
struct StateObjectOrigin {
    ShardId shard;
    Epoch epoch;
    FrameNo n = 0;
};
// Nothing: the object is no state file.
std::optional<StateObjectOrigin> originOfStateObject(const std::string& object);

// Verifies the kept copies of state files, and remembers them, because checkpoints share files.
class StateFileChecker {
public:
    // `again`: also rereads the file that was verified longest ago.
    Status check(Disk& disk, const DataDirectory& data, const CheckpointInfo& info,
                 bool again = false);
    std::uint64_t filesRead() const { return reads_; }
    std::uint64_t bytesRead() const { return bytesRead_; }

private:
    std::map<std::string, std::uint64_t> verifiedAt_;
    std::uint64_t reads_ = 0;
    std::uint64_t bytesRead_ = 0;
};

// Writes and uploads the files of one node's checkpoints, one file at a time, and retries while
// the disk is full or the repository is unavailable. Lives on the node's strand.
class StateFilePublisher {
public:
    struct Basis {
        // The shard's newest committed checkpoint. Only its objects are safe from deletion, so
        // only they are reused.
        CheckpointInfo committed;
        bool damaged = false;  // all files are verified and stored again
    };
    using Done = std::function<void(const Status&, const CheckpointInfo&, const Pieces&)>;

    StateFilePublisher(Env& env, std::shared_ptr<SpillStore> store)
        : env_(env), store_(std::move(store))
    {
    }
    const std::shared_ptr<SpillStore>& store() const { return store_; }
    // For the shard's next publish() only.
    void setBasis(ShardId shard, Basis basis) { bases_[shard] = std::move(basis); }
    // `done` gets the checkpoint with its size in files and the names of its objects; at once if
    // the state has no manifest.
    void publish(const CheckpointInfo& info, Pieces state, Done done);

private:
    struct Job;

    void prepareNext();
    void upload(Result<Bytes> content);
    void finishFile(const Status& status);

    Env& env_;
    std::shared_ptr<SpillStore> store_;
    std::map<ShardId, Basis> bases_;
    std::vector<std::shared_ptr<Job>> jobs_;  // take turns; the first one is running
    Lifetime lifetime_;
};

}  // namespace foreshard
