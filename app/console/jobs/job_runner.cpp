#include "app/console/jobs/job_runner.h"

#include "app/console/jobs/embedded_job.h"
#include "app/console/jobs/job_directory.h"
#include "app/console/jobs/job_log.h"
#include "app/console/jobs/job_store.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/job/directory/job_switch.h"

#include <QDateTime>
#include <QDir>
#include <QProcess>

#include <csignal>
#include <filesystem>
#include <unistd.h>
#include <utility>

namespace foreshard {
namespace {

constexpr int kExitBySignal = 128;

// Runs the engine, and again if a signal other than SIGINT or SIGTERM ends it. The pause doubles
// from 0.5 to 16 s, after which the job fails; a minute of running resets it. $0 is the log.
constexpr char kSupervisorScript[] = R"(
stopped() { [ -n "$term" ] || grep -qx '%1' "$0"; }
supervise() {
    restarts=0 tenths=5
    while began=$(date +%s); "$@"; code=$?; [ $code -gt 128 ]; do
        [ $(($(date +%s) - began)) -lt 60 ] || tenths=5
        if [ $code = 130 ] || [ $code = 143 ] || [ $tenths -gt 160 ] || stopped; then break; fi
        restarts=$((restarts + 1))
        echo "%2$restarts" >&2
        for step in $(seq $tenths); do sleep 0.1; stopped && return 143; done
        tenths=$((tenths * 2))
    done
    return $code
}
term=; trap term=1 TERM; echo $$ >&2
)";

bool isSameFile(const QString& one, const std::string& other)
{
    std::error_code unknown;
    return std::filesystem::equivalent(one.toStdString(), other, unknown);
}

// The id in a lock may be that of another console, or come from another container.
bool isEngineProcess(int process, const DataDirectory& data)
{
    QFile command(QStringLiteral("/proc/%1/cmdline").arg(process));
    if (process <= 0 || !command.open(QIODevice::ReadOnly)
        || !command.readAll().split('\0').contains("run"))
        return false;
    const QDir files(QStringLiteral("/proc/%1/fd").arg(process));
    const QStringList names = files.entryList(QDir::Files);
    return std::any_of(names.begin(), names.end(), [&](const QString& name) {
        return isSameFile(files.filePath(name), data.lock());
    });
}

// Empty: the run ended well.
std::string failureOf(const JobLog& log)
{
    if (log.exitCode == 0 || (log.stopRequested && log.exitCode == kExitBySignal + SIGTERM))
        return {};
    if (log.restarts > 0 && !log.stopRequested && log.exitCode > kExitBySignal
        && log.exitCode != kExitBySignal + SIGTERM)
        return "the engine was killed after every restart: check the memory, and resume the job";
    if (!log.exitCode || *log.exitCode > kExitBySignal)
        return "the engine was killed, or the machine was shut down: resume the job to recover";
    if (!log.lastMessage.empty()) return log.lastMessage;
    return "the engine exited with code " + std::to_string(*log.exitCode) + ": see the job's log";
}

// Whether the job was run, reprocessed or given a rewritten sink outside the console afterwards.
bool isOutdated(const JobLog& log, const ui::JobDraft& job)
{
    const auto isNewer = [&job](const std::string& path) {
        const QFileInfo file(QString::fromStdString(path));
        return file.exists() && file.lastModified() > QFileInfo(logFileOf(job.file)).lastModified();
    };
    const DataDirectory data = job.data;
    // Without an exit code, the logged run may have written the other two files itself.
    return isNewer(data.seal())
           || (log.exitCode && (isNewer(data.streamNumbers()) || isNewer(data.sinkBinding(0))));
}

}  // namespace

ui::JobStatus directoryStatus(const std::string& data)
{
    ui::JobStatus status{.data = data};
    if (data.empty()) return status;
    const std::string lock = DataDirectory(data).lock();
    if (const auto holder = lockHolder(lock); !holder.ok() || !*holder) {
        if (isDataDirectory(data)) status.state = ui::JobState::kStopped;
        return status;
    }
    status.endpoint = lockNote(lock);
    const std::optional<int> percent =
        status.endpoint.empty() ? buildProgressOf(data) : std::nullopt;
    status.state = percent ? ui::JobState::kReprocessing : ui::JobState::kRunning;
    status.percent = percent.value_or(0);
    return status;
}

JobRunner::JobRunner(QString program) : program_(std::move(program)) {}

JobRunner::~JobRunner() = default;

bool JobRunner::runsInConsole() const { return embedded_ && !embedded_->over(); }

// Also before the engine has taken its lock, and after it has released it.
bool JobRunner::isAlive(const ui::JobDraft& job) const
{
    const QString log = logFileOf(job.file);
    const auto writesLog = [&log](qint64 process) {
        return isSameFile(QStringLiteral("/proc/%1/fd/2").arg(process), log.toStdString());
    };
    return runsInConsole() || writesLog(shell_) || writesLog(readJobLog(log).shell);
}

