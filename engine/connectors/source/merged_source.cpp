#include "engine/connectors/source/merged_source.h"

#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/connectors/source/pacer.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/connectors/source/time_merge.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

struct Feed {
    StoredStream stored;
    std::unique_ptr<Source> source;
    SourcePosition position;  // behind what was taken; `latestMs` is its own
    TimeCheck check;
    SourcePart part;
    std::string waitingFor;
    bool timed = true;
    bool ended = false;

    // Moves the position past rows that were merged, and returns the number of their lines.
    std::uint64_t pass(const MergedRows::Part& rows)
    {
        const ParsedBatch& parsed = rows.chunk->parsed;
        const std::vector<BytesView>& raw = parsed.records.raw;
        // Adjacent rows are hashed together.
        for (std::size_t row = rows.first, first = row; row < rows.end; ++row) {
            if (row + 1 < rows.end && raw[row + 1].begin() == raw[row].end()) continue;
            stored.fingerprint.add({raw[std::exchange(first, row + 1)].begin(), raw[row].end()});
        }
        position.byte = stored.fingerprint.bytes();
        const std::uint64_t line = parsed.lines[rows.end - 1] - 1 + lineFeeds(raw[rows.end - 1]);
        return line - std::exchange(position.line, line);
    }
};

class MergedSource final : public Source, private MergeInputs {
public:
    MergedSource(std::vector<Feed> feeds, const SourceRequest& request)
        : feeds_(std::move(feeds)),
          position_(request.resumeAt),
          pacer_(request.ratePerSecond),
          waits_(request.finishAtEnd),
          help_(request.help),
          merge_(*this, TimeMerge::Kind::kSources, position_.latestMs)
    {
        for (std::size_t i = 0; i < feeds_.size(); ++i)
            merge_.add(i, feeds_[i].check, help_.time.readFirst[i] ? i : feeds_.size() + i)
                .setInsideLongLine(feeds_[i].stored.insideLongLine);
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
    Result<Rows> readInput(std::uint64_t input, std::size_t bytesMax) override;
    bool rewindInput(std::uint64_t /*input*/) override { return false; }
    std::int64_t limitMs(std::size_t source) const;
    std::int64_t heldBackAtMs(std::size_t source) const;
    std::vector<InputTime> timesAfter(const MergedRows& rows) const;

    std::vector<Feed> feeds_;
    SourcePosition position_;
    Pacer pacer_;
    bool waits_;  // for a file that has nothing for now
    SourceHelp help_;
    Instant now_;
    TimeMerge merge_;
};

Result<MergeInputs::Rows> MergedSource::readInput(std::uint64_t input, std::size_t bytesMax)
{
    Feed& feed = feeds_[input];
    FS_TRY(Batch batch, feed.source->read(bytesMax, now_));
    if (batch.sight) {
        feed.part = batch.sight->parts.front();
        feed.waitingFor = batch.sight->waitingFor;
    }
    feed.ended = batch.end;
    const bool empty = batch.parsed.records.empty();
    const Next next = batch.end || (empty && !waits_) ? Next::kCaughtUp
                      : empty                         ? Next::kBlocked
                                                      : Next::kMore;
    return Rows{std::move(batch.parsed), 0, next};
}

std::int64_t MergedSource::limitMs(std::size_t source) const
{
    const Feed& feed = feeds_[source];
    const bool mayGrow = !feed.ended || help_.time.keepOpen;
    const bool holds = feed.timed && mayGrow && merge_.isDrained(source);
    return holds ? merge_.queue(source).latestMs() : kNeverMs;
}

std::int64_t MergedSource::heldBackAtMs(std::size_t source) const
{
    std::int64_t ms = kNeverMs;
    for (std::size_t i = 0; i < feeds_.size() && !help_.time.limitsByStage; ++i)
        if (help_.time.areCombined(i, source)) ms = std::min(ms, limitMs(i));
    return ms;
}

std::vector<InputTime> MergedSource::timesAfter(const MergedRows& rows) const
{
    std::vector<InputTime> times(feeds_.size());
    for (std::size_t i = 0; i < times.size(); ++i) {
        times[i].streamMs = merge_.reachedMs(i);
        times[i].latestMs = merge_.queue(i).latestMs();
        times[i].isLoaded = times[i].caughtUp = merge_.isDrained(i);
        times[i].ended = feeds_[i].ended && merge_.isDrained(i);
    }
    for (const MergedRows::Part& part : rows.parts) {
        InputTime& time = times[part.input];
        time.caughtUp = false;
        for (std::size_t row = part.first; row < part.end && !time.hasRows; ++row)
            time.hasRows = part.chunk->parsed.records.timeOf(row) != kNoTime;
    }
    return times;
}

Result<Source::Batch> MergedSource::read(std::size_t bytesMax, Instant now)
{
    Batch batch;
    now_ = now;
    const TimeMerge::Limits limits{bytesMax, pacer_.allowed(now), help_.wallNow()};
    batch.due = pacer_.due(now);
    for (std::size_t i = feeds_.size(); i-- > 0;)
        if (!feeds_[i].ended) merge_.wake(i);
    FS_TRY(MergedRows rows, merge_.merge(limits, batch.parsed));
    batch.parsed.records.renumber(position_.nextOffset);
    position_.nextOffset += rows.picks.size();
    position_.byte += rows.bytes;
    for (MergedRows::Part& part : rows.parts) {
        Feed& feed = feeds_[part.input];
        position_.line += feed.pass(part);
        part.floorMs = feed.position.latestMs;
        part.heldBackAtMs = heldBackAtMs(part.input);
    }
    batch.times = timesAfter(rows);
    pacer_.take(rows.picks.size());
    position_.cursor.clear();
    batch.sight.emplace().unit = "bytes";
    for (std::size_t i = 0; i < feeds_.size(); ++i) {
        Feed& feed = feeds_[i];
        feed.position.latestMs = merge_.queue(i).latestMs();
        feed.position.hash = feed.stored.fingerprint.hash();
        appendSourceCursor(position_.cursor, {feed.position, merge_.queue(i).insideLongLine()});
        batch.sight->parts.push_back(feed.part);
        if (batch.sight->waitingFor.empty()) batch.sight->waitingFor = feed.waitingFor;
        if (help_.time.limitsByStage) batch.limitsMs.push_back(limitMs(i));
    }
    std::move(rows).finish(batch.parsed, help_.deferBytesMin);
    batch.timesChecked = true;
    batch.hasBacklog = !merge_.isDrained();
    batch.end = !batch.hasBacklog && std::ranges::all_of(feeds_, &Feed::ended);
    batch.after = position_;
    return batch;
}

}  // namespace

