#include "engine/storage/consensus/raft_leader.h"

#include "engine/common/base/mutant.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

namespace foreshard {

bool isMajority(const RaftMembers& members, std::size_t count)
{
    return count > members.voters.size() / 2;
}

RaftLeader::RaftLeader(Instant now, const RaftSelf& self, FollowerProgress::Limits limits)
    : self_(self), limits_(limits), begin_(self.log.last().index + 1)
{
    adoptMembers(now);
}

void RaftLeader::adoptMembers(Instant now)
{
    const RaftMembers& members = self_.log.members();
    const auto add = [&](MemberId id) {
        if (id != self_.id) followers_.try_emplace(id, now, self_.log.last().index + 1);
    };
    std::ranges::for_each(members.voters, add);
    std::ranges::for_each(members.learners, add);
    if (self_.log.membersSince() > self_.commit) return;
    std::erase_if(followers_, [&](const auto& one) { return !members.has(one.first); });
}

void RaftLeader::send(MemberId to, RaftBody body, RaftEffects& effects) const
{
    effects.emplace_back(SendToMember{{self_.id, to, self_.term, std::move(body)}});
}

void RaftLeader::replicate(Instant now, RaftEffects& effects)
{
    for (auto& [id, follower] : followers_) {
        while (auto body = follower.next(now, self_.log, self_.commit, number_, limits_)) {
            ++number_;
            send(id, *std::move(body), effects);
        }
    }
}

void RaftLeader::heartbeat(Instant now, RaftEffects& effects)
{
    for (const auto& [id, follower] : followers_)
        send(id, follower.heartbeat(self_.log, self_.commit, number_++), effects);
    replicate(now, effects);
}

void RaftLeader::take(Instant now, MemberId from, const EntriesAnswered& answer,
                      RaftEffects& effects)
{
    const auto found = followers_.find(from);
    if (found == followers_.end()) return;
    found->second.take(now, answer, self_.log, number_);
    finishReads(effects);
    if (handover_ && handover_->to == from) finishHandover(effects);
}

void RaftLeader::handOver(Handover handover, RaftEffects& effects)
{
    handover_ = handover;
    finishHandover(effects);
}

void RaftLeader::finishHandover(RaftEffects& effects) const
{
    if (followers_.at(handover_->to).match() == self_.log.last().index)
        send(handover_->to, StandNow{}, effects);
}

void RaftLeader::take(Instant now, MemberId from, const SnapshotAnswered& answer, RaftEffects&)
{
    const auto found = followers_.find(from);
    if (found != followers_.end()) found->second.take(now, answer);
}

LogIndex RaftLeader::committed() const
{
    const RaftMembers& members = self_.log.members();
    std::vector<LogIndex> matches;
    for (const MemberId id : members.voters)
        matches.push_back(id == self_.id ? self_.disk.stored() : followers_.at(id).match());
    if (matches.empty()) return self_.commit;
    std::ranges::sort(matches, std::greater<>());
    const LogIndex held = matches[matches.size() / 2];
    const bool counts = held >= begin_ || mutant(Mutant::kRaftCountsOldTerm);
    return counts ? std::max(held, self_.commit) : self_.commit;
}

Instant RaftLeader::heardByMajority(Instant now) const
{
    std::vector<Instant> heard;
    for (const MemberId id : self_.log.members().voters)
        heard.push_back(id == self_.id ? now : followers_.at(id).heard());
    if (heard.empty()) return now;
    std::ranges::sort(heard, std::greater<>());
    return heard[heard.size() / 2];
}

void RaftLeader::read(std::uint64_t read, RaftEffects& effects)
{
    // What is committed is known only from the first entry of the term on.
    reads_.push_back({read, self_.commit >= begin_ ? self_.commit : 0, number_});
    finishReads(effects);
}

bool RaftLeader::confirmed(const Read& read) const
{
    if (mutant(Mutant::kRaftReadsUnasked)) return true;
    std::size_t count = 0;
    for (const MemberId id : self_.log.members().voters)
        count += id == self_.id || followers_.at(id).answered() >= read.number ? 1U : 0U;
    return isMajority(self_.log.members(), count);
}

void RaftLeader::finishReads(RaftEffects& effects)
{
    if (self_.commit < begin_) return;
    while (!reads_.empty() && confirmed(reads_.front())) {
        const Read& read = reads_.front();
        effects.emplace_back(ReadReady{read.read, std::max(read.index, begin_)});
        reads_.pop_front();
    }
}

}  // namespace foreshard
