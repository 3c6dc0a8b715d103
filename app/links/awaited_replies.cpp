#include "app/links/awaited_replies.h"

#include "engine/common/base/error_catalog.h"

namespace foreshard {
namespace {

// Marks the ids of ask(), so that a late reply is not taken for that of another command.
constexpr std::uint64_t kAwaitedIdBit = std::uint64_t{1} << 62U;

}  // namespace

Result<CommandReply> AwaitedReplies::ask(Command command, std::chrono::milliseconds patience)
{
    std::unique_lock lock(mutex_);
    command.id = ++asked_ | kAwaitedIdBit;
    std::optional<CommandReply>& slot = awaited_[command.id];
    if (send_) send_(command);
    changed_.wait_for(lock, patience, [&] { return slot || !send_; });
    std::optional<CommandReply> reply = std::move(slot);
    awaited_.erase(command.id);
    if (!reply) return errorOf(ErrorReason::kNoReply);
    if (!reply->ok) return reply->error();
    return *std::move(reply);
}

bool AwaitedReplies::take(CommandReply& reply)
{
    if ((reply.id & kAwaitedIdBit) == 0) return false;
    const std::lock_guard lock(mutex_);
    if (const auto found = awaited_.find(reply.id); found != awaited_.end())
        found->second = std::move(reply);
    changed_.notify_all();
    return true;
}

void AwaitedReplies::close()
{
    const std::lock_guard lock(mutex_);
    send_ = nullptr;
    changed_.notify_all();
}

}  // namespace foreshard
