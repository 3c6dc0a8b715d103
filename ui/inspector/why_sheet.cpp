#include "ui/inspector/why_sheet.h"

#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/bridge/work_aside.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/theme/tokens.h"

#include <QPlainTextEdit>
#include <QPushButton>
#include <QTextCursor>
#include <QVBoxLayout>

namespace foreshard::ui {
namespace {

// "  topic: words" begins a paragraph, with its topic in bold; what is indented further belongs to
// it.
void write(QPlainTextEdit& sheet, const std::string& answer, ShardId shard,
           const ClusterSnapshot& now)
{
    constexpr int kLineMax = 1000;
    const QTextCharFormat plain;
    QTextCharFormat bold;
    bold.setFontWeight(QFont::Bold);
    sheet.clear();
    QTextCursor cursor(sheet.document());
    for (const QString& said : QString::fromStdString(answer).split(u'\n', Qt::SkipEmptyParts)) {
        QString line = withClusterNames(now, engineText(said.toStdString(), kLineMax)).trimmed();
        const bool detail = said.startsWith(QStringLiteral("    "));
        const bool topic = !detail && said.startsWith(u' ') && line.contains(u':');
        if (topic || detail) line.remove(shardName(now, shard) + QStringLiteral(": "));
        if (!cursor.atStart()) cursor.insertBlock();
        if (topic) cursor.insertBlock();
        if (detail) line.prepend(QStringLiteral("\u2022 "));
        const qsizetype head = topic ? line.indexOf(u':') + 1 : 0;
        cursor.insertText(line.left(head), bold);
        cursor.insertText(line.mid(head), plain);
    }
    sheet.moveCursor(QTextCursor::Start);
}

}  // namespace

WhySheet::WhySheet(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QDialog(parent), bridge_(bridge), answer_(new QPlainTextEdit(this))
{
    answer_->setReadOnly(true);
    // The arrows walk through the text, for those who have no mouse.
    answer_->setTextInteractionFlags(Qt::TextSelectableByMouse | Qt::TextSelectableByKeyboard);
    answer_->setFont(theme.body());
    answer_->setFrameShape(QFrame::NoFrame);
    auto* close = new QPushButton(tr("Close"), this);
    close->setAutoDefault(true);
    connect(close, &QPushButton::clicked, this, &QDialog::close);
    auto* column = new QVBoxLayout(this);
    column->addWidget(answer_, 1);
    column->addWidget(close, 0, Qt::AlignRight);
    resize(880, 560);
}

void WhySheet::ask(ShardId shard, std::optional<WallMillis> at)
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    if (!bridge_.insight().why || !snapshot) return;
    if (!at && bridge_.paused()) at = snapshot->wallMs;
    const QString name = shardName(*snapshot, shard);
    setWindowTitle(at ? tr("Explanation of %1 at %2").arg(name, formatDateTime(*at))
                      : tr("Explanation of %1").arg(name));
    answer_->setAccessibleName(windowTitle());
    answer_->setPlainText(tr("Loading\u2026"));
    workAside(this, bridge_.insight().why(bridge_.history(), shard, at),
              [this, shard, asked = ++asked_](const Result<std::string>& answer) {
                  if (asked != asked_) return;
                  if (answer.ok()) return write(*answer_, *answer, shard, *bridge_.newest());
                  answer_->setPlainText(errorText(answer.error()));
              });
    show();
    raise();
    answer_->setFocus();
}

}  // namespace foreshard::ui
