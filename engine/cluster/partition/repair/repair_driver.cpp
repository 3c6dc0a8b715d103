#include "engine/cluster/partition/repair/repair_driver.h"

#include "engine/cluster/partition/log/tail_records.h"
#include "engine/cluster/partition/repair/log_repair.h"
#include "engine/common/wire/varint.h"
#include "engine/connectors/repository/copies/copied_repository.h"
#include "engine/connectors/source/files/source_file.h"

namespace foreshard {
namespace {

constexpr std::uint32_t kLogEndsMagic = 0x454C5346;  // "FSLE"
constexpr Nanos kRepairTick = 500ms;
constexpr std::uint32_t kRepairDoublingsMax = 3;
constexpr Nanos kAttemptsKeptFor = 5s;
// A machine that has the whole log gets this many attempts first.
constexpr std::uint32_t kAttemptsBeforeRestart = 2;

// A receiver's progress does not make its request a new one.
RepairRequest withoutProgress(RepairRequest request)
{
    request.after = {};
    return request;
}

// The other machines and the local copies replace a damaged file.
LogEnds readLogEnds(Disk& disk, const std::string& path, std::uint32_t partitions)
{
    const Result<Bytes> file = disk.readWhole(path);
    const Result<BytesView> body =
        openSourceFile(kLogEndsMagic, file.ok() ? *file : BytesView(), path);
    NumberReader in(body.ok() ? *body : BytesView());
    LogEnds ends(partitions);
    for (std::uint64_t& end : ends)
        end = in.rest().empty() ? 0 : takeVarint(in);
    return ends;
}

}  // namespace

std::string logEndsFile(const DataDirectory& machine) { return machine.at("log.ends"); }

std::uint64_t knownLogEnd(Disk& disk, const std::string& endsFile, const DataDirectory& folder,
                          std::uint32_t partition)
{
    const Result<std::uint64_t> copied = partition_log::tailEnd(disk, folder);
    return std::max(readLogEnds(disk, endsFile, partition + 1).back(), copied.ok() ? *copied : 0);
}

struct RepairDriver::Upload {
    RepairRequest request;
    std::vector<std::string> names;
    std::uint64_t count = 0;
};

void RepairDriver::start()
{
    const LogEnds ends = readLogEnds(env_.disk, options_.endsFile, options_.partitions);
    for (std::uint32_t partition = 0; partition < options_.partitions; ++partition) {
        board_.raise(partition, ends[partition]);
        workerEnded(partition);
    }
    tick();
}

void RepairDriver::workerEnded(std::uint32_t partition)
{
    board_.takeFromWorker(partition, {});
    const Result<std::uint64_t> end =
        partition_log::syncTail(env_.disk, options_.folderOf(partition));
    if (!end.ok())
        return options_.log(LogLevel::kWarning, end.error().during("read the local copy").message);
    board_.raise(partition, *end);
    if (*end == 0) return;
    env_.strand.post([this, check = RepairRequest{partition, 0, true}] {
        attempts_.erase(check);
        rowChecks_.insert(check);
    });
}

void RepairDriver::flush(Strand::Task done)
{
    env_.strand.post([this, ends = board_.logEnds(), done = std::move(done)] {
        storeEnds(ends);
        done();
    });
}

void RepairDriver::tick()
{
    machine_.postAfter(kRepairTick, lifetime_.guard([this] { tick(); }));
    std::set<RepairRequest> requests = board_.takeRequests();
    if (std::exchange(isBusy_, true)) return;
    env_.strand.post([this, requests = std::move(requests), ends = board_.logEnds()] {
        storeEnds(ends);
        serve(requests, ends);
        machine_.post(lifetime_.guard([this] { isBusy_ = false; }));
    });
}

void RepairDriver::storeEnds(const LogEnds& ends)
{
    if (ends == storedEnds_) return;
    Bytes body;
    for (const std::uint64_t end : ends)
        appendVarint(body, end);
    if (env_.disk.writeWhole(options_.endsFile, sealSourceFile(kLogEndsMagic, body)).ok())
        storedEnds_ = ends;
}

void RepairDriver::serve(std::set<RepairRequest> requests, const LogEnds& ends)
{
    const Instant now = env_.strand.now();
    requests.insert(rowChecks_.begin(), rowChecks_.end());
    std::map<std::uint32_t, std::vector<RepairRequest>> parcels;
    for (const RepairRequest& request : requests) {
        if (request.partition >= options_.partitions) continue;
        Attempts& attempts = attempts_[withoutProgress(request)];
        attempts.heard = now;
        if (attempts.isDone || now < attempts.next) continue;
        attempts.next = now + 1s * (1U << std::min(attempts.count++, kRepairDoublingsMax));
        if (request.objects)
            repairObjects(request);
        else if (request.inbox.empty())
            report(request.partition, "log entries", repairMessages({request}, ends));
        else
            parcels[request.partition].push_back(request);
    }
    for (const auto& [partition, wanted] : parcels)
        report(partition, "shuffle messages", repairMessages(wanted, ends));
    std::erase_if(attempts_,
                  [now](const auto& one) { return now - one.second.heard > kAttemptsKeptFor; });
}

Result<std::uint64_t> RepairDriver::repairMessages(const std::vector<RepairRequest>& requests,
                                                   const LogEnds& ends)
{
    const RepairRequest& first = requests.front();
    const DataDirectory data = options_.folderOf(first.partition);
    FS_TRY(const auto segments, env_.disk.list(partition_log::tailJournal(data)));
    if (segments.empty()) return std::uint64_t{0};
    FS_TRY(const auto logs, options_.openLogs());
    if (!first.inbox.empty())
        return partition_log::repairInboxes(env_.disk, data, *logs, requests, env_.random.next());
    const bool mayRestart = attempts_[first].count > kAttemptsBeforeRestart;
    return partition_log::repairLog(env_.disk, data,
                                    *logs->open("p-" + std::to_string(first.partition)),
                                    mayRestart ? ends.at(first.partition) : UINT64_MAX);
}

// May also upload objects that a successor has deleted. The successor deletes them again.
void RepairDriver::repairObjects(const RepairRequest& request)
{
    const std::uint32_t partition = request.partition;
    if (uploading_.contains(partition)) return;
    auto names = env_.disk.list(objectCopies(options_.folderOf(partition)).path());
    if (!names.ok()) return report(partition, "checkpoint objects", names.error());
    std::erase_if(*names, [onlyRows = rowChecks_.contains(request)](const std::string& name) {
        return name.find('.') != std::string::npos || (onlyRows && !isRowObject(name));
    });
    if (!names->empty()) {
        const auto repository = options_.openRepository(partition);
        if (!repository.ok()) return report(partition, "checkpoint objects", repository.error());
        uploading_[partition] = *repository;
    }
    uploadNext(std::make_shared<Upload>(Upload{request, std::move(*names)}));
}

void RepairDriver::uploadNext(const std::shared_ptr<Upload>& upload)
{
    constexpr int kFailuresMax = 3;  // in a row
    const std::uint32_t partition = upload->request.partition;
    const DataDirectory folder = objectCopies(options_.folderOf(partition));
    for (int failures = 0; !upload->names.empty() && failures < kFailuresMax;) {
        Repository& repository = *uploading_.at(partition);
        const std::string name = upload->names.back();
        // A listing would also show an object that has lost only its last part.
        const Result<Bytes> stored = repository.get(name);
        failures = !stored.ok() && stored.error().code == Errc::kUnavailable ? failures + 1 : 0;
        if (failures > 0) continue;
        upload->names.pop_back();
        if (stored.ok()) continue;
        Result<Bytes> copy = CopiedRepository::readCopy(env_.disk, folder.at(name));
        if (!copy.ok()) continue;
        return repository.put(name, {SharedBytes(std::move(*copy))}, env_.strand,
                              [this, upload](const Status& status) {
                                  if (status.ok()) ++upload->count;
                                  uploadNext(upload);
                              });
    }
    uploading_.erase(partition);
    report(partition, "checkpoint objects", upload->count);
    if (!upload->names.empty()) return;
    attempts_[upload->request].isDone = true;
    rowChecks_.erase(upload->request);
}

void RepairDriver::report(std::uint32_t partition, const char* what,
                          const Result<std::uint64_t>& count)
{
    if (count.ok() && *count == 0) return;
    const std::string name = "partition " + std::to_string(partition);
    machine_.post(lifetime_.guard([this, name, what, count] {
        if (!count.ok())
            return options_.log(LogLevel::kWarning, name + ": the repair of " + what
                                                        + " has failed: " + count.error().message);
        board_.repaired(name + ": the broker has lost acknowledged " + what + ": "
                            + std::to_string(*count) + " restored from the local copy",
                        machine_.now());
    }));
}

}  // namespace foreshard
