#include "ui/cluster/leader_timeline.h"

#include "ui/theme/formatting.h"
#include "ui/widgets/time_axis.h"

#include <QObject>

#include <algorithm>
#include <map>

namespace foreshard::ui {
namespace {

// An unknown end is 0. Log entries stand in for the terms that the engine has not recorded.
std::vector<TermSpan> knownTerms(const RaftSnapshot& raft,
                                 const std::deque<AssignmentEntry>& entries)
{
    std::map<std::uint64_t, TermSpan> terms;
    for (const LeaderTerm& one : raft.terms)
        terms[one.term] = {one.term, one.leader, {one.fromMs, one.untilMs}};
    // A data directory names no leader, but a log without replication stays in term 1.
    const bool led =
        raft.term == 1
        || std::ranges::count(raft.members, RaftRole::kLeader, &RaftMemberSnapshot::role) > 0;
    for (const AssignmentEntry& entry : entries) {
        const bool truncated = &entry == &entries.front() && entry.index > 1;
        TermSpan span{entry.term, {}, {truncated ? 0 : entry.wallMs, 0}};
        if (led && entry.term == raft.term) span.leader = raft.leader;
        terms.try_emplace(entry.term, span);
    }
    std::vector<TermSpan> ordered;
    for (const auto& [term, span] : terms)
        if (term <= raft.term) ordered.push_back(span);
    return ordered;
}

// Ends a term whose end nobody saw, and returns the outages within it.
std::vector<Outage> closeTerm(TermSpan& term, WallMillis limitMs, bool last,
                              const std::vector<Outage>& outages)
{
    term.time.toMs = limitMs;
    std::vector<Outage> within;
    for (Outage outage : outages) {
        const bool inside = outage.fromMs >= term.time.fromMs && outage.fromMs < limitMs;
        if (outage.kind != OutageKind::kEngineDown || !inside) continue;
        if (!last) term.time.toMs = outage.fromMs;
        within.push_back(outage);
    }
    return within;
}

}  // namespace

LeaderTimeline leaderTimeline(const ClusterSnapshot& newest, const SnapshotHistory& history,
                              WallRange range)
{
    const auto& entries = history.logEntries();
    LeaderTimeline timeline;
    timeline.range = range;
    std::vector<TermSpan> terms = knownTerms(newest.raft, entries);
    for (std::size_t i = 0; i < terms.size(); ++i) {
        TermSpan& term = terms[i];
        const bool last = i + 1 == terms.size();
        const WallMillis next = last ? newest.wallMs : terms[i + 1].time.fromMs;
        if (term.time.toMs == 0) {
            std::ranges::copy(closeTerm(term, next, last, history.outages()),
                              std::back_inserter(timeline.outages));
        } else if (!last) {
            terms[i + 1].leaderlessMs = std::max<WallMillis>(0, next - term.time.toMs);
        }
        if (term.time.fromMs <= range.toMs && term.time.toMs >= range.fromMs)
            timeline.terms.push_back(term);
    }
    for (const AssignmentEntry& entry : entries) {
        if (entry.wallMs >= range.fromMs && entry.wallMs <= range.toMs)
            timeline.commits.push_back(entry.wallMs);
    }
    timeline.hasShardMap = newest.partitions.empty();
    timeline.commitsComplete =
        entries.empty() || entries.front().index <= 1 || entries.front().wallMs < range.fromMs;
    return timeline;
}

QString termSummary(const TermSpan& term, WallMillis nowMs)
{
    if (term.time.fromMs == 0)
        return QObject::tr("Term %1 began before the retained log.").arg(term.term);
    const QString began = momentText(term.time.fromMs, nowMs);
    if (!term.leaderlessMs)
        return QObject::tr("Term %1 began at %2 UTC.").arg(term.term).arg(began);
    return QObject::tr("Term %1 began at %2 UTC, after %3 without a leader.")
        .arg(term.term)
        .arg(began, formatMillis(static_cast<double>(*term.leaderlessMs)));
}

QString timelineSummary(const LeaderTimeline& timeline)
{
    if (timeline.terms.empty()) return QObject::tr("No leader is recorded in this time range.");
    if (!timeline.hasShardMap) return termSummary(timeline.terms.back(), timeline.range.toMs);
    const QString count = formatCount(timeline.commits.size());
    return termSummary(timeline.terms.back(), timeline.range.toMs) + u' '
           + QObject::tr("Shard map commits in this range: %1.")
                 .arg(timeline.commitsComplete ? count : QStringLiteral("\u2265 ") + count);
}

}  // namespace foreshard::ui
