#include "engine/server/backup/backup_folder.h"

#include "engine/common/base/partition_share.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/repository.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/connectors/source/source_fingerprint.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/job_switch.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/sink_binding.h"
#include "engine/job/generation/saved_partition.h"
#include "engine/job/migration/migration.h"
#include "engine/server/backup/backup_checksums.h"
#include "engine/server/machine/checkpoint_upload.h"
#include "engine/server/machine/take_over.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/journal/clean_seal.h"

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace foreshard {
namespace {

constexpr char kManifestMagic[] = "foreshard-backup";
constexpr std::uint32_t kBackupVersion = 3;
constexpr std::uint64_t kEmbeddedId = 1;
constexpr char kEmbeddedFolder[] = "repository";

std::string embeddedUri(const DataDirectory& data) { return "dir:" + data.at(kEmbeddedFolder); }

bool hasEmbedded(const DataDirectory& data)
{
    std::error_code unknown;
    return std::filesystem::is_directory(data.at(kEmbeddedFolder), unknown);
}

Result<std::unique_ptr<PosixDisk>> diskFor(const DataDirectory& data)
{
    auto disk = std::make_unique<PosixDisk>();
    FS_TRY_STATUS(checkDataFormat(*disk, data));
    if (!hasEmbedded(data)) {
        FS_TRY_STATUS(attachRepository(*disk, data.path()));
        return disk;
    }
    FS_TRY(auto repository, reopenRepository(embeddedUri(data), kEmbeddedId));
    disk->useRepository(std::move(repository));
    return disk;
}

// A directory that lacks these parts would pass for that of a job which has not started.
Status checkPartsOfBackup(const DataDirectory& data)
{
    PosixDisk disk;
    const auto lacks = [](const std::string& part) {
        return Error{Errc::kCorrupt, "the backup is incomplete: " + part + " is missing or empty"}
            .withAdvice("use another copy of the backup");
    };
    FS_TRY(const std::vector<std::string> segments, disk.list(data.controlLog()));
    if (std::ranges::none_of(segments, [](const auto& name) { return name.ends_with(".seg"); }))
        return lacks(data.controlLog());
    // The note names the folder in which the backup was written.
    const Result<Bytes> note = disk.readWhole(data.at(kRepositoryNote));
    if (!hasEmbedded(data) && note.ok()
        && note->find(std::string("/") + kEmbeddedFolder) != Bytes::npos)
        return lacks(data.at(kEmbeddedFolder));
    // Only the restored job reads these files, after its tables have been rewound.
    FS_TRY_STATUS(boundSinks(disk, data));
    if (const Result<Bytes> read = disk.readWhole(data.sourceFingerprint()); read.ok())
        FS_TRY_STATUS(SourceFingerprint::decode(*read).during("read " + data.sourceFingerprint()));
    return {};
}

Result<SavedJob> openStoppedRun(const std::string& path)
{
    const DataDirectory data = path;
    PosixDisk disk;
    if (!holdsRun({path}))
        return Error{Errc::kInvalid, path + " is neither a complete backup nor the data directory "
                                            "of a run"}
            .withAdvice("pass the folder that `backup --to` has written");
    FS_TRY_STATUS(refusePartitioned(disk, data));
    FS_TRY_STATUS(prepareDataFormat(data));
    SavedJob job;
    FS_TRY(job.lock, disk.lock(data.lock()).during("stop the run first"));
    FS_TRY_STATUS(checkSeal(disk, data));
    FS_TRY_STATUS(checkFirstMember(disk, data));
    FS_TRY(const auto sinks, boundSinks(disk, data));
    job.sinkStream = sinks.empty() ? 0 : sinks.at(0).stream;
    job.folders = {data};
    FS_TRY(job.disks.emplace_back(), diskFor(data));
    return job;
}

Status writeManifest(Disk& disk, const DataDirectory& folder, std::uint32_t partitions,
                     std::uint64_t sinkStream, bool plainFirstSink)
{
    FS_TRY(const std::string files, listBackupFiles(folder));
    return disk.writeWhole(folder.at(kBackupManifest),
                           std::string(kManifestMagic) + ' ' + std::to_string(kBackupVersion) + ' '
                               + std::to_string(partitions) + ' ' + std::to_string(sinkStream)
                               + (plainFirstSink ? " 1\n" : " 0\n") + files);
}

// Exactly what writeBackup() leaves when its process is killed.
bool isInterruptedBackup(Disk& disk, const DataDirectory& folder)
{
    Result<std::vector<std::string>> rest = disk.list(folder.path());
    if (!rest.ok() || std::erase(*rest, "LOCK") == 0) return false;
    std::erase(*rest, "partitions");
    return rest->empty() && disk.lock(folder.lock()).ok();
}

}  // namespace

DataDirectory backupPartition(const std::string& path, std::uint32_t partition)
{
    return path + "/partitions/" + std::to_string(partition);
}

Result<SavedJob> SavedJob::open(const std::string& path)
{
    const std::string file = DataDirectory(path).at(kBackupManifest);
    const Result<Bytes> text = PosixDisk().readWhole(file);
    if (!text.ok())
        return text.error().code == Errc::kNotFound ? openStoppedRun(path) : text.error();
    SavedJob job;
    std::istringstream in(*text);
    std::string magic;
    std::uint32_t version = 0;
    in >> magic >> version >> job.partitions >> job.sinkStream;
    if (version > 2) in >> job.plainFirstSink;
    if (magic == kManifestMagic && version > kBackupVersion)
        return Error{Errc::kUnsupported, file + " is from a newer version: upgrade foreshard"};
    if (!in || magic != kManifestMagic || job.partitions > PartitionShare::kCountMax)
        return Error{Errc::kCorrupt, file + " is damaged: use another copy of the backup"};
    for (std::uint32_t i = 0; i == 0 || i < job.partitions; ++i)
        FS_TRY_STATUS(checkPartsOfBackup(job.folders.emplace_back(backupPartition(path, i))));
    if (version > 1)
        FS_TRY_STATUS(checkBackupFiles(path, {std::istreambuf_iterator<char>(in), {}}));
    for (const DataDirectory& folder : job.folders) {
        FS_TRY(job.disks.emplace_back(), diskFor(folder));
    }
    return job;
}

SinkUri SavedJob::sinkOf(const SinkUri& sink, std::uint32_t partition) const
{
    return partitions == 0 && partition == 0
               ? sink
               : sinkOfPartition(sink, sinkClusterOf(sinkStream), partition, plainFirstSink);
}

Status checkEmptyFolder(const std::string& path, const std::string& flag)
{
    FS_TRY(std::vector<std::string> names, PosixDisk().list(path).during(flag));
    std::erase(names, "lost+found");
    if (names.empty()) return {};
    return Error{Errc::kInvalid, flag + ": " + path + " is not empty"}.withAdvice(
        "choose a new folder");
}

Status writeBackup(const std::string& path, std::uint32_t partitions, std::uint64_t sinkStream,
                   const std::function<Status()>& fill, bool plainFirstSink)
{
    const DataDirectory folder = path;
    PosixDisk disk;
    const bool isRetry = isInterruptedBackup(disk, folder);
    if (!isRetry) FS_TRY_STATUS(checkEmptyFolder(path, "--to"));
    disk.keepPrivate(path);
    FS_TRY_STATUS(disk.createDirectories(path));
    FS_TRY(const std::shared_ptr<void> lock, disk.lock(folder.lock()).during("--to"));
    if (isRetry) FS_TRY_STATUS(removeTree(folder.at("partitions")));
    FS_TRY_STATUS(disk.createDirectories(folder.at("partitions")));
    Status status = fill();
    for (std::uint32_t i = 0; status.ok() && (i == 0 || i < partitions); ++i)
        status = checkRestorable(backupPartition(path, i));
    if (status.ok()) status = writeManifest(disk, folder, partitions, sinkStream, plainFirstSink);
    if (!status.ok()) static_cast<void>(removeTree(folder.at("partitions")));
    FS_TRY_STATUS(disk.remove(folder.lock()));
    return status;
}

Status removeInterruptedBackups(const std::string& parent)
{
    PosixDisk disk;
    FS_TRY(const std::vector<std::string> names, disk.list(parent));
    for (const std::string& name : names) {
        const DataDirectory folder = DataDirectory(parent).at(name);
        if (isInterruptedBackup(disk, folder)) FS_TRY_STATUS(removeTree(folder.path()));
    }
    return {};
}

Status embedRepository(Disk& disk, const DataDirectory& data)
{
    FS_TRY_STATUS(disk.createDirectories(data.at(kEmbeddedFolder)));  // with the backup's mode
    FS_TRY_STATUS(uploadCheckpoints(disk, data, embeddedUri(data), kEmbeddedId)
                      .during("copy the checkpoints"));
    return bindEmbeddedRepository(data);
}

Status copyEmbeddedRepository(const DataDirectory& from, const DataDirectory& to,
                              std::map<std::string, Pieces> added)
{
    if (!hasEmbedded(from)) return {};
    PosixDisk disk;
    FS_TRY_STATUS(linkTree(disk, from.at(kEmbeddedFolder), to.at(kEmbeddedFolder)));
    StrandThread strand("fs-upload");
    FS_TRY(const auto repository, openRepository(embeddedUri(to), kEmbeddedId));
    for (auto& object : added)
        FS_TRY_STATUS(putAndWait(*repository, strand, object.first, std::move(object.second)));
    return bindEmbeddedRepository(to);
}

Status bindEmbeddedRepository(const DataDirectory& data)
{
    if (!hasEmbedded(data)) return {};
    PosixDisk disk;
    FS_TRY_STATUS(disk.remove(data.at(kRepositoryNote)));
    return bindRepository(disk, data.path(), embeddedUri(data), kEmbeddedId);
}

Status checkRestorable(const DataDirectory& data)
{
    FS_TRY(const std::unique_ptr<PosixDisk> disk, diskFor(data));
    FS_TRY(const SavedPartition saved, SavedPartition::open(*disk, data));
    FS_TRY_STATUS(saved.checkComplete());
    for (const auto& [shard, owner] : saved.control().assignment.shards)
        for (const CheckpointInfo& info : saved.control().checkpoints.chain(shard))
            FS_TRY_STATUS(
                CheckpointStore::read(*disk, data, info, [](const auto&) { return Status{}; }));
    return {};
}

}  // namespace foreshard
