#include "engine/server/deploy/task_runner.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/server/host/program_paths.h"

#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>

namespace foreshard {
namespace {

constexpr std::size_t kRunningTasksMax = 4;
constexpr Nanos kTaskFolderLasts = 10min;

void removeOldTasks(const std::string& machineData)
{
    namespace fs = std::filesystem;
    const auto oldest = fs::file_time_type::clock::now() - kTaskFolderLasts;
    for (const TaskFolder& task : TaskFolder::allOf(machineData)) {
        std::error_code ignored;
        const auto holder = lockHolder(task.lock());
        if (holder.ok() && !*holder && fs::last_write_time(task.path(), ignored) < oldest)
            fs::remove_all(task.path(), ignored);
    }
}

bool mayOrderTask(const MachineFolder& folder, const ServicePeer& from)
{
    const Result<Membership> here = folder.read();
    const Machine* sender = here.ok() ? machineNamed(here->roster, from.machine) : nullptr;
    return sender != nullptr && sender->is(MachineRole::kControl) && from.partition == kNoPartition
           && here->self.is(MachineRole::kEdge);
}

}  // namespace

void TaskRunner::take(const MachineFolder& folder, const Reply& reply, const ServicePeer& from,
                      const SharedBytes& message)
{
    strand_.post([=, this] {
        const Result<TaskOrder> order = decodeFields<TaskOrder>(message);
        if (!order.ok() || !mayOrderTask(folder, from)) return;
        const TaskFolder task{folder.home(), order->task};
        std::erase_if(children_, [](const auto& child) { return child->wait(Nanos{0}); });
        const Status status = task.exists() ? Status{} : start(folder, task, order->request);
        if (status.ok() && order->cancels) static_cast<void>(task.cancel());  // it is repeated
        reply(from, encodeFields(status.ok() ? task.report()
                                             : JobReport::failure(task.task, status.error())));
    });
}

Status TaskRunner::start(const MachineFolder& folder, const TaskFolder& task, const Bytes& request)
{
    const Result<TaskRequest> decoded = decodeFields<TaskRequest>(request);
    if (!isAllowed_ && !(decoded.ok() && decoded->isCleanUp()))
        return Error{Errc::kReadOnly,
                     "clients cannot manage the job: the machine runs with --no-deploy"}
            .withAdvice("use the `foreshard cluster` commands on that machine");
    if (request.empty())
        return Error{Errc::kUnavailable, "the leader changed before the task started"}.withAdvice(
            "try again");
    if (children_.size() >= kRunningTasksMax)
        return Error{Errc::kBusy, "too many changes are being checked"}.withAdvice(
            "try again in a moment");
    removeOldTasks(folder.home());
    FS_TRY_STATUS(task.create(request));
    FS_TRY(const UniqueFd lock, openPrivate(task.lock(), O_RDWR | O_CREAT, "open lock"));
    if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) return posixError(errno, "lock", task.lock());
    std::vector<std::string> command = {commandLineProgram(), "cluster", "task"};
    command.insert(command.end(), {"--data", folder.home(), "--id", std::to_string(task.task)});
    if (folder.path != folder.home()) command.insert(command.end(), {"--job-data", folder.path});
    FS_TRY(auto child, ChildProcess::startSession(command, lock, task.log()));
    FS_TRY_STATUS(noteInLock(task.lock(), std::to_string(child->id())));  // for `stop`
    children_.emplace_back(std::move(child))->release();
    return {};
}

}  // namespace foreshard
