#pragma once
// Describes a stored job without compiling it: no script or plug-in is loaded. Pure.
#include "engine/common/model/job/job_description.h"

#include <functional>

namespace foreshard {

namespace sql {
struct Plan;
}

// Fails if the stored plan cannot be decoded. Invalid operator flags result in a description
// without operators; compileJob() reports them.
Result<JobDescription> describeJob(const StreamSchema& schema);
JobDescription describeJob(const Job& flags);
JobDescription describeJob(const sql::Plan& plan);

// Names the column and value for which a stored record was rejected. `header` is the header line of
// the record's CSV file. Returns an empty text if nothing is known beyond the reject reason.
using RejectExplainer = std::function<std::string(const RecordView& rejected, BytesView header)>;
Result<RejectExplainer> rejectExplainerOf(const StreamSchema& schema);

// For the user: the changed settings that affect every output, even if the statements are the same.
std::vector<std::string> changedJobSettings(const StreamSchema& stored, const StreamSchema& wanted);

}  // namespace foreshard
