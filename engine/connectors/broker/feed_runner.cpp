#include "engine/connectors/broker/feed_runner.h"

#include "engine/common/env/real/helper_thread.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/row_shaper.h"

#include <algorithm>
#include <system_error>

namespace foreshard {
namespace {

constexpr Nanos kClosePatience = 3s;

Status checkDialectOfMessages(const StreamSchema& schema, std::size_t source)
{
    FS_TRY(const Dialect dialect, dialectOf(schema, source));
    FS_TRY(const SourceUri uri, parseSourceUri(schema.source));
    const bool ofFiles = !dialect.header || !dialect.columns.empty() || !dialect.comment.empty()
                         || !dialect.recordStart.empty() || !dialect.encoding.empty();
    if (!ofFiles) return checkDialect(dialect, uri.format);
    return Error{Errc::kInvalid,
                 "--no-header, --columns, --comment, --record-start and --encoding apply only to "
                 "files: a message is one UTF-8 record: remove them, and name its columns with "
                 "format=csv&columns=a,b"};
}

Result<std::unique_ptr<RecordFormat>> formatOfValues(const StreamSchema& schema, ValueFormat format,
                                                     std::size_t source)
{
    if (format == ValueFormat::kLines) return makeLinesFormat(schema, source);
    FS_TRY(const StreamSchema own, schemaOfSource(schema, source));
    if (!own.pattern.empty())
        return Error{Errc::kInvalid,
                     "--pattern cannot be used: the values are not read as lines: add format=lines "
                     "to the source"};
    return format == ValueFormat::kCsv ? makeCsvFormat(schema, source)
                                       : makeJsonlFormat(schema, source);
}

}  // namespace

Result<FeedSetup> FeedSetup::of(const std::string& uri, const SourceRequest& request,
                                const FeedFactory& feeds)
{
    FS_TRY(FeedOptions options, parseFeedOptions(uri));
    // Before the settings file is read, because other programs may share that file.
    for (const auto& [name, value] : options.address.traits().sourceDefaults)
        options.address.settings.emplace(name, value);
    FS_TRY(options.address, withSettingsFile(options.address));
    options.finishAtEnd = request.finishAtEnd;
    FS_TRY(const Job job, jobOf(request.schema));
    const std::size_t which = request.help.only.value_or(0);
    options.timed = job.reachMs() > 0;
    options.keepOpen = options.timed && request.finishAtEnd && request.help.time.keepOpen;
    FS_TRY_STATUS(checkDialectOfMessages(request.schema, which));
    FS_TRY(MessageRows rows, MessageRows::make(options, request.schema, which));
    if (const SourceDoors* const doors = request.help.doors) {
        options.share = doors->partition;
        options.periods.read = doors->readPeriod;
    }
    FS_TRY(const RowShaper shaper, RowShaper::make(request.schema, which, EmptyFields::kMissing));
    options.registry.readsRecordName =
        std::ranges::count(shaper.inputs(), BytesView(kRecordNameField)) > 0;
    options.simulated = feeds.simulated;
    return FeedSetup{std::move(options), std::move(rows), feeds.make};
}

Result<std::unique_ptr<RecordFormat>> FeedSetup::makeFormat(const SourceRequest& request) const
{
    FS_TRY(auto format,
           formatOfValues(request.schema, options.format, request.help.only.value_or(0)));
    if (!rows.headerLine().empty()) FS_TRY_STATUS(format->readHeader(rows.headerLine()));
    return format;
}

FeedRunner::~FeedRunner()
{
    if (!thread_.joinable()) return;
    if (queue_->close(kClosePatience))
        thread_.join();
    else
        thread_.detach();  // it owns all that it uses
}

Status FeedRunner::start(FeedSetup setup, std::vector<LogPartition> stored, Offset records)
{
    out_ = std::make_shared<FeedWriter>(std::move(setup.options), std::move(setup.rows), queue_,
                                        std::move(stored), records);
    FS_TRY(feed_, setup.makeFeed(*out_));
    if (out_->options().simulated) return {};
    try {
        thread_ = startHelperThread("fs-feed",
                                    [out = std::move(out_), feed = std::move(feed_)]() mutable {
                                        runFeed(*feed, *out);
                                        feed.reset();
                                        out->queue().leave();
                                    });
    } catch (const std::system_error&) {
        return Error{
            Errc::kIo,
            "cannot start the broker reader thread: too many threads: raise the limit (ulimit -u)"};
    }
    return {};
}

void FeedRunner::poll()
{
    if (feed_) stepFeed(*feed_, *out_, 0ms);
}

void nameFaultyRow(ParsedBatch& batch, std::size_t row, const PartitionId& id, std::uint64_t offset)
{
    BytesView& raw = batch.records.raw[row];
    if (raw.starts_with('{'))
        raw = batch.arena.store(withOrigin(raw, id.name() + "@" + std::to_string(offset)));
}

}  // namespace foreshard
