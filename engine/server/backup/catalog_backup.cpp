#include "engine/server/backup/catalog_backup.h"

#include "engine/cluster/jobs/catalog_keeper.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/model/data_directory.h"
#include "engine/server/catalog/catalog_script.h"
#include "engine/storage/control_log/single_control_log.h"

#include <cstdio>
#include <system_error>
#include <unistd.h>

namespace foreshard {
namespace {

Status writeScriptFile(const JobCatalog& catalog, const Roster& roster, const std::string& path)
{
    const auto check = [&path](bool isDone) -> Status {
        if (isDone) return {};
        return Error{Errc::kIo, "write " + path + ": " + std::generic_category().message(errno)};
    };
    FS_TRY_STATUS(writePrivate(path, {}));
    const std::unique_ptr<FILE, int (*)(FILE*)> file(std::fopen(path.c_str(), "r+e"), std::fclose);
    FS_TRY_STATUS(check(file != nullptr));
    FS_TRY_STATUS(catalog::writeCatalogScript(catalog, roster.replica, [&](BytesView text) {
        return check(std::fwrite(text.data(), 1, text.size(), file.get()) == text.size());
    }));
    return check(std::fflush(file.get()) == 0 && fsync(fileno(file.get())) == 0);
}

}  // namespace

Result<JobCatalog> storedCatalog(const MachineFolder& folder)
{
    PosixDisk disk;
    FS_TRY(const ControlState state,
           SingleControlLog::read(disk, MachineFolder{folder.home()}.logDirectory()));
    FS_TRY(const Bytes encoded, CatalogKeeper::read(state));
    return decodeCatalog(encoded);
}

Result<MachineFolder> folderOfJob(const MachineFolder& machine, const std::string& name)
{
    if (name.empty()) return machine;
    FS_TRY(const Membership here, machine.read().during("--job"));
    if (!here.self.is(MachineRole::kControl))
        return Error{Errc::kInvalid, "--job: this machine does not store the catalog"}.withAdvice(
            "run the command on a control machine");
    FS_TRY(const JobCatalog catalog, storedCatalog(machine));
    const CatalogObject* const owner = catalog.ownerOfJobNamed(name);
    if (owner == nullptr || !owner->job.host.empty()) return noSuchJob(name);
    const MachineFolder folder{jobFolderIn(machine.path, owner->job), machine.path};
    const Result<Membership> job = folder.read();
    if (job.ok() && job->roster.generation == owner->job.generation()) return folder;
    return Error{Errc::kUnavailable, "the job has not started on this machine yet"}.withAdvice(
        "try again while `foreshard serve` runs");
}

Status backUpCatalog(const JobCatalog& catalog, const Roster& roster, const std::string& folder)
{
    const DataDirectory backup = folder;
    const std::string partial = backup.at(kCatalogScript) + ".partial";
    const std::string sinks = catalog::sinksScript(catalog);
    PosixDisk disk;
    Status status = writeScriptFile(catalog, roster, partial);
    if (status.ok() && !sinks.empty()) status = writePrivate(backup.at(kSinksScript), sinks);
    if (status.ok()) status = disk.rename(partial, backup.at(kCatalogScript));
    if (status.ok()) return {};
    static_cast<void>(disk.remove(partial));
    static_cast<void>(disk.remove(backup.at(kSinksScript)));
    return status.during("save the catalog");
}

}  // namespace foreshard
