#include "engine/storage/control_log/leader_history.h"

#include "engine/common/wire/varint.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::uint64_t kLeaderHistoryVersion = 1;

}  // namespace

Bytes encodeLeaderHistory(const LeaderHistory& history)
{
    Bytes bytes;
    appendVarint(bytes, kLeaderHistoryVersion);
    appendVarint(bytes, static_cast<std::uint64_t>(history.drillMs));
    for (const LeaderTerm& term : history.terms) {
        appendVarint(bytes, term.term);
        appendVarint(bytes, term.leader);
        appendVarint(bytes, static_cast<std::uint64_t>(term.fromMs));
        appendVarint(bytes, static_cast<std::uint64_t>(term.untilMs));
    }
    return bytes;
}

LeaderHistory leaderHistoryOf(const ControlState& state)
{
    const auto blob = state.blobs.find(LeaderHistory::kKey);
    if (blob == state.blobs.end()) return {};
    NumberReader reader(blob->second);
    if (takeVarint(reader) != kLeaderHistoryVersion) return {};
    LeaderHistory history;
    history.drillMs = static_cast<WallMillis>(takeVarint(reader));
    while (reader.ok() && !reader.rest().empty()) {
        LeaderTerm& term = history.terms.emplace_back();
        term.term = takeVarint(reader);
        term.leader = static_cast<std::uint32_t>(takeVarint(reader));
        term.fromMs = static_cast<WallMillis>(takeVarint(reader));
        term.untilMs = static_cast<WallMillis>(takeVarint(reader));
    }
    return reader.ok() ? history : LeaderHistory{};
}

std::vector<LeaderTerm> mergeTerms(std::vector<LeaderTerm> stored,
                                   const std::vector<LeaderTerm>& observed)
{
    if (observed.empty()) return stored;
    // Terms start again at 1 when the replication of a log is set up again.
    if (!stored.empty() && stored.back().term > observed.back().term) stored.clear();
    for (const LeaderTerm& term : observed) {
        if (stored.empty() || term.term > stored.back().term) {
            stored.push_back(term);
        } else if (term.term == stored.back().term) {
            stored.back().untilMs = term.untilMs;
        }
    }
    stored.back().untilMs = 0;
    if (stored.size() > LeaderHistory::kTermsMax)
        stored.erase(stored.begin(), stored.end() - LeaderHistory::kTermsMax);
    return stored;
}

}  // namespace foreshard
