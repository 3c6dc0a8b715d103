#pragma once
// JobDescription lists the parts of a job. A list is empty if the job has no such parts, so that
// callers iterate instead of asking how the job was defined. Made by describeJob().
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/common/model/status/stage_snapshot.h"

#include <string>
#include <vector>

namespace foreshard {

// A materialized view, or the target of an INSERT.
struct NamedOutput {
    std::string name;
    bool materialized = false;
    bool goesToSink = false;  // false for a blackhole table
    std::string sinkUri;      // as the table declares it; may be empty
};

struct JobDescription {
    JobTraits traits;
    std::string query;       // the SQL text
    std::string storedPlan;  // all machines of a cluster must use these bytes
    std::vector<OperatorPlan> operators;
    std::vector<StageSnapshot> stages;  // without stage 0 and without figures
    std::vector<FunctionUse> functions;
    std::vector<NamedOutput> outputs;
    std::vector<std::string> warnings;  // to show when the job starts
    bool mergesKeys = false;            // see Job
    bool keepsFinalRows = false;        // checkpoints may refer to row files

    // In the order of the query.
    std::vector<std::string> viewNames() const
    {
        std::vector<std::string> names;
        for (const NamedOutput& output : outputs)
            if (output.materialized) names.push_back(output.name);
        return names;
    }
};

}  // namespace foreshard
