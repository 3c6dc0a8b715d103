#include "engine/connectors/source/source.h"

#include "engine/common/base/mutant.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/source/files/file_set_source.h"
#include "engine/connectors/source/interleaved_source.h"
#include "engine/connectors/source/merged_source.h"
#include "engine/connectors/source/push_queue.h"
#include "engine/connectors/source/pushed_source.h"
#include "engine/connectors/source/shares/share.h"
#include "engine/connectors/source/synth.h"
#include "engine/connectors/source/text_source.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

namespace foreshard {
namespace {

Result<std::unique_ptr<Source>> openText(const SourceRequest& request, Disk& disk,
                                         const SourceUri& uri, StoredStream* stored)
{
    const SourceHelp& help = request.help;
    const std::size_t which = help.only.value_or(0);
    const std::string& name = help.only ? request.schema.sources[which].uri : request.schema.source;
    if (isFileSet(request, uri)) return openFileSet(request, disk, uri);
    TextSource::Options options{name, request.ratePerSecond, request.finishAtEnd};
    options.writersChange =
        help.doors != nullptr && help.doors->follow && !request.finishAtEnd && uri.path != "-";
    FS_TRY(auto parser, makeParser(request.schema, uri.format, which).during(name));
    parser->deferFields(help.deferBytesMin);
    if (uri.kind == SourceKind::kPushed) {
        FS_CHECK(help.pushed != nullptr);
        const bool isDivided = help.doors != nullptr && help.doors->partition.count > 1;
        if (isDivided && !mutant(Mutant::kAckBeforeShuffle)) help.pushed->followSource();
        return openPushed(name, std::move(parser), *help.pushed, request.resumeAt,
                          request.ratePerSecond);
    }
    FS_TRY(const Dialect dialect, dialectOf(request.schema, which));
    FS_TRY(std::unique_ptr<Input> input, disk.openInput(uri.path));
    const bool final = request.finishAtEnd || (!input->seekable() && !options.writersChange);
    auto text = std::make_unique<TextInput>(std::move(input),
                                            TextDecoder::Options{dialect.encoding}, final);
    FS_TRY(auto source,
           TextSource::open(options, std::move(text), std::move(parser), request.resumeAt, stored));
    return {std::move(source)};
}

Result<std::unique_ptr<Source>> openBroker(const SourceRequest& request)
{
    const SourceDoors* doors = request.help.doors;
    if (doors != nullptr && doors->openBroker) return doors->openBroker(request);
    return Error{Errc::kUnsupported,
                 "a broker cannot be read here: only `foreshard run` reads brokers: use a file, "
                 "such as the output of `foreshard rebuild`"};
}

}  // namespace

std::vector<InputTime> Source::Batch::takeTimes()
{
    if (times.size() <= 1) {
        times.resize(1);
        times.front().caughtUp = parsed.records.empty() && !hasBacklog && !times.front().behind;
        times.front().ended = end;
    }
    return std::exchange(times, {});
}

Result<std::unique_ptr<Source>> openSource(const StreamSchema& schema, Disk& disk,
                                           const SourcePosition& resumeAt, double ratePerSecond,
                                           StoredStream* stored, bool finishAtEnd,
                                           const SourceHelp& help)
{
    if (!std::isfinite(ratePerSecond) || ratePerSecond < 0)
        return Error{Errc::kInvalid,
                     "invalid rate: it is not a number of records per second: use a positive "
                     "number, or 0 for no limit"};
    const SourceRequest request{schema, resumeAt, ratePerSecond, finishAtEnd, help, &disk};
    if (help.doors != nullptr && help.doors->openInstead) return help.doors->openInstead(request);
    if (auto empty = openEmptyShare(request)) return empty;
    if (!schema.sources.empty() && !help.only)
        return needsInterleaving(request)
                   ? openInterleaved(request, disk)
                   : openMerged(schema, disk, resumeAt, ratePerSecond, finishAtEnd, help);
    const std::string& name = help.only ? schema.sources.at(*help.only).uri : schema.source;
    FS_TRY(const SourceUri uri, parseSourceUri(name));
    if (uri.kind == SourceKind::kServer || uri.isColumnar()) return openBroker(request);
    std::unique_ptr<Source> source;
    if (uri.kind == SourceKind::kSynth) {
        FS_TRY(const SynthOptions options, synthOptions(uri, schema));
        FS_TRY(ValueFields values, ValueFields::of(schema, 0, EmptyFields::kMissing));
        source = std::make_unique<SynthSource>(schema.source, options, std::move(values), resumeAt,
                                               ratePerSecond);
        return source;
    }
    return openText(request, disk, uri, stored);
}

}  // namespace foreshard
