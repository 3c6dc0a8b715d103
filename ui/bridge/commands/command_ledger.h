#pragma once
// What was asked of the engine and what became of it: nothing stays without an outcome. Pure; the
// bridge tells it the time. Bounded: the oldest are forgotten.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"

#include <QString>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace foreshard::ui {

enum class CommandOutcome : std::uint8_t {
    kWaiting,
    kApplied,  // or answered, when it only asked something
    kRefused,
    kUnknown  // no answer came in time: it may have been applied or not
};

struct SentCommand {
    std::uint64_t id = 0;  // 0: it was never sent
    QString text;          // "Move shard 17 to node 2"
    WallMillis wallMs = 0;
    std::int64_t sentMs = 0;  // by the bridge's own clock
    bool asks = false;        // changes nothing, and may take its time
    LogIndex before = 0;      // where the control log was
    CommandOutcome outcome = CommandOutcome::kWaiting;
    QString answer = {};  // what the engine said
    LogIndex index = 0;   // of the control log once it was applied; 0: it changed nothing there
    std::optional<MoveCommand> move = {};  // whose effect a snapshot can prove
    bool wasUnknown = false;               // before its present outcome
};

class CommandLedger {
public:
    static constexpr std::size_t kKept = 256;

    // How long an answer may take; what only asks gets six times that.
    void setPatience(std::int64_t ms) { patienceMs_ = ms; }

    void sent(SentCommand command);
    // Of one that only asks what it would do: nobody waits for its outcome.
    void sentPreview(std::uint64_t id);
    void answered(const CommandReply& reply);
    // It was not sent; gives the answer that says why.
    CommandReply refused(SentCommand command, const Error& error);
    // An answer, kTimeout, for each whose time is up at `nowMs`: it is kUnknown from now on, until
    // a late one comes.
    std::vector<CommandReply> overdue(std::int64_t nowMs);
    // An answer for each move with an unknown outcome that `snapshot` shows as done.
    std::vector<CommandReply> proven(const ClusterSnapshot& snapshot);

    const std::deque<SentCommand>& commands() const { return commands_; }  // oldest first
    // Null for an unknown id.
    const SentCommand* find(std::uint64_t id) const;
    // What a command asked for; empty for an unknown id.
    QString text(std::uint64_t id) const;
    bool isPreview(std::uint64_t id) const { return previews_.contains(id); }
    std::size_t waiting() const;

private:
    std::int64_t patienceMs_ = 10'000;
    std::deque<SentCommand> commands_;
    std::set<std::uint64_t> previews_;
};

// "applied at index 17", "refused: ...", "not known whether it was applied: ...".
QString outcomeText(const SentCommand& command);
QString unknownOutcomeText();

}  // namespace foreshard::ui
