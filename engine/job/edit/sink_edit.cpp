#include "engine/job/edit/sink_edit.h"

#include "engine/connectors/drivers/sinks.h"
#include "engine/job/directory/resink.h"
#include "engine/job/directory/sink_check.h"

namespace foreshard {
namespace {

std::size_t outputOfSink(const JobEdit& edit, const SinkUri& sink)
{
    return sql::indexOfName(edit.outputs, sink.output).value_or(0);
}

}  // namespace

std::optional<std::string> storedOutputOf(const JobEdit& edit, const SinkUri& sink)
{
    return edit.outputs[outputOfSink(edit, sink)].keptFrom;
}

bool continuesSink(const JobEdit& edit, const SinkUri& sink)
{
    const sql::OutputEdit& output = edit.outputs[outputOfSink(edit, sink)];
    // Each message of a broker names its own columns.
    return output.keptFrom && (!output.isRenamed || sink.kind == SinkKind::kBroker);
}

Result<std::string> previewEditedSink(Disk& disk, const JobEdit& edit, const SinkUri& sink,
                                      const std::vector<std::uint64_t>& numbers)
{
    if (sink.kind == SinkKind::kZmq)
        return Error{Errc::kUnsupported, "a zmq: sink cannot be rewritten: use another --sink"};
    // To the sink, a recomputed output is that of another job.
    std::vector<std::uint64_t> streams = numbers;
    if (!continuesSink(edit, sink)) streams.push_back(~numbers.back());
    return previewFilling(disk, {{}, edit.schema, {sink}}, sink, streams);
}

Status checkSinkHistory(Disk& disk, const JobEdit& edit, const DataDirectory& data,
                        const SinkUri& sink)
{
    const std::size_t index = outputOfSink(edit, sink);
    const std::optional<std::string>& storedName = edit.outputs[index].keptFrom;
    if (!storedName || (holdsResults(sink) && edit.plan.outputs[index].materialized)) return {};
    for (std::size_t i = 0; i < edit.stages.size(); ++i)
        if (edit.stages[i].losesFrames && edit.plan.stages[i].output == index)
            return Error{Errc::kUnsupported, "sink " + sink.uri + " is new, and cannot receive the "
                         "earlier rows of " + *storedName + " after this change"}
                .withAdvice("change the sinks or partitions first, and then the query");
    SinkUri stored = sink;
    stored.output = *storedName;
    FS_TRY(const bool isWhole, hasAllOutputs(disk, data.path(), {stored}));
    FS_TRY(const std::uint64_t owner, ownerOfSink(disk, {{}, edit.schema, {sink}}, sink));
    if (isWhole || (owner == 0 && !holdsResults(sink))) return {};
    return Error{Errc::kGap, "sink " + sink.uri + " cannot be rewritten: retention has deleted "
                                 + "earlier rows of " + *storedName}
        .withAdvice("keep its names, or write the further rows to a new file or topic");
}

}  // namespace foreshard
