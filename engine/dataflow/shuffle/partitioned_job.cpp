#include "engine/dataflow/shuffle/partitioned_job.h"

#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/shares/partitioning.h"
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/query/pipeline/plan_codec.h"

namespace foreshard {
namespace {

// Only what the edge checks on every record counts.
sql::TablePartitioning checkedPartitioning(const sql::SourceTable& table,
                                           const Partitioning& declared, std::uint32_t partitions)
{
    if (declared.field.empty() || table.envelope != sql::Envelope::kNone) return {};
    for (std::size_t i = 0; i < table.columns.size(); ++i) {
        const sql::TypeKind kind = table.columns[i].type.kind;
        // Two spellings of one value may be in different partitions.
        if (table.columns[i].name == declared.field
            && table.columns[i].type.form == sql::TypeForm::kPlain
            && (kind == sql::TypeKind::kText || kind == sql::TypeKind::kBigint))
            return {{i},
                    std::to_string(declared.modulus(partitions)) + nameOf(declared.partitioner)
                        + nameOf(kind)};
    }
    return {};
}

}  // namespace

bool shufflesRecords(const StreamSchema& schema, std::uint32_t partitions)
{
    return partitions > 1 && traitsOf(schema).recordsHaveKey
           && !partitionedKeyPart(schema, partitions);
}

std::size_t countShuffles(const StreamSchema& schema, std::uint32_t partitions)
{
    const auto plan = sql::planOf(schema);
    if (!plan.ok() || !*plan) return shufflesRecords(schema, partitions) ? 1 : 0;
    std::size_t count = 0;
    for (const sql::Stage& stage : (*plan)->stages)
        count += stage.shuffle ? 1U : 0U;
    return count;
}

Result<PartitionedJob> partitionJob(StreamSchema schema, std::uint32_t partitions)
{
    FS_TRY(const auto whole, sql::planOf(schema));
    if (!whole || partitions <= 1)
        return PartitionedJob{schema, shufflesRecords(schema, partitions)};
    std::vector<sql::TablePartitioning> tables;
    for (const sql::SourceTable& table : whole->sources) {
        FS_TRY(const Partitioning declared, partitioningOf(sourceText(schema, tables.size())));
        tables.push_back(checkedPartitioning(table, declared, partitions));
    }
    FS_TRY(const Job job, jobOf(schema));
    FS_TRY(const sql::Plan plan, sql::partitionPlan(*whole, tables));
    schema.operators.front().text = pipelineText(plan.stages.size(), plan.reachMs, job.idleMs);
    schema.operators.front().code = sql::encodePlan(plan);
    return PartitionedJob{std::move(schema), sql::hasShuffle(plan)};
}

}  // namespace foreshard
