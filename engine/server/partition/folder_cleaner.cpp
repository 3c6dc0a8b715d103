#include "engine/server/partition/folder_cleaner.h"

#include "engine/common/env/real/posix_io.h"
#include "engine/server/machine/cluster_client.h"
#include "engine/server/partition/partition_options.h"

#include <cstdio>
#include <filesystem>

namespace foreshard {
namespace {

constexpr Nanos kSweepEvery = 5s;
constexpr Nanos kSweepAfterError = 10min;
constexpr Nanos kFolderKeptFor = 10min;
constexpr Nanos kLeaderPatience = 2s;

// False also if the directory is missing or unreadable.
bool isUnchangedLately(const std::string& path)
{
    namespace fs = std::filesystem;
    const auto since = fs::file_time_type::clock::now() - kFolderKeptFor;
    std::error_code error;
    for (fs::recursive_directory_iterator file(path, error), end; !error && file != end;
         file.increment(error)) {
        if (file->last_write_time(error) > since) return false;
    }
    return !error;
}

Status emptyTrash(const std::string& path)
{
    std::error_code error;
    std::filesystem::remove_all(path, error);
    return error ? Status(posixError(error.value(), "remove", path)) : Status{};
}

}  // namespace

FolderCleaner::FolderCleaner(const MachineOptions& options, const Membership& here, Env& env,
                             const WorkerProcesses& workers)
    : options_(options),
      machine_(here.self.name),
      partitions_(here.roster.partitions),
      folder_(generationFolder(options.folder.path, here.roster)),
      trash_(DataDirectory(folder_).at("partitions/removed")),
      env_(env),
      workers_(workers)
{
    strand_.postAfter(kSweepEvery, [this] { tick(); });
}

void FolderCleaner::tick()
{
    const Status swept = sweep().during("delete the files of a partition that has moved");
    if (!swept.ok()) options_.log(LogLevel::kWarning, "machine: " + swept.error().message);
    strand_.postAfter(swept.ok() ? kSweepEvery : kSweepAfterError, [this] { tick(); });
}

Status FolderCleaner::sweep()
{
    FS_TRY_STATUS(emptyTrash(trash_));
    const std::vector<std::uint32_t> unused = unusedFolders();
    if (unused.empty()) return {};
    const Result<ClusterSnapshot> status = askStatus(options_.folder, kLeaderPatience);
    if (!status.ok() || status->partitions.size() != partitions_) return {};
    // Any partition may still need the local copy of what this one has sent.
    for (const PartitionSnapshot& row : status->partitions)
        if (row.state != PartitionState::kRunning && row.state != PartitionState::kDone) return {};
    for (const std::uint32_t id : unused)
        if (status->partitions[id].owner != machine_) FS_TRY_STATUS(discard(id));
    return {};
}

std::vector<std::uint32_t> FolderCleaner::unusedFolders()
{
    std::vector<std::uint32_t> unused;
    static_cast<void>(EngineHost::runOn(env_, [&] {
        for (std::uint32_t id = 0; id < partitions_; ++id)
            if (!workers_.runs(id)) unused.push_back(id);
        return Status{};
    }));
    std::erase_if(unused, [this](std::uint32_t id) {
        return !isUnchangedLately(partitionFolder(folder_, id));
    });
    return unused;
}

// The rename runs on the strand that starts workers, so a worker finds all files or none.
Status FolderCleaner::discard(std::uint32_t partition)
{
    const std::string path = partitionFolder(folder_, partition);
    FS_TRY_STATUS(EngineHost::runOn(env_, [&]() -> Status {
        if (workers_.runs(partition)) return {};
        if (std::rename(path.c_str(), trash_.c_str()) != 0)
            return posixError(errno, "rename", path);
        options_.log(LogLevel::kInfo,
                     {LogTopic::kMachine,
                      "machine: deleting " + path + ": the partition runs on another machine"});
        return {};
    }));
    return emptyTrash(trash_);
}

}  // namespace foreshard
