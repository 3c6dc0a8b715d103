#include "ui/widgets/rehearsal_card.h"

#include "ui/bridge/commands/proposal_command.h"
#include "ui/bridge/shard_names.h"
#include "ui/bridge/work_aside.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/theme/tokens.h"

#include <QCoreApplication>
#include <QGridLayout>
#include <QLabel>
#include <QProgressBar>
#include <QPushButton>

namespace foreshard::ui {
namespace {

QString waitText(double ms) { return ms < 1 ? QObject::tr("none") : formatMillis(ms); }

std::array<QString, 6> rehearsedRow(const QString& title, const RehearsedLoads& loads,
                                    const ClusterSnapshot& now)
{
    return {
        title,
        QObject::tr("%1: %2").arg(nodeName(now, loads.busiest), formatPercent(loads.mean)),
        formatPercent(loads.most),
        waitText(loads.waitP99Ms),
        waitText(loads.waitMostMs),
        loads.recoveryMs ? formatMillis(static_cast<double>(*loads.recoveryMs)) : unknownText()};
}

}  // namespace

RehearsalCard::RehearsalCard(EngineBridge& bridge, QWidget* parent)
    : QFrame(parent),
      bridge_(bridge),
      note_(new QLabel(this)),
      progress_(new QProgressBar(this)),
      cancel_(new QPushButton(tr("Cancel rehearsal"), this))
{
    note_->setTextFormat(Qt::PlainText);
    note_->setWordWrap(true);
    progress_->setAccessibleName(tr("Progress of the rehearsal"));
    progress_->setTextVisible(false);
    progress_->setFixedSize(space::kCardWidth, space::kInCard);
    auto* head = new QHBoxLayout;
    head->setSpacing(space::kInCard);
    head->addWidget(note_, 1);
    head->addWidget(progress_);
    head->addWidget(cancel_);
    auto* grid = new QGridLayout(this);
    grid->setContentsMargins(0, space::kUnit, 0, space::kUnit);
    grid->setHorizontalSpacing(space::kAroundPanel);
    grid->setVerticalSpacing(2);
    grid->addLayout(head, 0, 0, 1, kColumns + 1);
    for (std::size_t row = 0; row < kRows; ++row) {
        for (std::size_t column = 0; column < kColumns; ++column) {
            auto* cell = new QLabel(this);
            cell->setTextFormat(Qt::PlainText);
            if (row == 0 || column == 0) cell->setProperty("role", QStringLiteral("soft"));
            const Qt::Alignment side = column == 0 ? Qt::AlignLeft : Qt::AlignRight;
            grid->addWidget(cell, static_cast<int>(row) + 1, static_cast<int>(column),
                            side | Qt::AlignVCenter);
            cells_[row][column] = cell;
        }
    }
    grid->setColumnStretch(kColumns, 1);
    connect(cancel_, &QPushButton::clicked, this, &RehearsalCard::forget);
    // The application waits for its thread pool before it exits.
    connect(QCoreApplication::instance(), &QCoreApplication::aboutToQuit, this,
            &RehearsalCard::forget);
    hide();
}

RehearsalCard::~RehearsalCard() { stop_.request_stop(); }

bool RehearsalCard::can(const CommandBody& command) const
{
    const auto* plan = std::get_if<PlanCommand>(&command);
    const bool known = (plan != nullptr && !plan->steps.empty())
                       || std::holds_alternative<ClusterPlanCommand>(command)
                       || std::holds_alternative<IsolateCommand>(command)
                       || std::holds_alternative<StandbyCommand>(command);
    return known && bridge_.insight().rehearse && bridge_.newest();
}

bool RehearsalCard::can(const ProposalSnapshot& proposal) const
{
    const auto command = proposedCommand(proposal);
    return command && can(*command);
}

void RehearsalCard::rehearse(const ProposalSnapshot& proposal)
{
    if (can(proposal)) rehearse(*proposedCommand(proposal));
}

void RehearsalCard::rehearse(const CommandBody& command)
{
    if (!can(command)) return;
    stop_.request_stop();
    stop_ = {};
    const std::stop_token stop = stop_.get_token();
    const auto showProgress = [this, stop](int percent) {
        if (stop.stop_requested()) return;
        showNote(tr("Rehearsing on a virtual cluster: %1 %").arg(percent));
        progress_->setValue(percent);
    };
    showProgress(0);
    progress_->show();
    cancel_->show();
    workAside(
        this, bridge_.insight().rehearse(*bridge_.newest(), bridge_.history(), command, stop),
        [this, stop](const Result<Rehearsal>& result) {
            if (stop.stop_requested()) return;
            progress_->hide();
            cancel_->hide();
            if (!result.ok()) return showNote(errorText(result.error()));
            show(*result);
        },
        showProgress);
}

void RehearsalCard::forget()
{
    stop_.request_stop();
    hide();
}

void RehearsalCard::showNote(const QString& text)
{
    note_->setText(text);
    setAccessibleName(text);
    for (const auto& row : cells_)
        for (QLabel* cell : row)
            cell->hide();
    QFrame::show();
}

void RehearsalCard::show(const Rehearsal& result)
{
    const bool failure = result.idle.recoveryMs || result.plan.recoveryMs;
    showNote((failure ? tr(
                  "Rehearsed on the loads of the last %1 s, with a node failure and little state")
                      : tr("Rehearsed on the loads of the last %1 s"))
                 .arg(result.seconds));
    const std::array<QString, kColumns> names = {QString(),          tr("Busiest node, mean"),
                                                 tr("Peak load"),    tr("Wait, p99"),
                                                 tr("Longest wait"), tr("Recovery")};
    const ClusterSnapshot& now = *bridge_.newest();
    const std::array texts = {names, rehearsedRow(tr("without the plan"), result.idle, now),
                              rehearsedRow(tr("with the plan"), result.plan, now)};
    for (std::size_t row = 0; row < kRows; ++row) {
        for (std::size_t column = 0; column < (failure ? kColumns : kColumns - 1); ++column) {
            QLabel& cell = *cells_[row][column];
            cell.setText(texts[row][column]);
            cell.show();
            // So that a figure says what it is when it is read out alone.
            if (column > 0 && row > 0)
                cell.setAccessibleName(QStringLiteral("%1, %2").arg(names[column], texts[row][0]));
        }
    }
}

}  // namespace foreshard::ui
