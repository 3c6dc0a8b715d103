#include "engine/job/directory/data_format.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/system_random.h"
#include "engine/job/directory/job_switch.h"
#include "engine/job/migration/migration.h"

#include <algorithm>
#include <charconv>

namespace foreshard {
namespace {

constexpr std::string_view kStampStart = "foreshard data format ";
constexpr std::uint32_t kFirstStampedFormat = 3;

// 0: there is no stamp.
Result<std::uint32_t> stampedFormat(Disk& disk, const DataDirectory& data)
{
    // A path that cannot be listed is reported by the command, which knows what it is for.
    const Result<std::vector<std::string>> names = disk.list(data.path());
    if (!names.ok() || std::ranges::count(*names, DataDirectory::names().formatStamp()) == 0)
        return 0U;
    FS_TRY(const Bytes stamp, disk.readWhole(data.formatStamp()));
    std::uint32_t format = 0;
    if (stamp.starts_with(kStampStart))
        std::from_chars(stamp.data() + kStampStart.size(), stamp.data() + stamp.size(), format);
    if (format > kDataFormat)
        return Error{Errc::kUnsupported,
                     "open " + data.path() + ": it has data format " + std::to_string(format)
                         + ", and this program reads formats up to " + std::to_string(kDataFormat)
                         + ": use the newer foreshard that wrote it"};
    if (format != 0) return format;
    return Error{Errc::kCorrupt, "read " + data.formatStamp() + ": it contains no format number"}
        .withAdvice("restore the file from a backup");
}

}  // namespace

Status checkDataFormat(Disk& disk, const DataDirectory& data)
{
    FS_TRY_STATUS(stampedFormat(disk, data));
    return {};
}

Status prepareDataFormat(const DataDirectory& data, const LogSink& log)
{
    PosixDisk disk;
    FS_TRY(const std::uint32_t format, stampedFormat(disk, data));
    FS_TRY_STATUS(finishJobSwitch(disk, data));
    if (format != 0 || !needsMigration(disk, data)) return {};
    if (log) log(LogLevel::kInfo, data.path() + " has data format 1: migrating it");
    disk.keepPrivate(data.path());
    SystemRandom random;
    return migrateDataDirectory(disk, random, data);
}

Status stampDataFormat(Disk& disk, const DataDirectory& data, std::uint32_t written)
{
    FS_TRY(const std::uint32_t format, stampedFormat(disk, data));
    const std::uint32_t stamp = std::max(written, kFirstStampedFormat);
    if (format >= stamp) return {};
    return disk.writeWhole(data.formatStamp(),
                           std::string(kStampStart) + std::to_string(stamp) + '\n');
}

constexpr char kPartitionedMark[] = "stream.partitioned";

Status markPartitioned(Disk& disk, const DataDirectory& data)
{
    const std::string path = data.at(kPartitionedMark);
    return disk.readWhole(path).ok() ? Status{} : disk.writeWhole(path, {});
}

Status refusePartitioned(Disk& disk, const DataDirectory& data)
{
    if (!disk.readWhole(data.at(kPartitionedMark)).ok()) return {};
    return Error{Errc::kReadOnly, data.path()
                                      + " belongs to a partitioned cluster: this command would "
                                        "damage its checkpoints and sinks: use `foreshard serve`, "
                                        "or another --data"};
}

Status refuseBackupFolder(Disk& disk, const DataDirectory& data)
{
    if (!disk.readWhole(data.at(kBackupManifest)).ok() || disk.readWhole(data.schema()).ok())
        return {};
    return Error{Errc::kInvalid, data.path() + " is a backup, not a data directory"}.withAdvice(
        "pass it as --from to `foreshard restore` or `foreshard cluster init`");
}

}  // namespace foreshard
