#include "engine/server/machine/take_over.h"

#include "engine/cluster/etcd/etcd_seed.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/base/hex.h"
#include "engine/common/base/partition_share.h"
#include "engine/common/env/forwarding_disk.h"
#include "engine/common/env/repository.h"
#include "engine/common/wire/codec.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/source_binding.h"
#include "engine/job/migration/migration.h"
#include "engine/job/migration/sink_frames.h"
#include "engine/server/host/engine_host.h"
#include "engine/server/host/wire_keys.h"
#include "engine/server/machine/checkpoint_upload.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/journal/clean_seal.h"

#include <charconv>
#include <unistd.h>

namespace foreshard {
namespace {

class DryRunDisk final : public ForwardingDisk {
public:
    explicit DryRunDisk(Disk& disk) : ForwardingDisk(disk) {}
    Status writeWhole(const std::string& /*path*/, BytesView /*data*/) override { return {}; }
};

bool pathExists(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

// Also works on a directory of format 1.
Status checkSameRun(Disk& disk, const EngineHostOptions& engine)
{
    DryRunDisk dry(disk);
    const SinkSettings job = sinkSettingsOf(engine);
    FS_TRY_STATUS(checkDataFormat(dry, job.dataDirectory));
    FS_TRY_STATUS(bindSource(dry, job.dataDirectory, job.schema, engine.adoptSource));
    FS_TRY_STATUS(bindSink(dry, job, 0));
    return {};
}

// A repeated take-over uses the same id, and so finds what it has copied.
Result<std::uint64_t> reserveClusterId(Disk& disk, const DataDirectory& data, std::uint64_t id)
{
    if (const Result<Bytes> noted = disk.readWhole(data.at(kTakeOverNote)); noted.ok())
        std::from_chars(noted->data(), noted->data() + noted->size(), id);
    FS_TRY_STATUS(disk.writeWhole(data.at(kTakeOverNote), std::to_string(id) + '\n'));
    return id;
}

Status describeRun(Disk& disk, const EngineHostOptions& engine, Roster& roster)
{
    const DataDirectory data = engine.control.dataDirectory;
    DirectorySettings wanted{sinkSettingsOf(engine), engine.adoptSource, {}};
    if (engine.shardsGiven) wanted.shards = engine.control.shards;
    DryRunDisk dry(disk);
    SystemRandom random;
    OpenDirectory directory;
    FS_TRY_STATUS(bindDirectory(dry, random, wanted, directory));
    roster.runSchema = encodeSchema(directory.schema);
    roster.runStream = directory.stream;
    roster.runMigrated = pathExists(data.at(kMigratedMarker));
    if (pathExists(data.sinkSecret())) {
        FS_TRY(roster.sinkSecret, disk.readWhole(data.sinkSecret()));
    }
    return {};
}

}  // namespace

Status checkSameSource(const DataDirectory& saved, const EngineHostOptions& engine)
{
    PosixDisk disk;
    DryRunDisk dry(disk);
    const Result<StreamSchema> bound =
        bindSource(dry, saved.path(), sinkSettingsOf(engine).schema, engine.adoptSource);
    if (bound.ok()) return {};
    if (bound.error().code != Errc::kInvalid) return bound.error();
    return bound.error().withAdvice("use the job that `foreshard explain --data " + saved.path()
                                    + "` shows");
}

Status checkFirstMember(Disk& disk, const DataDirectory& data)
{
    FS_TRY(const ControlState first, SingleControlLog::read(disk, data));
    FS_TRY(const std::vector<std::string> others, disk.list(data.members()));
    for (const std::string& name : others) {
        const auto other = SingleControlLog::read(disk, data.members() + '/' + name);
        if (other.ok() && other->index > first.index)
            return Error{Errc::kInvalid,
                         "member 0 of its control log lacks entries: the run did not stop "
                         "cleanly: start it once more, and stop it with SIGTERM"};
    }
    return {};
}

bool holdsRun(const MachineFolder& folder)
{
    const DataDirectory data = folder.path;
    return pathExists(data.schema()) && !pathExists(folder.rosterFile())
           && !pathExists(folder.memberMark()) && !pathExists(folder.nodeData());
}

Result<Roster> takeOverRun(const MachineFolder& folder, const EngineHostOptions& engine,
                           Roster blank, Machine first, const LogSink& log)
{
    FS_CHECK(blank.partitions == 1);
    first.key = toHex(newCurvePair().open);
    FS_TRY_STATUS(founded(blank, first));  // checks the flags before anything changes
    const DataDirectory data = folder.path;
    PosixDisk disk;
    disk.keepPrivate(folder.path);
    FS_TRY_STATUS(checkSameRun(disk, engine));
    FS_TRY_STATUS(prepareDataFormat(data, log));
    FS_TRY(const std::shared_ptr<void> lock, disk.lock(data.lock()));
    FS_TRY_STATUS(checkSeal(disk, data));
    FS_TRY_STATUS(checkFirstMember(disk, data));
    FS_TRY_STATUS(describeRun(disk, engine, blank));

    FS_TRY(blank.cluster, reserveClusterId(disk, data, blank.cluster));
    FS_TRY_STATUS(attachRepository(disk, folder.path));
    log(LogLevel::kInfo, "copying the checkpoints to " + publicRepositoryUri(blank.checkpoints));
    FS_TRY_STATUS(
        uploadCheckpoints(disk, data, blank.checkpoints, partitionStream(blank.cluster, 0))
            .during("copy the checkpoints"));
    for (const std::string& path : {data.members(), data.membersElsewhere(), data.replication()})
        FS_TRY_STATUS(removeTree(path));
    FS_TRY_STATUS(breakSeal(disk, data));
    if (!blank.etcd.empty()) FS_TRY_STATUS(copyLogToEtcd(folder, blank));
    FS_TRY(first.key, folder.ensureKey());
    FS_TRY(Roster roster, founded(std::move(blank), std::move(first)));
    roster.partitions = 0;
    FS_TRY_STATUS(folder.keep(roster));
    log(LogLevel::kInfo, "the cluster continues the job in " + folder.path
                             + ", with its state, source position and sink position");
    return roster;
}

Status inheritJob(Disk& disk, const DataDirectory& data, const Roster& roster)
{
    if (roster.runSchema.empty() || roster.generation != 0 || pathExists(data.schema())) return {};
    if (roster.runMigrated) FS_TRY_STATUS(disk.writeWhole(data.at(kMigratedMarker), {}));
    FS_TRY(const StreamSchema schema, decodeSchema(roster.runSchema));
    FS_TRY_STATUS(bindSource(disk, data.path(), schema, false));
    return {};
}

Result<bool> copyLogToEtcd(const MachineFolder& folder, const Roster& roster)
{
    StrandThread strand("fs-control");
    PosixDisk disk;
    disk.keepPrivate(folder.path);
    ZmqNetwork network;
    SystemRandom random;
    Env env{strand, disk, network, random};
    bool copied = false;
    FS_TRY_STATUS(EngineHost::runOn(env, [&]() -> Status {
        FS_TRY(copied, seedEtcd(env, folder.logDirectory(), roster.etcd, roster.cluster)
                           .during("copy the control log to etcd"));
        return {};
    }));
    return copied;
}

}  // namespace foreshard
