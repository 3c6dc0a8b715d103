#include "engine/server/host/number_forms.h"

#include "engine/common/model/plain_text.h"
#include "engine/job/directory/format_detection.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/server/sql/column_inference.h"

namespace foreshard {

Status checkNumberForms(const StreamSchema& schema)
{
    FS_TRY(const JobDescription job, describeJob(schema));
    if (job.storedPlan.empty()) return checkSampledNumbers(schema);
    FS_TRY(sql::Plan plan, sql::decodePlan(job.storedPlan));
    const auto check = [](const std::string& name, const DetectedForms& forms) -> Status {
        if (!forms.refusal) return {};
        return Error{Errc::kInvalid, forms.doubts[*forms.refusal]}.during("table "
                                                                          + printable(name));
    };
    for (const sql::SourceTable& table : plan.sources)
        FS_TRY_STATUS(check(table.name, inspectTable(table).forms));
    for (const sql::LookupStep* const lookup : sql::lookupsOf(plan))
        FS_TRY_STATUS(check(lookup->table, inspectLookup(*lookup).forms));
    return {};
}

}  // namespace foreshard
