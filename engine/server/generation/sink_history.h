#pragma once
// What a rewritten sink needs of the job's earlier records.
#include "engine/connectors/drivers/sinks.h"
#include "engine/query/pipeline/table/describe_job.h"

#include <algorithm>

namespace foreshard {

enum class SinkHistory : std::uint8_t {
    kNotNeeded,  // a table of results that the job has in its state
    kOptional,   // without them, the sink receives only new outputs
    kRequired    // the table of an INSERT, whose rows the job does not keep
};

inline SinkHistory historyForSink(const StreamSchema& schema, const SinkUri& sink)
{
    if (!holdsResults(sink)) return SinkHistory::kOptional;
    const Result<JobDescription> job = describeJob(schema);
    const auto isItsInsert = [&sink](const NamedOutput& output) {
        return output.name == sink.output && !output.materialized;
    };
    return job.ok() && std::ranges::any_of(job->outputs, isItsInsert) ? SinkHistory::kRequired
                                                                      : SinkHistory::kNotNeeded;
}

inline Error lacksInsertHistory(const SinkUri& sink)
{
    return {Errc::kGap,
            "sink " + sink.uri
                + " cannot be rewritten: INSERT INTO keeps no rows, and not all input is retained"};
}

}  // namespace foreshard
