#include "engine/source/merged_source.h"

#include "engine/format/row_reader.h"
#include "engine/format/source_uri.h"
#include "engine/model/record_gather.h"
#include "engine/source/pacer.h"
#include "engine/source/read_ahead.h"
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
    ReadAhead::Batch batch = std::make_shared<Source::Batch>();
    ReadAhead ahead;
    std::size_t next = 0;      // in `batch`
    std::uint32_t picked = 0;  // its number in the merge under way
    BytesView unhashed;        // taken, and not yet in the fingerprint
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

// What one merged batch is made of.
struct Merge {
    void add(Feed& feed, std::size_t source)
    {
        feed.picked = static_cast<std::uint32_t>(batches.size());
        batches.push_back(&feed.records());
        sources.push_back(static_cast<std::uint8_t>(source));
    }
    void fill(RecordColumns& records) const
    {
        gatherFields(batches, picks, records);
        std::ranges::transform(picks, records.sources.materialize(picks.size()),
                               [this](PickedRow pick) { return sources[pick.batch]; });
        if (heldBackAtMs == kNeverMs) return;
        for (std::int64_t& ms :
             std::span(records.streamTimes.materialize(0), records.streamTimes.stored()))
            ms = std::min(ms, heldBackAtMs);
    }

    std::vector<const RecordColumns*> batches;
    std::vector<std::uint8_t> sources;  // of each of them
    std::vector<PickedRow> picks;
    std::int64_t heldBackAtMs = kNeverMs;
};

class MergedSource final : public Source {
public:
    MergedSource(std::vector<Feed> feeds, SourcePosition position, double rate, bool waits,
                 std::size_t deferBytesMin)
        : feeds_(std::move(feeds)),
          position_(std::move(position)),
          pacer_(rate),
          waits_(waits),
          deferBytesMin_(deferBytesMin)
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
    Status refill(Feed& feed, std::size_t bytesMax, Instant now, ParsedBatch& out);
    void borrow(Feed& feed, Merge& merge, ParsedBatch& out);
    void take(Feed& feed, Merge& merge, ParsedBatch& out);

    std::vector<Feed> feeds_;
    SourcePosition position_;
    Pacer pacer_;
    bool waits_;  // for a file that has nothing for now
    std::size_t deferBytesMin_;
};

Status MergedSource::refill(Feed& feed, std::size_t bytesMax, Instant now, ParsedBatch& out)
{
    feed.hashNow();
    FS_TRY(feed.batch, feed.ahead.next([&] { return feed.source->read(bytesMax, now); }, out));
    feed.next = 0;
    if (feed.batch->sight) feed.part = feed.batch->sight->parts.front();
    out.invalidUtf8 += feed.batch->parsed.invalidUtf8;
    out.slowRows += feed.batch->parsed.slowRows;
    return {};
}

void MergedSource::borrow(Feed& feed, Merge& merge, ParsedBatch& out)
{
    out.borrowed.push_back(feed.batch);
    merge.add(feed, static_cast<std::size_t>(&feed - feeds_.data()));
    if (out.absentField.empty()) out.absentField = feed.batch->parsed.absentField;
}

Result<Source::Batch> MergedSource::read(std::size_t bytesMax, Instant now)
{
    Batch batch;
    std::size_t recordsMax = pacer_.allowed(now);
    batch.due = pacer_.due(now);
    Merge merge;
    for (Feed& feed : feeds_) {
        const bool ready = !feed.silent() || feed.ahead.makeReady();
        if (ready && feed.silent()) FS_TRY_STATUS(refill(feed, bytesMax, now, batch.parsed));
        borrow(feed, merge, batch.parsed);
        if (!feed.silent()) continue;
        merge.heldBackAtMs = std::min(merge.heldBackAtMs, feed.position.latestMs);
        if (waits_ || !ready) recordsMax = 0;
    }
    const auto earlier = [](const Feed& a, const Feed& b) { return a.turn() < b.turn(); };
    const std::uint64_t begin = position_.byte;
    batch.parsed.records.renumber(position_.nextOffset);
    while (merge.picks.size() < recordsMax && position_.byte - begin < bytesMax) {
        Feed& feed = *std::min_element(feeds_.begin(), feeds_.end(), earlier);
        if (!feed.hasRecord()) break;
        take(feed, merge, batch.parsed);
        if (!feed.silent()) continue;
        if (!feed.ahead.hasRecords() || !feed.ahead.makeReady()) break;
        FS_TRY_STATUS(refill(feed, bytesMax, now, batch.parsed));
        borrow(feed, merge, batch.parsed);
    }
    if (position_.byte - begin < deferBytesMin_) {
        merge.fill(batch.parsed.records);
    } else {
        batch.parsed.deferred.emplace_back(
            [whole = std::move(merge)](ParsedBatch& out) { whole.fill(out.records); });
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

void MergedSource::take(Feed& feed, Merge& merge, ParsedBatch& out)
{
    const RecordColumns& from = feed.records();
    const std::vector<std::uint64_t>& lines = feed.batch->parsed.lines;
    const std::size_t row = feed.next++;
    merge.picks.push_back({feed.picked, static_cast<std::uint32_t>(row)});
    out.records.raw.push_back(from.raw[row]);
    out.lines.push_back(lines[row]);
    feed.position.latestMs = std::max(feed.position.latestMs, from.streamTimes[row]);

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
                         "the buffer boxes contain no position for each source: they belong to "
                         "another stream: restore the data directory from a backup"};
        const Error noFile{Errc::kUnsupported, "--source " + schema.sources[i].uri
                             + ": with several sources, each must be a file so that it can be "
                               "reread after a crash: write it to a file, which may grow"};
        FS_TRY(const SourceUri uri, parseSourceUri(schema.sources[i].uri));
        if (uri.kind != SourceKind::kFile) return noFile;
        help.only = i;
        FS_TRY(feed.source,
               openSource(schema, disk, feed.position, 0, &feed.stored, finishAtEnd, help));
        if (!feed.source->replayable()) return noFile;
    }
    return {std::make_unique<MergedSource>(std::move(feeds), resumeAt, ratePerSecond, finishAtEnd,
                                           help.deferBytesMin)};
}

}  // namespace foreshard
