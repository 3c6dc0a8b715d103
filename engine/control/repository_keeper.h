#pragma once
// RepositoryKeeper looks after the repository of checkpoints for control: it says when that is in
// trouble, and removes garbage. Lives on the control strand, and never waits there.
//
// Garbage is what is not listed, and what no control log that goes on from this one can ever list.
// So it does not matter how old this log is, or whether its member still leads. An object goes when
// it was garbage in two rounds kGrace apart: whoever has just read the log may still want it.
#include "engine/storage/control_log/control_state.h"
#include "engine/control/view/effects.h"
#include "engine/common/env/repository.h"

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace foreshard {

class RepositoryKeeper {
public:
    static constexpr Nanos kGrace = 30s;

    // Borrows the first three. `state`: of committed entries only.
    RepositoryKeeper(Strand& strand, Repository& repository, const ControlState& state,
                     std::function<void(const Say&)> say);

    // Again and again.
    void tick();

private:
    void watchTrouble(Instant now);
    void listed(const Result<std::vector<std::string>>& names);
    void removeLater(std::vector<std::string> names);
    void removed(const Status& status);

    Strand& strand_;
    Repository& repository_;
    const ControlState& state_;
    std::function<void(const Say&)> say_;
    Lifetime lifetime_;
    std::map<std::string, Instant> garbageSince_;  // of what the last round has found
    Instant nextRound_;
    std::size_t underWay_ = 0;  // works of this round
    bool leftGarbage_ = false;  // that was said, and nothing was removed since
    bool troubled_ = false;     // as it was said last
    Instant saidTrue_;          // when that was last seen to be so
};

}  // namespace foreshard
