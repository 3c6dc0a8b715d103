#include "engine/server/backup/run_backup.h"

#include "engine/common/env/repository.h"
#include "engine/job/archive/archive.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/sink_binding.h"
#include "engine/job/migration/migration.h"
#include "engine/server/backup/backup_folder.h"
#include "engine/server/backup/restored_slots.h"
#include "engine/server/machine/take_over.h"
#include "engine/storage/box/box_segments.h"
#include "engine/storage/checkpoint/row_files.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/spill/spill_store.h"

#include <filesystem>
#include <sys/resource.h>
#include <thread>

namespace foreshard {
namespace {

constexpr int kRunBackupAttempts = 5;

// Files of a directory as they were when they were added. An engine may delete them afterwards.
class OpenFiles {
public:
    OpenFiles(Disk& disk, DataDirectory from) : disk_(disk), from_(std::move(from)) {}

    // A file, or a folder with all that it has. What is missing is left out.
    Status add(const std::string& name)
    {
        std::error_code unknown;
        if (std::filesystem::is_directory(from_.at(name), unknown)) {
            folders_.push_back(name);
            FS_TRY(const std::vector<std::string> inside, disk_.list(from_.at(name)));
            for (const std::string& one : inside)
                if (!one.ends_with(".tmp")) FS_TRY_STATUS(add(DataDirectory(name).at(one)));
            return {};
        }
        Result<std::unique_ptr<File>> file = disk_.open(from_.at(name), OpenMode::kRead);
        if (!file.ok()) return file.error().code == Errc::kNotFound ? Status{} : file.error();
        const std::uint64_t size = (*file)->size();
        files_.push_back({name, size, std::move(*file)});
        return {};
    }

    Status copyTo(const DataDirectory& to) const
    {
        PosixDisk target;
        target.keepPrivate(to.path());
        FS_TRY_STATUS(target.createDirectories(to.path()));
        for (const std::string& folder : folders_)
            FS_TRY_STATUS(target.createDirectories(to.at(folder)));
        for (const Opened& one : files_) {
            FS_TRY(const Bytes bytes, one.file->read(0, one.size));
            FS_TRY_STATUS(target.writeWhole(to.at(one.name), bytes));
        }
        return {};
    }

private:
    struct Opened {
        std::string name;
        std::uint64_t size = 0;
        std::unique_ptr<File> file;
    };

    Disk& disk_;
    DataDirectory from_;
    std::vector<std::string> folders_;
    std::vector<Opened> files_;
};

void allowAllOpenFiles()
{
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
    limit.rlim_cur = limit.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &limit);
}

// A restored job has one member of the control log, and the backup's own repository.
bool describesJob(const std::string& name)
{
    const DataDirectory names = DataDirectory::names();
    if (name == kRepositoryNote || name == names.membersElsewhere() || name.ends_with(".tmp"))
        return false;
    return name == names.formatStamp() || name.starts_with("stream.")
           || name.starts_with("source.");
}

// Each step opens files that are at least as new as those that refer to them.
Status copyRun(Disk& disk, const DataDirectory& data, const DataDirectory& to)
{
    const DataDirectory names = DataDirectory::names();
    OpenFiles files(disk, data);
    FS_TRY_STATUS(files.add(names.controlLog()));
    for (const std::string& name :
         {names.checkpoints(), std::string(kRowFolder), std::string(kStateFolder)})
        if (disk.repository() == nullptr) FS_TRY_STATUS(files.add(name));
    FS_TRY(const Archive archive, Archive::open(disk, data));
    FS_TRY_STATUS(files.add(names.boxes()));
    FS_TRY(const std::vector<std::string> all, disk.list(data.path()));
    for (const std::string& name : all)
        if (describesJob(name)) FS_TRY_STATUS(files.add(name));
    FS_TRY(const ControlState now, SingleControlLog::read(disk, data));
    FS_TRY_STATUS(files.copyTo(to));
    FS_TRY(const ControlState copied, SingleControlLog::read(disk, to));
    if (copied.assignment.version != now.assignment.version)
        return Error{Errc::kBusy, "the shards kept moving"}.withAdvice("try again");
    if (disk.repository() != nullptr) FS_TRY_STATUS(embedRepository(disk, to));
    return BoxSegments(disk, to).truncateAfter(archive.catalog().lastBatch());
}

}  // namespace

Status backUpRun(const std::string& data, const std::string& to)
{
    PosixDisk disk;
    if (!holdsRun({data}) || !refusePartitioned(disk, data).ok())
        return Error{Errc::kInvalid, data + " is not the data directory of a run or a cluster"}
            .withAdvice("pass that directory as --data");
    FS_TRY_STATUS(prepareDataFormat(data));
    FS_TRY_STATUS(attachRepository(disk, data));
    FS_TRY(const auto sinks, boundSinks(disk, data));
    allowAllOpenFiles();
    for (int left = kRunBackupAttempts;; --left) {
        Status status = writeBackup(to, 0, sinks.empty() ? 0 : sinks.at(0).stream,
                                    [&] { return copyRun(disk, data, backupPartition(to, 0)); });
        // The engine may have deleted a file just before it was opened.
        const auto mayPass = {Errc::kBusy, Errc::kGap, Errc::kNotFound, Errc::kCorrupt};
        if (status.ok() || left == 1 || std::ranges::count(mayPass, status.error().code) == 0)
            return status;
        std::this_thread::sleep_for(300ms);
    }
}

Result<std::shared_ptr<SavedJob>> openRunBackup(const std::string& from)
{
    FS_TRY(SavedJob job, SavedJob::open(from));
    if (job.partitions != 0)
        return Error{Errc::kInvalid, from + " is the backup of a cluster"}.withAdvice(
            "use `foreshard restore`");
    if (job.lock)
        return Error{Errc::kInvalid, from + " is a data directory, not a backup"}.withAdvice(
            "pass the folder that `backup --to` has written");
    return std::make_shared<SavedJob>(std::move(job));
}

Status copySavedRun(const SavedJob& job, const std::string& data,
                    const std::vector<std::string>& sources)
{
    FS_TRY_STATUS(checkEmptyFolder(data, "--data"));
    const DataDirectory& saved = job.folders.front();
    FS_TRY_STATUS(checkRestorable(saved));
    allowAllOpenFiles();
    Disk& disk = *job.disks.front();
    if (job.lock) return copyRun(disk, saved, data);
    requestCopiesForRestore(job, sources);
    OpenFiles files(disk, saved);
    OpenFiles last(disk, saved);  // without the schema, `run` refuses an unfinished copy
    FS_TRY(const std::vector<std::string> names, disk.list(saved.path()));
    for (const std::string& name : names)
        FS_TRY_STATUS((name == DataDirectory::names().schema() ? last : files).add(name));
    FS_TRY_STATUS(files.copyTo(data));
    FS_TRY_STATUS(bindEmbeddedRepository(data));
    return last.copyTo(data);
}

}  // namespace foreshard
