#include "ui/tree/new_cluster_dialog.h"

#include "engine/common/model/status/machine_silence.h"
#include "ui/start/form_parts.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/tree/new_cluster_form.h"

#include <QBoxLayout>
#include <QClipboard>
#include <QGuiApplication>
#include <QListWidget>
#include <QPlainTextEdit>
#include <QProgressBar>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kNewClusterVoters = 3;

QString newMachineName(int index) { return QStringLiteral("m%1").arg(index); }

// The token is not an argument, which other users could read.
QString joinCommandOf(const NewCluster& cluster, int index, const QString& token)
{
    const bool votes = cluster.machines >= kNewClusterVoters && index < kNewClusterVoters;
    const QString port = QString::fromStdString(cluster.address).section(u':', -1);
    const QString place =
        votes ? QStringLiteral("--address \"${ADDRESS:-$(hostname -I | cut -d' ' -f1):%1}\"")
                    .arg(port)
              : QStringLiteral("--roles node");
    return QStringLiteral(
               "echo '%1' |\n  foreshard cluster join --token - --data %2-%3 --name %3 "
               "\\\n  %4 &&\nforeshard serve --data %2-%3")
        .arg(token, cluster.name, newMachineName(index), place);
}

}  // namespace

NewClusterDialog::NewClusterDialog(const Theme& theme, NewClusterHost host, const QString& name,
                                   QWidget* parent)
    : QDialog(parent),
      host_(std::move(host)),
      form_(new NewClusterForm(name, this)),
      note_(makeNote(tr("Message"), this)),
      progress_(new QProgressBar(this)),
      arrivals_(new QListWidget(this)),
      command_(new QPlainTextEdit(this))
{
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(tr("New cluster"));
    progress_->setAccessibleName(tr("Machines started"));
    progress_->setTextVisible(false);
    arrivals_->setAccessibleName(tr("Machines of the cluster"));
    arrivals_->setMaximumHeight(4 * space::kRowHeight);
    command_->setAccessibleName(tr("Join command"));
    command_->setReadOnly(true);
    command_->setFont(theme.mono());
    command_->setWordWrapMode(QTextOption::WrapAnywhere);
    auto* column = new QVBoxLayout(this);
    column->setSpacing(space::kBetweenCards);
    column->setSizeConstraint(QLayout::SetFixedSize);
    column->addStrut(620);
    for (QWidget* part : QWidgetList{form_, note_, progress_, arrivals_, command_})
        column->addWidget(part);
    column->addLayout(buildButtons());
    connect(arrivals_, &QListWidget::currentRowChanged, this, [this](int row) {
        command_->setPlainText(row > 0 ? joinCommandOf(form_->cluster(), row, token_) : QString());
        copy_->setEnabled(row > 0);
    });
    connect(&timer_, &QTimer::timeout, this, [this] {
        if (step_ == Step::kStarting) followStart();
        if (step_ == Step::kJoining) followArrivals();
    });
    timer_.start(200);
    showStep(Step::kForm, {});
}

QLayout* NewClusterDialog::buildButtons()
{
    auto* row = new QHBoxLayout;
    row->addStretch(1);
    const auto add = [this, row](const QString& text, auto act) {
        QPushButton* button = makeFormButton(text, this);
        connect(button, &QPushButton::clicked, this, act);
        row->addWidget(button);
        return button;
    };
    copy_ = add(tr("Copy command"),
                [this] { QGuiApplication::clipboard()->setText(command_->toPlainText()); });
    create_ = add(tr("Create"), [this] { createCluster(); });
    write_ = add(tr("Write its job"), [this] {
        accept();
        Q_EMIT jobRequested(cluster_);
    });
    add(tr("Close"), [this] { reject(); });
    for (QPushButton* button : {create_, write_})
        button->setProperty("role", QStringLiteral("primary"));
    return row;
}

void NewClusterDialog::showStep(Step step, const QString& text)
{
    step_ = step;
    showNote(*note_, text, step == Step::kForm);
    form_->setVisible(step == Step::kForm);
    create_->setVisible(step == Step::kForm);
    progress_->setVisible(step == Step::kStarting);
    arrivals_->setVisible(arrivals_->count() > 0);
    command_->setVisible(step == Step::kJoining);
    copy_->setVisible(step == Step::kJoining);
    write_->setVisible(step == Step::kReady);
    (step == Step::kForm ? create_ : write_)->setDefault(true);
    if (step == Step::kForm) form_->setFocus();
    if (step == Step::kReady) write_->setFocus();
}

void NewClusterDialog::createCluster()
{
    if (const QString missing = form_->obstacle(); !missing.isEmpty())
        return showStep(Step::kForm, missing);
    const Result<SavedCluster> made = host_.create(form_->cluster());
    if (!made.ok()) return showStep(Step::kForm, errorText(made.error()));
    cluster_ = *made;
    followStart();
}

void NewClusterDialog::followStart()
{
    const NewCluster wanted = form_->cluster();
    const LocalClusterStatus status = host_.status(cluster_);
    if (!status.error.empty()) return showStep(Step::kForm, engineText(status.error, 1000));
    const int here = wanted.address.empty() ? wanted.machines : 1;
    if (status.task == ClusterTask::kStarting) {
        progress_->setRange(0, here + 1);
        progress_->setValue(status.running);
        return showStep(
            Step::kStarting,
            status.running < here
                ? tr("Starting machine %1 of %2\u2026").arg(status.running + 1).arg(here)
                : tr("Waiting until the cluster is ready\u2026"));
    }
    showStep(Step::kReady, tr("The cluster %1 is running, and has no job yet.").arg(wanted.name));
    Q_EMIT started(cluster_);
    if (here == wanted.machines) return;
    token_ = QString::fromStdString(status.joinToken);
    for (int index = 0; index < wanted.machines; ++index)
        arrivals_->addItem(newMachineName(index));
    arrivals_->setCurrentRow(1);
    showStep(Step::kJoining,
             tr("Select a machine, and run its command on its computer. To choose its address, "
                "first set ADDRESS=HOST:PORT there. The token is a secret and is valid for 24 "
                "hours."));
}

void NewClusterDialog::followArrivals()
{
    const auto snapshot = host_.snapshot(cluster_);
    if (!snapshot) return;
    QList<int> awaited;
    for (int index = 0; index < arrivals_->count(); ++index) {
        const QString name = newMachineName(index);
        const auto machine =
            std::ranges::find(snapshot->machines, name.toStdString(), &MachineSnapshot::name);
        const bool joined = machine != snapshot->machines.end();
        const bool runs =
            joined && machine->lastHeardMs >= 0 && !isSilent(*machine, snapshot->uptimeSeconds);
        arrivals_->item(index)->setText(
            runs     ? tr("\u2713 %1 is running on %2").arg(name, plainText(machine->place.host))
            : joined ? tr("\u25CC %1 has joined, but is not running yet").arg(name)
                     : tr("\u25CC Waiting for %1").arg(name));
        if (!runs) awaited << index;
    }
    if (awaited.isEmpty())
        showStep(Step::kReady,
                 tr("The cluster %1 is running, and has no job yet.").arg(cluster_.name));
    else if (!awaited.contains(arrivals_->currentRow()))
        arrivals_->setCurrentRow(awaited.front());
}

}  // namespace foreshard::ui
