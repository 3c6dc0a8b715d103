#pragma once
// Which stages of a plan take part in rounds, and how; see docs/internals/rounds.md. Stages are
// indexes into Plan::stages. Pure.
#include "engine/query/pipeline/plan.h"

namespace foreshard {

struct RoundRules {
    struct Stage {
        bool takesPart = false;  // the stage is or feeds a consistent output
        bool isOutput = false;
        bool isShuffle = false;
        // An output whose rows may be false between two ends of rounds, even without transactions.
        bool holds = false;
        std::vector<std::size_t> inputs = {};  // the stages whose rounds it waits for
        std::vector<std::size_t> readers = {};
        bool commits = false;  // an output that a sink may get
        // A frame may leave due timers or deferred input.
        bool leavesWork = false;
        // An output for a sink that may find a failure in any frame.
        bool findsFailures = false;
    };

    // Without `hasSinks`, nobody gets the changes of a view.
    static RoundRules of(const sql::Plan& plan, bool hasSinks = true);

    std::vector<Stage> stages;
    // False: the rows from a shuffle count as source rows, and each partition has its own rounds.
    bool crossesShuffles = false;
};

}  // namespace foreshard
