#include "engine/server/partition/logged_position.h"

#include "engine/job/archive/archive.h"
#include "engine/job/archive/proof_range.h"
#include "engine/server/partition/partition_copies.h"

namespace foreshard {

Result<LoggedPosition> LoggedPosition::ofDirectory(const std::string& path)
{
    PosixDisk disk;
    FS_TRY(StreamSchema schema, schemaOf(disk, path));
    LoggedPosition logged{std::move(schema), {}};
    FS_TRY(const auto boxes, disk.list(DataDirectory(path).boxes()));
    if (boxes.empty()) return logged;
    FS_TRY(const Archive archive, Archive::open(disk, path));
    if (const auto& entry = archive.lastFrame()) {
        FS_TRY(const Frame last, archive.read(*entry));
        logged.position = last.header.sourceAfter;
    }
    return logged;
}

Result<LoggedPosition> LoggedPosition::ofPartition(const MachineFolder& folder,
                                                   const Roster& roster, const RunWords& words,
                                                   std::uint32_t partition)
{
    FS_TRY(const PartitionCopy copy,
           restoreCopy(folder, roster, words, partition, Reading::kPosition));
    return ofDirectory(copy.path);
}

}  // namespace foreshard
