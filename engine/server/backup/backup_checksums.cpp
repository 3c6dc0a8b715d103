#include "engine/server/backup/backup_checksums.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/plain_text.h"
#include "engine/job/directory/data_format.h"

#include <filesystem>
#include <set>
#include <sstream>

namespace foreshard {
namespace {

constexpr std::uint64_t kChecksumChunkBytes = 1U << 20U;
constexpr char kEndOfFileList[] = "end";

Status addFileLines(Disk& disk, const DataDirectory& backup, const std::string& name,
                    std::set<std::string>& lines)
{
    const std::string path = backup.at(name);
    if (std::error_code unknown; std::filesystem::is_directory(path, unknown)) {
        FS_TRY(const std::vector<std::string> inside, disk.list(path));
        for (const std::string& one : inside)
            FS_TRY_STATUS(addFileLines(disk, backup, DataDirectory(name).at(one), lines));
        return {};
    }
    FS_TRY(const std::unique_ptr<File> file, disk.open(path, OpenMode::kRead));
    const std::uint64_t size = file->size();
    std::uint32_t checksum = 0;
    for (std::uint64_t at = 0; at < size; at += kChecksumChunkBytes) {
        FS_TRY(const Bytes chunk, file->read(at, std::min(kChecksumChunkBytes, size - at)));
        checksum = crc32c(chunk, checksum);
    }
    lines.insert(name + ' ' + std::to_string(size) + ' ' + std::to_string(checksum));
    return {};
}

Result<std::set<std::string>> fileLinesOf(const DataDirectory& backup)
{
    PosixDisk disk;
    std::set<std::string> lines;
    FS_TRY_STATUS(addFileLines(disk, backup, "partitions", lines));
    return lines;
}

}  // namespace

Result<std::string> listBackupFiles(const DataDirectory& backup)
{
    FS_TRY(const std::set<std::string> lines, fileLinesOf(backup));
    std::string list;
    for (const std::string& line : lines)
        list += line + '\n';
    return list + kEndOfFileList + '\n';
}

Status checkBackupFiles(const DataDirectory& backup, const std::string& list)
{
    const auto damaged = [&backup](const std::string& name, const char* cause) {
        return Error{Errc::kCorrupt, "the backup is damaged: " + printable(backup.at(name)) + cause}
            .withAdvice("use another copy of the backup");
    };
    if (!list.ends_with('\n' + std::string(kEndOfFileList) + '\n'))
        return damaged(kBackupManifest, " is incomplete");
    FS_TRY(const std::set<std::string> found, fileLinesOf(backup));
    std::istringstream in(list);
    for (std::string line; std::getline(in, line);)
        if (!line.empty() && line != kEndOfFileList && !found.contains(line))
            return damaged(line.substr(0, line.find(' ')), " is missing, truncated or changed");
    return {};
}

}  // namespace foreshard
