#include "engine/server/partition/measured_reread.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/system_random.h"

#include <filesystem>

namespace foreshard {
namespace {

std::string rehearsalFolder(const DataDirectory& partition) { return partition.at("rehearsal"); }

}  // namespace

void countFetchedWork(PartitionLogOptions& options, RereadWork& work)
{
    options.onFetched = [&work](const PartitionLogOptions::Fetched& batch) {
        work.frames += static_cast<double>(batch.frames);
        work.bytes += static_cast<double>(batch.loggedBytes);
        work.sourceRecords += static_cast<double>(batch.sourceRecords);
    };
}

Result<Reread> rehearseReread(BrokerLogs& logs, PartitionLogOptions options, const Strand& clock)
{
    const std::string partition = options.dataDirectory;
    options.dataDirectory = rehearsalFolder(partition);
    Reread reread;
    countFetchedWork(options, reread.work);
    PosixDisk disk;
    disk.keepPrivate(options.dataDirectory);
    SystemRandom random;
    const Instant began = clock.now();
    const Status copied = copyPartition(disk, random, logs, options, RestoreDepth::kBoxes);
    reread.time = clock.now() - began;
    removeRehearsal(partition);
    if (!copied.ok()) return copied.error();
    return reread;
}

void removeRehearsal(const std::string& dataDirectory)
{
    std::error_code ignored;
    std::filesystem::remove_all(rehearsalFolder(dataDirectory), ignored);
}

}  // namespace foreshard
