#include "app/cli/run/retry.h"

#include "app/cli/commands.h"
#include "engine/common/model/status/output_error.h"
#include "engine/server/report/operator_report.h"
#include "engine/server/sql/retried_tables.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/archive/rejects.h"
#include "engine/job/directory/sink_name.h"
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/format/text_decoder.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/rows/more_values.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/connectors/source/time_check.h"
#include "engine/common/wire/codec.h"

#include <deque>

namespace foreshard {
namespace {

constexpr std::size_t kBatchBytes = 1U << 20U;
constexpr std::size_t kBatchesMax = 1024;
using Batches = std::deque<ParsedBatch>;

// It never ends: an end would close every window of the stream.
class RetrySource final : public Source {
public:
    RetrySource(Batches& batches, const SourceRequest& request)
        : batches_(batches), position_(request.resumeAt), sources_(request.schema.sources.size())
    {
    }

    Result<Batch> read(std::size_t /*bytesMax*/, Instant now) override
    {
        Batch batch;
        if (!batches_.empty()) {
            batch.parsed = std::move(batches_.front());
            batches_.pop_front();
        }
        batch.parsed.records.renumber(position_.nextOffset);
        position_.nextOffset += batch.parsed.records.size();
        batch.after = position_;
        batch.endsInTransaction = isInTransaction(position_.cursor, sources_);
        batch.due = {now};
        batch.timesChecked = true;
        return batch;
    }
    std::string describe() const override { return "rejected rows"; }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }

private:
    Batches& batches_;
    SourcePosition position_;
    std::size_t sources_;
};

Result<StreamSchema> changed(const StreamSchema& stored, const RunWords& words)
{
    if (traitsOf(stored).declaresTables
        && !(words.key + words.value + words.time + words.type).empty())
        return Error{Errc::kInvalid, "--key, --value, --time or --type: the tables of a SQL job "
                                     "define its fields: compute a column with --let"};
    StreamSchema schema = stored;
    for (const auto& [from, to] : {std::pair{&words.pattern, &schema.pattern},
                                   {&words.key, &schema.keyField},
                                   {&words.time, &schema.timeField},
                                   {&words.type, &schema.typeField},
                                   {&words.value, &schema.valueField},
                                   {&words.where, &schema.where}})
        if (!from->empty()) *to = *from;
    std::ptrdiff_t added = 0;
    for (const std::string& let : words.lets) {
        const auto old = std::find_if(schema.lets.begin() + added, schema.lets.end(),
                                      [&let](const std::string& one) {
                                          return splitName(one).first == splitName(let).first;
                                      });
        if (old != schema.lets.end())
            *old = let;
        else
            schema.lets.insert(schema.lets.begin() + added++, let);
    }
    // The boxes have the text as it was decoded.
    std::erase_if(schema.dialect,
                  [](const std::string& word) { return word.starts_with("encoding="); });
    schema.dialect.insert(schema.dialect.end(), words.dialect.begin(), words.dialect.end());
    // A source's own options have priority over those of the job.
    for (NamedSource& source : schema.sources)
        if (traitsOf(stored).declaresTables)
            std::ranges::copy(words.dialect, std::back_inserter(source.options));
    for (const std::string& word : words.dialect)
        if (word.starts_with("columns=")) schema.dialect.emplace_back("no-header=true");
    FS_TRY(const Job before, jobOf(stored));
    FS_TRY(const Job after, jobOf(schema));
    if (before.fields.numbers.size() == after.fields.numbers.size()
        && keyFieldsOf(stored).size() == keyFieldsOf(schema).size())
        return schema;
    return Error{Errc::kInvalid,
                 "--key or --value: the records would not match the stored ones: use as many "
                 "fields as the run did, or compute the run's fields with --let"};
}

class RowRereader {
public:
    // `latestMs`: the latest event time of the stream.
    RowRereader(StreamSchema schema, std::int64_t latestMs, std::optional<RetriedTables> tables)
        : schema_(std::move(schema)), latestMs_(latestMs), tables_(std::move(tables))
    {
    }

    // kNone: it is a record of `out` now.
    Result<RejectReason> read(const RejectedRow& row, ParsedBatch& out);

private:
    struct Reader {
        std::unique_ptr<RecordParser> parser;
        Dialect dialect;
        TimeCheck times;
    };
    Result<Reader*> readerFor(const RejectedRow& row);

