#include "engine/job/directory/sink_output.h"

#include "engine/common/base/letter_case.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/job/directory/input_marks.h"
#include "engine/job/directory/sink_name.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/query/pipeline/table/sql_words.h"

namespace foreshard {
namespace {

bool isNamedBy(const NamedOutput& output, const SinkUri& sink)
{
    if (!sink.output.empty()) return lowerCase(sink.output) == lowerCase(output.name);
    if (output.sinkUri.empty()) return false;
    const Result<SinkUri> table = resolveSinkUri(output.sinkUri);
    return table.ok() && isSameSink(table->uri, sink.uri);
}

}  // namespace

Status chooseOutput(const StreamSchema& schema, SinkUri& sink)
{
    const auto refuse = [&sink](const std::string& why) {
        return Error{Errc::kInvalid, "sink " + sink.uri + ": " + why};
    };
    FS_TRY(const JobDescription job, describeJob(schema));
    if (!sink.output.empty())
        FS_TRY_STATUS(job.traits.check(JobCommand::kSinkOfView).during("sink " + sink.uri));
    if (job.outputs.empty() || sink.kind == SinkUri::Kind::kNull) return {};
    std::vector<std::string> all, views, chosen;
    for (const NamedOutput& output : job.outputs) {
        if (!output.goesToSink) continue;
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
    FS_TRY(const auto job, compileJob(schema));
    return job->sinkOutput(output);
}

Result<std::vector<StreamDescription>> describeForSinks(Disk& disk, const SinkSettings& options,
                                                        std::uint64_t stream)
{
    std::vector<StreamDescription> all;
    for (const SinkUri& sink : options.sinks) {
        const bool known = !all.empty() && all.back().layout.output == sink.output;
        FS_TRY(all.emplace_back(),
               known ? all.back() : describeForSink(disk, options, stream, sink.output));
        const bool notesInput =
            sink.kind == SinkKind::kDatabase && sink.dataFormat >= kInputMarksFormat;
        all.back().noteInput = notesInput ? inputRecorderOf(options.schema) : nullptr;
    }
    return all;
}

}  // namespace foreshard
