#include "engine/server/deploy/task_folder.h"

#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/private_file.h"

#include <charconv>
#include <filesystem>

namespace foreshard {

std::vector<TaskFolder> TaskFolder::allOf(const std::string& machineData)
{
    std::vector<TaskFolder> all;
    TaskFolder one{machineData};
    const Result<std::vector<std::string>> names = PosixDisk().list(one.parent());
    if (!names.ok()) return all;
    for (const std::string& name : *names)
        if (std::from_chars(name.data(), name.data() + name.size(), one.task).ec == std::errc{})
            all.push_back(one);
    return all;
}

bool TaskFolder::exists() const
{
    std::error_code unknown;
    return std::filesystem::exists(path(), unknown);
}

Status TaskFolder::create(BytesView request) const
{
    PosixDisk disk;
    disk.keepPrivate(machineData);
    FS_TRY_STATUS(disk.createDirectories(path()));
    return writePrivate(path() + "/request", request);
}

Result<TaskRequest> TaskFolder::takeRequest() const
{
    PosixDisk disk;
    FS_TRY(const Bytes bytes, disk.readWhole(path() + "/request"));
    FS_TRY_STATUS(disk.remove(path() + "/request"));
    return decodeFields<TaskRequest>(bytes);
}

Status TaskFolder::write(const JobReport& report) const
{
    return writePrivate(path() + "/report", encodeFields(report));
}

JobReport TaskFolder::report() const
{
    const auto holder = lockHolder(lock());  // first, so that an ended process has written all
    const Result<Bytes> bytes = PosixDisk().readWhole(path() + "/report");
    const Result<JobReport> stored = decodeFields<JobReport>(bytes.ok() ? *bytes : Bytes());
    JobReport newest = stored.ok() ? *stored : JobReport{task};
    if (newest.state != JobTaskState::kRunning || !holder.ok() || *holder) return newest;
    const Error interrupted{Errc::kUnavailable, "the task was interrupted"};
    return JobReport::failure(task, interrupted.withAdvice("try again, or read " + log()));
}

Status TaskFolder::cancel() const
{
    return isCancelled() ? Status{} : writePrivate(path() + "/cancel", {});
}

bool TaskFolder::isCancelled() const
{
    std::error_code unknown;
    return std::filesystem::exists(path() + "/cancel", unknown);
}

}  // namespace foreshard
