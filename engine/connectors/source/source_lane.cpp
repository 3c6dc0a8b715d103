#include "engine/connectors/source/source_lane.h"

#include "engine/common/model/job/job.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/connectors/source/files/file_ledger.h"
#include "engine/connectors/source/files/source_file.h"

namespace foreshard {

Status SourceLane::open(const SourceRequest& request, const SourceCursor& at)
{
    StreamSchema schema = request.schema;
    named_ = schema.sources[index_];
    schema.source = named_.uri;
    FS_TRY(const SourceUri uri, parseSourceUri(named_.uri));
    FS_TRY(const Job job, jobOf(schema));
    kind_ = uri.kind;
    keepOpen_ = request.help.time.keepOpen;
    timed_ = job.reachMs() > 0 && mayHaveEventTime(schema, index_);
    at_ = at;
    // After reprocessing, the cursor has the times of the old job.
    for (std::int64_t* ms : {&at_.position.latestMs, &at_.position.streamTimeMs})
        *ms = timed_ ? std::min(*ms, request.resumeAt.latestMs) : kNoTime;
    FS_TRY(check_, TimeCheck::of(schema, index_));
    check_.setLatest(at_.position.latestMs);
    stored_.insideLongLine = at.insideLongLine;
    SourceHelp help = request.help;
    help.only = index_;
    if (help.doors != nullptr && !help.doors->dataDirectory.empty())
        prefixPath_ =
            pathForSource(DataDirectory(help.doors->dataDirectory).sourcePrefix(), index_);
    FS_TRY_STATUS(loadPrefix());
    FS_TRY(source_, openSource(schema, disk_, at_.position, request.ratePerSecond, &stored_,
                               request.finishAtEnd, help));
    return {};
}

Status SourceLane::loadPrefix()
{
    if (prefixPath_.empty() || at_.position.byte == 0) return {};
    const Result<Bytes> file = disk_.readWhole(prefixPath_);
    if (!file.ok()) return file.error().code == Errc::kNotFound ? Status{} : file.error();
    FS_TRY(const BytesView prefix,
           openSourceFile(kPrefixMagic, *file, "the beginning of the source")
               .during("read " + prefixPath_));
    stored_.prefix = prefix.substr(0, at_.position.byte);
    return {};
}

InputTime SourceLane::takeTime()
{
    InputTime time = time_;
    time.streamMs = timeMs();
    time.latestMs = at_.position.latestMs;
    time.caughtUp = time.caughtUp || time.ended;
    time.isLoaded = isLoaded_;
    time_.hasRows = false;
    return time;
}

// A busy source never has an empty read, so reaching its first known end is enough.
void SourceLane::noteLoading(bool hasNewSight)
{
    isLoaded_ = isLoaded_ || time_.caughtUp || time_.ended;
    if (isLoaded_ || !hasNewSight || !sight_.waitingFor.empty()) return;
    std::uint64_t position = 0;
    std::uint64_t end = 0;
    for (const SourcePart& part : sight_.parts) {
        position += part.position;
        end += part.end;
    }
    // A broker that has not answered yet shows the stored position as its end.
    if (firstEnd_ == 0 && (position < end || !time_.behind)) firstEnd_ = end;
    isLoaded_ = firstEnd_ > 0 && position >= firstEnd_;
}

Result<ParsedBatch> SourceLane::read(std::size_t bytesMax, Instant now, WallMillis wallMs,
                                     std::int64_t heldBackAtMs)
{
    Result<Source::Batch> batch = source_->read(bytesMax, now);
    if (!batch.ok()) {
        const Error& error = batch.error();
        return error.message.starts_with(named_.uri) ? error : error.during(named_.uri);
    }
    ParsedBatch& parsed = batch->parsed;
    const std::size_t rows = parsed.records.size();
    if (batch->sight) sight_ = std::move(*batch->sight);
    time_ = std::move(batch->takeTimes().front());
    noteLoading(batch->sight.has_value());
    time_.caughtUp = time_.caughtUp && sight_.waitingFor.empty();
    backlog_ = batch->hasBacklog || batch->after.byte > at_.position.byte + bytesMax / 2;
    // Each member of a stream stores its position, so that any other member can be removed.
    if (rows == 0 && hasTransactions(batch->after.cursor))
        at_.position.cursor = batch->after.cursor;
    if (rows == 0 && timed_) advanceTime(parsed.records, heldBackAtMs);
    if (rows == 0) return std::move(parsed);

    FS_TRY_STATUS(fingerprint(*batch));
    findOrigins(*batch);
    SourcePosition& after = batch->after;
    after.cursor = Bytes(withoutRowOrigins(after.cursor));
    after.latestMs = at_.position.latestMs;
    after.streamTimeMs = timeMs();
    at_ = {std::move(after), endsInsideLongLine(parsed.records.back())};
    if (parsed.origin.empty()) parsed.origin = named_.name;
    parsed.deferred.emplace_back([rows, index = index_](ParsedBatch& read) {
        std::fill_n(read.records.sources.materialize(rows), rows, static_cast<std::uint8_t>(index));
    });
    if (timed_ || parsed.deferred.size() == 1) parsed.readFields();
    if (!timed_) return std::move(parsed);
    if (!batch->timesChecked) check_.check(parsed, 0, rows, {{}, true, wallMs});
    advanceTime(parsed.records, heldBackAtMs);
    return std::move(parsed);
}

Status SourceLane::fingerprint(Source::Batch& batch)
{
    batch.after.hash = 0;
    if (!source_->comparable()) return {};
    const std::uint64_t from = at_.position.byte;
    // A pipe that continues with new bytes only has no fingerprint of the earlier ones.
    if (stored_.fingerprint.bytes() == from) {
        for (const BytesView piece : batch.parsed.pieces)
            stored_.fingerprint.add(piece);
        batch.after.hash = stored_.fingerprint.hash();
    }
    if (source_->replayable() || prefixPath_.empty() || from >= kResumePrefixBytes) return {};
    for (const BytesView piece : batch.parsed.pieces)
        stored_.prefix.append(piece.substr(0, kResumePrefixBytes - stored_.prefix.size()));
    return disk_.writeWhole(prefixPath_, sealSourceFile(kPrefixMagic, stored_.prefix));
}

void SourceLane::findOrigins(const Source::Batch& batch)
{
    const ParsedBatch& parsed = batch.parsed;
    const Bytes& cursor = batch.after.cursor;
    if (auto listed = rowOriginsIn(cursor, at_.position.nextOffset, batch.after.nextOffset)) {
        origins_ = std::move(*listed);
    } else {
        const bool isSet = kind_ == SourceKind::kFile && !cursor.empty();
        origins_.origins = {{isSet ? FileLedger::currentOf(cursor).first : 1,
                             isSet ? parsed.origin : named_.name, parsed.lines.front() - 1}};
        origins_.ofRow.assign(parsed.records.size(), 0);
    }
    for (RowOrigin& origin : origins_.origins)
        origin.number = originNumber(index_, origin.number);
}

void SourceLane::advanceTime(RecordColumns& records, std::int64_t heldBackAtMs)
{
    SourcePosition& at = at_.position;
    std::int64_t latestMs = kNoTime;
    std::int64_t* const streamTimes = records.streamTimes.materialize(records.size());
    for (std::size_t row = 0; row < records.size(); ++row) {
        latestMs = std::max(latestMs, records.timeOf(row));
        at.streamTimeMs = std::max(at.streamTimeMs, streamTimes[row]);
        streamTimes[row] = std::min(at.streamTimeMs, heldBackAtMs);
    }
    time_.hasRows = latestMs != kNoTime;
    at.latestMs = std::max(at.latestMs, latestMs);
    at.streamTimeMs = std::max(at.streamTimeMs, time_.streamMs);
}

}  // namespace foreshard
