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
    Source::Batch batch;
    std::size_t next = 0;  // in it
    SourcePart part;

    const RecordView* head() const
    {
        return next < batch.parsed.records.size() ? &batch.parsed.records[next] : nullptr;
    }
    bool silent() const { return head() == nullptr && !batch.end; }
    // What is not applied need not wait for its turn.
    std::int64_t turn() const
    {
        if (head() == nullptr) return kNeverMs;
        return head()->kind == RecordKind::kData ? head()->eventTimeMs : kNoTime;
    }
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
            FS_TRY(feed.batch, feed.source->read(bytesMax, now));
            feed.next = 0;
            if (feed.batch.sight) feed.part = feed.batch.sight->parts.front();
            batch.parsed.invalidUtf8 += feed.batch.parsed.invalidUtf8;
        }
        if (batch.parsed.absentField.empty())
            batch.parsed.absentField = feed.batch.parsed.absentField;
        if (feed.silent()) heldBackAtMs = std::min(heldBackAtMs, feed.position.latestMs);
        if (feed.silent() && waits_) recordsMax = 0;
    }
    const auto earlier = [](const Feed& a, const Feed& b) { return a.turn() < b.turn(); };
    const std::uint64_t end = position_.byte + bytesMax;
    while (batch.parsed.records.size() < recordsMax && position_.byte < end) {
        Feed& feed = *std::min_element(feeds_.begin(), feeds_.end(), earlier);
        if (feed.head() == nullptr) break;
        take(feed, heldBackAtMs, batch.parsed);
        if (feed.silent()) break;
    }
    pacer_.take(batch.parsed.records.size());
    batch.end = true;
    position_.cursor.clear();
    batch.sight.emplace().unit = "bytes";
    for (const Feed& feed : feeds_) {
        feed.writeCursor(position_.cursor);
        batch.sight->parts.push_back(feed.part);
        batch.end = batch.end && feed.batch.end && feed.head() == nullptr;
    }
    batch.after = position_;
    return batch;
}

void MergedSource::take(Feed& feed, std::int64_t heldBackAtMs, ParsedBatch& out)
{
    RecordView& record = out.records.emplace_back(*feed.head());
    out.lines.push_back(feed.batch.parsed.lines[feed.next++]);
    for (BytesView* bytes : {&record.raw, &record.key, &record.type, &record.moreValues})
        *bytes = out.arena.store(*bytes);
    record.offset = position_.nextOffset;
    record.source = static_cast<std::uint8_t>(&feed - feeds_.data());
    feed.position.latestMs = std::max(feed.position.latestMs, record.streamTimeMs);
    record.streamTimeMs = std::min(record.streamTimeMs, heldBackAtMs);
    countRejected(record, !feed.stored.insideLongLine, out);
    feed.stored.insideLongLine = endsInsideLongLine(record);
    feed.stored.fingerprint.add(record.raw);
    pass(feed.position, record.raw, {});
    pass(position_, record.raw, {});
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
        FS_TRY(feed.source,
               openSource(schema, disk, feed.position, 0, &feed.stored, finishAtEnd, help));
        if (!feed.source->replayable()) return noFile;
    }
    return {std::make_unique<MergedSource>(std::move(feeds), resumeAt, ratePerSecond, finishAtEnd)};
}

}  // namespace foreshard
