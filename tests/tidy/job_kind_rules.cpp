#include "tests/tidy/rules.h"

#include <algorithm>
#include <map>

namespace foreshard::tidy {
namespace {

// The names that reveal whether flags or SQL defined a job, and the paths that may use them.
const std::map<std::string_view, std::vector<std::string_view>> kJobKindHomes = {
    {"isPipeline", {}},
    {"kPipeline", {"engine/common/model/job/job.", "engine/query/operator/"}},
    {"stageCountOf",
     {"engine/common/model/job/job.", "engine/common/model/job/job_traits.cpp",
      "engine/query/pipeline/plan_codec.cpp", "engine/job/directory/job_meaning.cpp"}},
    {"sql::planOf",
     {// The factories of the interface and of the description.
      "engine/query/compiled/compiled_job.cpp", "engine/query/pipeline/table/describe_job.cpp",
      // The factories of the components that route or follow rows between stages.
      "engine/cluster/partition/cuts/batch_cut.cpp", "engine/dataflow/edge/placement_check.cpp",
      "engine/dataflow/edge/stages/stage_driver.cpp", "engine/job/archive/tracing/locate.cpp",
      // The factories of the readers of SQL tables.
      "engine/query/pipeline/steps/computed_times.cpp", "engine/server/sql/retried_tables.cpp",
      "engine/query/pipeline/steps/declared_fields.cpp",
      // These files rewrite, compare and print the plan itself.
      "engine/dataflow/shuffle/partitioned_job.cpp", "engine/job/directory/job_meaning.cpp",
      "engine/server/backup/cluster_restore.cpp", "engine/job/generation/generation.cpp",
      "engine/job/edit/job_edit.cpp", "engine/server/sql/job_explanation.cpp"}},
    {"makeFlagJob", {"engine/query/compiled/"}},
    {"makeSqlJob", {"engine/query/compiled/"}},
    {"makeOperator", {"engine/query/compiled/", "engine/query/operator/"}},
    {"OperatorSet", {"engine/query/compiled/", "engine/query/operator/"}},
    {"CompiledPlan", {"engine/query/compiled/", "engine/query/pipeline/stage/"}},
    {"EntryLayout", {"engine/query/adhoc/", "engine/query/pipeline/stage/"}},
};

}  // namespace

void checkJobKinds(const Files& files, Found& found)
{
    for (const SourceFile& file : files) {
        if (!isCpp(file.path) || startsWith(file.path, "tests/")) continue;
        const auto isHome = [&file](std::string_view home) { return startsWith(file.path, home); };
        for (const auto& [name, homes] : kJobKindHomes) {
            if (std::ranges::any_of(homes, isHome)) continue;
            for (std::size_t i = 0; i < file.code.size(); ++i) {
                if (!hasWord(file.code[i], name)) continue;
                found.push_back({file.path, i + 1,
                                 std::string(name)
                                     + " depends on the kind of job: use CompiledJob, "
                                       "JobDescription or JobTraits"});
            }
        }
    }
}

}  // namespace foreshard::tidy
