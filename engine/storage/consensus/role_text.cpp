#include "engine/storage/consensus/role_text.h"

namespace foreshard {
namespace {

std::string reasonOf(const RoleChange& change)
{
    const std::string about = change.about ? nameOf(*change.about) : "the leader";
    const std::string silence = std::to_string(change.silence / 1ms) + " ms";
    switch (change.why) {
        case RoleChange::Why::kSilence:
            return change.about ? "no contact with " + about + " for " + silence
                                : "no leader is known";
        case RoleChange::Why::kHandover:
            return about + " handed over leadership";
        case RoleChange::Why::kElected:
            return "elected by a majority";
        case RoleChange::Why::kNewerTerm:
            return about + " has a newer term";
        case RoleChange::Why::kNoMajority:
            return "no contact with a majority for " + silence;
        case RoleChange::Why::kOtherLeader:
            return about + " is the leader";
        case RoleChange::Why::kRemoved:
            return "removed from the membership";
    }
    return {};
}

}  // namespace

std::string describe(MemberId member, const RoleChange& change)
{
    const char* const does = change.role == RaftRole::kLeader      ? " leads"
                             : change.role == RaftRole::kCandidate ? " stands for election"
                                                                   : " follows";
    return nameOf(member) + does + " in term " + std::to_string(change.term) + ": "
           + reasonOf(change);
}

}  // namespace foreshard
