#include "engine/common/model/plan_score.h"
#include "ui/bridge/capacity_time.h"
#include "ui/forecast/forecast_cards.h"
#include "ui/theme/formatting.h"

#include <QObject>

namespace foreshard::ui {
namespace {

QString engineSentence(const std::string& text)
{
    const QString words = engineText(text);
    return words.isEmpty() ? words : words.left(1).toUpper() + words.mid(1) + u'.';
}

QString proposedStepText(const PlanStep& step)
{
    switch (step.kind) {
        case PlanStepKind::kMove:
            return QObject::tr("Move %1 to %2").arg(shardName(step.shard), nodeName(step.to));
        case PlanStepKind::kSplit:
            return QObject::tr("Split %1").arg(shardName(step.shard));
        case PlanStepKind::kMerge:
            break;
    }
    return QObject::tr("Merge %1 into %2").arg(shardName(step.ends), shardName(step.shard));
}

QString proposedActionText(const ProposalSnapshot& proposal)
{
    const std::vector<PlanStep>& steps = proposal.steps;
    if (steps.size() == 1) return proposedStepText(steps.front());
    if (!steps.empty()) {
        return (steps.front().kind == PlanStepKind::kMove ? QObject::tr("Move %1 shards")
                                                          : QObject::tr("Re-shard in %1 steps"))
            .arg(steps.size());
    }
    if (proposal.over > 0)
        return QObject::tr("Spread key %1 over %2 shards")
            .arg(plainText(proposal.key, 20), QString::number(proposal.over));
    // An older engine sends only the command.
    if (proposal.awayMs == 0
        || !proposal.command.starts_with("standby " + std::to_string(proposal.shard.value) + ' '))
        return engineSentence(proposal.command).section(u'.', 0, -2);
    return (proposal.command.ends_with(" on") ? QObject::tr("Add a standby for %1")
                                              : QObject::tr("Remove the standby of %1"))
        .arg(shardName(proposal.shard));
}

QString judgedStateText(const ProposalSnapshot& proposal)
{
    switch (proposalEffect(proposal)) {
        case ProposalEffect::kHelped:
            return QObject::tr("Helped");
        case ProposalEffect::kStillOverloaded:
            return QObject::tr("Not enough");
        case ProposalEffect::kNotNeeded:
            return QObject::tr("Not needed");
        case ProposalEffect::kNone:
            return QObject::tr("Did not help");
        case ProposalEffect::kUnmeasured:
            break;
    }
    return proposal.state == ProposalState::kGood ? QObject::tr("Applied")
                                                  : QObject::tr("Did not help");
}

QString proposalStateText(const ProposalSnapshot& proposal)
{
    switch (proposal.state) {
        case ProposalState::kOpen:
            return QObject::tr("Awaiting decision");
        case ProposalState::kMade:
            return QObject::tr("In progress");
        case ProposalState::kRejected:
            return QObject::tr("Rejected", "proposal");
        case ProposalState::kPassed:
            return proposal.withdrawn ? QObject::tr("Withdrawn") : QObject::tr("Expired");
        case ProposalState::kGood:
        case ProposalState::kVain:
            break;
    }
    return judgedStateText(proposal);
}

QString proposalOutcomeText(const ProposalSnapshot& proposal)
{
    if (proposal.prepares && proposal.state == ProposalState::kGood)
        return QObject::tr("Applied ahead of the expected load.");
    if (proposalEffect(proposal) == ProposalEffect::kUnmeasured
        || (proposal.state == ProposalState::kVain && !proposal.verdict.empty()))
        return engineSentence(proposal.verdict);
    return QObject::tr("Afterwards the busiest node was at %1, against %2 without the plan.")
        .arg(formatPercent(proposal.has), estimateText(formatPercent(proposal.without)));
}

QString proposedChangeText(const ProposalSnapshot& proposal)
{
    const QString change = QStringLiteral("%1 \u2192 %2");
    return proposal.awayMs > 0
               ? change.arg(formatMillis(proposal.awayMs), formatMillis(proposal.awayAfterMs))
               : change.arg(formatPercent(proposal.idle), formatPercent(proposal.after));
}

}  // namespace

std::vector<ForecastCard> proposalCards(const ClusterSnapshot& now)
{
    const CapacityTime time(now);
    std::vector<ForecastCard> cards;
    for (auto one = now.proposals.rbegin(); one != now.proposals.rend(); ++one) {
        ForecastCard card{proposedActionText(*one), proposalStateText(*one),
                          one->state == ProposalState::kOpen};
        const QString after = estimateText(one->awayMs > 0 ? formatMillis(one->awayAfterMs)
                                                           : formatPercent(one->after));
        QString made = formatTime(one->wallMs).left(8);
        if (time.speed() > 1)
            made = QObject::tr("%1 (%2 on the chart)")
                       .arg(made, clockMinuteText(time.toClock(one->wallMs)));
        card.footnote = QObject::tr("Proposal %1, as of %2: %3 With the plan: %4.")
                            .arg(QString::number(one->id), made, engineSentence(one->need), after);
        card.footnote.replace(QStringLiteral(" %"), QStringLiteral("\u00A0%"));
        if (const QString outcome = proposalOutcomeText(*one); !outcome.isEmpty())
            card.lines << outcome;
        if (card.active && one->steps.size() > 1) {
            constexpr std::size_t kStepsListed = 8;
            for (std::size_t i = 0; i < std::min(one->steps.size(), kStepsListed); ++i)
                card.lines << proposedStepText(one->steps[i]);
        }
        cards.push_back(std::move(card));
    }
    return cards;
}

QStringList proposalHeaders()
{
    return {QObject::tr("Time (UTC)"), QObject::tr("State"),        QObject::tr("Reason"),
            QObject::tr("Action"),     QObject::tr("Busiest node"), QObject::tr("Outcome")};
}

QStringList proposalRow(const ProposalSnapshot& proposal)
{
    return {formatTime(proposal.wallMs).left(8), proposalStateText(proposal),
            engineText(proposal.need),           plainText(proposal.command),
            proposedChangeText(proposal),        engineText(proposal.verdict)};
}

}  // namespace foreshard::ui
