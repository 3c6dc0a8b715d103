#include "engine/control/view/edge_table.h"

#include <algorithm>
#include <bit>

namespace foreshard {
namespace {

// Whenever a count has doubled, and at the end.
void sayReasons(const SourceSnapshot& before, const SourceSnapshot& now, bool end, Effects& effects)
{
    for (std::size_t i = 0; i < now.rejectsByReason.size(); ++i) {
        const std::uint64_t count = now.rejectsByReason[i];
        const std::uint64_t said =
            end || i >= before.rejectsByReason.size() ? 0 : before.rejectsByReason[i];
        if (std::bit_width(count) <= std::bit_width(said)) continue;
        effects.say(EventSeverity::kInfo, EventKind::kSource,
                    "rejected " + std::to_string(count) + (end ? " in this run: " : " so far: ")
                        + rejectReasonText(static_cast<RejectReason>(i)));
    }
}

void sayOfReplica(const SourceSnapshot& before, const SourceSnapshot& now, Effects& effects)
{
    std::uint64_t said = before.replicaNews.empty() ? 0 : before.replicaNews.back().seq;
    for (const ReplicaNews& news : now.replicaNews) {
        if (news.seq <= said) continue;
        if (news.seq > said + 1)
            effects.say(EventSeverity::kWarning, EventKind::kDamage,
                        std::to_string(news.seq - said - 1)
                            + " more notes on the copies of the buffer boxes are in the log only");
        effects.say(EventSeverity::kWarning, EventKind::kDamage, news.text);
        said = news.seq;
    }
}

}  // namespace

bool EdgeTable::heard(const EdgeReport& report, Effects& effects)
{
    if (report.tick <= report_.tick) return false;
    // When the edge has failed, the engine's own failure says why.
    if (!report.failure) sayNews(report, effects);
    report_ = report;
    for (const EdgeShardReport& entry : report.shards)
        shards_[entry.tick.shard] = entry;
    return true;
}

void EdgeTable::sayNews(const EdgeReport& report, Effects& effects)
{
    const SourceSnapshot& before = report_.source;
    const SourceSnapshot& now = report.source;
    if (now.note != before.note) effects.say(EventSeverity::kWarning, EventKind::kSource, now.note);
    // A source with many of them would leave no room for other news.
    if (now.lastReject != before.lastReject && now.recordsRejected >= 2 * saidRejected_) {
        saidRejected_ = now.recordsRejected;
        effects.say(EventSeverity::kWarning, EventKind::kSource,
                    "rejected " + std::to_string(now.recordsRejected)
                        + " rows so far, the last one at " + now.lastReject);
    }
    sayReasons(before, now, report.drained && !report_.drained, effects);
    for (const RejectSample& sample : now.rejectSamples) {
        const auto same = [&sample](const RejectSample& one) {
            return one.offset == sample.offset;
        };
        if (sample.reason == RejectReason::kLostInput
            && std::none_of(before.rejectSamples.begin(), before.rejectSamples.end(), same))
            effects.say(EventSeverity::kError, EventKind::kSource, sample.text);
    }
    sayOfReplica(before, now, effects);
    if (now.problem.empty() == before.problem.empty()) return;
    if (now.problem.empty() && before.problem.starts_with("the second copy"))
        return effects.say(EventSeverity::kInfo, EventKind::kDisk,
                           "the second copy of the buffer boxes is written again");
    const bool row = (now.problem + before.problem).starts_with("the row");
    const bool waits = !now.sight.waitingFor.empty() || !before.sight.waitingFor.empty();
    const EventKind kind = row || waits ? EventKind::kSource : EventKind::kDisk;
    if (!now.problem.empty()) return effects.say(EventSeverity::kError, kind, now.problem);
    effects.say(EventSeverity::kInfo, kind,
                row     ? "the open row has ended: reading goes on"
                : waits ? "the wait for the source is over: reading goes on"
                        : "there is room again: reading goes on");
}

const EdgeShardReport& EdgeTable::of(ShardId shard) const
{
    static const EdgeShardReport kNone;
    const auto it = shards_.find(shard);
    return it == shards_.end() ? kNone : it->second;
}

}  // namespace foreshard