ui::JobStatus JobRunner::status(const ui::JobDraft& job) const
{
    using ui::JobState;
    const bool alive = isAlive(job);  // first, so that the log below is complete
    ui::JobStatus status = directoryStatus(job.data);
    if (alive && status.endpoint.empty() && status.state != JobState::kReprocessing)
        status.state = JobState::kStarting;
    if (stopping_) status.state = JobState::kStopping;
    const JobLog log = readJobLog(logFileOf(job.file));
    if (alive) status.restarts = log.restarts;
    if (status.active()) return status;
    if (!log.exists || isOutdated(log, job)) return status;
    status.error = failureOf(log);
    if (!status.error.empty())
        status.state = JobState::kFailed;
    else if (job.untilEnd && !log.stopRequested)
        status.state = JobState::kFinished;
    return status;
}

Status JobRunner::start(const ui::JobDraft& job, ui::JobPlan plan)
{
    job_ = job;
    if (!status(job).active()) return launch(plan);
    if (!stopping_) FS_TRY_STATUS(stop(job));
    restart_ = plan;
    return {};
}

Status JobRunner::stop(const ui::JobDraft& job)
{
    job_ = job;
    restart_.reset();
    if (!status(job).active()) return {};
    signalled_ = 0;
    const bool alive = isAlive(job);
    if (alive) appendToJobLog(logFileOf(job.file), kStopLine);
    if (const Status signalled = signalEngine(); !signalled.ok() && !alive)
        return signalled.error();
    stopping_ = true;
    return {};
}

Status JobRunner::signalEngine()
{
    if (runsInConsole()) {
        if (std::exchange(signalled_, getpid()) == 0) embedded_->stop();
        return {};
    }
    FS_TRY(const auto holder, lockHolder(DataDirectory(job_.data).lock()));
    if (!holder) return {};
    const int process = QString::fromStdString(*holder).section(u' ', -1).toInt();
    if (process > 0 && process == signalled_) return {};
    if (isEngineProcess(process, job_.data) && ::kill(process, SIGTERM) == 0) {
        signalled_ = process;
        return {};
    }
    return Error{Errc::kBusy,
                 "the job runs in another console, container or account: stop it there"};
}

void JobRunner::advance()
{
    if (!stopping_) return;
    if (isAlive(job_) || directoryStatus(job_.data).active()) {
        // An engine that is starting can be found only once it has its lock.
        static_cast<void>(signalEngine());
        return;
    }
    stopping_ = false;
    if (!restart_) return;
    const Status launched = launch(*std::exchange(restart_, std::nullopt));
    if (!launched.ok())
        appendToJobLog(logFileOf(job_.file),
                       "foreshard: " + launched.error().message + '\n' + kExitLine + '1');
}

bool JobRunner::release()
{
    if (!job_.background) restart_.reset();
    if (runsInConsole() && !stopping_) static_cast<void>(stop(job_));
    advance();
    return !runsInConsole() && !restart_ && (!stopping_ || signalled_ != 0);
}

Status JobRunner::launch(ui::JobPlan plan)
{
    const QString log = logFileOf(job_.file);
    const std::string endpoint = job_.listen.empty() ? defaultEndpointOf(job_.file) : job_.listen;
    QStringList command{program_, QStringLiteral("run"), QStringLiteral("--config"), job_.file};
    // A separate step: an engine that restarts itself after a crash must not reprocess again.
    QStringList prepare{QStringLiteral("--prepare")};
    if (plan.need == ui::JobNeed::kReprocess) prepare << QStringLiteral("--reprocess");
    if (plan.partial) prepare << QStringLiteral("--accept-partial");
    if (!job_.background) {
        FS_TRY(RunWords words, embeddedWordsOf(job_.text));
        words.listen = endpoint;
        FS_TRY_STATUS(writePrivate(log.toStdString(), {}));
        command << prepare;
        if (plan.need < ui::JobNeed::kApply) command.clear();
        embedded_ = std::make_unique<EmbeddedJob>(std::move(words), command, log);
        usedConsole_ = true;
        return {};
    }
    if (job_.listen.empty()) command << QString::fromStdString("--listen=" + endpoint);
    FS_TRY_STATUS(writePrivate(log.toStdString(), {}));
    // The shell records the exit code, because the console may be gone by then.
    QString script =
        QLatin1String(kSupervisorScript).arg(QLatin1String(kStopLine), QLatin1String(kRestartLine));
    if (plan.need == ui::JobNeed::kReprocess)
        script += QStringLiteral("\"$@\" %1 && ").arg(prepare.join(u' '));
    script += QStringLiteral("supervise \"$@\"; echo \"%1$?\" >&2").arg(QLatin1String(kExitLine));
    QProcess shell;
    shell.setProgram(QStringLiteral("/bin/sh"));
    shell.setArguments(QStringList{QStringLiteral("-c"), script, log} + command);
    shell.setStandardInputFile(QProcess::nullDevice());
    shell.setStandardOutputFile(QProcess::nullDevice());
    shell.setStandardErrorFile(log, QIODevice::Append);
    if (shell.startDetached(&shell_)) return {};
    return Error{Errc::kIo, "start the engine: " + shell.errorString().toStdString()
                                + ": check the limits on processes and memory"};
}

}  // namespace foreshard
