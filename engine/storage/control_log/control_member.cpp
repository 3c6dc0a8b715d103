#include "engine/storage/control_log/control_member.h"

#include <algorithm>
#include <utility>

namespace foreshard {

Result<std::unique_ptr<ControlMember>> ControlMember::open(Env& env, Options options)
{
    std::unique_ptr<ControlMember> made(new ControlMember(env, std::move(options.onLead)));
    FS_TRY(made->journal_,
           SingleControlLog::open(env, options.dataDirectory, options.keepCheckpoints,
                                  options.snapshotBytesMin));
    options.raft.directory = options.dataDirectory.replication();
    RaftMachine& machine = *made;
    made->raft_ = std::make_unique<RaftMember>(env, machine, std::move(options.raft));
    made->journal_->replicateBy(
        [member = made.get()](const SharedBytes& entries) { return member->replicate(entries); },
        [raft = made->raft_.get()] { return raft->core().term(); });
    FS_TRY_STATUS(made->raft_->start());
    return made;
}

Status ControlMember::replicate(const SharedBytes& entries)
{
    // It may lead without what was committed before; a proposal then has no place yet.
    if (!leads_) return Error{Errc::kBusy, "this member is not the leader"};
    const RaftLeader* const leader = raft_->core().leading();
    if (leader == nullptr || !leader->handover()) return raft_->propose(entries);
    // If the transfer is abandoned, control continues here and still waits for these entries.
    constexpr Nanos kRetryAfter = 10ms;
    held_ = entries;
    env_.strand.postAfter(kRetryAfter, lifetime_.guard([this] {
        if (!held_.empty() && !replicate(std::exchange(held_, {})).ok())
            journal_->giveUpProposals();
    }));
    return {};
}

void ControlMember::lead(bool leads)
{
    leads_ = leads;
    held_ = SharedBytes();
    if (!leads) journal_->giveUpProposals();
    if (onLead_) onLead_(leads);
}

RaftSnapshot ControlMember::view() const
{
    RaftSnapshot view = journal_->view();
    const RaftCore& core = raft_->core();
    const RaftSelf& self = core.self();
    view.term = self.term;
    view.terms = raft_->terms().all();
    view.leader = core.leader().value_or(MemberId{}).value;
    // The view counts changes of the shard map, the replication its own entries: a member is as far
    // behind the one as it is behind the other. Uncommitted entries count in neither.
    const auto reached = [&](LogIndex match) {
        const LogIndex behind = self.commit - std::min(match, self.commit);
        return view.commit - std::min(behind, view.commit);
    };
    // It applies nothing that it has not stored.
    const LogIndex own = std::max(reached(self.disk.stored()), view.applied);
    view.members = {{self.id.value, core.role(), own, 0}};
    if (core.leading() == nullptr) return view;
    const RaftMembers& members = self.log.members();
    for (const auto& [id, follower] : core.leading()->followers()) {
        const auto silence =
            duration_cast<std::chrono::milliseconds>(env_.strand.now() - follower.heard());
        const RaftRole role = members.isVoter(id) ? RaftRole::kFollower : RaftRole::kLearner;
        view.members.push_back({id.value, role, reached(follower.match()), silence.count()});
    }
    std::ranges::sort(view.members, {}, &RaftMemberSnapshot::id);
    return view;
}

}  // namespace foreshard
