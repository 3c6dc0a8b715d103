#include "engine/server/local_cluster/local_folder.h"

#include "engine/common/env/real/files/cluster_folders.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/model/data_directory.h"

#include <filesystem>
#include <fstream>

namespace foreshard {
namespace {

// A line with the number of machines, followed by the working directory.
constexpr char kLayoutFile[] = "/layout";

Result<LocalLayout> readLayout(const std::string& path)
{
    LocalLayout layout;
    std::ifstream file(path);
    std::getline(file >> layout.machines >> std::ws, layout.workingDirectory, '\0');
    if (file && layout.machines > 0 && layout.machines <= LocalLayout::kMostMachines) return layout;
    return Error{Errc::kCorrupt, path + " is missing or damaged"}.withAdvice(
        "restore it from a backup");
}

}  // namespace

LocalService LocalFolder::machineService(std::uint32_t index) const
{
    const std::string data = machine(index).path;
    return {"machine " + machineName(index), DataDirectory(data).lock(), data + ".log"};
}

bool LocalFolder::hasJoined(std::uint32_t index) const
{
    std::error_code unknown;
    return std::filesystem::exists(machine(index).rosterFile(), unknown);
}

LocalService LocalFolder::brokerService() const
{
    return {"nats-server", path + "/nats.pid", path + "/nats.log"};
}

Status LocalFolder::prepareBrokerStore() const
{
    std::error_code unknown;
    if (!std::filesystem::exists(brokerConfig(), unknown)) return {};
    // The store may be a link to another disk.
    PosixDisk disk;
    disk.keepPrivate(brokerStore());
    return disk.createDirectories(brokerStore());
}

Result<bool> LocalFolder::isInUse() const
{
    std::error_code error;
    const bool empty = std::filesystem::is_empty(path, error);
    if (empty || error == std::errc::no_such_file_or_directory) return false;
    if (!error && std::filesystem::exists(path + kLocalClusterMark, error)) return true;
    return Error{Errc::kInvalid,
                 "use " + path + ": "
                     + (error ? error.message() : "it was not created by `foreshard start`")}
        .withAdvice("pass another folder as --data");
}

Result<std::shared_ptr<void>> LocalFolder::lock(const LocalControls& controls) const
{
    PosixDisk disk;
    disk.keepPrivate(path);
    FS_TRY_STATUS(disk.createDirectories(path));
    const auto deadline = std::chrono::steady_clock::now() + controls.timeout;
    for (bool first = true;; first = false) {
        // Each attempt waits for a moment.
        Result<std::shared_ptr<void>> held = disk.lock(path + kLocalClusterMark);
        if (held.ok() || held.error().code != Errc::kBusy) return held;
        if (controls.stopAsked() || std::chrono::steady_clock::now() >= deadline)
            return Error{Errc::kBusy, "another `start` or `stop` is using " + path}.withAdvice(
                "try again when that command has finished");
        if (first) controls.warn("waiting for another `start` or `stop`");
    }
}

Result<std::optional<StoredLocalCluster>> LocalFolder::read() const
{
    std::optional<Roster> newest;
    std::optional<Error> unreadable;  // also the directory of a machine that has left
    for (std::uint32_t index = 0; index < LocalLayout::kMostMachines; ++index) {
        if (!hasJoined(index)) continue;
        const Result<Membership> here = machine(index).read();
        if (!here.ok())
            unreadable = here.error();
        else if (!newest || here->roster.version > newest->version)
            newest = here->roster;
    }
    if (!newest && unreadable) return *unreadable;
    if (!newest) return std::optional<StoredLocalCluster>();
    FS_TRY(LocalLayout layout, readLayout(path + kLayoutFile));
    return std::make_optional(StoredLocalCluster{std::move(layout), std::move(*newest)});
}

Status LocalFolder::store(const LocalLayout& layout) const
{
    return writePrivate(path + kLayoutFile,
                        std::to_string(layout.machines) + '\n' + layout.workingDirectory);
}

}  // namespace foreshard
