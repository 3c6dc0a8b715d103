#include "engine/job/directory/open_directory.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/common/wire/envelope.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/job_meaning.h"
#include "engine/job/directory/member_binding.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/source_binding.h"
#include "engine/job/directory/source_guard.h"
#include "engine/job/directory/unused_directory.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/journal/clean_seal.h"
#include "engine/storage/journal/segment_reader.h"

#include <algorithm>
#include <sys/resource.h>
#include <unistd.h>

namespace foreshard {
namespace {

// Files grow far beyond the reserve: with a limit below it the engine could keep nothing.
Status checkFileLimit(std::uint64_t reserveBytes)
{
    rlimit limit{};
    if (::getrlimit(RLIMIT_FSIZE, &limit) != 0 || limit.rlim_cur >= reserveBytes) return {};
    return Error{Errc::kIo, "the file size limit is " + std::to_string(limit.rlim_cur)
                                + " bytes, less than the reserve for a full disk ("
                                + std::to_string(reserveBytes)
                                + " bytes): raise the limit (ulimit -f) and restart"};
}

// By a sample from its start.
bool hasShortFrames(Disk& disk, const std::string& segment)
{
    constexpr std::size_t kSampleBytes = 64U << 10U;
    const auto file = disk.open(segment, OpenMode::kRead);
    const Result<Bytes> sample = file.ok() ? (*file)->read(0, kSampleBytes) : file.error();
    if (!sample.ok() || sample->size() < kSampleBytes) return false;
    std::size_t envelopes = 0;
    for (BytesView rest = *sample;; ++envelopes) {
        const Result<EnvelopeView> envelope = openEnvelope(rest);
        if (!envelope.ok()) break;
        rest.remove_prefix(envelope->size);
    }
    return envelopes * kCompactedFrameBytes / 2 >= kSampleBytes;  // marks count, too
}

// The newest segments get their form back when the next start writes to them.
void compressBoxes(PosixDisk& disk, const DataDirectory& data, bool onlyShortFrames,
                   const std::function<bool()>& goOn)
{
    const auto in = [&disk](const std::string& folder) {
        const auto names = disk.list(folder);
        return names.ok() ? *names : std::vector<std::string>{};
    };
    for (const std::string& box : in(data.boxes())) {
        const std::string folder = data.boxes() + "/" + box;
        const std::string prefix = folder + "/";
        for (const std::string& file : in(folder))
            if (file.ends_with(".seg") && (!onlyShortFrames || hasShortFrames(disk, prefix + file)))
                disk.shrink(prefix + file);
    }
    while (disk.shrinking() > 0 && goOn()) {
    }
}

Status checkShardCount(const DirectorySettings& wanted, const AssignmentState& state)
{
    const std::uint32_t shards = shardsPerStage(wanted.job.schema, state.shards.size());
    if (!wanted.shards || *wanted.shards == shards) return {};
    const std::string& data = wanted.job.dataDirectory;
    const std::string has = std::to_string(shards) + " shards"
                            + std::string(traitsOf(wanted.job.schema).shardCountSuffix);
    const std::string asked = std::to_string(*wanted.shards);
    // Shards that were split or merged are as many as there are, whatever the first start said.
    const auto isResharded = [](const auto& one) { return one.second.slotsSince != Epoch{}; };
    if (std::ranges::none_of(state.shards, isResharded)) {
        return Error{Errc::kInvalid, data + " has " + has + ", not " + asked
                                         + ": the shard count is stored with the data: omit "
                                           "--shards, and change the count with `foreshard ctl "
                                           "reshard "
                                         + asked + "`"};
    }
    if (wanted.log)
        wanted.log(LogLevel::kError, data + " keeps its " + has + ": `ctl reshard` changes that");
    return {};
}

}  // namespace

Status bindDirectory(Disk& disk, Random& random, const DirectorySettings& wanted,
                     OpenDirectory& directory)
{
    const std::string& data = wanted.job.dataDirectory;
    SinkSettings job = wanted.job;
    FS_TRY(job.schema, bindSource(disk, data, job.schema, wanted.adoptSource));
    directory.schema = job.schema;
    FS_TRY(const ControlState known, SingleControlLog::read(disk, data));
    const AssignmentState& state = known.assignment;
    const std::uint64_t fresh = state.shards.empty() ? random.next() | 1U : 0;
    FS_TRY(directory.stream, bindSink(disk, job, wanted.cluster.value_or(fresh)));
    if (state.shards.empty()) return {};
    FS_TRY_STATUS(checkShardCount(wanted, state));
    directory.shards = shardsPerStage(job.schema, state.shards.size());
    directory.nodes = state.nodes;
    // The boxes of removed nodes still hold frames.
    FS_TRY(const std::vector<std::string> boxes, disk.list(DataDirectory(data).boxes()));
    directory.boxes = static_cast<std::uint32_t>(boxes.size());
    return {};
}

Status prepareDirectory(PosixDisk& disk, Random& random, const DirectorySettings& wanted,
                        OpenDirectory& directory)
{
    const std::string& data = wanted.job.dataDirectory;
    const std::string step = "use data directory " + data;
    FS_TRY_STATUS(checkFileLimit(wanted.reserveBytes).during(step));
    if (!wanted.cluster) FS_TRY_STATUS(refusePartitioned(disk, data));
    FS_TRY_STATUS(refuseBackupFolder(disk, data));
    FS_TRY_STATUS(prepareDataFormat(data, wanted.log));
    // A worker's node may already be using the disk.
    const bool isDiskReady = disk.repository() != nullptr;
    if (!isDiskReady) disk.keepPrivate(data);
    FS_TRY_STATUS(disk.createDirectories(data).during(step));
    FS_TRY(directory.lock, disk.lock(DataDirectory(data).lock()).during(step));
    // A single process would append to a control log and boxes that the cluster replicates.
    if (disk.readWhole(data + "/roster").ok()) {
        const char* const cause = disk.readWhole(data + '/' + kTakeOverNote).ok()
                                      ? ": a cluster has taken it over"
                                      : ": it belongs to a cluster machine";
        return Error{Errc::kInvalid, step + cause + ": start it with `foreshard serve`"};
    }
    FS_TRY_STATUS(checkMadeByThisVersion(disk, data));
    const bool sealed = isSealed(disk, data);
    FS_TRY_STATUS(breakSeal(disk, data));
    directory.wasSealed = sealed;
    if (!isDiskReady)
        FS_TRY_STATUS(bindOwnRepository(disk, data, wanted.repository, random.next() | 1U));
    FS_TRY_STATUS(bindTimeLimits(disk, data, wanted.job.schema, wanted.adoptSource));
    if (Status bound = bindDirectory(disk, random, wanted, directory); !bound.ok()) {
        // An earlier start with other settings does not count if it stored nothing.
        if (bound.error().code != Errc::kInvalid) return bound;
        if (!holdsNothing(disk, data) && (wanted.cluster || !holdsOnlyEmptyResults(disk, data)))
            return bound;
        directory.wasSealed = false;
        FS_TRY_STATUS(forgetStart(disk, data));
        FS_TRY_STATUS(bindDirectory(disk, random, wanted, directory));
    }
    FS_TRY(directory.members, bindMembers(disk, data, wanted.members, wanted.membersElsewhere));
    return wanted.cluster ? Status{} : stampDataFormat(disk, data);  // a worker has stamped it
}

void sealDirectory(const std::string& data, bool unsynced, const LogSink& log,
                   const std::function<bool()>& compressWhile, bool onlyShortFrames)
{
    PosixDisk disk;
    disk.keepPrivate(data);
    // The seal says that every file is whole, also after a power cut.
    if (unsynced) ::sync();
    // Not vital: without a seal the next start recovers as after a kill, and finds all of it whole.
    const Status status = writeSeal(disk, data);
    if (!status.ok() && log) log(LogLevel::kWarning, "seal: " + status.error().message);
    if (compressWhile) compressBoxes(disk, data, onlyShortFrames, compressWhile);
}

}  // namespace foreshard
