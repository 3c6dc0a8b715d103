#include "engine/server/machine/checkpoint_upload.h"

#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/repository.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/storage/checkpoint/checkpoint_object.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/control_log/savepoints.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/spill/spill_store.h"

#include <future>
#include <set>

namespace foreshard {
namespace {

using PutObject = std::function<Status(const std::string& name, Bytes content)>;

// Of the checkpoints, only the `wanted` ones.
Status copyObjects(Repository& from, const std::set<StoredAt>& wanted, const PutObject& put)
{
    FS_TRY(const std::vector<std::string> names, from.list());
    for (const std::string& name : names) {
        const std::optional<CheckpointObject> checkpoint = objectNamed(name);
        const bool isFile = name.starts_with(kRowFolder) || name.starts_with(kStateFolder);
        if (checkpoint ? !wanted.contains(checkpoint->at) : !isFile) continue;
        Result<Bytes> content = from.get(name);
        if (!content.ok() && content.error().code == Errc::kNotFound) continue;  // half written
        if (!content.ok()) return content.error();
        FS_TRY_STATUS(put(name, std::move(*content)));
    }
    return {};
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
    const PutObject put = [&](const std::string& name, Bytes content) -> Status {
        if (const auto stored = repository->get(name); stored.ok() && *stored == content) return {};
        return putAndWait(*repository, strand, name, {std::move(content)});
    };
    FS_TRY(const ControlState known, SingleControlLog::read(disk, data));
    std::set<StoredAt> wanted;
    for (const auto& checkpoints : {known.checkpoints.all(), pinnedCheckpoints(known)}) {
        for (const CheckpointInfo& info : checkpoints) {
            wanted.insert(storedAt(info));
            FS_TRY_STATUS(copyCheckpoint(disk, data, info, put));
        }
    }
    if (Repository* const own = disk.repository()) return copyObjects(*own, wanted, put);
    FS_TRY_STATUS(copyFolder(disk, data.at(kStateFolder), stateObjectOf({}), put));
    return copyFolder(disk, data.at(kRowFolder), std::string(kRowFolder) + '-', put);
}

}  // namespace foreshard
