#include "ui/window/status/standing.h"

#include "ui/bridge/future_picture.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/time_axis.h"

#include <QRegularExpression>

#include <algorithm>

namespace foreshard::ui {
namespace {

QString futureText(const ClusterSnapshot& now, WallMillis at)
{
    QString text =
        QObject::tr("Forecast for %1 UTC, %2 from now, with the shards on their current nodes.")
            .arg(momentText(at, now.wallMs), roundedSpanText(at - now.wallMs));
    if (const auto nodes = plannedNodesAt(now, at); nodes != plannedNodesAt(now, now.wallMs))
        text += u' ' + QObject::tr("Nodes planned by then: %1.").arg(nodes);
    return text;
}

QString pastText(const EngineBridge& bridge, const std::vector<Happening>& marks)
{
    const WallMillis at = bridge.snapshot()->wallMs;
    const QString time = momentText(at, bridge.newest()->wallMs);
    if (const Outage* outage = outageAt(bridge.history().outages(), at))
        return QObject::tr("There is no data for %1 UTC. %2.").arg(time, outageText(*outage));
    for (const Happening& mark : marks) {
        const bool during = at >= mark.wallMs && at <= std::max(mark.wallMs, mark.target.atMs);
        if (during && mark.kind == HappeningKind::kFailure)
            return QObject::tr("All views show %1 UTC: %2").arg(time, mark.text);
    }
    return QObject::tr("All views show the recorded state at %1 UTC. Changes are disabled.")
        .arg(time);
}

StatusMessageBar::Standing proposalOf(const ClusterSnapshot& snapshot)
{
    if (snapshot.proposals.empty() || snapshot.state != EngineState::kRunning) return {};
    const ProposalSnapshot& newest = snapshot.proposals.back();
    if (newest.state != ProposalState::kOpen) return {};
    const QString after = newest.awayMs == 0
                              ? formatPercent(newest.after)
                              : formatMillis(static_cast<double>(newest.awayAfterMs));
    return {QObject::tr("Proposal %1: %2; a plan would reduce it to %3.")
                .arg(QString::number(newest.id), engineText(newest.need), after),
            false,
            QObject::tr("Show the proposal"),
            {},
            newest.id};
}

QString skewSentence(std::uint32_t engine)
{
    const QString step =
        kProtocol < engine
            ? QObject::tr("Upgrade the console.")
            : QObject::tr("Use a console of the engine's version until it is upgraded.");
    return QObject::tr("Read-only: this console uses protocol %1, the engine protocol %2. %3")
        .arg(QString::number(kProtocol), QString::number(engine), step);
}

}  // namespace

StatusMessageBar::Standing standingOf(const EngineBridge& bridge,
                                      const std::vector<Happening>& marks)
{
    if (!bridge.snapshot()) return {};
    const bool lost = bridge.linkState() == LinkState::kLost;
    if (lost && hasSaidFarewell(bridge.newestSight(), bridge.newest().get())) {
        if (bridge.newest()->state == EngineState::kFailed)
            return {engineText(bridge.newest()->failure), true};
        return {QObject::tr(
                    "The engine shut down cleanly at %1. The console reconnects when it restarts.")
                    .arg(formatDateTime(bridge.newest()->wallMs))};
    }
    if (lost)
        return {QObject::tr("\u2715 Disconnected since %1: %2. The last known state is shown and "
                            "commands are disabled; the console keeps retrying.")
                    .arg(formatDateTime(bridge.newest()->wallMs), bridge.linkDescription()),
                true};
    if (bridge.showsFuture())
        return {futureText(*bridge.newest(), bridge.snapshot()->wallMs), false,
                QObject::tr("Back to live")};
    if (bridge.rewound()) return {pastText(bridge, marks), false, QObject::tr("Back to live")};
    if (bridge.paused())
        return {QObject::tr(
                    "View frozen at %1 UTC. The engine keeps running, and its history is recorded.")
                    .arg(formatTime(bridge.snapshot()->wallMs).left(8)),
                false, QObject::tr("Back to live")};
    const QString shown =
        formatDateTime(bridge.snapshot()->wallMs).section(u'.', 0, 0) + QStringLiteral(" UTC");
    switch (bridge.sight()) {
        case EngineSight::kLive:
            // The header has room for its beginning only, and the next step is at its end.
            if (bridge.snapshot()->state == EngineState::kFailed)
                return {engineText(bridge.snapshot()->failure), true};
            if (isSkewed(bridge.snapshot()->protocol))
                return {skewSentence(protocolMeant(bridge.snapshot()->protocol))};
            return proposalOf(*bridge.snapshot());
        case EngineSight::kEnded:
        case EngineSight::kRecorded:
            return {};
        case EngineSight::kKilled:
            return {QObject::tr("The last engine did not shut down cleanly: it recovers at "
                                "the next start. This is the state at %1.")
                        .arg(shown)};
        case EngineSight::kElsewhere:
            break;
    }
    if (bridge.liveEndpoint().isEmpty())
        return {QObject::tr("An engine is running on this directory without an address, so the "
                            "console cannot connect. These are its files at %1.")
                    .arg(shown)};
    return {QObject::tr("An engine is running on this directory. These are its files at %1.")
                .arg(shown),
            false, QObject::tr("Connect")};
}

QString replyNewsText(const QString& asked, QString answer)
{
    if (answer.startsWith(asked, Qt::CaseInsensitive)) return asked + answer.mid(asked.size());
    // "shard 0: ", then possibly "node 0 to node 1, " or "m0 to m1, ", in any language.
    static const QRegularExpression kSubject(
        QStringLiteral(R"(^(\w+ [\d.]+): (?:\S+(?: \d+)? \S{1,2} \S+(?: \d+)?, )?)"));
    const QRegularExpressionMatch subject = kSubject.match(answer);
    if (subject.hasMatch()
        && QString(asked + u' ').contains(QString(subject.captured(1) + u' '), Qt::CaseInsensitive))
        answer.remove(0, subject.capturedLength());
    return QObject::tr("%1: %2").arg(asked, answer);
}

}  // namespace foreshard::ui
