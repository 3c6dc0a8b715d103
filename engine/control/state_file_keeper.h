#pragma once
// StateFileKeeper decides from the control log which state files are still needed, and has the
// others deleted. Lives on the control strand.
#include "engine/common/model/message.h"
#include "engine/storage/checkpoint/state_file_collector.h"
#include "engine/storage/control_log/control_state.h"

namespace foreshard {

class StateFileKeeper {
public:
    // `state`: of committed entries only; borrowed.
    StateFileKeeper(Env& env, const DataDirectory& data, const std::shared_ptr<SpillStore>& store,
                    const ControlState& state, std::function<void(const Error&)> warn);
    // `listing`: the checkpoints that are being committed, which can take any time.
    void tick(const std::map<std::uint64_t, CheckpointDone>& listing);

private:
    Env& env_;
    const ControlState& state_;
    std::function<void(const Error&)> warn_;
    StateFileCollector collector_;
    bool needed_;  // the directory has had state files, or may get some
    Instant nextRound_;
    std::size_t failures_ = 0;  // in a row
};

}  // namespace foreshard
