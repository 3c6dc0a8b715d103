#pragma once
// Lets any thread send a command and wait for its reply. Shared by a link and by the work that asks
// through it, which may outlive the link.
#include "engine/common/model/command.h"

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>

namespace foreshard {

class AwaitedReplies {
public:
    explicit AwaitedReplies(std::function<void(const Command&)> send) : send_(std::move(send)) {}

    // A refusal is returned as an error.
    Result<CommandReply> ask(Command command, std::chrono::milliseconds patience);
    // False: the reply is not for ask(), and is unchanged.
    bool take(CommandReply& reply);
    // Ends all waits. Nothing is sent afterwards.
    void close();

private:
    std::mutex mutex_;
    std::condition_variable changed_;
    std::function<void(const Command&)> send_;  // empty: closed
    std::uint64_t asked_ = 0;
    std::map<std::uint64_t, std::optional<CommandReply>> awaited_;
};

}  // namespace foreshard
