#include "engine/storage/consensus/follower_progress.h"

#include "engine/common/base/mutant.h"

#include <algorithm>

namespace foreshard {

std::optional<RaftBody> FollowerProgress::next(Instant now, const RaftLog& log, LogIndex commit,
                                               std::uint64_t number, const Limits& limits)
{
    const bool owed = waiting_ || next_ > match_ + 1;
    if (owed && now - moved_ >= limits.resendAfter) {
        // A message or its answer was lost: go on behind what is known.
        if (!asking_ && !snapshot_) turnTo(match_ + 1, number);
        waiting_ = false;
    }
    if (waiting_) return std::nullopt;
    if (next_ <= log.base().index || snapshot_) return part(now, log, number);
    if (asking_) return ask(now, log, commit, number);
    if (next_ > log.last().index || unanswered_.size() >= limits.unansweredMax) return std::nullopt;
    if (!owed) moved_ = now;  // the time of an answer begins now
    EntriesSent sent{number, {next_ - 1, log.termAt(next_ - 1).value()}, {}, 0};
    sent.entries = log.from(next_, limits.messageBytes);
    next_ += sent.entries.size();
    sent.commit = std::min(commit, next_ - 1);
    unanswered_.push_back(number);
    return sent;
}

EntriesSent FollowerProgress::ask(Instant now, const RaftLog& log, LogIndex commit,
                                  std::uint64_t number)
{
    waiting_ = true;
    moved_ = now;
    const LogPlace before{next_ - 1, log.termAt(next_ - 1).value()};
    return {number, before, {}, std::min(commit, before.index)};
}

SnapshotPart FollowerProgress::part(Instant now, const RaftLog& log, std::uint64_t number)
{
    if (!snapshot_ || snapshot_->last != log.base()) snapshot_ = Snapshot{log.base(), 0};
    waiting_ = true;
    moved_ = now;
    const RaftMembers& members = log.membersAt(log.base().index);
    return {number, snapshot_->last, members, snapshot_->position, {}, false};
}

EntriesSent FollowerProgress::heartbeat(const RaftLog& log, LogIndex commit,
                                        std::uint64_t number) const
{
    // In front of the base its log is the same as well, but the term there is forgotten.
    const std::optional<Term> term = log.termAt(match_);
    const LogPlace before = term ? LogPlace{match_, *term} : LogPlace{};
    return {number, before, {}, std::min(commit, before.index)};
}

void FollowerProgress::turnTo(LogIndex next, std::uint64_t number)
{
    next_ = next;
    turn_ = number;
    asking_ = true;
    waiting_ = false;
    unanswered_.clear();
}

void FollowerProgress::note(Instant now, std::uint64_t number)
{
    heard_ = now;
    answered_ = std::max(answered_, number);
    while (!unanswered_.empty() && unanswered_.front() <= number)
        unanswered_.pop_front();
}

void FollowerProgress::take(Instant now, const EntriesAnswered& answer, const RaftLog& log,
                            std::uint64_t number)
{
    if (answer.number >= number) return;  // of a message that never was
    note(now, answer.number);
    if (answer.taken) {
        if (answer.match > match_ && answer.match <= log.last().index) {
            match_ = answer.match;
            moved_ = now;
        }
        if (snapshot_ && match_ >= snapshot_->last.index) {
            snapshot_.reset();
            waiting_ = false;
        }
        if (asking_ && match_ + 1 >= next_) {
            asking_ = false;
            waiting_ = false;
        }
        next_ = std::max(next_, match_ + 1);
        return;
    }
    // Behind match_ there is nothing to look for: it is asked again when the time has come.
    const bool late = answer.number < turn_ && !mutant(Mutant::kRaftBelievesLateRefusals);
    if (late || snapshot_ || next_ == match_ + 1) return;
    LogIndex common = answer.retry.index;
    if (common > 0 && !log.has(answer.retry)) common = log.lastUpTo(answer.retry.term, common - 1);
    turnTo(std::clamp(common + 1, match_ + 1, next_ - 1), number);
}

void FollowerProgress::take(Instant now, const SnapshotAnswered& answer)
{
    note(now, answer.number);
    if (!snapshot_ || snapshot_->last != answer.last || answer.position == snapshot_->position)
        return;
    snapshot_->position = answer.position;
    waiting_ = false;
    moved_ = now;
}

}  // namespace foreshard
