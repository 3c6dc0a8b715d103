#pragma once
// SavepointCore executes savepoint commands and keeps the edge's holds equal to the savepoints in
// the control log. A new savepoint is confirmed only after the edge reports that it holds the
// frames. Pure; see effects.h.
#include "engine/control/shards/restore_core.h"

#include <optional>

namespace foreshard {

class SavepointCore {
public:
    SavepointCore(const ControlView& view, RestoreCore& restores);

    // REQUIRES: the command is an admissible SavepointCommand.
    void take(Instant now, const std::string& from, const Command& command, bool stopping,
              Effects& effects);
    void committed(std::uint64_t number, const Status& status, Effects& effects);
    // Call after each report of the edge.
    void edgeHeard(Effects& effects);

private:
    struct Request {
        std::string from;
        Command command;
        SavepointChanged change;
        LogIndex committedAt = 0;
        std::optional<Error> failure = {};  // the new savepoint is being released for this reason
    };

    Result<SavepointChanged> creation(const SavepointCommand& asked) const;
    Result<SavepointChanged> release(const std::string& name) const;
    Result<RestoreCommand> restoration(const std::string& name) const;
    void propose(Request request, Effects& effects);
    void confirm(Request request, Effects& effects);
    void answer(const Request& request, Effects& effects) const;
    void reportUnusable(Effects& effects);

    const ControlView& view_;
    RestoreCore& restores_;
    std::map<std::uint64_t, Request> committing_;  // by ticket
    std::vector<Request> awaitingHold_;
    std::set<std::string> usable_;  // at the last report
    std::uint64_t nextTicket_ = 1;
};

}  // namespace foreshard
