#include "ui/widgets/rehearsal_card.h"

#include "ui/bridge/work_aside.h"
#include "ui/theme/formatting.h"
#include "ui/theme/tokens.h"

#include <QGridLayout>
#include <QLabel>

namespace foreshard::ui {
namespace {

QString waitText(double ms) { return ms < 1 ? QObject::tr("none") : formatMillis(ms); }

std::array<QString, 5> columnOf(const QString& title, const RehearsedLoads& loads)
{
    return {title, QObject::tr("%1: %2").arg(nodeName(loads.busiest), formatPercent(loads.mean)),
            formatPercent(loads.most), waitText(loads.waitP99Ms), waitText(loads.waitMostMs)};
}

}  // namespace

RehearsalCard::RehearsalCard(EngineBridge& bridge, QWidget* parent)
    : QFrame(parent), bridge_(bridge), note_(new QLabel(this))
{
    auto* grid = new QGridLayout(this);
    grid->setContentsMargins(0, space::kUnit, 0, space::kUnit);
    grid->setHorizontalSpacing(space::kAroundPanel);
    grid->setVerticalSpacing(2);
    note_->setTextFormat(Qt::PlainText);
    note_->setWordWrap(true);
    grid->addWidget(note_, 0, 0, 1, 4);
    for (int row = 0; row < kRows; ++row) {
        for (int column = 0; column < 3; ++column) {
            auto* cell = new QLabel(this);
            cell->setTextFormat(Qt::PlainText);
            if (row == kTitles || column == 0) cell->setProperty("role", QStringLiteral("soft"));
            const Qt::Alignment side = column == 0 ? Qt::AlignLeft : Qt::AlignRight;
            grid->addWidget(cell, row + 1, column, side | Qt::AlignVCenter);
            cells_[static_cast<std::size_t>(row)][static_cast<std::size_t>(column)] = cell;
        }
    }
    grid->setColumnStretch(3, 1);
    hide();
}

bool RehearsalCard::can(const std::vector<PlanStep>& steps) const
{
    return bridge_.insight().rehearse && bridge_.snapshot() && !steps.empty();
}

void RehearsalCard::rehearse(const std::vector<PlanStep>& steps)
{
    if (!can(steps)) return;
    showNote(tr("Rehearsing on a virtual cluster\u2026"));
    const std::uint64_t asked = ++asked_;
    workAside(
        this, bridge_.insight().rehearse(*bridge_.snapshot(), bridge_.history(), steps),
        [this, asked](const Result<Rehearsal>& result) {
            if (asked != asked_) return;
            if (!result.ok()) return showNote(engineText(result.error().message));
            show(*result);
        },
        [this, asked](int percent) {
            if (asked == asked_) showNote(tr("Rehearsing on a virtual cluster: %1 %").arg(percent));
        });
}

void RehearsalCard::forget()
{
    ++asked_;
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
    showNote(tr("Rehearsed on the loads of the last %1 s").arg(result.seconds));
    const std::array<QString, kRows> names = {QString(), tr("Busiest node, mean"),
                                              tr("Peak load over one second"), tr("Wait, p99"),
                                              tr("Longest wait")};
    const auto idle = columnOf(tr("without the plan"), result.idle);
    const auto plan = columnOf(tr("with the plan"), result.plan);
    for (std::size_t row = 0; row < kRows; ++row) {
        cells_[row][0]->setText(names[row]);
        cells_[row][1]->setText(idle[row]);
        cells_[row][2]->setText(plan[row]);
        for (std::size_t column = 0; column < 3; ++column) {
            cells_[row][column]->show();
            // So that a figure says what it is when it is read out alone.
            if (column > 0 && row != kTitles)
                cells_[row][column]->setAccessibleName(
                    QStringLiteral("%1, %2").arg(names[row], cells_[kTitles][column]->text()));
        }
    }
}

}  // namespace foreshard::ui
