#include "engine/query/pipeline/table/plan_schema.h"

#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/steps/source_rows.h"

namespace foreshard::sql {

StreamSchema schemaOfPlan(const Plan& plan, std::vector<NamedSource> sources, std::int64_t idleMs)
{
    FS_CHECK(!sources.empty() && sources.size() == plan.sources.size());
    for (std::size_t i = 0; i < sources.size(); ++i) {
        const SourceTable& table = plan.sources[i];
        sources[i].name = table.name;
        if (table.timeColumn)
            sources[i].options.push_back("time=" + table.columns[*table.timeColumn].name);
        // The times of a snapshot are in no order, and a rejected change would stop the job.
        if (table.time && table.envelope != Envelope::kNone)
            sources[i].options.emplace_back("max-future=off");
    }
    StreamSchema schema;
    schema.source = sources.front().uri;
    schema.sources = std::move(sources);
    schema.dialect = {kCurrentRulesWord};
    schema.operators = {{pipelineText(plan.stages.size(), plan.reachMs, idleMs),
                         encodePlan(plan),
                         {},
                         sourceFields(plan)}};
    if (schema.sources.size() > 1) return schema;
    schema = schemaOfSource(schema, 0).value();
    schema.sources.clear();
    return schema;
}

}  // namespace foreshard::sql
