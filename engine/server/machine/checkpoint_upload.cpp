#include "engine/server/machine/checkpoint_upload.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/repository.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/server/machine/blocking_calls.h"
#include "engine/server/seeding/log_seeding.h"
#include "engine/storage/checkpoint/checkpoint_object.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/control_log/savepoints.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/spill/spill_store.h"

#include <algorithm>
#include <future>
#include <set>

namespace foreshard {
namespace {

constexpr std::uint64_t kCopiedBytesAtOnce = 64U << 20U;
constexpr std::size_t kCopiesAtOnceMax = 8;

using PutObject = std::function<Status(const std::string& name, Bytes content)>;

Status copyObjects(Repository& from, const ControlState& state, const PutObject& put)
{
    FS_TRY(const std::vector<std::string> names, objectsToSeed(from, state));
    // Each of the many small deltas waits for a round trip and a sync, so several are under way.
    std::uint64_t largest = 1;
    for (const CheckpointInfo& info : state.checkpoints.all())
        largest = std::max<std::uint64_t>(largest, info.bytes);
    const std::size_t lanes =
        std::clamp<std::size_t>(kCopiedBytesAtOnce / largest, 1, kCopiesAtOnceMax);
    return runInParallel(lanes, [&](std::size_t lane) -> Status {
        for (std::size_t i = 0; i < names.size(); ++i) {
            // The sizes of the other files are not listed.
            if ((objectNamed(names[i]) ? i % lanes : 0) != lane) continue;
            Result<Bytes> content = from.get(names[i]);
            if (!content.ok() && content.error().code == Errc::kNotFound) continue;  // half written
            if (!content.ok()) return content.error();
            FS_TRY_STATUS(put(names[i], std::move(*content)));
        }
        return {};
    });
}

// Each file becomes the object with its name after `prefix`.
Status copyFolder(Disk& disk, const std::string& folder, const std::string& prefix,
                  const PutObject& put)
{
    const std::string path = folder + '/';
    FS_TRY(const std::vector<std::string> names, disk.list(folder));
    for (const std::string& name : names) {
        if (name.find('.') != std::string::npos) continue;  // half written
        FS_TRY(Bytes content, disk.readWhole(path + name));
        FS_TRY_STATUS(put(prefix + name, std::move(content)));
    }
    return {};
}

Status copyCheckpoint(Disk& disk, const DataDirectory& data, const CheckpointInfo& info,
                      const PutObject& put)
{
    if (info.state == CheckpointState::kInvalidated) return {};
    FS_TRY_STATUS(
        CheckpointStore::readKept(disk, data, info, [](const auto&) { return Status{}; }));
    if (disk.repository() != nullptr) return {};
    FS_TRY(const std::unique_ptr<File> file, disk.open(data.at(info.file), OpenMode::kRead));
    FS_TRY(Bytes sealed, file->read(info.position, info.bytes));
    return put(objectName({storedAt(info), info.epoch}), std::move(sealed));
}

}  // namespace

Status putAndWait(Repository& repository, Strand& strand, const std::string& name, Pieces content)
{
    constexpr int kTroubleSecondsMax = 20;
    const auto promise = std::make_shared<std::promise<Status>>();
    std::future<Status> outcome = promise->get_future();
    repository.put(name, std::move(content), strand,
                   [promise](const Status& status) { promise->set_value(status); });
    for (int seconds = 0; outcome.wait_for(1s) != std::future_status::ready;) {
        const std::string trouble = repository.trouble();
        if (!trouble.empty() && ++seconds == kTroubleSecondsMax)
            return Error{Errc::kUnavailable, trouble};
    }
    return outcome.get();
}

Status uploadCheckpoints(Disk& disk, const DataDirectory& data, const std::string& uri,
                         std::uint64_t cluster)
{
    StrandThread strand("fs-upload");
    FS_TRY(const std::shared_ptr<Repository> repository, openRepository(uri, cluster));
    FS_TRY(const std::vector<std::string> present, repository->list());
    const PutObject put = [&](const std::string& name, Bytes content) -> Status {
        if (std::ranges::binary_search(present, name)) {
            if (const auto stored = repository->get(name); stored.ok() && *stored == content)
                return {};
        }
        return putAndWait(*repository, strand, name, {std::move(content)});
    };
    FS_TRY(const ControlState known, SingleControlLog::read(disk, data));
    Repository* const own = disk.repository();
    if (own != nullptr) FS_TRY_STATUS(copyObjects(*own, known, put));
    // A local copy is cheaper to check than the original.
    PosixDisk copy;
    copy.useRepository(repository);
    Disk& checked = own != nullptr && uri.starts_with("dir:") ? copy : disk;
    for (const auto& checkpoints : {known.checkpoints.all(), pinnedCheckpoints(known)})
        for (const CheckpointInfo& info : checkpoints)
            FS_TRY_STATUS(copyCheckpoint(checked, data, info, put));
    if (own != nullptr) return {};
    FS_TRY_STATUS(copyFolder(disk, data.at(kStateFolder), stateObjectOf({}), put));
    return copyFolder(disk, data.at(kRowFolder), std::string(kRowFolder) + '-', put);
}

}  // namespace foreshard
