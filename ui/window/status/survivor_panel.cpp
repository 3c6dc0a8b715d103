#include "ui/window/status/survivor_panel.h"

#include "engine/common/model/status/machine_silence.h"
#include "ui/bridge/health/diagnosis_texts.h"
#include "ui/bridge/work_aside.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <QPlainTextEdit>
#include <QScrollBar>

namespace foreshard::ui {
namespace {

QString survivorFacts(const ClusterSnapshot& status)
{
    QStringList lines;
    for (const MachineSnapshot& one : status.machines) {
        const bool isHeard = one.name == status.diagnosis.survivor
                             || (one.lastHeardMs >= 0 && one.lastHeardMs <= kMachineSilentAfterMs);
        lines << (isHeard ? QObject::tr("\u25CF %1 at %2: running")
                          : QObject::tr("\u2715 %1 at %2: no contact"))
                     .arg(plainText(one.name), plainText(one.address));
    }
    const std::vector<Incident>& incidents = status.diagnosis.incidents;
    for (auto one = incidents.rbegin(); one != incidents.rend(); ++one)
        lines << QString() << incidentSpanText(*one) << incidentText(*one);
    return lines.join(u'\n');
}

// The reader keeps their place.
void replaceKeepingPlace(QPlainTextEdit& view, const QString& text, bool followsEnd)
{
    if (view.toPlainText() == text) return;
    QScrollBar& bar = *view.verticalScrollBar();
    const int position = bar.value();
    const bool follows = followsEnd && position == bar.maximum();
    view.setPlainText(text);
    bar.setValue(follows ? bar.maximum() : position);
}

}  // namespace

SurvivorPanel::SurvivorPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : ClusterPanel(theme, tr("The cluster has no leader"), parent),
      bridge_(bridge),
      cause_(addNote()),
      facts_(new QPlainTextEdit(this)),
      log_(new QPlainTextEdit(this))
{
    cause_->setProperty("role", QStringLiteral("failed"));
    facts_->setAccessibleName(tr("Machines and incidents"));
    log_->setAccessibleName(tr("Log of the surviving machine"));
    log_->setFont(theme.mono());
    auto* row = new QHBoxLayout;
    for (QPlainTextEdit* view : {facts_, log_}) {
        view->setReadOnly(true);
        row->addWidget(view, 1);
    }
    column().addLayout(row, 1);
    hide();
    auto* timer = new QTimer(this);
    connect(timer, &QTimer::timeout, this, &SurvivorPanel::refresh);
    timer->start(250);
}

void SurvivorPanel::refresh()
{
    const SnapshotPtr status = bridge_.link().survivor();
    if (std::exchange(shown_, status) == status) return;
    setMaximumHeight((bridge_.newest() ? 10 : 20) * space::kRowHeight);
    setVisible(status != nullptr);
    if (!status) return;
    for (const HealthPart& part : alertPartsOf(*status))
        cause_->setText(QStringLiteral("%1. %2.").arg(part.text, part.why));
    replaceKeepingPlace(*facts_, survivorFacts(*status), false);
    readLog();
}

void SurvivorPanel::readLog()
{
    const AskEngine ask = bridge_.link().asker();
    if (!ask) return;
    const Work<CommandReply> read = [ask](const WorkWatch&) {
        Command command;
        command.body = MachineLogCommand{};
        command.withoutLeader = true;
        return ask(command, std::chrono::seconds(2));
    };
    workAside(this, read, [this](const Result<CommandReply>& reply) {
        if (!reply.ok()) return log_->setPlaceholderText(errorText(reply.error()));
        setTitle(tr("The cluster has no leader: as seen by %1").arg(plainText(reply->message)));
        replaceKeepingPlace(*log_, QString::fromStdString(reply->log).trimmed(), true);
    });
}

}  // namespace foreshard::ui
