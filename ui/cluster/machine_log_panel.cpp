#include "ui/cluster/machine_log_panel.h"

#include "ui/bridge/console_hooks.h"
#include "ui/bridge/work_aside.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <QLineEdit>
#include <QPlainTextEdit>
#include <QScrollBar>
#include <QTextBlock>

namespace foreshard::ui {

MachineLogPanel::MachineLogPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : ClusterPanel(theme, tr("Log"), parent),
      bridge_(bridge),
      filter_(new QLineEdit(this)),
      text_(new QPlainTextEdit(this))
{
    filter_->setObjectName(QStringLiteral("logFilter"));
    filter_->setAccessibleName(tr("Filter the log"));
    filter_->setPlaceholderText(filter_->accessibleName());
    filter_->setFixedWidth(260);
    addToHeader(filter_);
    text_->setAccessibleName(tr("Log"));
    text_->setReadOnly(true);
    text_->setFont(theme.mono());
    addTable(text_);
    connect(filter_, &QLineEdit::textChanged, this, &MachineLogPanel::poll);
    connect(&timer_, &QTimer::timeout, this, &MachineLogPanel::poll);
    timer_.start(1000);
}

void MachineLogPanel::setMachine(const std::string& machine)
{
    if (std::exchange(machine_, machine) == machine) return;
    setTitle(machine.empty() ? tr("Log") : tr("Log of %1").arg(plainText(machine)));
    text_->clear();
    poll();
}

Work<Bytes> MachineLogPanel::reader() const
{
    const MachineLogCommand request{machine_, filter_->text().toStdString()};
    const bool connected = bridge_.linkState() == LinkState::kConnected;
    // The log matters most when its machine cannot be asked.
    if (const auto& hooks = bridge_.hooks(); hooks && hooks->isMachineRunning) {
        const std::optional<bool> runs = hooks->isMachineRunning(machine_);
        if (runs && (!*runs || !connected)) return hooks->readStoredLog(request);
    }
    const AskEngine ask = bridge_.link().asker();
    if (!ask || !connected || !bridge_.newest() || !bridge_.newest()->servesLogs) return {};
    return [ask, request](const WorkWatch&) -> Result<Bytes> {
        Command command;
        command.body = request;
        FS_TRY(const CommandReply reply, ask(command, std::chrono::seconds(5)));
        if (!reply.ok) return reply.error();
        return reply.log;
    };
}

void MachineLogPanel::poll()
{
    if (reading_ || !isVisible()) return;
    const Work<Bytes> read = reader();
    if (!read)
        return showLines({}, tr("The log needs a connection to a running engine of this version."));
    reading_ = true;
    const auto done = [this, machine = machine_,
                       filter = filter_->text()](const Result<Bytes>& log) {
        reading_ = false;
        if (machine != machine_ || filter != filter_->text()) return poll();
        if (!log.ok()) return showLines({}, errorText(log.error()));
        showLines(QString::fromStdString(*log).trimmed(),
                  filter.isEmpty() ? tr("The log is empty.") : tr("No line matches the filter."));
    };
    workAside(this, read, done);
}

void MachineLogPanel::showLines(const QString& lines, const QString& placeholder)
{
    text_->setPlaceholderText(placeholder);
    const bool copying = text_->hasFocus() && text_->textCursor().hasSelection();
    if (copying || text_->toPlainText() == lines) return;
    QScrollBar& bar = *text_->verticalScrollBar();
    const int position = bar.value();
    const bool follows = position == bar.maximum();
    text_->setPlainText(lines);
    // The scroll range counts a wrapped line only once that is laid out.
    for (QTextBlock line = text_->document()->begin(); line.isValid(); line = line.next())
        text_->document()->documentLayout()->blockBoundingRect(line);
    if (follows) text_->moveCursor(QTextCursor::End);
    bar.setValue(follows ? bar.maximum() : position);
}

}  // namespace foreshard::ui
