#include "engine/server/conversion/undivided_job.h"

#include "engine/cluster/membership/format_policy.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/base/crash_point.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/common/env/repository.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/generation/generation.h"
#include "engine/job/migration/migration.h"
#include "engine/server/config/stored_settings.h"
#include "engine/server/host/engine_host.h"
#include "engine/server/machine/checkpoint_upload.h"
#include "engine/storage/control_log/leader_history.h"
#include "engine/storage/control_log/single_control_log.h"

#include <unistd.h>

namespace foreshard {
namespace {

// The defaults of an undivided cluster, which kept all its input.
constexpr char kUndividedPolicy[] = "promise:3s";
constexpr std::uint64_t kUndividedRetainBytes = 1ULL << 50U;

// Sinks and other files of the user stay where they are.
bool belongsToUndividedJob(const std::string& name)
{
    constexpr std::array kFixed = {"SEAL",
                                   "box",
                                   "control",
                                   "copy",
                                   "deadletter",
                                   "partition.owner",
                                   "partition.starts",
                                   "replica.led",
                                   "replica.terms",
                                   "reserve",
                                   "source.database",
                                   "source.places",
                                   "stream.edited",
                                   "stream.migrated",
                                   "stream.numbers",
                                   "stream.paired",
                                   "stream.resink",
                                   "stream.secret"};
    return std::ranges::count(kFixed, name) > 0 || SourceAid::isOne(name)
           || name.starts_with("stream.sink");
}

// A worker that started early may have filled `to` from the broker.
Status moveJobFile(const std::string& from, const std::string& to)
{
    FS_TRY_STATUS(removeTree(to));
    if (::rename(from.c_str(), to.c_str()) != 0) return posixError(errno, "move", from);
    crashPoint("conversion.file.moved");
    return {};
}

// The broker must not receive the cluster's credentials and its audit log.
Result<Bytes> withoutClusterEntries(BytesView snapshot)
{
    FS_TRY(const EnvelopeView envelope, openEnvelope(snapshot));
    FS_TRY(ControlSnapshot head, decodeControlSnapshot(snapshot.substr(0, envelope.size)));
    head.roster.clear();
    std::erase_if(head.blobs, [](const BlobWritten& blob) {
        return blob.key.starts_with("audit/") || blob.key == LeaderHistory::kKey;
    });
    return encodeControlSnapshot(head).append(snapshot.substr(envelope.size));
}

}  // namespace

Status moveUndividedJob(const MachineFolder& folder, const DataDirectory& partition)
{
    const DataDirectory data = folder.path;
    PosixDisk disk;
    disk.keepPrivate(folder.path);
    if (::access(data.schema().c_str(), F_OK) != 0) return {};
    FS_TRY_STATUS(folder.separateLog());
    crashPoint("conversion.log.separated");
    FS_TRY_STATUS(disk.createDirectories(partition.path()));
    FS_TRY_STATUS(stampDataFormat(disk, partition, kDataFormat));
    FS_TRY(const std::vector<std::string> names, disk.list(folder.path));
    for (const std::string& name : names)
        if (belongsToUndividedJob(name))
            FS_TRY_STATUS(moveJobFile(data.at(name), partition.at(name)));
    FS_TRY_STATUS(removeTree(data.at(kRepositoryNote)));
    FS_TRY_STATUS(disk.syncDirectory(partition.path()));
    FS_TRY_STATUS(disk.syncDirectory(folder.path));
    // Last, because it shows that files remain to be moved.
    FS_TRY_STATUS(moveJobFile(data.schema(), partition.schema()));
    FS_TRY_STATUS(disk.syncDirectory(partition.path()));
    return disk.syncDirectory(folder.path);
}

Status copyUndividedCheckpoints(const Roster& roster)
{
    FS_CHECK(isUndivided(roster) && roster.generation == 0);
    StrandThread strand("fs-upload");
    FS_TRY(auto from, openRepository(roster.checkpoints, roster.cluster));
    FS_TRY(const std::vector<std::string> names, from->list());
    if (names.empty()) {
        from.reset();
        return deleteRepository(roster.checkpoints, roster.cluster);
    }
    FS_TRY(const auto to, openRepository(roster.checkpoints, partitionStream(roster.cluster, 0)));
    for (const std::string& name : names) {
        if (to->get(name).ok()) continue;
        Result<Bytes> content = from->get(name);
        if (!content.ok() && content.error().code == Errc::kNotFound) continue;  // half written
        if (!content.ok()) return content.error();
        FS_TRY_STATUS(putAndWait(*to, strand, name, {std::move(*content)}));
        crashPoint("conversion.checkpoint.copied");
    }
    return {};
}

Result<Bytes> readJobControl(const DataDirectory& data)
{
    StrandThread strand("fs-control");
    PosixDisk disk;
    disk.keepPrivate(data.path());
    FS_TRY(const std::vector<std::string> segments, disk.list(data.controlLog()));
    if (segments.empty()) return Bytes();
    ZmqNetwork network;
    SystemRandom random;
    Env env{strand, disk, network, random};
    Bytes snapshot;
    FS_TRY_STATUS(EngineHost::runOn(env, [&]() -> Status {
        FS_TRY(const auto log, SingleControlLog::open(env, data));
        if (log->state().assignment.shards.empty()) return {};
        FS_TRY(snapshot, log->snapshot());
        return {};
    }));
    return snapshot;
}

Status importUndividedInput(const Roster& roster, ReplicaImport input)
{
    PosixDisk disk;
    disk.keepPrivate(input.data.path());
    SystemRandom random;
    input.cluster = roster.cluster;
    FS_TRY(input.control, withoutClusterEntries(input.control));
    FS_TRY(input.files, readSourceAids(disk, input.data));
    FS_TRY(const auto logs, openBrokerLogs(roster.replica, roster.cluster));
    FS_TRY_STATUS(importReplica(disk, random, *logs, input));
    crashPoint("conversion.input.imported");
    return {};
}

Roster withOnePartition(Roster undivided, const RunWords& words)
{
    FS_CHECK(isUndivided(undivided));
    Roster roster = std::move(undivided);
    roster.partitions = 1;
    roster.plainFirstSink = true;
    roster.localAck = false;
    if (roster.runStream == 0) roster.runStream = roster.cluster;
    RunWords kept = words;
    if (words.policy.empty() || words.policy == "promise") kept.policy = kUndividedPolicy;
    if (words.retain == 0 && words.retainAge.empty()) kept.retain = kUndividedRetainBytes;
    roster.settings = encodeSettings(std::move(kept));
    for (Machine& machine : roster.machines) {
        if (!machine.is(MachineRole::kEdge) || machine.is(MachineRole::kNode)) continue;
        while (machineOfNode(roster, machine.node) != nullptr)
            ++machine.node.value;
        machine.roles |= bitOf(MachineRole::kNode);
    }
    return roster;
}

}  // namespace foreshard
