#pragma once
// Row files hold the final rows that have left the memory of a shard; checkpoints refer to them by
// name. A name is derived from the content, so a replay writes the same files again. See FORMAT.md.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

#include <deque>

namespace foreshard {

inline constexpr const char* kRowFolder = "rows";

std::string rowFilePath(const DataDirectory& data, const std::string& name);
// kCorrupt: the file is damaged or missing. kUnavailable: the repository does not answer.
Result<Bytes> readRowFile(Disk& disk, const DataDirectory& data, const std::string& name);

// Writes one node's row files in order, and retries while the disk is full or the repository is
// unavailable. Lives on the node's strand.
class RowFileWriter {
public:
    RowFileWriter(Env& env, DataDirectory data) : env_(env), data_(std::move(data)) {}

    // Both return the name of the file.
    std::string add(Bytes rows);
    // For a shard that follows its owner. The owner writes the same object into the repository, so
    // this one waits, and is written only if it is still missing.
    std::string addAsFollower(ShardId shard, Bytes rows);
    // The shard is owned here now, so its files stop waiting.
    void promote(ShardId shard);
    // Calls `done` once all files added so far are durable, or one has failed permanently.
    void whenDurable(File::Done done);

private:
    struct Pending {
        std::string name;
        SharedBytes rows;
        ShardId follower = {};
        std::vector<File::Done> waiters = {};
    };

    void enqueue(Pending file);
    void release(const std::function<bool(const Pending&)>& isDue);
    void writeNext();
    void written(const Status& status);

    Env& env_;
    DataDirectory data_;
    std::deque<Pending> queue_;  // the first one is being written
    std::vector<Pending> deferred_;
    Status failure_;
    Lifetime lifetime_;
};

}  // namespace foreshard
