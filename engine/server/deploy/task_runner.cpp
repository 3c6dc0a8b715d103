#include "engine/server/deploy/task_runner.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/server/deploy/task_folder.h"
#include "engine/server/host/program_paths.h"
#include "engine/server/provision/child_process.h"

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

class TaskRunner {
public:
    TaskRunner(MachineFolder folder, ServiceNetwork& services, bool isAllowed)
        : folder_(std::move(folder)), services_(services), isAllowed_(isAllowed)
    {
    }

private:
    void take(const ServicePeer& from, const SharedBytes& message)
    {
        const Result<TaskOrder> order = decodeFields<TaskOrder>(message);
        if (!order.ok() || !mayOrder(from)) return;
        const TaskFolder task{folder_.path, order->task};
        reap();
        const Status status = task.exists() ? Status{} : start(task, order->request);
        if (status.ok() && order->cancels) static_cast<void>(task.cancel());  // it is repeated
        services_.send(from, kJobReportService,
                       encodeFields(status.ok() ? task.report()
                                                : JobReport::failure(task.task, status.error())));
    }

    bool mayOrder(const ServicePeer& from) const
    {
        const Result<Membership> here = folder_.read();
        const Machine* sender = here.ok() ? machineNamed(here->roster, from.machine) : nullptr;
        return sender != nullptr && sender->is(MachineRole::kControl)
               && from.partition == kNoPartition;
    }

    void reap()
    {
        std::erase_if(children_, [](const auto& child) { return child->wait(Nanos{0}); });
    }

    Status start(const TaskFolder& task, const Bytes& request)
    {
        const Result<TaskRequest> decoded = decodeFields<TaskRequest>(request);
        if (!isAllowed_ && !(decoded.ok() && decoded->isCleanUp()))
            return Error{Errc::kReadOnly,
                         "clients cannot manage the job: the machine runs with --no-deploy"}
                .withAdvice("use the `foreshard cluster` commands on that machine");
        if (request.empty())
            return Error{Errc::kUnavailable, "the leader changed before the task started"}
                .withAdvice("try again");
        if (children_.size() >= kRunningTasksMax)
            return Error{Errc::kBusy, "too many changes are being checked"}.withAdvice(
                "try again in a moment");
        removeOldTasks(folder_.path);
        FS_TRY_STATUS(task.create(request));
        FS_TRY(const UniqueFd lock, openPrivate(task.lock(), O_RDWR | O_CREAT, "open lock"));
        if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0)
            return posixError(errno, "lock", task.lock());
        const std::vector<std::string> command = {
            commandLineProgram(),     "cluster", "task", "--data", folder_.path, "--id",
            std::to_string(task.task)};
        FS_TRY(auto child, ChildProcess::startSession(command, lock, task.log()));
        FS_TRY_STATUS(noteInLock(task.lock(), std::to_string(child->id())));  // for `stop`
        children_.emplace_back(std::move(child))->release();
        return {};
    }

    MachineFolder folder_;
    ServiceNetwork& services_;
    bool isAllowed_;
    std::vector<std::unique_ptr<ChildProcess>> children_;
    StrandThread strand_{"fs-tasks"};
    std::shared_ptr<void> listener_ =
        services_.listen(kJobOrderService, strand_, std::bind_front(&TaskRunner::take, this));
};

}  // namespace

std::shared_ptr<void> serveJobTasks(const MachineFolder& folder, ServiceNetwork& services,
                                    bool isAllowed)
{
    return std::make_shared<TaskRunner>(folder, services, isAllowed);
}

}  // namespace foreshard
