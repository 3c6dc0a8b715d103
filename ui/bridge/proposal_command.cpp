#include "ui/bridge/proposal_command.h"

#include "engine/model/plain_text.h"

#include <QRegularExpression>

namespace foreshard::ui {
namespace {

// A proposal prints its key with escapes; the shard that holds the key has the exact bytes.
std::optional<std::string> keyPrintedAs(const std::string& text, const ClusterSnapshot& snapshot)
{
    for (const ShardSnapshot& shard : snapshot.shards)
        if (printable(shard.hottestKey) == text) return shard.hottestKey;
    if (text.find('\\') != std::string::npos) return std::nullopt;
    return text;
}

}  // namespace

std::optional<CommandBody> proposedCommand(const ProposalSnapshot& proposal,
                                           const ClusterSnapshot& snapshot)
{
    if (!proposal.steps.empty()) return PlanCommand{proposal.steps};
    static const QRegularExpression isolate(QStringLiteral("^isolate '(.+)' --over (\\d+)$"));
    static const QRegularExpression standby(QStringLiteral("^standby (\\d+) (\\w+)$"));
    const QString text = QString::fromStdString(proposal.command);
    if (const auto match = isolate.match(text); match.hasMatch()) {
        const auto key = keyPrintedAs(match.captured(1).toStdString(), snapshot);
        if (key) return IsolateCommand{*key, kAnyNode, match.captured(2).toUInt()};
    }
    if (const auto match = standby.match(text); match.hasMatch()) {
        const auto wish = named<StandbyWish>(match.captured(2).toStdString());
        if (wish) return StandbyCommand{ShardId{match.captured(1).toUInt()}, *wish};
    }
    return std::nullopt;
}

}  // namespace foreshard::ui
