#pragma once
// StateFileCollector deletes the state files that nothing refers to any more. A file goes when it
// was garbage in several rounds, because a checkpoint may be on its way to the control log, and a
// reader may have just read the log. Lives on one strand, and reads on another thread.
#include "engine/storage/checkpoint/state_files.h"

namespace foreshard {

class StateFileCollector {
public:
    struct Round {
        std::vector<CheckpointInfo> kept;  // their files stay
        // If set, the round collects the repository's objects instead of local files: those for
        // which this returns true. It is called on another thread.
        std::function<bool(const StateObjectOrigin&)> isSettled = {};
        Nanos grace{0};
    };

    // `store` tells which local files are in use; null: none is.
    StateFileCollector(Env& env, const DataDirectory& data, std::shared_ptr<SpillStore> store);
    // Does nothing while the previous round is running. `done` gets the outcome.
    void collect(Round round, const File::Done& done);

private:
    struct Sweep;

    Env& env_;
    std::shared_ptr<Sweep> sweep_;
    bool running_ = false;
    Lifetime lifetime_;
};

}  // namespace foreshard
