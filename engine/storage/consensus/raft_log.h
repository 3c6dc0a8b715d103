#pragma once
// RaftLog is what one member holds of the log: the entries behind a base that a snapshot stands
// for, and who was a member at every point of them. Pure; it says nothing about what is durable.
#include "engine/common/model/raft.h"

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <vector>

namespace foreshard {

class RaftLog {
public:
    // Begins behind `base`, where `members` belonged to it.
    RaftLog(LogPlace base, RaftMembers members) : base_(base) { members_[base.index] = members; }

    LogPlace base() const { return base_; }
    LogPlace last() const { return entries_.empty() ? base_ : entries_.back().place; }
    // Nothing in front of the base and behind the end.
    std::optional<Term> termAt(LogIndex index) const;
    bool has(LogPlace place) const { return termAt(place.index) == place.term; }
    // REQUIRES: base().index < index <= last().index.
    const RaftEntry& at(LogIndex index) const { return entries_[index - base_.index - 1]; }
    // From `first` on: at least one when there is one, no more than `bytesMax` holds.
    // REQUIRES: base().index < first.
    std::vector<RaftEntry> from(LogIndex first, std::size_t bytesMax) const;
    // The first entry of the term of the one at `index`, as far as the log goes back.
    LogPlace firstOfTermAt(LogIndex index) const;
    // The last entry of `term` or an older one, at most `index`.
    LogIndex lastUpTo(Term term, LogIndex index) const;

    // Members count from the moment their entry is in the log, committed or not (thesis, 4.1).
    const RaftMembers& members() const { return members_.rbegin()->second; }
    LogIndex membersSince() const { return members_.rbegin()->first; }
    const RaftMembers& membersAt(LogIndex index) const;

    // REQUIRES: the entry follows last().
    void append(RaftEntry entry);
    // Forgets the entries from `index` on, and who became a member there.
    void cutFrom(LogIndex index);
    // Forgets the entries up to `index`: a snapshot stands for them. REQUIRES: it has them.
    void dropThrough(LogIndex index);

private:
    LogPlace base_;
    std::deque<RaftEntry> entries_;
    std::map<LogIndex, RaftMembers> members_;  // never empty
};

}  // namespace foreshard
