#include "engine/job/migration/migration.h"

#include "engine/common/base/crash_point.h"
#include "engine/job/migration/directory_conversion.h"

#include <algorithm>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr char kAssignmentLog[] = "assignment";
constexpr char kManifest[] = "manifest";

std::string workFolder(const DataDirectory& data) { return data.at("format1.migration"); }
DataDirectory newFiles(const DataDirectory& data) { return workFolder(data) + "/new"; }
DataDirectory oldFiles(const DataDirectory& data) { return workFolder(data) + "/old"; }

bool exists(const std::string& path)
{
    struct stat about = {};
    return ::lstat(path.c_str(), &about) == 0;
}

bool hasAssignmentLog(Disk& disk, const DataDirectory& data)
{
    const Result<std::vector<std::string>> names = disk.list(data.at(kAssignmentLog));
    return names.ok() && std::ranges::any_of(*names, [](const std::string& name) {
               return name.ends_with(".seg");
           });
}

// Files that another user creates, root for example, would lock the owner's engine out.
Status checkWritable(const DataDirectory& data)
{
    if (::access(data.path().c_str(), W_OK) != 0)
        return Error{Errc::kReadOnly,
                     "the directory is read-only: make it writable, or use a writable copy of it"};
    struct stat about = {};
    if (::stat(data.schema().c_str(), &about) != 0 || about.st_uid == ::geteuid()) return {};
    return Error{Errc::kReadOnly,
                 "its files belong to user " + std::to_string(about.st_uid)
                     + ": run the command as that user, or use a copy of the directory"};
}

// Does nothing when `from` has no such entry.
Status move(Disk& disk, const DataDirectory& from, const DataDirectory& to, const std::string& name)
{
    if (!exists(from.at(name))) return {};
    FS_TRY_STATUS(disk.rename(from.at(name), to.at(name)));
    FS_TRY_STATUS(disk.syncDirectory(to.path()));
    return disk.syncDirectory(from.path());
}

// Moving the assignment log away is the commit. Before it, the old program still accepts the
// directory and may add to it, so converted files of an earlier attempt are never used.
Status convertAndCommit(Disk& disk, Random& random, const DataDirectory& data)
{
    FS_TRY_STATUS(removeTree(workFolder(data)));
    FS_TRY_STATUS(disk.createDirectories(oldFiles(data).path()));
    crashPoint("migration.begun");
    if (Status converted = convertFormat1(disk, random, data, newFiles(data)); !converted.ok()) {
        static_cast<void>(removeTree(workFolder(data)));  // else the next attempt removes it
        return converted;
    }
    crashPoint("migration.verified");
    FS_TRY_STATUS(move(disk, data, oldFiles(data), kAssignmentLog));
    crashPoint("migration.committed");
    return {};
}

// May be repeated: an entry has left the folder of new files once it is in place.
Status installNewFiles(Disk& disk, const DataDirectory& data)
{
    FS_TRY(const std::vector<std::string> names, disk.list(newFiles(data).path()));
    for (const std::string& name : names) {
        if (exists(oldFiles(data).at(name))) FS_TRY_STATUS(removeTree(data.at(name)));
        FS_TRY_STATUS(move(disk, data, oldFiles(data), name));
        crashPoint("migration.old.moved");
        FS_TRY_STATUS(move(disk, newFiles(data), data, name));
        crashPoint("migration.new.moved");
    }
    // Last, because the programs of format 2 refuse a directory that has a manifest.
    FS_TRY_STATUS(removeTree(data.at(kAssignmentLog)));
    FS_TRY_STATUS(removeTree(data.at(kManifest)));
    return disk.syncDirectory(data.path());
}

Status migrate(Disk& disk, Random& random, const DataDirectory& data)
{
    FS_TRY_STATUS(checkWritable(data));
    FS_TRY(const std::shared_ptr<void> lock, disk.lock(data.lock()));
    const auto committed = [&data] { return exists(oldFiles(data).at(kAssignmentLog)); };
    if (!committed() && hasAssignmentLog(disk, data))
        FS_TRY_STATUS(convertAndCommit(disk, random, data));
    if (committed()) FS_TRY_STATUS(installNewFiles(disk, data));
    crashPoint("migration.installed");
    FS_TRY_STATUS(removeTree(oldFiles(data).path()));
    crashPoint("migration.old.removed");
    FS_TRY_STATUS(removeTree(workFolder(data)));
    return disk.syncDirectory(data.path());
}

}  // namespace

Status removeTree(const std::string& path)
{
    std::error_code error;
    std::filesystem::remove_all(path, error);
    if (!error) return {};
    return Error{Errc::kIo, "remove " + path + ": " + error.message()
                                + ": fix the cause, and run the command again"};
}

bool needsMigration(Disk& disk, const DataDirectory& data)
{
    return hasAssignmentLog(disk, data) || exists(workFolder(data));
}

Status migrateDataDirectory(Disk& disk, Random& random, const DataDirectory& data)
{
    return migrate(disk, random, data).during("migrate " + data.path() + " from data format 1");
}

}  // namespace foreshard
