#include "engine/storage/consensus/raft_log.h"

#include "engine/common/base/check.h"
#include "engine/common/base/mutant.h"

#include <iterator>
#include <utility>

namespace foreshard {
namespace {

std::size_t sizeOf(const RaftEntry& entry)
{
    constexpr std::size_t kAround = 64;  // place and kind, as they travel
    const auto* command = std::get_if<SharedBytes>(&entry.what);
    return kAround + (command == nullptr ? 0 : command->size());
}

}  // namespace

std::optional<Term> RaftLog::termAt(LogIndex index) const
{
    if (index == base_.index) return base_.term;
    if (index < base_.index || index > last().index) return std::nullopt;
    return at(index).place.term;
}

std::vector<RaftEntry> RaftLog::from(LogIndex first, std::size_t bytesMax) const
{
    FS_CHECK(first > base_.index);
    std::vector<RaftEntry> found;
    std::size_t bytes = 0;
    for (LogIndex index = first; index <= last().index; ++index) {
        bytes += sizeOf(at(index));
        if (bytes > bytesMax && !found.empty()) break;
        found.push_back(at(index));
    }
    return found;
}

LogPlace RaftLog::firstOfTermAt(LogIndex index) const
{
    const Term term = termAt(index).value_or(0);
    while (index > base_.index + 1 && termAt(index - 1) == term)
        --index;
    return {index, term};
}

LogIndex RaftLog::lastUpTo(Term term, LogIndex index) const
{
    index = std::min(index, last().index);
    while (index > base_.index && termAt(index) > term)
        --index;
    return index;
}

const RaftMembers& RaftLog::membersAt(LogIndex index) const
{
    const auto after = members_.upper_bound(index);
    FS_CHECK(after != members_.begin());
    return std::prev(after)->second;
}

void RaftLog::append(RaftEntry entry)
{
    FS_CHECK(entry.place.index == last().index + 1 && entry.place.term >= last().term);
    if (const auto* members = std::get_if<RaftMembers>(&entry.what))
        members_[entry.place.index] = *members;
    entries_.push_back(std::move(entry));
}

void RaftLog::cutFrom(LogIndex index)
{
    FS_CHECK(index > base_.index);
    if (index > last().index) return;
    entries_.resize(index - base_.index - 1);
    if (!mutant(Mutant::kRaftKeepsCutMembers))
        members_.erase(members_.lower_bound(index), members_.end());
}

void RaftLog::dropThrough(LogIndex index)
{
    if (index <= base_.index) return;
    const LogPlace base{index, termAt(index).value()};
    entries_.erase(entries_.begin(),
                   entries_.begin() + static_cast<std::ptrdiff_t>(index - base_.index));
    base_ = base;
    // Whoever belonged to it at the base still does until the next change.
    RaftMembers members = membersAt(index);
    members_.erase(members_.begin(), members_.upper_bound(index));
    members_[index] = std::move(members);
}

}  // namespace foreshard
