#include "engine/query/compiled/compiled_job.h"

#include "engine/query/compiled/compiled_flag_job.h"
#include "engine/query/compiled/compiled_sql_job.h"
#include "engine/query/pipeline/plan_codec.h"

namespace foreshard {

Result<std::unique_ptr<CompiledJob>> compileJob(const StreamSchema& schema,
                                                std::size_t frameOutputBytes)
{
    FS_TRY(const auto plan, sql::planOf(schema));
    return plan ? makeSqlJob(*plan, frameOutputBytes) : makeFlagJob(schema);
}

}  // namespace foreshard
