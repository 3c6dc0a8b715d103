#pragma once
// ObservedTerms records when one member first and last heard each recent leader. Pure.
#include "engine/common/model/raft.h"
#include "engine/common/model/raft_role.h"

#include <vector>

namespace foreshard {

class ObservedTerms {
public:
    static constexpr std::size_t kTermsMax = 16;

    void heard(Term term, MemberId leader, WallMillis now)
    {
        if (terms_.empty() || terms_.back().term != term)
            terms_.push_back({term, leader.value, now, now});
        terms_.back().untilMs = now;
        if (terms_.size() > kTermsMax) terms_.erase(terms_.begin());
    }
    const std::vector<LeaderTerm>& all() const { return terms_; }

private:
    std::vector<LeaderTerm> terms_;
};

}  // namespace foreshard
