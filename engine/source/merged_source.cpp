#include "engine/source/merged_source.h"

#include "engine/source/pacer.h"
#include "engine/source/row_reader.h"
#include "engine/source/source_uri.h"
#include "engine/wire/little_endian.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

struct Feed {
    StoredStream stored;
    std::unique_ptr<Source> source;
    SourcePosition position;  // behind what was taken; `latestMs` is its own
    // Shared with the merged batches, whose records point into it.
    std::shared_ptr<Source::Batch> batch = std::make_shared<Source::Batch>();
    std::size_t next = 0;  // in it
    BytesView unhashed;    // taken, and not yet in the fingerprint
    SourcePart part;

    const RecordColumns& records() const { return batch->parsed.records; }
    bool hasRecord() const { return next < records().size(); }
    bool silent() const { return !hasRecord() && !batch->end; }
    // What is not applied need not wait for its turn.
    std::int64_t turn() const
    {
        if (!hasRecord()) return kNeverMs;
        return records().isData(next) ? records().eventTimes[next] : kNoTime;
    }

    // Adjacent rows are hashed together.
    void hashLater(BytesView raw)
    {
        if (raw.begin() != unhashed.end()) hashNow();
        unhashed = unhashed.empty() ? raw : BytesView(unhashed.begin(), raw.end());
    }
    void hashNow() { stored.fingerprint.add(std::exchange(unhashed, {})); }

    void readCursor(NumberReader& cursor)
    {
        for (std::uint64_t* number : {&position.byte, &position.line, &position.hash})
            *number = cursor.take<std::uint64_t>();
        position.latestMs = cursor.take<std::int64_t>();
        stored.insideLongLine = cursor.take<std::uint8_t>() != 0;
    }
    void writeCursor(Bytes& cursor) const
    {
        for (const std::uint64_t number : {position.byte, position.line, stored.fingerprint.hash()})
            appendNumber(cursor, number);
        appendNumber(cursor, position.latestMs);
        appendNumber(cursor, std::uint8_t{stored.insideLongLine});
    }
};

class MergedSource final : public Source {
public:
    MergedSource(std::vector<Feed> feeds, SourcePosition position, double rate, bool waits)
        : feeds_(std::move(feeds)), position_(std::move(position)), pacer_(rate), waits_(waits)
    {
    }

    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    std::string describe() const override { return feeds_.front().source->describe(); }
    std::uint64_t openRowLine() const override
    {
        for (const Feed& feed : feeds_)
            if (feed.source->openRowLine() != 0) return feed.source->openRowLine();
        return 0;
    }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }  // each file by itself
    bool continues() const override { return false; }

private:
    void take(Feed& feed, std::int64_t heldBackAtMs, ParsedBatch& out);

    std::vector<Feed> feeds_;
    SourcePosition position_;
    Pacer pacer_;
    bool waits_;  // for a file that has nothing for now
};

Result<Source::Batch> MergedSource::read(std::size_t bytesMax, Instant now)
{
    Batch batch;
    std::size_t recordsMax = pacer_.allowed(now);
    batch.due = pacer_.due(now);
    std::int64_t heldBackAtMs = kNeverMs;
    for (Feed& feed : feeds_) {
        if (feed.silent()) {
            FS_TRY(Batch read, feed.source->read(bytesMax, now));
            if (read.sight) feed.part = read.sight->parts.front();
            batch.parsed.invalidUtf8 += read.parsed.invalidUtf8;
            batch.parsed.slowRows += read.parsed.slowRows;
            feed.batch = std::make_shared<Batch>(std::move(read));
            feed.next = 0;
        }
        batch.parsed.borrowed.push_back(feed.batch);
        const RecordColumns& records = feed.records();
        RecordColumns& merged = batch.parsed.records;
        merged.setFields({std::max(merged.numbers.size(), records.numbers.size()),
                          std::max(merged.texts.size(), records.texts.size())});
        if (batch.parsed.absentField.empty())
            batch.parsed.absentField = feed.batch->parsed.absentField;
        if (feed.silent()) heldBackAtMs = std::min(heldBackAtMs, feed.position.latestMs);
        if (feed.silent() && waits_) recordsMax = 0;
    }
    const auto earlier = [](const Feed& a, const Feed& b) { return a.turn() < b.turn(); };
    const std::uint64_t end = position_.byte + bytesMax;
    batch.parsed.records.renumber(position_.nextOffset);
    while (batch.parsed.records.size() < recordsMax && position_.byte < end) {
        Feed& feed = *std::min_element(feeds_.begin(), feeds_.end(), earlier);
        if (!feed.hasRecord()) break;
        take(feed, heldBackAtMs, batch.parsed);
        if (feed.silent()) break;
    }
    pacer_.take(batch.parsed.records.size());
    batch.end = true;
    position_.cursor.clear();
    batch.sight.emplace().unit = "bytes";
    for (Feed& feed : feeds_) {
        feed.hashNow();
        feed.writeCursor(position_.cursor);
        batch.sight->parts.push_back(feed.part);
        batch.end = batch.end && feed.batch->end && !feed.hasRecord();
    }
    batch.after = position_;
    return batch;
}

