#include "ui/deploy/deploy_dialog.h"

#include "engine/common/base/partition_share.h"
#include "ui/bridge/work_aside.h"
#include "ui/deploy/deploy_texts.h"
#include "ui/deploy/line_diff.h"
#include "ui/theme/formatting.h"

#include <QBoxLayout>
#include <QCheckBox>
#include <QFormLayout>
#include <QLabel>
#include <QPlainTextEdit>
#include <QProgressBar>
#include <QPushButton>
#include <QSpinBox>
#include <QStyle>

namespace foreshard::ui {
namespace {

constexpr std::chrono::milliseconds kDeployPoll{200};
constexpr std::chrono::seconds kClusterAnswersWithin{30};

QLabel* addDialogText(const QString& name, QBoxLayout& column)
{
    auto* label = new QLabel(column.parentWidget());
    label->setAccessibleName(name);
    label->setTextFormat(Qt::PlainText);
    label->setTextInteractionFlags(Qt::TextSelectableByMouse);
    label->setWordWrap(true);
    column.addWidget(label);
    return label;
}

// The lines of the current SQL that the command removes or adds.
QStringList changedSqlLines(const JobVersions& versions, const ManageJobCommand& command)
{
    const auto target = std::ranges::find(versions, command.version, &JobVersion::number);
    const std::string& sql = target != versions.end() ? target->sql : command.sql;
    if (versions.empty() || sql.empty()) return {};
    QStringList changed;
    for (const QString& line :
         diffLines(QString::fromStdString(versions.back().sql), QString::fromStdString(sql)))
        if (!line.startsWith(u' ')) changed << plainText(line.simplified().toStdString());
    return changed;
}

}  // namespace

DeployDialog::DeployDialog(EngineBridge& bridge, ManageJobCommand command, Done done,
                           QWidget* parent)
    : QDialog(parent),
      bridge_(bridge),
      command_(std::move(command)),
      editedVersion_(command_.fromVersion),
      done_(std::move(done))
{
    setObjectName(QStringLiteral("deployDialog"));
    setWindowTitle(describeJobCommand(command_).title);
    resize(620, 300);
    build();
    connect(&bridge, &QObject::destroyed, this, [this] { end(false); });
    connect(&bridge, &EngineBridge::replyArrived, this, [this](const CommandReply& reply) {
        // Without a reply, the task may have started all the same.
        if (step_ == Step::kRunning && sent_ == reply.id && !reply.ok
            && reply.code != Errc::kTimeout)
            fail(reply.error());
    });
    connect(&timer_, &QTimer::timeout, this, [this] {
        if (step_ == Step::kChecking) poll();
        if (step_ == Step::kRunning) follow();
    });
    timer_.start(kDeployPoll);
    check();
}

void DeployDialog::build()
{
    auto* column = new QVBoxLayout(this);
    if (command_.action == JobAction::kRescale) {
        auto* form = new QFormLayout;
        form->setFieldGrowthPolicy(QFormLayout::FieldsStayAtSizeHint);
        column->addLayout(form);
        form->addRow(tr("Partitions"), partitions_ = new QSpinBox(this));
        partitions_->setAccessibleName(tr("Partitions"));
        partitions_->setButtonSymbols(QAbstractSpinBox::NoButtons);
        partitions_->setRange(1, PartitionShare::kCountMax);
        partitions_->setValue(static_cast<int>(clusterJobOf(bridge_).partitions));
        connect(partitions_, &QSpinBox::valueChanged, this, &DeployDialog::check);
        resize(width(), 150);
    }
    column->addWidget(fromNow_ = new QCheckBox(
                          tr("Apply only to new input, and keep the earlier results"), this));
    connect(fromNow_, &QCheckBox::toggled, this, [this](bool isOn) {
        command_.method =
            static_cast<std::uint32_t>(isOn ? JobMethod::kContinue : JobMethod::kNothing);
        check();
    });
    text_ = addDialogText(tr("State of the change"), *column);
    warning_ = addDialogText(tr("Warning"), *column);
    warning_->setProperty("role", QStringLiteral("failed"));
    column->addWidget(progress_ = new QProgressBar(this));
    progress_->setAccessibleName(tr("Progress of the change"));
    progress_->setRange(0, 0);
    column->addWidget(notes_ = new QPlainTextEdit(this), 1);
    notes_->setAccessibleName(tr("Plan of the change"));
    notes_->setReadOnly(true);
    notes_->setTabChangesFocus(true);
    column->addStretch();
    auto* buttons = new QHBoxLayout;
    column->addLayout(buttons);
    for (QPushButton** button : {&other_, &confirm_, &close_})
        buttons->addWidget(*button = new QPushButton(this));
    buttons->insertStretch(1, 1);  // so that a double click cannot confirm and cancel
    confirm_->setText(describeJobCommand(command_).verb);
    close_->setDefault(true);
    connect(confirm_, &QPushButton::clicked, this, &DeployDialog::confirm);
    connect(close_, &QPushButton::clicked, this, &DeployDialog::reject);
    connect(other_, &QPushButton::clicked, this, [this] {
        if (step_ == Step::kFailed) {
            command_.method = static_cast<std::uint32_t>(JobMethod::kReprocess);
            return check();
        }
        const ManageJobCommand cancel = newJobCommand(JobAction::kCancel);
        bridge_.send(cancel, describeJobCommand(cancel).title, {.confirmed = true});
    });
}

bool DeployDialog::offersFromNow() const
{
    return command_.action != JobAction::kRescale && command_.fromVersion != 0;
}

void DeployDialog::enter(Step step, const QString& text)
{
    step_ = step;
    patience_.setRemainingTime(kClusterAnswersWithin);
    const bool isOpen = step <= Step::kReviewing;
    const bool runs = step == Step::kRunning;
    text_->setText(text);
    warning_->hide();
    progress_->setVisible(step == Step::kChecking || runs);
    notes_->setVisible(!plan_.notes.empty());
    if (partitions_ != nullptr) partitions_->setEnabled(isOpen);
    fromNow_->setVisible(offersFromNow());
    fromNow_->setEnabled(isOpen);
    confirm_->setVisible(isOpen);
    confirm_->setEnabled(step == Step::kReviewing && plan_.method != JobMethod::kNothing);
    other_->setVisible(runs || (step == Step::kFailed && plan_.method == JobMethod::kSavepoint));
    other_->setText(runs ? tr("Cancel the change") : tr("Try without the savepoint"));
    close_->setText(isOpen ? tr("Cancel") : runs ? tr("Hide") : tr("Close"));
}

void DeployDialog::check()
{
    command_.task = newJobCommand(command_.action).task;
    command_.fromVersion = clusterJobOf(bridge_).version;
    if (partitions_ != nullptr)
        command_.partitions = static_cast<std::uint32_t>(partitions_->value());
    plan_ = {};
    enter(Step::kChecking, tr("The cluster is checking the change\u2026"));
}

void DeployDialog::poll()
{
    if (isAsking_) return;
    if (patience_.hasExpired())
        return fail({Errc::kUnavailable, "the cluster is not responding: start it, and try again"});
    if (!bridge_.newest()) return;
    const JobSnapshot job = clusterJobOf(bridge_);
    if (job.phase == JobPhase::kUnmanaged)
        return fail({Errc::kUnsupported, "this is one process: choose a cluster"});
    if (job.version != command_.fromVersion) check();
    isAsking_ = true;
    workAside(this, pollJobPlan(bridge_, command_),
              [this, task = command_.task](const Result<JobReport>& report) {
                  isAsking_ = false;
                  if (step_ != Step::kChecking || task != command_.task) return;
                  if (!report.ok()) {
                      if (report.error().code != Errc::kTimeout) fail(report.error());
                      return;
                  }
                  patience_.setRemainingTime(kClusterAnswersWithin);
                  if (report->state == JobTaskState::kFailed) refusePlan(report->error());
                  if (report->state == JobTaskState::kDone) review(report->plan);
              });
}

void DeployDialog::review(const JobChangePlan& plan)
{
    plan_ = plan;
    const Change change = describeJobCommand(command_, plan);
    const bool needsNumber = partitions_ != nullptr && plan.method == JobMethod::kNothing;
    enter(Step::kReviewing, needsNumber ? tr("Enter another number of partitions.") : change.cost);
    QStringList lines;
    for (const std::string& note : plan.notes)
        lines << QStringLiteral("\u2022 ") + engineText(note);
    notes_->setPlainText(lines.join(u'\n'));
    QString warning = change.warning;
    if (editedVersion_ != 0 && editedVersion_ != command_.fromVersion)
        warning += u' '
                   + tr("This replaces version %1, which is newer than the one that you opened.")
                         .arg(command_.fromVersion);
    confirm_->setText(change.verb);
    warning_->setText(warning.trimmed());
    warning_->setVisible(!warning.isEmpty());
    confirm_->setProperty("role",
                          warning.isEmpty() ? QStringLiteral("primary") : QStringLiteral("danger"));
    confirm_->style()->polish(confirm_);
    const auto addDifference = [this, lines, task = command_.task](const Result<JobVersions>& all) {
        if (!all.ok() || task != command_.task || step_ != Step::kReviewing) return;
        const QStringList changed = changedSqlLines(*all, command_);
        if (changed.isEmpty()) return;
        const QStringList heading = {QString(), tr("Changed SQL:")};
        notes_->setPlainText((lines + heading + changed).join(u'\n').trimmed());
        notes_->show();
    };
    if (partitions_ == nullptr) workAside(this, fetchJobVersions(bridge_), addDifference);
}

void DeployDialog::confirm()
{
    enter(Step::kRunning, tr("Waiting for the cluster\u2026"));
    sent_ = 0;
    sent_ = bridge_.send(withPlan(command_, plan_), describeJobCommand(command_).title,
                         {.confirmed = true});
}

void DeployDialog::follow()
{
    const JobTask task = clusterJobOf(bridge_).task;
    if (bridge_.linkState() == LinkState::kLost) {
        patience_.setRemainingTime(kClusterAnswersWithin);
        return text_->setText(tr("Waiting for the cluster to switch\u2026"));
    }
    if (task.id != withPlan(command_, plan_).task) {
        if (patience_.hasExpired())
            fail({Errc::kTimeout, "the outcome is unknown: see the list of versions"});
        return;
    }
    if (task.state == JobTaskState::kDone) return end(true);
    if (task.needsPartial && !plan_.isPartial) return reviewAsPartial(task.text);
    if (task.state == JobTaskState::kFailed) return fail({Errc::kIo, task.text});
    text_->setText(jobTaskText(task));
}

// Some losses are known only after the new job has caught up. The current job is still running.
void DeployDialog::reviewAsPartial(const std::string& loss)
{
    command_.task = newJobCommand(command_.action).task;
    JobChangePlan plan = plan_;
    plan.isPartial = true;
    plan.notes.insert(plan.notes.begin(), loss);
    review(plan);
    show();
}

// The other choice may have a plan: a topic, for example, can only continue.
void DeployDialog::refusePlan(const Error& error)
{
    const bool mayDiffer = fromNow_->isChecked() || error.code == Errc::kUnsupported;
    if (!offersFromNow() || !mayDiffer || error.position.line != 0) return fail(error);
    enter(Step::kReviewing, tr("The job cannot be changed in this way."));
    warning_->setText(engineSentence(error.message));
    warning_->show();
}

void DeployDialog::fail(const Error& error)
{
    if (done_ || isHidden()) return end(error);
    plan_.notes.clear();
    enter(Step::kFailed, tr("The change was not completed."));
    warning_->setText(engineSentence(error.message));
    warning_->show();
}

void DeployDialog::reject() { step_ == Step::kRunning ? hide() : end(false); }

void DeployDialog::end(const Result<bool>& outcome)
{
    if (std::exchange(step_, Step::kEnded) == Step::kEnded) return;
    hide();
    deleteLater();
    if (done_) done_(outcome);
}

}  // namespace foreshard::ui
