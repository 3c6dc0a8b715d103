#include "engine/job/directory/sink_change.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/wire/codec.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/job/archive/archive.h"
#include "engine/job/directory/filling_plan.h"
#include "engine/job/directory/resink.h"
#include "engine/job/directory/sink_check.h"
#include "engine/job/directory/sink_name.h"
#include "engine/job/directory/source_guard.h"

#include <filesystem>
#include <sstream>

namespace foreshard {
namespace {

void sayFilled(const SinkUri& sink, SinkFilling::Content content, std::uint64_t rows,
               const LogSink& log)
{
    if (content == SinkFilling::Content::kNothing)
        log(LogLevel::kWarning, "sink " + sink.uri + " receives only new outputs: retention has "
                                "deleted the records of earlier ones");
    else
        log(LogLevel::kInfo,
            "sink " + sink.uri + " now has all the job's "
                + (content == SinkFilling::Content::kResults ? "results: " : "outputs: ")
                + std::to_string(rows) + (sink.output.empty() ? " row" : " change")
                + (rows == 1 ? "" : "s"));
}

Status fillAddedSink(Disk& disk, const SinkSettings& options, const SinkUri& sink,
                     const std::vector<std::uint64_t>& numbers, const LogSink& log)
{
    FS_CHECK(!numbers.empty());
    using Content = SinkFilling::Content;
    FS_TRY(const std::uint64_t owner, checkAddable(disk, options, sink, numbers));
    SinkFilling filling{numbers.back(), owner == 0 ? numbers.back() : owner};
    filling.resumes = sink.kind == SinkKind::kBroker;
    FS_TRY(const bool isWhole, hasAllOutputs(disk, options.dataDirectory, {sink}));
    filling.content = planFilling(sink, isWhole).content;
    if (filling.content == Content::kNothing && owner == filling.stream)
        return Error{Errc::kGap, "sink " + sink.uri + " cannot be added again: retention has "
"deleted records that it may lack: use another --sink"};
    if (filling.resumes && owner == filling.stream)
        return catchUpAddedSink(disk, options.dataDirectory, sink, owner, log);
    FS_TRY(const std::uint64_t rows,
           fillSink(disk, {.data = options.dataDirectory, .sink = {}, .log = log}, sink, filling)
               .during("add sink " + sink.uri));
    crashPoint("change.sink.filled");
    sayFilled(sink, filling.content, rows, log);
    return {};
}

Status detachOmitted(Disk& disk, const DataDirectory& data, SinkDifference& sinks,
                     const LogSink& log)
{
    for (const auto& [slot, sink] : sinks.omitted) {
        if (slot > 0) {
            FS_TRY_STATUS(disk.remove(data.sinkBinding(slot)));
        } else {
            auto promoted = sinks.kept.extract(sinks.kept.begin());
            FS_TRY_STATUS(disk.rename(data.sinkBinding(promoted.key()), data.sinkBinding(0)));
            sinks.kept[0] = promoted.mapped();
        }
        log(LogLevel::kWarning,
            "sink " + sink.uri + " is detached and receives no further outputs");
    }
    return disk.syncDirectory(data.path());
}

}  // namespace

bool appliesAtOnce(const SinkDifference& difference)
{
    return (difference.omitted.empty() || !difference.kept.empty())
           && std::ranges::count(difference.added, SinkUri::Kind::kZmq, &SinkUri::kind) == 0;
}

Result<std::vector<std::uint64_t>> streamNumbersOf(Disk& disk, const DataDirectory& data)
{
    const Result<Bytes> text = disk.readWhole(data.streamNumbers());
    if (!text.ok() && text.error().code != Errc::kNotFound) return text.error();
    std::istringstream lines(text.ok() ? *text : Bytes());
    std::vector<std::uint64_t> numbers;
    for (std::uint64_t number = 0; lines >> number && number != 0;)
        numbers.push_back(number);
    FS_TRY(const auto bound, boundSinks(disk, data));
    if (bound.empty()) return numbers;
    std::erase(numbers, bound.at(0).stream);
    numbers.push_back(bound.at(0).stream);
    return numbers;
}

Status storeStreamNumbers(Disk& disk, const DataDirectory& data,
                          const std::vector<std::uint64_t>& numbers)
{
    std::string text;
    for (const std::uint64_t number : numbers)
        text += std::to_string(number) + '\n';
    return disk.writeWhole(data.streamNumbers(), text);
}

Result<std::uint64_t> checkAddable(Disk& disk, const SinkSettings& options, const SinkUri& sink,
                                   const std::vector<std::uint64_t>& numbers)
{
    namespace fs = std::filesystem;
    const std::string name = "sink " + sink.uri;
    FS_TRY_STATUS(refuseTheSource(options.schema, sink));
    FS_TRY(const std::uint64_t owner, ownerOfSink(disk, options, sink).during(name));
    std::error_code unknown;
    const bool isFilled =
        sink.kind == SinkUri::Kind::kFile && fs::file_size(sink.target, unknown) > 0 && !unknown;
    if (owner == 0 ? isFilled : std::ranges::count(numbers, owner) == 0)
        return Error{Errc::kInvalid, name + " has other contents: they would be overwritten: use "
                                            "another --sink, or delete them"};
    if (sink.kind == SinkKind::kBroker && owner != 0 && owner != numbers.back())
        return Error{Errc::kUnsupported, name + " has the outputs of the old job: a broker cannot "
                                                "take them back: use another topic or subject, or "
                                                "apply the change only to new input (--from-now)"};
    return owner;
}

Status changeSinks(Disk& disk, Random& random, const SinkSettings& options, const LogSink& log)
{
    const DataDirectory data = options.dataDirectory;
    FS_TRY(SinkDifference sinks, compareSinks(disk, options));
    FS_TRY(std::vector<std::uint64_t> numbers, streamNumbersOf(disk, data));
    if (numbers.empty()) {
        numbers = {random.next() | 1U};
        FS_TRY_STATUS(storeStreamNumbers(disk, data, numbers));
    }
    for (const SinkUri& sink : sinks.added)
        FS_TRY_STATUS(previewFilling(disk, options, sink, numbers));
    // A sink that cannot be added leaves the bindings as they are.
    for (const SinkUri& sink : sinks.added)
        FS_TRY_STATUS(fillAddedSink(disk, options, sink, numbers, log));
    FS_TRY_STATUS(detachOmitted(disk, data, sinks, log));
    std::size_t slot = 0;
    for (const SinkUri& sink : sinks.added) {
        while (sinks.kept.contains(slot))
            ++slot;
        const SinkBinding binding{storedSinkName(sink.uri), sink.mode, numbers.back()};
        FS_TRY_STATUS(disk.writeWhole(data.sinkBinding(slot++), encodeSinkBinding(binding)));
    }
    return {};
}

Status catchUpAddedSink(Disk& disk, const std::string& dataDirectory, const SinkUri& sink,
                        std::uint64_t stream, const LogSink& log)
{
    FS_TRY(const SinkCatchUp done,
           catchUpSink(disk, {.data = dataDirectory, .sink = {}, .log = log}, sink, stream)
               .during("add sink " + sink.uri));
    sayFilled(sink, done.content, done.rows, log);
    return {};
}

}  // namespace foreshard
