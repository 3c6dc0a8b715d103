#include "engine/server/services/local_service.h"

#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/posix_io.h"

#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kLockPoll = 20ms;
constexpr int kLockProbesMax = 50;
constexpr Nanos kExitAfterKill = 10s;

bool hasOpen(pid_t process, const std::string& path)
{
    std::error_code error;
    std::filesystem::directory_iterator file("/proc/" + std::to_string(process) + "/fd", error);
    for (; !error && file != std::filesystem::directory_iterator(); file.increment(error))
        if (std::error_code closed; std::filesystem::equivalent(file->path(), path, closed))
            return true;
    return false;
}

// False if the service is not running.
Result<bool> sendSignal(const LocalService& service, int number)
{
    FS_TRY(const std::optional<pid_t> process, service.runningProcess());
    if (process && ::kill(*process, number) != 0 && errno != ESRCH)
        return posixError(errno, "stop", service.name);
    return process.has_value();
}

Result<bool> exitsBy(const LocalService& service, std::chrono::steady_clock::time_point deadline)
{
    for (;; std::this_thread::sleep_for(kLockPoll)) {
        FS_TRY(const auto holder, lockHolder(service.lockFile));
        if (!holder || std::chrono::steady_clock::now() >= deadline) return !holder.has_value();
    }
}

}  // namespace

Result<std::optional<pid_t>> LocalService::runningProcess() const
{
    // A process that is starting has not written its id yet, and one that is exiting has no files.
    for (int probe = 0; probe < kLockProbesMax; ++probe) {
        FS_TRY(const auto holder, lockHolder(lockFile));
        if (!holder) return std::optional<pid_t>();
        pid_t process = 0;
        std::ifstream file(lockFile);
        file >> process;
        if (process > 0 && hasOpen(process, lockFile)) return std::optional<pid_t>(process);
        std::this_thread::sleep_for(kLockPoll);
    }
    return Error{Errc::kBusy, "find " + name + ": an unknown process holds " + lockFile}.withAdvice(
        "run this command as the user, and in the container, that started the cluster");
}

Result<std::size_t> stopServices(const std::vector<LocalService>& services,
                                 const LocalControls& controls)
{
    std::vector<const LocalService*> stopping;
    for (const LocalService& service : services) {
        FS_TRY(const bool running, sendSignal(service, SIGTERM));
        if (running) stopping.push_back(&service);
    }
    const auto deadline = std::chrono::steady_clock::now() + controls.timeout;
    for (const LocalService* service : stopping) {
        FS_TRY(const bool exited, exitsBy(*service, deadline));
        if (exited) continue;
        controls.warn(service->name + " did not stop within --timeout and is killed");
        FS_TRY_STATUS(sendSignal(*service, SIGKILL));
        FS_TRY(const bool killed,
               exitsBy(*service, std::chrono::steady_clock::now() + kExitAfterKill));
        if (!killed)
            return Error{Errc::kTimeout,
                         "stop " + service->name + ": " + service->lockFile + " is still locked"}
                .withAdvice("check the disk, and run this command again");
    }
    return stopping.size();
}

}  // namespace foreshard
