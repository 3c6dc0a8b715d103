#include "engine/storage/consensus/raft_core.h"

#include "engine/common/base/check.h"
#include "engine/common/base/mutant.h"
#include "engine/common/base/overloaded.h"

#include <algorithm>
#include <string>
#include <utility>

namespace foreshard {
namespace {

// Entries that a leader has proposed and no majority has: beyond it, callers wait.
constexpr LogIndex kUncommittedMax = 1U << 16U;
// How far behind a learner may be when it becomes a voter.
constexpr LogIndex kNearEnd = 64;

bool isBehind(LogPlace a, LogPlace b)
{
    return a.term < b.term || (a.term == b.term && a.index < b.index);
}

// Do the entries follow `before`, one another, and the term of their sender?
bool isInOrder(const EntriesSent& sent, Term term)
{
    LogPlace last = sent.before;
    for (const RaftEntry& entry : sent.entries) {
        if (entry.place.index != last.index + 1 || entry.place.term < last.term) return false;
        last = entry.place;
    }
    return last.term <= term;
}

std::size_t votersChanged(const RaftMembers& from, const RaftMembers& to)
{
    const auto missingIn = [](const RaftMembers& members) {
        return [&members](MemberId id) { return !members.isVoter(id); };
    };
    return static_cast<std::size_t>(std::ranges::count_if(to.voters, missingIn(from))
                                    + std::ranges::count_if(from.voters, missingIn(to)));
}

// Whoever leaves may still be the only one that has the entry which says so: until it is committed,
// the others could not elect anybody else (thesis, 4.2.2).
bool mayStand(const RaftSelf& self)
{
    const LogIndex since = self.log.membersSince();
    if (self.log.members().isVoter(self.id)) return true;
    return since > self.commit && self.log.membersAt(since - 1).isVoter(self.id);
}

// Only the leader takes changes, and none while it hands over.
Status checkLeads(MemberId self, const std::optional<RaftLeader>& leading,
                  std::optional<MemberId> leader)
{
    if (leading && !leading->handover()) return {};
    if (leading)
        return Error{Errc::kBusy, "propose a change: " + nameOf(leading->handover()->to)
                                      + " is taking over as leader: try again in a moment"};
    if (leader)
        return Error{Errc::kUnavailable,
                     "ask " + nameOf(self) + ": it is not the leader: ask " + nameOf(*leader)};
    return Error{Errc::kUnavailable,
                 "ask " + nameOf(self) + ": no leader is elected: try again in a moment"};
}

void keepVote(RaftSelf& self, RaftEffects& effects)
{
    const RaftVote vote{self.term, self.vote.has_value(), self.vote.value_or(MemberId{})};
    self.disk.keep(KeepVote{vote}, self.log.last().index, effects);
}

}  // namespace

RaftCore::RaftCore(Instant now, const Options& options, Kept kept)
    : options_(options),
      self_{.id = options.id,
            .term = kept.vote.term,
            .log = RaftLog(kept.base, std::move(kept.members))},
      clock_(options.electionTimeout, options.seed)
{
    if (kept.vote.given) self_.vote = kept.vote.to;
    for (RaftEntry& entry : kept.entries)
        self_.log.append(std::move(entry));
    self_.commit = kept.base.index;
    self_.disk = RaftDisk(self_.log.last().index);
    applied_ = kept.base.index;
    due_ = now + patience();
}

RaftRole RaftCore::role() const
{
    if (leader_) return RaftRole::kLeader;
    if (candidacy_) return RaftRole::kCandidate;
    return self_.log.members().isVoter(self_.id) ? RaftRole::kFollower : RaftRole::kLearner;
}

void RaftCore::stretchTimeouts(double factor)
{
    const auto timeout = std::chrono::duration_cast<Nanos>(options_.electionTimeout * factor);
    if (!leader_ && timeout > clock_.timeout()) due_ = due_ + (timeout - clock_.timeout());
    clock_.setTimeout(timeout);
}

Nanos RaftCore::patience()
{
    const RaftMembers& members = self_.log.members();
    const bool alone = members.voters.size() == 1 && members.isVoter(self_.id);
    return alone ? Nanos{0} : clock_.patience(leaderId_.has_value());
}

void RaftCore::say(When when, MemberId to, RaftBody body, RaftEffects& effects)
{
    RaftMessage message{self_.id, to, self_.term, std::move(body)};
    if (when == When::kKept) return self_.disk.promise(std::move(message), effects);
    effects.emplace_back(SendToMember{std::move(message)});
}

void RaftCore::persisted(Instant now, std::uint64_t count, RaftEffects& effects)
{
    self_.disk.persisted(count, effects);
    if (candidacy_) countVotes(now, effects);
    advance(now, effects);
}

// --- Elections

void RaftCore::tick(Instant now, RaftEffects& effects)
{
    if (now < due_) return;
    if (leader_) {
        due_ = now + options_.heartbeat;
        const Nanos silence = now - leader_->heardByMajority(now);
        if (silence >= clock_.timeout() && !mutant(Mutant::kRaftLeadsForEver))
            return follow(now, self_.term,
                          {.why = RoleChange::Why::kNoMajority, .silence = silence}, effects);
        if (leader_->handover() && now >= leader_->handover()->until) leader_->endHandover();
        return leader_->heartbeat(now, effects);
    }
    // Its own vote is not on the disk yet: nobody was asked so far.
    const bool asks = candidacy_ && !self_.disk.has(candidacy_->voted);
    if (!mayStand(self_) || asks) {
        due_ = now + options_.heartbeat;
        return;
    }
    const RoleChange change{
        .why = RoleChange::Why::kSilence, .about = leaderId_, .silence = clock_.silence(now)};
    stand(now, {.trial = !mutant(Mutant::kRaftStandsUntried), .forTerm = self_.term + 1}, change,
          effects);
}

void RaftCore::stand(Instant now, Candidacy candidacy, RoleChange change, RaftEffects& effects)
{
    if (!candidacy_) {
        change.role = RaftRole::kCandidate;
        change.term = self_.term;
        effects.emplace_back(change);
    }
    leaderId_.reset();
    candidacy.granted = {self_.id};
    candidacy_ = std::move(candidacy);
    if (!candidacy_->trial) {
        clock_.stood();
        self_.term = candidacy_->forTerm;
        self_.vote = self_.id;
        keepVote(self_, effects);
        candidacy_->voted = self_.disk.asked();
    }
    due_ = now + patience();
    const VoteAsked asked{candidacy_->trial, candidacy_->forTerm, self_.log.last(),
                          candidacy_->handover};
    for (const MemberId id : self_.log.members().voters) {
        if (id != self_.id) say(When::kKept, id, asked, effects);
    }
    countVotes(now, effects);
}

void RaftCore::countVotes(Instant now, RaftEffects& effects)
{
    if (!self_.disk.has(candidacy_->voted)) return;
    const RaftMembers& members = self_.log.members();
    const auto granted = std::ranges::count_if(
        candidacy_->granted, [&members](MemberId id) { return members.isVoter(id); });
    if (!isMajority(members, static_cast<std::size_t>(granted))) return;
    if (!candidacy_->trial) return lead(now, effects);
    stand(now, {.trial = false, .forTerm = candidacy_->forTerm}, {}, effects);
}

void RaftCore::lead(Instant now, RaftEffects& effects)
{
    candidacy_.reset();
    leaderId_ = self_.id;
    leader_.emplace(now, self_, options_.limits);
    due_ = now + options_.heartbeat;
    effects.emplace_back(RoleChange{
        .role = RaftRole::kLeader, .term = self_.term, .why = RoleChange::Why::kElected});
    // Older entries can be counted only together with one of this term.
    append(now, {RaftEntry{}}, effects);
}

void RaftCore::follow(Instant now, Term term, RoleChange change, RaftEffects& effects)
{
    if (term > self_.term) {
        self_.term = term;
        self_.vote.reset();
        keepVote(self_, effects);
    }
    if (leader_ || candidacy_ || change.why == RoleChange::Why::kOtherLeader) {
        change.role = RaftRole::kFollower;
        change.term = self_.term;
        effects.emplace_back(change);
    }
    leader_.reset();
    candidacy_.reset();
    leaderId_.reset();
    due_ = now + patience();
}

bool RaftCore::hear(Instant now, const RaftMessage& message, RaftEffects& effects)
{
    if (leader_ || (leaderId_ && leaderId_ != message.from)) return false;
    if (!leaderId_) {
        follow(now, self_.term, {.why = RoleChange::Why::kOtherLeader, .about = message.from},
               effects);
        leaderId_ = message.from;
    }
    clock_.heardLeader(now);
    due_ = now + patience();
    return true;
}

void RaftCore::take(Instant now, const RaftMessage& message, const VoteAsked& asked,
                    RaftEffects& effects)
{
    const MemberId candidate = message.from;
    const bool behind = isBehind(asked.last, self_.log.last());
    const bool heard =
        leaderId_ && (mutant(Mutant::kRaftVotesLate) ? now < due_ : clock_.hearsLeader(now));
    const bool stays = (leader_ || heard) && !asked.handover;
    if (asked.trial || stays) {
        const bool granted = asked.trial && !stays && !behind && asked.forTerm > self_.term;
        // It learns the real term. If it were told its own, the one member with the longest log
        // could ask for an old term for ever.
        const bool echoes = mutant(Mutant::kRaftTrialEchoesTerm);
        const Term term = echoes ? message.term : self_.term;
        const VoteAnswered answer{asked.trial, asked.forTerm, granted};
        effects.emplace_back(SendToMember{{self_.id, candidate, term, answer}});
        return;
    }
    if (asked.forTerm > self_.term)
        follow(now, asked.forTerm, {.why = RoleChange::Why::kNewerTerm, .about = candidate},
               effects);
    const bool free = !self_.vote || self_.vote == candidate;
    const bool granted = asked.forTerm == self_.term && free && !behind;
    const VoteAnswered answer{false, asked.forTerm, granted};
    if (!granted) return say(When::kNow, candidate, answer, effects);
    if (!self_.vote) {
        self_.vote = candidate;
        keepVote(self_, effects);
        due_ = now + clock_.timeout();
    }
    if (mutant(Mutant::kRaftVotesBeforeDisk)) return say(When::kNow, candidate, answer, effects);
    say(When::kKept, candidate, answer, effects);
}

void RaftCore::take(Instant now, const RaftMessage& message, const VoteAnswered& answer,
                    RaftEffects& effects)
{
    const bool counts = candidacy_ && answer.granted && answer.trial == candidacy_->trial
                        && answer.forTerm == candidacy_->forTerm;
    if (!counts) return;
    candidacy_->granted.insert(message.from);
    countVotes(now, effects);
}

// --- The log

void RaftCore::receive(Instant now, const RaftMessage& message, RaftEffects& effects)
{
    if (message.to != self_.id || message.from == self_.id) return;
    // A question for a vote changes the term only where it is answered; the answer to a trial comes
    // from whatever term the voter is in.
    if (!std::holds_alternative<VoteAsked>(message.body)) {
        if (message.term > self_.term)
            follow(now, message.term, {.why = RoleChange::Why::kNewerTerm, .about = message.from},
                   effects);
        if (message.term < self_.term && !std::holds_alternative<VoteAnswered>(message.body)) {
            // A leader of the past has to learn of it.
            if (const auto* sent = std::get_if<EntriesSent>(&message.body))
                say(When::kNow, message.from,
                    EntriesAnswered{sent->number, false, 0, self_.log.last()}, effects);
            return;
        }
    }
    const auto answered = [&](const auto& answer) {
        if (!leader_) return;
        leader_->take(now, message.from, answer, effects);
        advance(now, effects);
        if (leader_) leader_->replicate(now, effects);
    };
    const auto standNow = [&](StandNow) {
        if (leader_ || !mayStand(self_)) return;
        stand(now, {.trial = false, .forTerm = self_.term + 1, .handover = true},
              {.why = RoleChange::Why::kHandover, .about = message.from}, effects);
    };
    std::visit(Overloaded{[&](const EntriesAnswered& answer) { answered(answer); },
                          [&](const SnapshotAnswered& answer) { answered(answer); }, standNow,
                          [&](const auto& body) { take(now, message, body, effects); }},
               message.body);
}

void RaftCore::take(Instant now, const RaftMessage& message, const EntriesSent& sent,
                    RaftEffects& effects)
{
    if (!isInOrder(sent, message.term) || !hear(now, message, effects)) return;
    RaftLog& log = self_.log;
    const bool known = sent.before.index < log.base().index || log.has(sent.before);
    // What this message checks, and no more: behind it there may be leftovers of another term.
    LogIndex match = sent.before.index + sent.entries.size();
    if (!known) {
        const bool beyond = sent.before.index > log.last().index;
        const LogPlace retry = beyond ? log.last() : log.firstOfTermAt(sent.before.index);
        return say(When::kNow, message.from, EntriesAnswered{sent.number, false, 0, retry},
                   effects);
    }
    if (mutant(Mutant::kRaftCutsWhatAgrees) && match < log.last().index && match >= self_.commit) {
        self_.disk.forgetBehind(match);
        log.cutFrom(match + 1);
    }
    const auto fresh = std::ranges::find_if(sent.entries, [&log](const RaftEntry& entry) {
        return entry.place.index > log.base().index && !log.has(entry.place);
    });
    if (fresh != sent.entries.end()) {
        if (fresh->place.index <= self_.commit) return;  // no leader says that
        self_.disk.forgetBehind(fresh->place.index - 1);
        log.cutFrom(fresh->place.index);
        const std::vector<RaftEntry> entries(fresh, sent.entries.end());
        for (const RaftEntry& entry : entries)
            log.append(entry);
        self_.disk.keep(KeepEntries{entries}, self_.log.last().index, effects);
    }
    if (mutant(Mutant::kRaftConfirmsLeftovers)) match = log.last().index;
    const EntriesAnswered answer{sent.number, true, match, {}};
    // A slow disk holds up what is new, not the sign of life that the leader waits for.
    if (match <= self_.disk.stored() || mutant(Mutant::kRaftConfirmsBeforeDisk)) {
        say(When::kNow, message.from, answer, effects);
    } else {
        say(When::kKept, message.from, answer, effects);
    }
    self_.commit = std::max(self_.commit, std::min(sent.commit, match));
    apply(effects);
}

void RaftCore::take(Instant now, const RaftMessage& message, const SnapshotPart& part,
                    RaftEffects& effects)
{
    if (part.last.term > message.term || !hear(now, message, effects)) return;
    if (part.last.index <= self_.commit || self_.log.has(part.last)) {
        // Everything that it stands for is here, perhaps with more behind it.
        arriving_.reset();
        say(When::kKept, message.from, EntriesAnswered{part.number, true, part.last.index, {}},
            effects);
        self_.commit = std::max(self_.commit, part.last.index);
        return apply(effects);
    }
    if (!arriving_ || arriving_->last != part.last) arriving_ = Arriving{part.last, 0};
    if (part.position != arriving_->position)
        return say(When::kNow, message.from,
                   SnapshotAnswered{part.number, part.last, arriving_->position}, effects);
    arriving_->position += part.data.size();
    if (!part.end) {
        self_.disk.keep(KeepSnapshotPart{part}, self_.log.last().index, effects);
        return say(When::kKept, message.from,
                   SnapshotAnswered{part.number, part.last, arriving_->position}, effects);
    }
    arriving_.reset();
    self_.disk.forgetBehind(self_.commit);
    self_.log = RaftLog(part.last, part.members);
    self_.commit = part.last.index;
    applied_ = part.last.index;
    self_.disk.keep(KeepSnapshotPart{part}, self_.log.last().index, effects);
    say(When::kKept, message.from, EntriesAnswered{part.number, true, part.last.index, {}},
        effects);
}

LogPlace RaftCore::append(Instant now, std::vector<RaftEntry> entries, RaftEffects& effects)
{
    const LogIndex first = self_.log.last().index + 1;
    for (RaftEntry& entry : entries) {
        entry.place = {self_.log.last().index + 1, self_.term};
        self_.log.append(entry);
    }
    self_.disk.keep(KeepEntries{std::move(entries)}, self_.log.last().index, effects);
    leader_->replicate(now, effects);
    return {first, self_.term};
}

void RaftCore::advance(Instant now, RaftEffects& effects)
{
    if (leader_ && leader_->committed() > self_.commit) {
        self_.commit = leader_->committed();
        leader_->finishReads(effects);
        const RaftMembers& members = self_.log.members();
        const bool settled = self_.log.membersSince() <= self_.commit;
        if (settled && !members.isVoter(self_.id)) {
            // It led until its own leaving was committed, and says so (thesis, 4.2.2).
            leader_->heartbeat(now, effects);
            follow(now, self_.term, {.why = RoleChange::Why::kRemoved}, effects);
        } else if (settled) {
            leader_->adoptMembers(now);
        }
    }
    apply(effects);
}

void RaftCore::apply(RaftEffects& effects)
{
    // Not before it is durable here: the state machine would be ahead of the log after a crash.
    const LogIndex end = std::min(self_.commit, self_.disk.stored());
    if (end <= applied_) return;
    Apply apply;
    while (applied_ < end)
        apply.entries.push_back(self_.log.at(++applied_));
    effects.emplace_back(std::move(apply));
}

// --- For the leader

Result<LogPlace> RaftCore::propose(Instant now, std::vector<SharedBytes> commands,
                                   RaftEffects& effects)
{
    FS_TRY_STATUS(checkLeads(self_.id, leader_, leaderId_));
    if (self_.log.last().index - self_.commit >= kUncommittedMax)
        return Error{
            Errc::kBusy,
            "propose a change: the other members are lagging: check their disks and connections"};
    std::vector<RaftEntry> entries;
    for (SharedBytes& command : commands)
        entries.push_back({{}, std::move(command)});
    return append(now, std::move(entries), effects);
}

Status RaftCore::changeMembers(Instant now, RaftMembers members, RaftEffects& effects)
{
    FS_TRY_STATUS(checkLeads(self_.id, leader_, leaderId_));
    const RaftLog& log = self_.log;
    // Two changes under way, or one of an older term, could have majorities that do not meet
    // (Ongaro's correction of 2015).
    if (log.membersSince() > self_.commit || self_.commit < leader_->begin())
        return Error{Errc::kBusy,
                     "change the members: an earlier change is not committed yet: "
                     "try again in a moment"};
    if (members.voters.empty() || votersChanged(log.members(), members) > 1)
        return Error{Errc::kInvalid,
                     "change the members: more than one voter would be added or removed: change "
                     "one at a time"};
    for (const MemberId id : members.voters) {
        if (log.members().isVoter(id) || mutant(Mutant::kRaftVoterAtOnce)) continue;
        const auto found = leader_->followers().find(id);
        const LogIndex match = found == leader_->followers().end() ? 0 : found->second.match();
        if (match == 0 || match + kNearEnd < log.last().index)
            return Error{Errc::kBusy, "make " + nameOf(id)
                                          + " a voter: it does not have the log yet: add it as "
                                            "a learner and wait until it has caught up"};
    }
    append(now, {RaftEntry{{}, std::move(members)}}, effects);
    leader_->adoptMembers(now);
    leader_->replicate(now, effects);
    return {};
}

Status RaftCore::read(Instant now, std::uint64_t read, RaftEffects& effects)
{
    FS_TRY_STATUS(checkLeads(self_.id, leader_, leaderId_));
    leader_->read(read, effects);
    leader_->heartbeat(now, effects);
    return {};
}

Status RaftCore::handOver(Instant now, MemberId to, RaftEffects& effects)
{
    FS_TRY_STATUS(checkLeads(self_.id, leader_, leaderId_));
    if (to == self_.id || !self_.log.members().isVoter(to))
        return Error{Errc::kInvalid,
                     "hand over to " + nameOf(to)
                         + ": it is not another voter: choose one of the followers"};
    leader_->handOver({to, now + clock_.timeout()}, effects);
    return {};
}

}  // namespace foreshard
