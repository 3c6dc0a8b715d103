#pragma once
// ChangePlan says how a stored job becomes the wanted one, and what that costs. Every command that
// changes a job prints and executes one (docs/internals/changes.md). Pure.
#include "engine/common/model/scaling/job_reports.h"
#include "engine/connectors/sink/sink_uri.h"
#include "engine/job/edit/job_edit.h"

#include <memory>

namespace foreshard {

enum class OutputOrigin : std::uint8_t {
    kKept,
    kContinued,    // kept, with another definition from now on
    kStoredInput,  // or the state of a kept output
    kSource,
    kSavepoint
};

struct PlannedOutput {
    std::string name;
    OutputOrigin origin = OutputOrigin::kKept;
    friend bool operator==(const PlannedOutput&, const PlannedOutput&) = default;
};

struct SinkFates {
    std::vector<SinkUri> continued;
    std::vector<SinkUri> filled;  // with all rows of their output, in place of any earlier ones
    std::vector<std::string> detached;
    // These are ahead of a restored job, or differ from it.
    std::vector<SinkUri> converging;  // keyed tables, which get the newer rows again
    std::vector<SinkUri> repeating;
    std::vector<SinkUri> blocking;  // the job waits for `resink`
};

struct ChangePlan {
    JobMethod method = JobMethod::kNothing;
    std::shared_ptr<const JobEdit> edit = {};  // of kEdit and kContinue
    std::vector<PlannedOutput> outputs = {};   // of a SQL job
    std::vector<std::string> removed = {};     // outputs
    SinkFates sinks = {};
    bool discards = false;          // state, or the rows of a sink
    bool rereadsSources = false;    // an edit, in place of the stored input
    bool dropsStoredInput = false;  // from before the checkpoints
    bool releasesSavepoints = false;
    bool mayHaveLostPosition = false;  // a source may not continue where the stored job has stopped
    std::vector<std::string> notes = {};
    std::vector<std::string> losses = {};  // why the new results may lack input
    // Unchanged outputs that an edit would have kept. Their new rows may differ, as after lookups.
    std::vector<std::string> recomputed = {};

    bool isPartial() const { return !losses.empty(); }
    // The outputs, notes, detached sinks and losses.
    std::vector<std::string> describe() const;
    // The same in one line, after `first`.
    std::string text(std::string first = {}) const;
    // For a client of a cluster.
    JobChangePlan report() const
    {
        return {method, discards, isPartial() || !recomputed.empty(), describe()};
    }
};

}  // namespace foreshard
