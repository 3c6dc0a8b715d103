#include "engine/storage/consensus/raft_disk.h"

#include "engine/common/base/check.h"

#include <algorithm>
#include <utility>

namespace foreshard {

void RaftDisk::keep(RaftEffect effect, LogIndex last, RaftEffects& effects)
{
    effects.push_back(std::move(effect));
    underWay_.push_back({++asked_, last});
}

void RaftDisk::promise(RaftMessage message, RaftEffects& effects)
{
    if (has(asked_)) {
        effects.emplace_back(SendToMember{std::move(message)});
    } else {
        held_.push_back({asked_, std::move(message)});
    }
}

void RaftDisk::persisted(std::uint64_t count, RaftEffects& effects)
{
    FS_CHECK(count <= asked_);
    done_ = std::max(done_, count);
    for (; !underWay_.empty() && has(underWay_.front().number); underWay_.pop_front())
        stored_ = underWay_.front().last;
    for (; !held_.empty() && has(held_.front().until); held_.pop_front())
        effects.emplace_back(SendToMember{std::move(held_.front().message)});
}

void RaftDisk::forgetBehind(LogIndex index)
{
    stored_ = std::min(stored_, index);
    for (Asked& one : underWay_)
        one.last = std::min(one.last, index);
}

}  // namespace foreshard
