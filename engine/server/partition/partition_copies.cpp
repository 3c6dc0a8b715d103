#include "engine/server/partition/partition_copies.h"

#include "engine/cluster/partition/repair/repair_driver.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/job/archive/archive.h"
#include "engine/server/machine/cluster_client.h"
#include "engine/server/partition/partition_options.h"

#include <filesystem>
#include <future>
#include <set>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kOwnersPatience = 2s;
constexpr Nanos kBrokerPatience = 10s;
constexpr std::size_t kCopiesAtOnce = 8;

std::set<std::uint32_t> runningHere(const MachineFolder& folder, const Machine& self)
{
    const auto holder = lockHolder(DataDirectory(folder.home()).lock());
    if (!holder.ok() || !*holder) return {};
    const Result<ClusterSnapshot> status = askStatus(folder, kOwnersPatience);
    if (!status.ok()) return {};
    std::set<std::uint32_t> running;
    for (const PartitionSnapshot& one : status->partitions) {
        const bool runs =
            one.state == PartitionState::kRunning || one.state == PartitionState::kDone;
        if (runs && one.owner == self.name) running.insert(one.id);
    }
    return running;
}

}  // namespace

Result<PartitionCopy> temporaryFolder(std::uint32_t partition)
{
    std::error_code unknown;
    std::string path = std::filesystem::temp_directory_path(unknown) / "foreshard-partition-XXXXXX";
    if (::mkdtemp(path.data()) == nullptr) return posixError(errno, "create", path);
    const auto remove = [path](void*) {
        std::error_code ignored;
        std::filesystem::remove_all(path, ignored);
    };
    return PartitionCopy{partition, path, {nullptr, remove}};
}

Result<PartitionCopy> restoreCopy(const MachineFolder& folder, const Roster& roster,
                                  const RunWords& words, std::uint32_t partition, Reading reading)
{
    FS_TRY(PartitionCopy copy, temporaryFolder(partition));
    FS_TRY_STATUS(restorePartition(folder, roster, words, copy, reading));
    return copy;
}

Offset firstOffsetIn(const PartitionCopy& copy)
{
    PosixDisk disk;
    const Result<Archive> archive = Archive::open(disk, copy.path);
    return archive.ok() ? archive->begin() : 0;
}

std::string PartitionCopy::shownPath(const std::string& file) const
{
    if (partition == kNoPartition) return file;
    const std::string name = "partitions/" + std::to_string(partition);
    if (!file.starts_with(path)) return name + '/' + file;
    return temporary.use_count() == 0 ? file : name + file.substr(path.size());
}

Status restorePartition(const MachineFolder& folder, const Roster& roster, RunWords words,
                        const PartitionCopy& into, Reading reading,
                        std::optional<std::uint64_t> lastBatch)
{
    const std::uint32_t partition = into.partition;
    const auto depth = reading == Reading::kPosition ? RestoreDepth::kPosition
                       : reading == Reading::kState  ? RestoreDepth::kRecovery
                                                     : RestoreDepth::kHistory;
    words.data = into.path;
    FS_TRY(const EngineHostOptions options, partitionOptions(words, roster, partition));
    PosixDisk disk;
    disk.keepPrivate(into.path);
    SystemRandom random;
    FS_TRY_STATUS(bindPartition(disk, options, roster));
    const std::string local = generationFolder(folder.path, roster);
    const std::uint64_t knownEnd = knownLogEnd(
        disk, logEndsFile(local), partitionFolder(folder.path, roster, partition), partition);
    const auto attempt = [&]() -> Status {
        FS_TRY(PartitionLogOptions log, partitionLogOptions(disk, options));
        log.lastBatch = lastBatch;
        log.mustExist = log.mustExist || lastBatch.has_value();
        Status copied = copyPartition(disk, random, *options.edge.logs, log, depth, knownEnd);
        if (!copied.ok() && copied.error().code == Errc::kNotFound && !log.mustExist) return {};
        return copied;
    };
    const auto deadline = std::chrono::steady_clock::now() + kBrokerPatience;
    for (;; std::this_thread::sleep_for(200ms)) {
        const Status status = attempt();
        if (status.ok()) return {};
        if (status.error().code != Errc::kUnavailable
            || std::chrono::steady_clock::now() > deadline)
            return status.error().during("read " + partitionName(partition) + " from the broker");
    }
}

Result<std::vector<PartitionCopy>> copyPartitions(const MachineFolder& folder,
                                                  const Membership& here, const RunWords& words,
                                                  std::optional<std::uint32_t> only,
                                                  Reading reading)
{
    const std::set<std::uint32_t> running = runningHere(folder, here.self);
    const auto find = [&](std::uint32_t partition) -> Result<PartitionCopy> {
        if (!running.contains(partition))
            return restoreCopy(folder, here.roster, words, partition, reading);
        PartitionCopy local{partition, partitionFolder(folder.path, here.roster, partition)};
        if (reading == Reading::kState || firstOffsetIn(local) == 0) return local;
        // After a move, the broker may have older records than the worker.
        Result<PartitionCopy> copy = restoreCopy(folder, here.roster, words, partition, reading);
        if (copy.ok() && firstOffsetIn(*copy) < firstOffsetIn(local)) return copy;
        return local;
    };
    std::vector<PartitionCopy> copies;
    const std::uint32_t end = only ? *only + 1 : here.roster.partitions;
    for (std::uint32_t next = only.value_or(0); next < end;) {
        std::vector<std::future<Result<PartitionCopy>>> pending;
        while (next < end && pending.size() < kCopiesAtOnce)
            pending.push_back(std::async(std::launch::async, find, next++));
        for (auto& one : pending) {
            FS_TRY(copies.emplace_back(), one.get());
        }
    }
    return copies;
}

}  // namespace foreshard
