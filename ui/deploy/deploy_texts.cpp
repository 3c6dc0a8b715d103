#include "ui/deploy/deploy_texts.h"

#include "ui/theme/formatting.h"

#include <QObject>

namespace foreshard::ui {
namespace {

constexpr int kJobMessageLengthMax = 800;

QString jobMethodText(JobMethod method)
{
    switch (method) {
        case JobMethod::kNothing:
            return QObject::tr("The cluster already runs this job, so nothing would change.");
        case JobMethod::kStart:
            return QObject::tr("The cluster starts the job on all its partitions.");
        case JobMethod::kSettings:
            return QObject::tr("All results are kept. The workers restart with the new settings.");
        case JobMethod::kEdit:
            return QObject::tr(
                "Unchanged outputs keep their state. The job pauses during the change.");
        case JobMethod::kContinue:
            return QObject::tr(
                "The changed SQL applies only to new input. The job pauses during the change.");
        case JobMethod::kReprocess:
            return QObject::tr(
                "All results are computed again from the sources. The current job keeps running "
                "until the new one has caught up.");
        case JobMethod::kSavepoint:
            return QObject::tr(
                "That version continues from the savepoint at which it ended, and reads the input "
                "that has arrived since. The current job keeps running until it has caught up.");
        case JobMethod::kRepartition:
            return QObject::tr("The job pauses while its state is divided. All results are kept.");
    }
    return {};
}

// A released cluster names them only in the notes.
QStringList removedOutputsOf(const JobChangePlan& plan)
{
    constexpr std::string_view kRemoved = " is removed";
    QStringList names;
    for (const std::string& note : plan.notes)
        if (note.ends_with(kRemoved))
            names << plainText(note.substr(0, note.size() - kRemoved.size()));
    return names;
}

Change plannedChange(const QString& title, const QString& verb, const JobChangePlan& plan)
{
    Change change{title, verb, jobMethodText(plan.method), {}, true};
    if (plan.isPartial)
        change.warning = QObject::tr(
            "Some input may no longer be retained. The new results will not include it.");
    else if (plan.method == JobMethod::kContinue && plan.discards)
        change.warning = QObject::tr("Not all outputs and sinks continue: see the plan below.");
    if (const QStringList removed = removedOutputsOf(plan); !removed.isEmpty()) {
        change.verb = QObject::tr("Replace");
        const QString warning =
            QObject::tr("This replaces the cluster's job, and removes these outputs: %1.")
                .arg(removed.join(QStringLiteral(", ")));
        change.warning = (warning + u' ' + change.warning).trimmed();
    }
    return change;
}

}  // namespace

Change describeJobCommand(const ManageJobCommand& command, const JobChangePlan& plan)
{
    switch (command.action) {
        case JobAction::kDeploy:
            return plannedChange(QObject::tr("Deploy the job"), QObject::tr("Deploy"), plan);
        case JobAction::kRollBack:
            return plannedChange(QObject::tr("Roll back to version %1").arg(command.version),
                                 QObject::tr("Roll back"), plan);
        case JobAction::kRescale:
            return plannedChange(QObject::tr("Change the number of partitions"),
                                 QObject::tr("Repartition"), plan);
        case JobAction::kBackUp:
            return {QObject::tr("Back up the job"),
                    QObject::tr("Back up"),
                    QObject::tr("The sources pause briefly. The backup is written to the data "
                                "directory of one of the machines."),
                    {},
                    true};
        case JobAction::kStop:
            return {QObject::tr("Pause the job"),
                    QObject::tr("Pause"),
                    QObject::tr("The job stops reading until it is resumed. The machines keep "
                                "running and serve its results."),
                    {},
                    true};
        case JobAction::kResume:
            return {QObject::tr("Resume the job"), QObject::tr("Resume")};
        case JobAction::kRunStatements:
        case JobAction::kCancel:
            break;
    }
    return {QObject::tr("Cancel the change of the job"), QObject::tr("Cancel the change")};
}

QString jobTaskText(const JobTask& task)
{
    const QString text = engineText(task.text, kJobMessageLengthMax);
    if (task.state == JobTaskState::kRunning) return QObject::tr("In progress: %1").arg(text);
    if (task.state == JobTaskState::kFailed) return QObject::tr("Not completed: %1").arg(text);
    return engineSentence(task.text);
}

QString engineSentence(const std::string& text)
{
    const QString shown = engineText(text, kJobMessageLengthMax);
    return shown.left(1).toUpper() + shown.mid(1);
}

}  // namespace foreshard::ui
