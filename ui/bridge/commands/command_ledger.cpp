#include "ui/bridge/commands/command_ledger.h"

#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <QCoreApplication>

#include <algorithm>
#include <utility>

namespace foreshard::ui {
namespace {

QString tr(const char* text) { return QCoreApplication::translate("command", text); }

}  // namespace

void CommandLedger::sent(SentCommand command)
{
    commands_.push_back(std::move(command));
    if (commands_.size() > kKept) commands_.pop_front();
}

void CommandLedger::sentPreview(std::uint64_t id)
{
    previews_.insert(id);
    if (previews_.size() > kKept) previews_.erase(previews_.begin());
}

void CommandLedger::answered(const CommandReply& reply)
{
    const auto asked = std::find_if(commands_.rbegin(), commands_.rend(),
                                    [&](const SentCommand& one) { return one.id == reply.id; });
    if (asked == commands_.rend()) return;
    asked->wasUnknown = asked->outcome == CommandOutcome::kUnknown;
    asked->outcome = reply.ok                       ? CommandOutcome::kApplied
                     : reply.code == Errc::kTimeout ? CommandOutcome::kUnknown
                                                    : CommandOutcome::kRefused;
    asked->answer = replyText(reply);
    // An answer carries the version of the shard map, also when the command has not changed it.
    asked->index = reply.ok && !asked->asks && reply.version > asked->before ? reply.version : 0;
}

CommandReply CommandLedger::refused(SentCommand command, const Error& error)
{
    CommandReply refusal;
    refusal.refuse(error);
    sent(std::move(command));
    answered(refusal);
    return refusal;
}

std::vector<CommandReply> CommandLedger::overdue(std::int64_t nowMs)
{
    std::vector<CommandReply> silences;
    for (SentCommand& command : commands_) {
        const std::int64_t patience = command.asks ? 6 * patienceMs_ : patienceMs_;
        const bool waits = command.outcome == CommandOutcome::kWaiting;
        if (!waits || nowMs - command.sentMs < patience) continue;
        command.outcome = CommandOutcome::kUnknown;
        CommandReply silence;
        silence.id = command.id;
        silence.ok = false;
        silence.code = Errc::kTimeout;
        silences.push_back(std::move(silence));
    }
    return silences;
}

std::vector<CommandReply> CommandLedger::proven(const ClusterSnapshot& snapshot)
{
    std::vector<CommandReply> replies;
    for (const SentCommand& command : commands_) {
        if (command.outcome != CommandOutcome::kUnknown || !command.move) continue;
        const auto hasArrived = [&](ShardId id) {
            const auto shard = std::ranges::find(snapshot.shards, id, &ShardSnapshot::id);
            return shard != snapshot.shards.end() && shard->node == command.move->to;
        };
        if (!std::ranges::all_of(command.move->shards, hasArrived)) continue;
        CommandReply& reply = replies.emplace_back();
        reply.id = command.id;
        reply.ok = true;
        answered(reply);
    }
    return replies;
}

const SentCommand* CommandLedger::find(std::uint64_t id) const
{
    const auto found = std::find_if(commands_.rbegin(), commands_.rend(),
                                    [&](const SentCommand& one) { return one.id == id; });
    return found == commands_.rend() ? nullptr : &*found;
}

QString CommandLedger::text(std::uint64_t id) const
{
    const SentCommand* command = find(id);
    return command == nullptr ? QString() : command->text;
}

std::size_t CommandLedger::waiting() const
{
    return static_cast<std::size_t>(std::count_if(
        commands_.begin(), commands_.end(),
        [](const SentCommand& one) { return one.outcome == CommandOutcome::kWaiting; }));
}

QString unknownOutcomeText() { return tr("outcome unknown: check before trying again"); }

QString outcomeText(const SentCommand& command)
{
    switch (command.outcome) {
        case CommandOutcome::kWaiting:
            return tr("sent, no reply yet");
        case CommandOutcome::kApplied: {
            if (command.index == 0) return command.answer.isEmpty() ? tr("done") : command.answer;
            const QString index = tr("applied at index %1").arg(formatCount(command.index));
            return command.answer.isEmpty() ? index : index + QStringLiteral(": ") + command.answer;
        }
        case CommandOutcome::kRefused:
            return tr("refused: %1").arg(command.answer);
        case CommandOutcome::kUnknown:
            return unknownOutcomeText();
    }
    return {};
}

}  // namespace foreshard::ui