SourcePosition positionOfSource(BytesView cursor, std::size_t source)
{
    const auto cursors = readSourceCursors(cursor, source + 1);
    return cursors.ok() ? cursors->back().position : SourcePosition{};
}

Result<std::unique_ptr<Source>> openMerged(const StreamSchema& schema, Disk& disk,
                                           const SourcePosition& resumeAt, double ratePerSecond,
                                           bool finishAtEnd, SourceHelp help)
{
    std::vector<Feed> feeds(schema.sources.size());
    std::vector<SourceCursor> cursors(feeds.size());
    if (resumeAt.byte > 0) {
        FS_TRY(cursors, readSourceCursors(resumeAt.cursor, feeds.size()));
    }
    for (std::size_t i = 0; i < feeds.size(); ++i) {
        Feed& feed = feeds[i];
        feed.position = cursors[i].position;
        feed.stored.insideLongLine = cursors[i].insideLongLine;
        help.only = i;
        FS_TRY(feed.source,
               openSource(schema, disk, feed.position, 0, &feed.stored, finishAtEnd, help));
        if (!feed.source->replayable())
            return Error{
                Errc::kUnsupported,
                schema.sources[i].uri + " cannot be read here: it is a pipe: write it to a file"};
        feed.timed = mayHaveEventTime(schema, i);
        FS_TRY(feed.check, TimeCheck::of(schema, i));
        // After reprocessing, the cursor has the times of the old job.
        feed.position.latestMs = std::min(feed.position.latestMs, resumeAt.latestMs);
        feed.check.setLatest(feed.position.latestMs);
    }
    const SourceRequest request{schema, resumeAt, ratePerSecond, finishAtEnd, help};
    return {std::make_unique<MergedSource>(std::move(feeds), request)};
}

}  // namespace foreshard