void MergedSource::take(Feed& feed, std::int64_t heldBackAtMs, ParsedBatch& out)
{
    const RecordColumns& from = feed.records();
    const std::vector<std::uint64_t>& lines = feed.batch->parsed.lines;
    const std::size_t row = feed.next++;
    const std::size_t to = out.records.size();
    out.records.append(from, row);
    out.lines.push_back(lines[row]);
    out.records.sources.set(to, static_cast<std::uint8_t>(&feed - feeds_.data()));
    feed.position.latestMs = std::max(feed.position.latestMs, from.streamTimes[row]);
    out.records.streamTimes.set(to, std::min(from.streamTimes[row], heldBackAtMs));

    const bool rowStart = !std::exchange(feed.stored.insideLongLine, false);
    if (!from.isData(row)) {
        const RecordView record = from[row];
        countRejected(record, rowStart, out);
        feed.stored.insideLongLine = endsInsideLongLine(record);
    }
    const BytesView raw = from.raw[row];
    feed.hashLater(raw);
    const std::uint64_t passed = feed.hasRecord() ? lines[row + 1] - lines[row] : lineFeeds(raw);
    for (SourcePosition* position : {&feed.position, &position_}) {
        position->byte += raw.size();
        position->line += passed;
        ++position->nextOffset;
    }
}

}  // namespace

std::uint64_t linesOfSource(BytesView cursor, std::size_t source)
{
    NumberReader reader(cursor);
    Feed feed;
    for (std::size_t i = 0; i <= source; ++i)
        feed.readCursor(reader);
    return feed.position.line;
}

Result<std::unique_ptr<Source>> openMerged(const StreamSchema& schema, Disk& disk,
                                           const SourcePosition& resumeAt, double ratePerSecond,
                                           bool finishAtEnd, SourceHelp help)
{
    std::vector<Feed> feeds(schema.sources.size());
    NumberReader cursor(resumeAt.cursor);
    for (std::size_t i = 0; i < feeds.size(); ++i) {
        Feed& feed = feeds[i];
        if (resumeAt.byte > 0) feed.readCursor(cursor);
        if (!cursor.ok())
            return Error{Errc::kCorrupt,
                         "the buffer boxes do not say where each source stands: they are of "
                         "another stream: restore the data directory from a copy"};
        const Error noFile{Errc::kUnsupported, "--source " + schema.sources[i].uri
                             + ": one of several sources must be a file, to be read again after "
                               "a crash: write it to one, which may grow"};
        FS_TRY(const SourceUri uri, parseSourceUri(schema.sources[i].uri));
        if (uri.kind != SourceKind::kFile) return noFile;
        help.only = i;
        help.deferBytesMin = SIZE_MAX;  // merging needs the event times
        FS_TRY(feed.source,
               openSource(schema, disk, feed.position, 0, &feed.stored, finishAtEnd, help));
        if (!feed.source->replayable()) return noFile;
    }
    return {std::make_unique<MergedSource>(std::move(feeds), resumeAt, ratePerSecond, finishAtEnd)};
}

}  // namespace foreshard
