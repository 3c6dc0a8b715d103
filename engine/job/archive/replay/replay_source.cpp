#include "engine/job/archive/replay/replay_source.h"

#include "engine/common/model/job/job.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/connectors/source/time_check.h"
#include "engine/job/archive/replay/merged_replay.h"
#include "engine/job/archive/row_reparser.h"

namespace foreshard {
namespace {

// Keeps the stored order of the rows.
class OrderedReplay final : public Source {
public:
    OrderedReplay(const ReplayRequest& request, std::vector<FrameEntry> frames, bool hasFingerprint)
        : rows_(request),
          allFrames_(std::move(frames)),
          frames_(allFrames_),
          check_(TimeCheck::of(request.wanted).value()),
          hasStoredTimes_(jobOf(request.stored)->reachMs() > 0
                          && request.stored.timeField == request.wanted.timeField),
          hasFingerprint_(hasFingerprint)
    {
    }

    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    std::string describe() const override { return "the buffer boxes"; }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return hasFingerprint_ && !lastPosition_; }
    bool continues() const override { return false; }

private:
    Status append(const StoredBatch& batch, ParsedBatch& out, RowOrigins& origins);
    void holdBackTimes(const StoredBatch& batch, ParsedBatch& out);

    RowReparser rows_;
    std::vector<FrameEntry> allFrames_;
    std::span<const FrameEntry> frames_;  // still to be read
    TimeCheck check_;                     // of a Kafka source
    bool hasStoredTimes_;
    bool hasFingerprint_;
    std::uint64_t bytes_ = 0;                     // handed out
    std::optional<SourcePosition> lastPosition_;  // for one more batch
};

Status OrderedReplay::append(const StoredBatch& batch, ParsedBatch& out, RowOrigins& origins)
{
    RowOrigins from = batch.origins(rows_.request().stored, rows_.kind());
    std::vector<std::optional<std::uint32_t>> listedAs(from.origins.size());
    for (std::size_t first = 0, end = 0; first < batch.records.size(); first = end) {
        const std::uint32_t index = from.ofRow[first];
        while (end < batch.records.size() && from.ofRow[end] == index)
            ++end;
        RowOrigin& origin = from.origins[index];
        const std::size_t row = out.records.size();
        FS_TRY_STATUS(
            rows_.parse(std::span(batch.records).subspan(first, end - first), origin, out));
        if (!listedAs[index]) {
            listedAs[index] = static_cast<std::uint32_t>(origins.origins.size());
            origins.origins.push_back({origin.number, origin.name, out.lines.at(row) - 1});
        }
        origins.ofRow.resize(out.records.size(), *listedAs[index]);
    }
    if (rows_.mixesPartitions()) holdBackTimes(batch, out);
    return {};
}

// The rows do not name their partitions, so only the old job knows how far time may advance.
void OrderedReplay::holdBackTimes(const StoredBatch& batch, ParsedBatch& out)
{
    RecordColumns& records = out.records;
    std::size_t row = records.size() - batch.records.size();
    check_.check(out, row, records.size(), {{}, true, rows_.request().nowMs});
    for (const RecordView& stored : batch.records) {
        const std::int64_t allowedMs = hasStoredTimes_ ? stored.streamTimeMs : kNoTime;
        records.streamTimes.set(row, std::min(records.streamTimes[row], allowedMs));
        ++row;
    }
}

Result<Source::Batch> OrderedReplay::read(std::size_t bytesMax, Instant now)
{
    Batch batch;
    batch.due = {now};
    batch.timesChecked = rows_.mixesPartitions();
    RowOrigins origins;
    // Small batches are joined.
    for (const std::uint64_t before = bytes_;
         bytes_ - before + batch.parsed.letBytes <= bytesMax / 4;) {
        FS_TRY(const StoredBatch stored, rows_.nextBatch(frames_));
        if (stored.records.empty()) break;
        const std::size_t pieces = batch.parsed.pieces.size();
        FS_TRY_STATUS(append(stored, batch.parsed, origins));
        for (const BytesView piece : std::span(batch.parsed.pieces).subspan(pieces))
            bytes_ += piece.size();
        batch.after = stored.after();
        // A resumed source compares the last batch with its file, so an inserted header must not be
        // in that batch: an empty record follows.
        if (bytes_ != batch.after.byte) lastPosition_ = batch.after;
    }
    std::atomic<Offset>& records = rows_.request().progress.records;
    if (batch.parsed.records.empty() && lastPosition_) {
        RecordView note;
        reject(note, RejectReason::kComment);
        batch.parsed.records.append(note);
        batch.parsed.lines = {0};
        batch.after = *std::exchange(lastPosition_, std::nullopt);
    } else if (rows_.kind() == SourceKind::kFile && !batch.after.cursor.empty()) {
        batch.after.cursor = withRowOrigins(batch.after.cursor, origins, records);
    }
    batch.endsInTransaction = isInTransaction(batch.after.cursor);
    batch.parsed.records.renumber(records);
    batch.after.nextOffset = records += batch.parsed.records.size();
    if (batch.parsed.records.empty()) FS_TRY_STATUS(rows_.finish());
    return batch;
}

}  // namespace

Result<std::unique_ptr<Source>> openReplay(const ReplayRequest& request)
{
    FS_TRY(const Frame last, request.archive.read(*request.archive.lastFrame()));
    const SourcePosition& end = last.header.sourceAfter;
    if (end.nextOffset > 0
        && (!request.stored.sources.empty() || (request.mergesFiles && !end.cursor.empty())))
        return openMergedReplay(request, end);
    FS_TRY(auto frames, request.archive.allFrames());
    return {std::make_unique<OrderedReplay>(request, std::move(frames), end.hash != 0)};
}

}  // namespace foreshard
