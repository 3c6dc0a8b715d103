#include "app/console/jobs/job_checks.h"

#include "app/console/jobs/embedded_job.h"
#include "app/console/jobs/job_log.h"
#include "app/console/jobs/job_secrets.h"
#include "app/console/jobs/job_text.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/job/directory/sink_change.h"
#include "engine/job/directory/sink_output.h"

#include <QJsonDocument>
#include <QJsonObject>
#include <QProcess>
#include <QTemporaryDir>

namespace foreshard {
namespace {

constexpr int kPlanPatienceMs = 120'000;

Status checkNotStandardInput(const SourceUri& uri)
{
    if (uri.path != "-") return {};
    return Error{Errc::kInvalid, "a job cannot read standard input: choose a file or a named pipe"};
}

// A position in the temporary job file would not help the user.
Error dryRunError(const QJsonObject& answer, const QString& file)
{
    const QString message = answer[u"message"].toString();
    const QString shown = message.startsWith(file) ? answer[u"detail"].toString() : message;
    const auto reason = errorReasonNamed(answer[u"reason"].toString().toStdString());
    return {Errc::kInvalid, shown.toStdString(), reason};
}

Result<ui::JobPlan> dryRun(const QString& program, const QString& file, bool reprocess)
{
    QStringList arguments{QStringLiteral("run"), QStringLiteral("--dry-run"),
                          QStringLiteral("--json"), QStringLiteral("--config"), file};
    if (reprocess) arguments << QStringLiteral("--reprocess");
    QProcess process;
    process.start(program, arguments);
    if (!process.waitForFinished(kPlanPatienceMs) || process.exitStatus() != QProcess::NormalExit)
        return Error{Errc::kIo, "check the job with " + program.toStdString() + ": "
                                    + process.errorString().toStdString()
                                    + ": check the installation"};
    const QJsonObject answer = QJsonDocument::fromJson(process.readAllStandardOutput()).object();
    if (answer.isEmpty())
        return Error{Errc::kInvalid, lastMessageIn(process.readAllStandardError())};
    if (!answer[u"ok"].toBool()) return dryRunError(answer, file);
    const QString action = answer[u"action"].toString();
    if (action == u"reprocess" || answer[u"partial"].toBool())
        return ui::JobPlan{ui::JobNeed::kReprocess, answer[u"partial"].toBool()};
    if (action == u"apply") return ui::JobPlan{ui::JobNeed::kApply};
    return ui::JobPlan{action == u"resume" ? ui::JobNeed::kResume : ui::JobNeed::kStart};
}

}  // namespace

Status testSinkConnection(const ui::JobDraft& draft, const std::string& sink)
{
    FS_TRY(SinkUri uri, resolveSinkUri(sink));
    PosixDisk disk;
    // A sink without rows of its own cannot conflict with the job.
    if (!isOnDisk(uri) && !hasStore(uri)) {
        FS_TRY_STATUS(testSink(disk, uri, {}));
        return {};
    }
    SinkSettings settings;
    settings.dataDirectory = draft.data;
    if (!draft.sources.empty())
        settings.schema.source = withoutSecrets(splitName(draft.sources.front()).second);
    settings.schema.keyField = "key";
    if (draft.usesSql()) {
        RunWords words;
        words.sql = draft.query;
        words.sqlFile = draft.sqlFile;
        words.data = draft.data;
        FS_TRY(settings.schema, streamSchema(words));
        FS_TRY_STATUS(chooseOutput(settings.schema, uri));
    }
    FS_TRY(const auto numbers, streamNumbersOf(disk, draft.data));
    FS_TRY_STATUS(checkAddable(disk, settings, uri, numbers));
    if (!isOnDisk(uri)
        || QFileInfo(QFileInfo(QString::fromStdString(uri.target)).path()).isWritable())
        return {};
    return Error{Errc::kReadOnly, "the sink's folder is read-only: choose another one"};
}

Result<ui::JobPlan> planJob(const QString& program, const ui::JobDraft& draft, bool reprocess)
{
    const QTemporaryDir folder;
    if (!folder.isValid())
        return Error{Errc::kIo, "create a temporary folder: " + folder.errorString().toStdString()
                                    + ": set TMPDIR to a folder with free space"};
    FS_TRY(const ui::JobDraft job, withSecretsIn(folder.path().toStdString(), draft));
    for (const std::string& source : job.sources)
        FS_TRY_STATUS(checkNotStandardInput(*parseSourceUri(splitName(source).second)));
    FS_TRY(const std::string text, formatJob(job));
    const QString file = folder.filePath(QStringLiteral("job.toml"));
    FS_TRY_STATUS(writePrivate(file.toStdString(), text));
    FS_TRY(const ui::JobPlan plan, dryRun(program, file, reprocess));
    if (!job.background) FS_TRY_STATUS(embeddedWordsOf(text));
    if (plan.need != ui::JobNeed::kStart) return plan;
    // The engine waits for a server that is down, but a wrong file would end the job at once.
    for (const std::string& sink : job.sinks)
        if (const SinkUri uri = *parseSinkUri(sink);
            isOnDisk(uri) && !uri.target.starts_with(job.data + '/'))
            FS_TRY_STATUS(testSinkConnection(job, sink));
    return ui::JobPlan{};
}

}  // namespace foreshard
