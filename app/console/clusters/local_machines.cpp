#include "app/console/clusters/local_machines.h"

#include "engine/common/base/error_catalog.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/server/host/kept_log.h"
#include "engine/server/provision/child_process.h"

#include <QDeadlineTimer>
#include <QFileInfo>
#include <QProcess>

#include <csignal>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kProcessChangeTimeout = 20s;
constexpr Nanos kProcessPoll = 50ms;
constexpr Nanos kEarlyExitWithin = 500ms;  // a machine takes its lock before it binds its port

Result<std::uint32_t> indexOfMachine(const LocalFolder& folder, const std::string& name)
{
    for (std::uint32_t index = 0; index < LocalLayout::kMostMachines; ++index)
        if (LocalFolder::machineName(index) == name && folder.hasJoined(index)) return index;
    return errorOf(ErrorReason::kNoSuchMachine);
}

// The workers exit when their machine's end of the channel closes.
Result<bool> killLocalMachine(const LocalFolder& folder, const std::string& name)
{
    FS_TRY(const std::uint32_t index, indexOfMachine(folder, name));
    const LocalService service = folder.machineService(index);
    FS_TRY(const std::optional<pid_t> process, service.runningProcess());
    if (process && ::kill(*process, SIGKILL) != 0) return posixError(errno, "kill", service.name);
    const QDeadlineTimer deadline(kProcessChangeTimeout);
    while (isServiceRunning(service) && !deadline.hasExpired())
        std::this_thread::sleep_for(kProcessPoll);
    return true;
}

Result<bool> startLocalMachine(const LocalFolder& folder, const std::string& name,
                               const QString& program)
{
    FS_TRY(const std::uint32_t index, indexOfMachine(folder, name));
    const LocalService service = folder.machineService(index);
    if (isServiceRunning(service)) return true;
    FS_TRY(const std::optional<StoredLocalCluster> stored, folder.read());
    std::rename(service.logFile.c_str(), (service.logFile + ".1").c_str());
    FS_TRY_STATUS(writePrivate(service.logFile, {}));
    QProcess serve;
    serve.setProgram(program);
    serve.setArguments({QStringLiteral("serve"), QStringLiteral("--data"),
                        QString::fromStdString(folder.machine(index).path)});
    const auto directory = QString::fromStdString(stored ? stored->layout.workingDirectory : "");
    if (QFileInfo(directory).isDir()) serve.setWorkingDirectory(directory);
    serve.setStandardInputFile(QProcess::nullDevice());
    serve.setStandardOutputFile(QProcess::nullDevice());
    serve.setStandardErrorFile(QString::fromStdString(service.logFile), QIODevice::Append);
    qint64 process = 0;
    if (!serve.startDetached(&process))
        return Error{Errc::kIo, serve.errorString().toStdString()}.during("start " + service.name);
    const QDeadlineTimer deadline(kProcessChangeTimeout);
    while (!isServiceRunning(service) && ::kill(static_cast<pid_t>(process), 0) == 0
           && !deadline.hasExpired())
        std::this_thread::sleep_for(kProcessPoll);
    std::this_thread::sleep_for(kEarlyExitWithin);
    if (isServiceRunning(service)) return true;
    return Error{Errc::kUnavailable, lastLineOfLog(service.logFile)}
        .during("start " + service.name)
        .withAdvice("see " + service.logFile);
}

}  // namespace

bool isServiceRunning(const LocalService& service)
{
    const Result<std::optional<std::string>> holder = lockHolder(service.lockFile);
    return holder.ok() && holder->has_value();
}

void addMachineHooks(ui::ConsoleHooks& hooks, const LocalFolder& folder, const QString& program)
{
    hooks.isMachineRunning = [folder](const std::string& name) -> std::optional<bool> {
        const Result<std::uint32_t> index = indexOfMachine(folder, name);
        if (!index.ok()) return std::nullopt;
        return isServiceRunning(folder.machineService(*index));
    };
    hooks.killMachine = [folder](const std::string& name) {
        return [=](const WorkWatch&) { return killLocalMachine(folder, name); };
    };
    hooks.startMachine = [folder, program](const std::string& name) {
        return [=](const WorkWatch&) { return startLocalMachine(folder, name, program); };
    };
    hooks.readStoredLog = [folder](const MachineLogCommand& request) {
        return [=](const WorkWatch&) -> Result<Bytes> {
            FS_TRY(const std::uint32_t index, indexOfMachine(folder, request.machine));
            return readKeptLog(folder.machine(index).path, request);
        };
    };
}

}  // namespace foreshard
