#pragma once
// Whether a command changes anything, and the two answers to it.
#include "engine/common/base/result.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/command.h"

#include <string>
#include <utility>

namespace foreshard {

inline bool onlyAsks(const Command& command)
{
    return std::holds_alternative<StatusCommand>(command.body)
           || std::holds_alternative<SubscribeCommand>(command.body)
           || std::holds_alternative<HistoryCommand>(command.body)
           || std::holds_alternative<FollowCommand>(command.body)
           || std::holds_alternative<LoadHistoryCommand>(command.body)
           || std::holds_alternative<TailCommand>(command.body)
           || std::holds_alternative<ResultsCommand>(command.body)
           || std::holds_alternative<JobVersionsCommand>(command.body)
           || std::holds_alternative<MachineLogCommand>(command.body)
           || std::holds_alternative<LocateCommand>(command.body);
}

inline CommandReply refused(const AssignmentState& assignment, const Command& command,
                            const Error& error)
{
    CommandReply reply;
    reply.id = command.id;
    reply.refuse(error);
    reply.version = assignment.version;
    return reply;
}

inline CommandReply accepted(const AssignmentState& assignment, const Command& command,
                             std::string message)
{
    CommandReply reply;
    reply.id = command.id;
    reply.message = std::move(message);
    reply.version = assignment.version;
    return reply;
}

inline CommandReply replyWith(const Command& command, const Result<std::string>& outcome)
{
    return outcome.ok() ? accepted({}, command, *outcome) : refused({}, command, outcome.error());
}

inline constexpr char kTestAlertDryRun[] = "dry run: send a test alert";

}  // namespace foreshard