    StreamSchema schema_;
    std::int64_t latestMs_;
    std::optional<RetriedTables> tables_;
    std::map<std::pair<std::size_t, Bytes>, Reader> readers_;  // by source and header
};

Result<Bytes> decoded(BytesView raw, const Dialect& dialect)
{
    if (dialect.encoding.empty()) return Bytes(raw);
    TextDecoder decoder({dialect.encoding});
    decoder.give(raw);
    return decoder.take(true);
}

Result<RowRereader::Reader*> RowRereader::readerFor(const RejectedRow& row)
{
    const std::size_t source = row.record.source;
    Reader& reader = readers_[{source, Bytes(row.header)}];
    if (reader.parser) return &reader;
    FS_TRY(const StreamSchema own, schemaOfSource(schema_, source));
    FS_TRY(const SourceUri uri, parseSourceUri(own.source));
    FS_TRY(reader.dialect, dialectOf(schema_, source));
    FS_TRY(reader.times, TimeCheck::of(schema_, source));
    reader.times.setLatest(latestMs_);
    FS_TRY(reader.parser, makeParser(schema_, uri.format, source));
    if (reader.parser->needsHeader() && row.header.empty())
        return Error{Errc::kInvalid, "the columns of the row at offset "
            + std::to_string(row.record.offset)
            + " are unknown: its file has no header, or retention has deleted it: specify "
              "--no-header and --columns"};
    FS_TRY(const Bytes header, decoded(row.header, reader.dialect));
    FS_TRY_STATUS(reader.parser->resumeAt({}, header, Before::kOtherLines)
                      .during("the header does not match these flags (use --columns to name the "
                              "fields instead)"));
    return &reader;
}

Result<RejectReason> RowRereader::read(const RejectedRow& row, ParsedBatch& out)
{
    FS_TRY(Reader* const reader, readerFor(row));
    FS_TRY(const Bytes text, decoded(row.record.raw, reader->dialect));
    ParsedBatch parsed;
    FS_TRY_STATUS(reader->parser->feed(text, true, parsed));
    if (parsed.records.size() != 1 || parsed.records[0].kind == RecordKind::kHeader)
        return row.record.reason;
    // The rows after it have already contradicted this jump.
    TimeCheck& times = reader->times;
    if (row.record.reason == RejectReason::kFutureTime && times.latestMs() != kNoTime
        && times.isJump(parsed.records.timeOf(0) - times.latestMs()))
        return RejectReason::kFutureTime;
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    times.check(parsed, 0, 1, {{}, true, now / 1ms});
    if (tables_ && tables_->isChangelog(row.record.source)) return row.record.reason;
    Bytes values = tables_ ? tables_->valuesOf(parsed, row.record.source) : Bytes();
    RecordView record = parsed.records[0];
    if (record.kind != RecordKind::kData) return record.reason;
    if (tables_)
        out.records.setFields(tables_->fields());
    else
        values = record.moreValues;
    packValue(values, RetriedRow{row.record.offset, std::exchange(record.raw, {})});
    record.moreValues = values;
    for (BytesView* bytes : {&record.key, &record.type, &record.moreValues})
        *bytes = out.arena.store(*bytes);
    record.source = row.record.source;
    out.records.append(record);
    out.lines.push_back(row.line);
    return RejectReason::kNone;
}

// A part of a row may well read as a whole one, with a wrong value.
bool isWholeRow(const RejectedRow& row, bool askedFor)
{
    const RejectReason reason = row.record.reason;
    if (reason == RejectReason::kTornRow || reason == RejectReason::kGrownLine) return askedFor;
    return reason != RejectReason::kTooLong && reason != RejectReason::kLostInput
           && !endsInsideLongLine(row.record);
}

Result<RetryOutcome> collect(const Archive& archive, const StreamSchema& stored,
                             const RetryWords& words, Batches& batches)
{
    FS_TRY(StreamSchema schema, changed(stored, words.changes));
    if (!archive.lastFrame()) return RetryOutcome{};
    FS_TRY(const Frame last, archive.read(*archive.lastFrame()));
    FS_TRY(auto tables, RetriedTables::of(stored, schema));
    RowRereader rows(std::move(schema), last.header.sourceAfter.latestMs, std::move(tables));
    RetryOutcome outcome;
    std::size_t bytes = kBatchBytes;  // of the last batch
    FS_TRY_STATUS(forRejectedRows(archive, stored, [&](const RejectedRow& row) -> Status {
        RejectReason reason = row.record.reason;
        if (row.retriedAt || !row.rowStart || words.reason.value_or(reason) != reason) return {};
        if (bytes >= kBatchBytes) {
            outcome.more = batches.size() == kBatchesMax;
            if (outcome.more) return {};
            batches.emplace_back();
            bytes = 0;
        }
        if (isWholeRow(row, words.reason.has_value())) {
            FS_TRY(reason, rows.read(row, batches.back()));
        }
        ++(reason == RejectReason::kNone ? outcome.fed : outcome.left[reason]);
        if (reason == RejectReason::kNone) bytes += sizeof(RecordView) + 2 * row.record.raw.size();
        return {};
    }));
    return outcome;
}

Result<EngineHostOptions> optionsFor(Disk& disk, const StreamSchema& stored, const RunWords& given)
{
    RunWords words;
    words.data = given.data;
    words.sinks = given.sinks;
    words.security = given.security;
    words.predictor = words.balance = "off";
    FS_TRY(const auto bound, boundSinks(disk, words.data));
    if (!bound.empty() && (given.sinks.empty() || given.sinks.front() == SinkUri{}.uri)) {
        words.sinks.clear();
        for (const auto& [slot, sink] : bound) {
            FS_TRY(words.sinks.emplace_back(), boundSinkWords(disk, sink));
        }
    }
    FS_TRY(EngineHostOptions options, engineOptions(words, stored));
    FS_TRY(options.edge.openLookup, storedLookupsOf(stored));
    options.control.log = [](LogLevel level, std::string_view text) {
        if (level == LogLevel::kWarning) say(std::string(text), Tone::kWarning);
    };
    return options;
}

}  // namespace

