#include "engine/job/directory/job_switch.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/env/real/files/directory_owner.h"
#include "engine/job/directory/resink.h"
#include "engine/job/migration/migration.h"
#include "engine/storage/checkpoint/row_files.h"
#include "engine/storage/spill/spill_store.h"

#include <filesystem>
#include <fstream>
#include <vector>

namespace foreshard {
namespace {

constexpr char kCommittedFolder[] = "reprocess.committed";
constexpr char kProgressFile[] = "progress";
constexpr char kInstallingFolder[] = "reprocess.installing";

bool isPresent(const std::string& path)
{
    std::error_code unknown;
    return std::filesystem::exists(path, unknown);
}

// What belongs to a job. The source's positions and the history stay.
std::vector<std::string> jobEntries()
{
    const DataDirectory names = DataDirectory::names();
    return {names.controlLog(),  names.replication(), names.boxes(),         names.checkpoints(),
            names.deadLetters(), names.schema(),      names.streamNumbers(), kResinkMarker,
            "stream.migrated",   kRowFolder,          kStateFolder,          kEditMarker};
}

// With the source files and sink bindings of `folder` if `built` is an edited job. Its marker stays
// the last name.
Result<std::vector<std::string>> replacedEntries(Disk& disk, const DataDirectory& built,
                                                 const DataDirectory& folder)
{
    std::vector<std::string> names = jobEntries();
    if (!isPresent(built.at(kEditMarker))) return names;
    FS_TRY(const std::vector<std::string> all, disk.list(folder.path()));
    for (const std::string& name : all)
        for (const char* stem : {"source.prefix", "source.fingerprint", "source.skipped",
                                 "source.files.", "source.places", "stream.sink"})
            if (name.starts_with(stem)) names.insert(names.begin(), name);
    return names;
}

// May be repeated after any step.
Status installBuiltJob(Disk& disk, const DataDirectory& data)
{
    const DataDirectory installing = data.at(kInstallingFolder);
    if (isPresent(data.at(kCommittedFolder))) {
        FS_TRY_STATUS(removeTree(data.seal()));
        // The new job starts without sinks: see sink_change.h.
        for (std::size_t slot = 0; slot < kSinksMax; ++slot)
            FS_TRY_STATUS(disk.remove(data.sinkBinding(slot)));
        FS_TRY(const auto replaced, replacedEntries(disk, data.at(kCommittedFolder), data));
        for (const std::string& name : replaced) {
            FS_TRY_STATUS(removeTree(data.at(name)));
            crashPoint("change.old.removed");
        }
        FS_TRY_STATUS(disk.syncDirectory(data.path()));
        FS_TRY_STATUS(disk.rename(data.at(kCommittedFolder), installing.path()));
        FS_TRY_STATUS(disk.syncDirectory(data.path()));
    }
    FS_TRY(std::vector<std::string> names, replacedEntries(disk, installing, installing));
    names.push_back(DataDirectory::names().formatStamp());
    for (const std::string& name : names) {
        if (name == kEditMarker) FS_TRY_STATUS(disk.syncDirectory(data.path()));
        if (isPresent(installing.at(name)))
            FS_TRY_STATUS(disk.rename(installing.at(name), data.at(name)));
        crashPoint("change.new.moved");
    }
    FS_TRY_STATUS(disk.syncDirectory(data.path()));
    FS_TRY_STATUS(removeTree(installing.path()));
    return disk.syncDirectory(data.path());
}

}  // namespace

DataDirectory buildFolderOf(const DataDirectory& data) { return data.at("reprocess.building"); }

void noteBuildProgress(const DataDirectory& data, std::uint64_t percent)
{
    std::ofstream(buildFolderOf(data).at(kProgressFile), std::ios::app) << percent << '\n';
}

std::optional<int> buildProgressOf(const DataDirectory& data)
{
    std::ifstream file(buildFolderOf(data).at(kProgressFile));
    std::optional<int> last;
    for (int percent = 0; file >> percent;)
        last = percent;
    return last;
}

Status switchToBuiltJob(Disk& disk, const DataDirectory& data)
{
    crashPoint("change.built");
    FS_TRY_STATUS(disk.rename(buildFolderOf(data).path(), data.at(kCommittedFolder)));
    FS_TRY_STATUS(disk.syncDirectory(data.path()));
    crashPoint("change.committed");
    return installBuiltJob(disk, data);
}

Status finishJobSwitch(Disk& disk, const DataDirectory& data)
{
    if (!isPresent(data.at(kCommittedFolder)) && !isPresent(data.at(kInstallingFolder))) return {};
    const std::string step = "switch " + data.path() + " to its reprocessed job";
    FS_TRY_STATUS(checkDirectoryOwner(data.path()).during(step));
    FS_TRY(const std::shared_ptr<void> lock, disk.lock(data.lock()).during(step));
    return installBuiltJob(disk, data).during(step);
}

Status linkTree(Disk& disk, const std::string& from, const std::string& to)
{
    std::error_code error;
    if (!isPresent(from)) return {};
    if (!std::filesystem::is_directory(std::filesystem::symlink_status(from, error))) {
        std::filesystem::create_hard_link(from, to, error);
        if (!error) return {};
        FS_TRY(const Bytes content, disk.readWhole(from));
        return disk.writeWhole(to, content);
    }
    FS_TRY_STATUS(disk.createDirectories(to));
    FS_TRY(const std::vector<std::string> names, disk.list(from));
    for (const std::string& name : names)
        FS_TRY_STATUS(linkTree(disk, DataDirectory(from).at(name), DataDirectory(to).at(name)));
    return disk.syncDirectory(to);
}

}  // namespace foreshard
