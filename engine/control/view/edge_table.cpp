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
        effects.say(EventSeverity::kInfo, EventCode::kRowsRejected,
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
            effects.say(EventSeverity::kWarning, EventCode::kReplicaRepair,
                        std::to_string(news.seq - said - 1)
                            + " more messages about the buffer box replica are only in the log");
        effects.say(EventSeverity::kWarning, EventCode::kReplicaRepair, news.text);
        said = news.seq;
    }
}

// A problem of the source has begun or ended.
void reportProblem(const SourceSnapshot& before, const SourceSnapshot& now, Effects& effects)
{
    const bool ended = now.problem.empty();
    const auto report = [&](EventCode begins, EventCode ends, const char* resolution) {
        if (ended) return effects.say(EventSeverity::kInfo, ends, resolution);
        effects.say(EventSeverity::kError, begins, now.problem);
    };
    switch (ended ? before.problemCode : now.problemCode) {
        case ProblemCode::kReplicaUnavailable:
            return report(EventCode::kReplicaUnavailable, EventCode::kReplicaRecovered,
                          "the buffer box replica is writable again");
        case ProblemCode::kRowUnterminated:
            return report(EventCode::kSourceProblem, EventCode::kSourceResumed,
                          "the unterminated row has ended: reading resumes");
        case ProblemCode::kDiskFull:
        case ProblemCode::kDiskLow:
            return report(EventCode::kDiskProblem, EventCode::kDiskRecovered,
                          "disk space is available again: reading resumes");
        case ProblemCode::kLookupUnavailable:
            return report(EventCode::kSourceProblem, EventCode::kSourceResumed,
                          "the lookup table is available again: reading resumes");
        case ProblemCode::kUnknown:
        case ProblemCode::kSourceWaiting:
        case ProblemCode::kCheckpointsInvalid:
        case ProblemCode::kSinkUnreachable:
        case ProblemCode::kSinkFailing:
        case ProblemCode::kTooManyRejects:
            break;
    }
    report(EventCode::kSourceProblem, EventCode::kSourceResumed,
           "the source is available again: reading resumes");
}

}  // namespace

bool EdgeTable::heard(const EdgeReport& report, Effects& effects)
{
    if (report.tick <= report_.tick) return false;
    // When the edge has failed, the engine's own failure says why.
    if (!report.failure) sayNews(report, effects);
    report_ = report;
    for (const EdgeShardReport& entry : report.shards) {
        const std::size_t id = entry.tick.shard.value;
        if (id >= shards_.size()) shards_.resize(id + 1);
        shards_[id] = entry;
    }
    return true;
}

void EdgeTable::sayNews(const EdgeReport& report, Effects& effects)
{
    const SourceSnapshot& before = report_.source;
    const SourceSnapshot& now = report.source;
    if (now.note != before.note)
        effects.say(EventSeverity::kWarning, EventCode::kSourceNotice, now.note);
    // A source with many of them would leave no room for other news.
    if (now.lastReject != before.lastReject && now.recordsRejected >= 2 * saidRejected_) {
        saidRejected_ = now.recordsRejected;
        effects.say(EventSeverity::kWarning, EventCode::kRowsRejected,
                    "rows rejected so far: " + std::to_string(now.recordsRejected)
                        + ", most recently at " + now.lastReject);
    }
    sayReasons(before, now, report.drained && !report_.drained, effects);
    for (const RejectSample& sample : now.rejectSamples) {
        const auto same = [&sample](const RejectSample& one) {
            return one.offset == sample.offset;
        };
        if (sample.reason == RejectReason::kLostInput
            && std::none_of(before.rejectSamples.begin(), before.rejectSamples.end(), same))
            effects.say(EventSeverity::kError, EventCode::kInputLost, sample.text);
    }
    sayOfReplica(before, now, effects);
    if (now.problem.empty() != before.problem.empty()) reportProblem(before, now, effects);
}

const EdgeShardReport& EdgeTable::of(ShardId shard) const
{
    static const EdgeShardReport kNone;
    return shard.value < shards_.size() ? shards_[shard.value] : kNone;
}

}  // namespace foreshard
