#include "engine/dataflow/edge/shuffle/shuffle_pace.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace foreshard {
namespace {

// Any other input would use up the allowance, and starve the shuffle.
bool isPacedReader(const sql::Plan& plan, const sql::Stage& reader, std::size_t stage)
{
    const auto isShuffled = [&plan](const sql::StageInput& input) {
        return !input.fromSource && plan.stages[input.from].shuffle.has_value();
    };
    return std::ranges::all_of(reader.inputs, isShuffled)
           && std::ranges::count(reader.inputs, stage, &sql::StageInput::from) > 0;
}

}  // namespace

void ShufflePace::assign(const RouteTable& routes)
{
    std::map<ShardId, Shard> before = std::exchange(shards_, {});
    for (const ShardAssignment& owner : routes.shards) {
        if (owner.stage == 0 || owner.slots.empty()) continue;
        shards_.insert(before.extract(owner.shard));
        shards_[owner.shard].stage = owner.stage - 1;
    }
}

void ShufflePace::sent(ShardId id, FrameNo n, std::uint64_t bytes, Instant now)
{
    Shard& shard = shards_.at(id);
    shard.waitingBytes += bytes;
    shard.frames.push_back({n, bytes, shard.waitingBytes, now});
}

void ShufflePace::applied(ShardId id, FrameNo n, Instant now)
{
    const auto found = shards_.find(id);
    if (found == shards_.end()) return;
    Shard& shard = found->second;
    std::optional<Frame> last;
    for (; !shard.frames.empty() && shard.frames.front().n <= n; shard.frames.pop_front()) {
        last = shard.frames.front();
        shard.waitingBytes -= last->bytes;
    }
    if (!last) return;
    // The shard has applied the whole queue in this time, so it is at least that fast.
    const Nanos took = std::max<Nanos>(now - last->sentAt, 1ms);
    const double bytes =
        static_cast<double>(last->queuedBytes) * toSeconds(kBacklogLasts) / toSeconds(took);
    shard.allowance = std::max(kAllowanceMin, static_cast<std::uint64_t>(bytes));
}

ShufflePace::Grant ShufflePace::grant(const sql::Plan& plan, std::size_t stage) const
{
    Grant grant;
    for (std::size_t reader = stage + 1; reader < plan.stages.size(); ++reader) {
        if (!isPacedReader(plan, plan.stages[reader], stage)) continue;
        bool hasRoom = false;
        std::uint64_t bytes = 0;
        for (const auto& [id, shard] : shards_) {
            if (shard.stage != reader) continue;
            hasRoom = hasRoom || shard.waitingBytes < shard.allowance;
            bytes += shard.allowance;
            grant.frameBytes = std::min(grant.frameBytes, shard.allowance / 4);
        }
        grant.isOpen = grant.isOpen && hasRoom;
        grant.bytes = std::min(grant.bytes, bytes);
    }
    return grant;
}

}  // namespace foreshard
