#pragma once
// The state of the engine as a whole, as the parts of control see it.
#include <cstdint>

namespace foreshard {

struct EngineLife {
    bool ready = false;             // the epochs of this start are committed
    bool stopping = false;          // no more input, then the end
    bool over = false;              // it has ended
    std::uint32_t members = 1;      // of the control log
    bool membersElsewhere = false;  // see ControlOptions
    std::uint32_t leaving = 0;      // of them; see NodeSupervisor
    bool first = false;             // no engine has run on this data directory before
    bool keepsHistory = false;
};

}  // namespace foreshard
