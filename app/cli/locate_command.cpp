// `foreshard locate`: where a record or the records of a key are.
#include "app/cli/ctl/reply_output.h"
#include "app/cli/origin.h"
#include "app/cli/run/run_settings.h"
#include "app/settings/add_option.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/job/archive/tracing/locate.h"
#include "engine/job/directory/repository_binding.h"

namespace foreshard {
namespace {

Result<CommandReply> locateIn(const std::vector<PartitionCopy>& folders, const LocateCommand& what,
                              const WorkWatch& watch)
{
    CommandReply reply;
    for (const PartitionCopy& folder : folders) {
        PosixDisk disk;
        if (folder.partition != kNoPartition) FS_TRY_STATUS(attachRepository(disk, folder.path));
        FS_TRY(CommandReply own, locate(disk, folder.path, what, kLocateHitsMax, watch));
        if (!own.hits.empty() && folder.partition != kNoPartition) {
            own.message.insert(0, partitionName(folder.partition) + ": ");
            for (LocateHit& hit : own.hits)
                hit.file = folder.shownPath(hit.file);
        }
        if (reply.hits.empty()) {
            reply = std::move(own);
        } else if (!own.hits.empty()) {
            reply.message += "; " + own.message;
            reply.hits.insert(reply.hits.end(), own.hits.begin(), own.hits.end());
        }
        // Only before a shuffle is a key in several partitions.
        if (!reply.hits.empty() && reply.hits.front().stage == 0) break;
    }
    return reply;
}

Result<CommandReply> locateAt(const Origin& origin, PartitionChoice partition, LocateCommand what)
{
    if (!origin.endpoint.empty()) {
        what.partition = partition.value_or(kNoPartition);
        return askOrigin(origin, std::move(what), kNoPartition);
    }
    FS_TRY(const std::string data, directoryOf(origin));
    FS_TRY(const auto folders,
           foldersToRead(data, partition, Reading::kRecords, what.byKey, origin.job));
    ProgressLine progress("locate", "bytes", errorScreen());
    Result<CommandReply> reply = locateIn(folders, what, progress.watch());
    progress.clear();
    return reply;
}

int locateRecords(const Origin& origin, PartitionChoice partition, const LocateCommand& what,
                  bool json)
{
    const Result<CommandReply> reply = locateAt(origin, partition, what);
    if (!reply.ok()) return reportError(reply.error());
    if (json) return printOut(replyJson(*reply));
    return printOut(shown(reply->message) + "\n" + hitLines(*reply));
}

}  // namespace

void addLocate(CLI::App& app, int& exitCode)
{
    struct Flags {
        Origin origin;
        LocateCommand what;
        PartitionChoice partition;
        bool json = false;
    };
    const auto flags = std::make_shared<Flags>();
    CLI::App* command = app.add_subcommand(
        "locate", "find the shard, buffer box, segment and checkpoint of a record or key");
    addOrigin(*command, flags->origin);
    CLI::Option* offset =
        addOption(*command, "--offset OFFSET", flags->what.offset, "record at this offset");
    CLI::Option* key = addOption(*command, "--key K", flags->what.key, "records of this key");
    offset->excludes(key);
    addJobOption(*command, flags->origin.job);
    addPartitionOption(*command, flags->partition);
    command->add_flag("--json", flags->json, "print one JSON document");
    command->callback([flags, offset, key, &exitCode] {
        if (offset->count() + key->count() == 0) {
            exitCode = reportError(Error{
                Errc::kInvalid, "locate: nothing to search for: specify --offset N or --key K"});
            return;
        }
        flags->what.byKey = key->count() > 0;
        exitCode = locateRecords(flags->origin, flags->partition, flags->what, flags->json);
    });
}

}  // namespace foreshard
