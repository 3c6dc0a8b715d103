#include "engine/server/services/launcher.h"

#include "engine/common/env/real/posix_io.h"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <sys/file.h>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kAttemptPause = 100ms;
constexpr Nanos kRollbackTimeout = 30s;  // longer than a machine's drain

}  // namespace

Launcher::Launcher(LocalControls controls)
    : controls_(std::move(controls)),
      deadline_(std::chrono::steady_clock::now() + controls_.timeout)
{
}

Launcher::~Launcher()
{
    stopGroup(machines_);
    stopGroup(brokers_);
}

Result<Launcher::Started> Launcher::spawn(const LocalService& service,
                                          std::vector<std::string> arguments, const UniqueFd& input)
{
    // The previous log tells why the service stopped.
    std::rename(service.logFile.c_str(), (service.logFile + ".1").c_str());
    FS_TRY(auto process, ChildProcess::startSession(std::move(arguments), input, service.logFile));
    return Started{service, std::move(process)};
}

Status Launcher::startMachine(const LocalService& service, std::vector<std::string> arguments)
{
    FS_TRY(const UniqueFd nothing, openFile("/dev/null", O_RDONLY, "open"));
    FS_TRY(Started started, spawn(service, std::move(arguments), nothing));
    machines_.push_back(std::move(started));
    return {};
}

Status Launcher::startBroker(const LocalService& service, std::vector<std::string> arguments)
{
    const std::string& path = service.lockFile;
    FS_TRY(const UniqueFd lock, openPrivate(path, O_RDWR | O_CREAT, "open lock"));
    if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0 || ::ftruncate(lock.get(), 0) != 0)
        return posixError(errno, "lock", path);
    FS_TRY(Started started, spawn(service, std::move(arguments), lock));
    const pid_t process = started.process->id();
    brokers_.push_back(std::move(started));
    return writeAt(lock.get(), std::to_string(process) + '\n', 0, path);
}

Status Launcher::await(const std::function<Status()>& attempt)
{
    for (;; std::this_thread::sleep_for(kAttemptPause)) {
        Status outcome = attempt();
        if (controls_.stopAsked())
            return Error{Errc::kUnavailable, "the start was interrupted"}.withAdvice(
                "run the command again, or `foreshard start` if the cluster already exists");
        FS_TRY_STATUS(checkRunning(brokers_));
        FS_TRY_STATUS(checkRunning(machines_));
        if (outcome.ok() || outcome.error().code != Errc::kTimeout) return outcome;
        if (std::chrono::steady_clock::now() >= deadline_)
            return outcome.error().during("the cluster did not start within --timeout");
    }
}

Error Launcher::waitingFor(const LocalService& service, const std::string& what)
{
    const std::string line = lastLineOfLog(service.logFile);
    return Error{Errc::kTimeout, what + (line.empty() ? "" : " (last logged: " + line + ')')}
        .withAdvice("see " + service.logFile);
}

void Launcher::detach()
{
    for (const std::vector<Started>* group : {&brokers_, &machines_})
        for (const Started& started : *group)
            started.process->release();
    brokers_.clear();
    machines_.clear();
}

Status Launcher::checkRunning(const std::vector<Started>& group)
{
    for (const Started& started : group) {
        if (!started.process->wait(Nanos{0})) continue;
        return Error{Errc::kUnavailable, started.service.name + ' ' + started.process->exitText()}
            .withAdvice("see " + started.service.logFile);
    }
    return {};
}

void Launcher::stopGroup(std::vector<Started>& group)
{
    for (const Started& started : group)
        started.process->terminate();
    const auto deadline = std::chrono::steady_clock::now() + kRollbackTimeout;
    for (const Started& started : group)
        started.process->wait(deadline - std::chrono::steady_clock::now());
    group.clear();  // kills the rest
}

}  // namespace foreshard
