#include "app/console/jobs/embedded_job.h"

#include "app/console/jobs/job_log.h"
#include "app/console/jobs/job_text.h"
#include "app/console/jobs/quit_signals.h"
#include "engine/common/model/plain_text.h"
#include "engine/job/directory/format_detection.h"

#include <QProcess>

#include <csignal>
#include <utility>

namespace foreshard {

Result<RunWords> embeddedWordsOf(const std::string& jobText)
{
    FS_TRY(RunSettings settings, runSettingsOf(jobText));
    settings.erase("listen");
    for (const auto& [name, values] : settings)
        if (!isEngineOption(name) || name == "scenario")
            return Error{Errc::kInvalid,
                         "the setting " + name
                             + " is not available in the console: run the job in the background"};
    return parseEngineOptions(settings);
}

EmbeddedJob::EmbeddedJob(RunWords words, QStringList prepare, QString log)
    : words_(std::move(words)), prepare_(std::move(prepare)), log_(std::move(log))
{
    thread_ = std::thread([this] {
        int code = runPreparation();
        if (const Status ran = code == 0 && !stopWanted_ ? runEngine() : Status{}; !ran.ok()) {
            appendToJobLog(log_, "foreshard: " + printable(ran.error().message));
            code = 1;
        }
        appendToJobLog(log_, kExitLine + std::to_string(code));
        over_ = true;
    });
}

EmbeddedJob::~EmbeddedJob()
{
    stop();
    thread_.join();
}

// Returns an exit code, as a shell gives it.
int EmbeddedJob::runPreparation()
{
    if (prepare_.isEmpty()) return 0;
    QProcess process;
    process.setStandardErrorFile(log_, QIODevice::Append);
    process.start(prepare_.front(), prepare_.mid(1));
    if (!process.waitForStarted(-1)) return 127;
    while (process.state() != QProcess::NotRunning && !process.waitForFinished(50))
        if (stopWanted_) process.terminate();
    if (process.exitStatus() == QProcess::NormalExit) return process.exitCode();
    return 128 + (stopWanted_ ? SIGTERM : SIGKILL);
}

Status EmbeddedJob::runEngine()
{
    const QuitSignalsBlocked blocked;
    FS_TRY(EngineHostOptions options, engineOptions(words_));
    PosixDisk disk;
    detectSourceFormats(disk, words_.data, options.edge.schema);
    FS_TRY(engine_, EngineHost::start(std::move(options)));
    while (!engine_->waitUntilOver(std::chrono::milliseconds(50)))
        if (stopWanted_.exchange(false)) engine_->stop();
    engine_->close();
    return engine_->outcome();
}

}  // namespace foreshard
