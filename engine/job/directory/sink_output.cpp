#include "engine/job/directory/sink_output.h"

#include "engine/connectors/format/nearest_name.h"
#include "engine/connectors/sink/real/targets.h"
#include "engine/job/directory/sink_name.h"
#include "engine/query/operator/operator_layout.h"
#include "engine/query/operator/operator_set.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/pipeline/table/sql_words.h"
#include "engine/query/pipeline/table/table_options.h"

namespace foreshard {
namespace {

bool isNamedBy(const sql::Output& output, const SinkUri& sink)
{
    if (!sink.output.empty())
        return sql::lowerCaseWord(sink.output) == sql::lowerCaseWord(output.name);
    const Result<std::string> text = sql::sinkOfTable(output.options, output.name);
    const Result<SinkUri> table = text.ok() ? resolveSinkUri(*text) : text.error();
    return table.ok() && isSameSink(table->uri, sink.uri);
}

}  // namespace

Status chooseOutput(const StreamSchema& schema, SinkUri& sink)
{
    const auto refuse = [&sink](const std::string& why) {
        return Error{Errc::kInvalid, "sink " + sink.uri + ": " + why};
    };
    FS_TRY(const auto plan, sql::planOf(schema));
    if (!plan && !sink.output.empty()) return refuse("only a SQL job has views: remove view=");
    if (!plan || sink.kind == SinkUri::Kind::kNull) return {};
    std::vector<std::string> all, views, chosen;
    for (const sql::Output& output : plan->outputs) {
        if (!sql::goesToSink(output)) continue;
        all.push_back(output.name);
        if (output.materialized) views.push_back(output.name);
        if (isNamedBy(output, sink)) chosen.push_back(output.name);
    }
    if (all.empty()) return refuse("the job discards all its rows: remove --sink, or add a view");
    if (sink.kind == SinkUri::Kind::kZmq && all.size() > 1)
        return refuse("this kind needs a job with one view or INSERT: use another sink");
    if (chosen.empty() && sink.output.empty()) chosen = views.empty() ? all : views;
    if (chosen.size() != 1)
        return refuse("the parameter view=NAME must name the view or table to write: the job "
                      + nameAdvice(sink.output, all));
    sink.output = chosen.front();
    return {};
}

Result<SinkOutput> sinkOutputOf(const StreamSchema& schema, const std::string& output)
{
    FS_TRY(const auto plan, sql::planOf(schema));
    if (!plan) {
        FS_TRY(const Job job, jobOf(schema));
        FS_TRY(const std::unique_ptr<KeyedOperator> keyed, makeOperator(schema));
        return SinkOutput{layoutOf(job, *keyed)};
    }
    for (std::uint32_t i = 0; i < plan->stages.size(); ++i)
        if (const auto at = plan->stages[i].output; at && plan->outputs[*at].name == output)
            return SinkOutput{sql::layoutOfOutput(plan->outputs[*at]), i + 1};
    return Error{Errc::kInvalid, "the stored job has no output " + output + ": use --reprocess"};
}

Result<std::vector<StreamDescription>> describeForSinks(Disk& disk, const SinkSettings& options,
                                                        std::uint64_t stream)
{
    std::vector<StreamDescription> all;
    for (const SinkUri& sink : options.sinks) {
        const bool known = !all.empty() && all.back().layout.output == sink.output;
        FS_TRY(all.emplace_back(),
               known ? all.back() : describeForSink(disk, options, stream, sink.output));
    }
    return all;
}

}  // namespace foreshard
