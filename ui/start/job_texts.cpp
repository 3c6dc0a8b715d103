#include "ui/start/job_texts.h"

#include "engine/common/base/error_reason.h"
#include "ui/theme/formatting.h"

#include <QObject>
#include <QRegularExpression>

namespace foreshard::ui {

QString jobStateText(const JobStatus& status)
{
    switch (status.state) {
        case JobState::kNew:
            return QObject::tr("Not started");
        case JobState::kStopped:
            return QObject::tr("Stopped");
        case JobState::kFinished:
            return QObject::tr("Finished");
        case JobState::kFailed:
            return QObject::tr("Failed");
        case JobState::kStarting:
            return QObject::tr("Starting");
        case JobState::kReprocessing:
            return QObject::tr("Reprocessing: %1 %").arg(status.percent);
        case JobState::kRunning:
            return QObject::tr("Running");
        case JobState::kStopping:
            return QObject::tr("Stopping");
    }
    return {};
}

QString jobMessage(const Error& error)
{
    if (error.reason == ErrorReason::kDifferentJob)
        return QObject::tr(
            "The data directory holds the records of a different source. Restore the source, or "
            "choose a new data directory.");
    return jobMessage(error.message);
}

QString jobMessage(const std::string& message)
{
    static const QRegularExpression kFlag(QStringLiteral("(?<![^ (])--([a-z][a-z-]*)"));
    QString text = engineText(message, 600);
    for (const auto& [flag, term] : {std::pair{"--data", QObject::tr("data directory")},
                                     {"--agg", QObject::tr("Aggregates")},
                                     {"--key", QObject::tr("Group by")},
                                     {"--time", QObject::tr("Event time")},
                                     {"--where", QObject::tr("Filter")},
                                     {"--let", QObject::tr("Computed fields")}})
        text.replace(
            QRegularExpression(QStringLiteral("(?<![^ (])%1(?![a-z-])").arg(QLatin1String(flag))),
            term);
    return text.replace(kFlag, QStringLiteral("\\1"));
}

QString jobPlanText(JobPlan plan)
{
    switch (plan.need) {
        case JobNeed::kStart:
            return QObject::tr("The job starts with an empty data directory.");
        case JobNeed::kResume:
            return QObject::tr(
                "No reprocessing is needed: the job continues from its current position.");
        case JobNeed::kApply:
            return QObject::tr(
                "No reprocessing is needed. A new lateness applies to later rows only, and an "
                "added view or sink receives the earlier results.");
        case JobNeed::kReprocess:
            return QObject::tr(
                "Reprocessing is needed: the affected results are rebuilt from the stored rows, "
                "the rows in their sinks are deleted and rewritten, and their checkpoints and "
                "savepoints are dropped.");
    }
    return {};
}

QString sourceLagText(const ClusterSnapshot& snapshot)
{
    const SourceSight& sight = snapshot.source.sight;
    if (snapshot.flow.measured && sight.waitingFor.empty()) return formatAge(snapshot.flow.lagMs);
    if (sight.unit.empty() || !sight.waitingFor.empty()) return unknownText();
    if (sight.lag == 0) return QObject::tr("Caught up");
    if (sight.unit == "bytes") return formatBytes(sight.lag);
    return formatCount(sight.lag) + u' ' + engineText(sight.unit, 20);
}

Change describeJobStart(const JobDraft& job, JobPlan plan, bool restarts)
{
    const QString name = plainText(job.name, 80);
    Change change{QObject::tr("Start the job %1").arg(name), QObject::tr("Start"),
                  jobPlanText(plan)};
    if (restarts)
        change = {QObject::tr("Restart the job %1").arg(name), QObject::tr("Restart"), change.cost};
    if (plan.need == JobNeed::kReprocess)
        change = {QObject::tr("Reprocess the job %1").arg(name), QObject::tr("Reprocess"),
                  change.cost};
    change.disruptive = restarts || plan.need == JobNeed::kReprocess;
    if (plan.partial)
        change.warning = QObject::tr(
            "Retention has deleted the oldest rows, so the new results will not include them.");
    return change;
}

Change describeJobStop(const QString& name)
{
    return {.title = QObject::tr("Stop the job %1").arg(name),
            .verb = QObject::tr("Stop"),
            .cost = QObject::tr("The job takes final checkpoints and stops reading. Its results "
                                "are kept, and it can be resumed."),
            .disruptive = true};
}

Change describeJobDeletion(const JobDraft& job)
{
    Change change{
        .title = QObject::tr("Delete the job %1").arg(plainText(job.name, 80)),
        .verb = QObject::tr("Delete"),
        .cost = QObject::tr(
            "The job's settings are deleted. Its data directory, source and sinks are kept."),
        .disruptive = true};
    if (job.createdData.empty()) return change;
    change.warning = QObject::tr("Its results and stored rows in %1 are deleted permanently.")
                         .arg(plainText(job.data));
    change.cost = QObject::tr("The source and the sinks are kept.");
    return change;
}

}  // namespace foreshard::ui