Result<ClusterSnapshot> commandStoppedRun(const RunWords& words, const CommandBody& command)
{
    PosixDisk disk;
    FS_TRY(const StreamSchema stored, schemaOf(disk, words.data));
    FS_TRY(EngineHostOptions options, optionsFor(disk, stored, words));
    Batches none;
    options.edge.doors->openInstead = [&none](const SourceRequest& request) {
        return Result<std::unique_ptr<Source>>(std::make_unique<RetrySource>(none, request));
    };
    FS_TRY(const auto host, EngineHost::start(std::move(options)));
    for (bool isSent = false; !host->waitUntilOver(std::chrono::milliseconds(20));) {
        if (host->state() == EngineState::kStarting || std::exchange(isSent, true)) continue;
        host->command({.actor = "ctl", .body = command});
        host->stop();
    }
    FS_TRY_STATUS(host->outcome());
    return host->snapshot();
}

Result<RetryOutcome> retryRejects(const RetryWords& words)
{
    PosixDisk disk;
    const std::string& data = words.changes.data;
    FS_TRY(const StreamSchema stored, schemaOf(disk, data));
    FS_TRY(const Archive archive, Archive::open(disk, data));
    Batches batches;
    FS_TRY(RetryOutcome outcome, collect(archive, stored, words, batches));
    if (words.dryRun || outcome.fed == 0) return outcome;
    FS_TRY(EngineHostOptions options, optionsFor(disk, stored, words.changes));
    options.edge.doors->openInstead =
        [&](const SourceRequest& request) -> Result<std::unique_ptr<Source>> {
        if (request.resumeAt.nextOffset != archive.end())
            return Error{Errc::kStale,
                         data + " has changed: another process has used it: try again"};
        return {std::make_unique<RetrySource>(batches, request)};
    };
    FS_TRY(const auto host, EngineHost::start(std::move(options)));
    while (!host->waitUntilOver(std::chrono::milliseconds(20)))
        if (host->snapshot().source.nextOffset == archive.end() + outcome.fed) host->stop();
    FS_TRY_STATUS(host->outcome());
    const ClusterSnapshot last = host->snapshot();
    outcome.warnings = operatorWarnings(last);
    for (const StageSnapshot& stage : last.stages)
        if (stage.isInError())
            outcome.warnings.push_back(printable(outputErrorText(stage)) + ": "
                                       + kOutputErrorAdvice);
    if (last.sink.pendingBytes > 0 || !last.sink.problem.empty())
        outcome.warnings.push_back(
            "pending outputs are kept for the next `foreshard run`: "
            + (last.sink.problem.empty() ? "the sink has not confirmed them" : last.sink.problem));
    return outcome;
}

}  // namespace foreshard
