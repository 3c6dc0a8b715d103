#include "engine/cluster/partition/log/box_restore.h"

#include "engine/cluster/partition/log/lost_frames.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/wire/codec.h"
#include "engine/query/pipeline/stage_frame.h"
#include "engine/storage/box/box_segments.h"
#include "engine/storage/box/box_store.h"

#include <algorithm>

namespace foreshard::partition_log {
namespace {

constexpr std::size_t kChunkBytes = 32U << 20U;
constexpr std::size_t kSegmentBytes = 64U << 20U;
// A new owner rebuilds this many of the newest records even if checkpoints cover them.
constexpr Offset kGaplessRecords = 5'000;

// Lets BoxStore open and read boxes, which posts and sends nothing.
class Offline final : public Strand, public Network {
public:
    Instant now() const override { return {}; }
    WallMillis wallNow() const override { return 0; }
    void post(Task /*task*/) override {}
    void postAfter(Nanos /*delay*/, Task /*task*/) override {}
    void spend(Nanos /*cost*/, bool /*busy*/) override {}
    Nanos used() const override { return {}; }
    Status open(const std::string& /*name*/, Strand& /*strand*/, Handler /*handler*/) override
    {
        return {};
    }
    void close(const std::string& /*name*/) override {}
    void send(const std::string& /*from*/, const std::string& /*to*/,
              SharedBytes /*message*/) override
    {
    }
};

Result<std::unique_ptr<BoxStore>> openUpTo(Env& env, const DataDirectory& data, std::uint64_t batch,
                                           const FrameNumbers& floors)
{
    const BoxSegments segments(env.disk, data);
    FS_TRY_STATUS(segments.truncateAfter(batch));
    FS_TRY(const std::uint32_t count, segments.count());
    return BoxStore::open(env, {data.boxes(), std::max(count, 1U)},
                          [&floors](ShardId shard) { return frameNumberOf(floors, shard); });
}

bool hasFrames(BoxStore& boxes, const Floors& floors, const FrameNumbers& ends)
{
    for (const auto& [shard, last] : ends) {
        for (FrameNo n = last; n > frameNumberOf(floors.restored, shard); --n) {
            const FrameEntry* frame = boxes.core().find(shard, n);
            if (frame == nullptr) return false;
            if (n > frameNumberOf(floors.required, shard) && !boxes.read(*frame).ok()) return false;
        }
    }
    return true;
}

bool anyAbove(const LoggedBatch& batch, std::size_t frames, const FrameNumbers& floors)
{
    for (std::size_t i = 0; i < frames; ++i)
        if (batch.headers[i].n > frameNumberOf(floors, batch.headers[i].shard)) return true;
    return false;
}

std::uint64_t recordsOf(const LoggedBatch& batch)
{
    std::uint64_t records = 0;
    for (const FrameHeader& header : batch.headers)
        records += header.records;
    return records;
}

Pieces placeholdersOfCut(const LoggedBatch& batch)
{
    const FrameHeader* withCursor = &batch.headers.front();
    for (const FrameHeader& header : batch.headers)
        if (header.shard >= withCursor->shard) withCursor = &header;
    return placeholders(*withCursor, batch.cutFrames());
}

}  // namespace

Pieces placeholders(const FrameHeader& withCursor, std::size_t count)
{
    constexpr unsigned kPartBits = 20;
    Frame frame{withCursor, {}};
    FrameHeader& header = frame.header;
    if (!header.sourceAfter.stageProgress.empty()) frame.records = sql::encodeStageFrame({});
    header.shard = kNoShard;
    header.records = 0;
    header.firstOffset = header.lastOffset = std::max<Offset>(header.sourceAfter.nextOffset, 1) - 1;
    Pieces frames;
    for (header.part = 0; header.part < count; ++header.part) {
        header.n = (header.batch << kPartBits) + header.part;
        frames.emplace_back(encodeFrame(frame));
    }
    return frames;
}

Status writeSegment(const RestoreContext& context, const std::string& directory,
                    std::uint64_t number, const Pieces& envelopes)
{
    const std::uint64_t salt = context.random.next();
    const std::uint64_t end = kSegmentHeaderBytes + sizeOf(envelopes);
    Pieces all{encodeSegmentHeader({journalName(directory), number, salt})};
    all.insert(all.end(), envelopes.begin(), envelopes.end());
    all.emplace_back(encodeMark({end, end, salt}));
    FS_TRY_STATUS(context.disk.createDirectories(directory));
    return context.disk.writeWhole(segmentPath(directory, number), joined(all));
}

BoxRestore::BoxRestore(const RestoreContext& context, const Summary& summary,
                       const ControlState& state)
    : context_(context),
      summary_(summary),
      floors_(state),
      start_(summary.startFor(floors_.required))
{
    if (start_ == nullptr) return;
    if (context.copy != RestoreDepth::kHistory && context.copy != RestoreDepth::kLogged)
        wanted_ = floors_.restored;
    if (context.copy == RestoreDepth::kPosition) wanted_ = summary.end.frames;
    start_ = summary.startFor(wanted_);
    if (start_ == nullptr) start_ = &summary.marks.front();
    seek(*start_);
}

void BoxRestore::seek(const Mark& mark)
{
    read_ = mark;
    reader_ = FencedLog(mark.cursor);
}

Status BoxRestore::readMessage(const std::function<void(LoggedBatch&)>& take)
{
    return reader_.step(context_.log, [&](BytesView bytes) -> Status {
        if (bytes.empty()) return {};
        FS_TRY(Entry entry, decodeLogEntry(bytes));
        for (LoggedBatch& batch : entry.batches) {
            FS_TRY_STATUS(read_.advance(batch));
            take(batch);
        }
        return {};
    });
}

Result<bool> BoxRestore::reuse(std::uint64_t agreed)
{
    const std::uint64_t oldest =
        std::max<std::uint64_t>(1, (start_ != nullptr ? *start_ : summary_.marks.front()).batch);
    if (agreed < oldest) return false;
    Offline offline;
    Env env{offline, context_.disk, offline, context_.random};
    const auto boxes = openUpTo(env, context_.data, agreed, floors_.restored);
    const BoxStore::Span span = boxes.ok() ? (*boxes)->span() : BoxStore::Span{};
    if (span.last < oldest
        || (span.wholeFrom > 1 && span.wholeFrom + kBatchesInFlightMax > span.last))
        return false;
    if (context_.copy == RestoreDepth::kHistory && span.wholeFrom > oldest + 1) return false;
    const Mark* before = &summary_.end;
    for (auto mark = summary_.marks.rbegin(); before->batch > span.last; ++mark)
        before = &*mark;
    FrameNumbers ends = before->frames;
    const auto note = [&](const LoggedBatch& batch) {
        if (batch.number() == span.last) ends = read_.frames;
    };
    for (seek(*before); read_.batch < span.last;)
        FS_TRY_STATUS(readMessage(note));
    if (hasFrames(**boxes, floors_, ends)) {
        start_ = before;
        reused_ = written_ = span.last;
    }
    if (start_ != nullptr) seek(*start_);
    return reused_ > 0;
}

bool BoxRestore::isWanted(const LoggedBatch& batch) const
{
    if (written_ > 0 || !chunk_.empty()) return batch.number() > written_;
    return batch.number() + kBatchesKept > summary_.end.batch
           || anyAbove(batch, batch.headers.size(), wanted_);
}

// One shard with few records and an old checkpoint must not cause all later input to be read again.
bool BoxRestore::rebuilds(const LoggedBatch& batch) const
{
    if (context_.copy == RestoreDepth::kPosition) return false;
    const Offset later = summary_.end.nextOffset - batch.headers.front().sourceAfter.nextOffset;
    if (context_.copy == RestoreDepth::kLogged || later > context_.options.rereadRecordsMax)
        return !batch.cut.empty() && anyAbove(batch, batch.cutFrames(), floors_.restored);
    const bool isForReaders = context_.copy && context_.copy != RestoreDepth::kBoxes;
    return !batch.cut.empty()
           && (isForReaders || later < kGaplessRecords
               || anyAbove(batch, batch.cutFrames(), wanted_));
}

Status BoxRestore::readChunk()
{
    const auto keep = [this](LoggedBatch& batch) {
        if (!isWanted(batch)) return;
        batch.files.clear();
        chunkBytes_ +=
            batch.cut.size() + sizeOf(batch.frames) + batch.headers.size() * sizeof(FrameHeader);
        chunk_.push_back(std::move(batch));
    };
    while (read_.batch < summary_.end.batch && chunkBytes_ < kChunkBytes)
        FS_TRY_STATUS(readMessage(keep));
    std::vector<Bytes> cuts;
    for (const LoggedBatch& batch : chunk_)
        if (rebuilds(batch)) cuts.push_back(batch.cut);
    if (!cuts.empty()) {
        FS_TRY(cuts_, CutReader::open(context_.options.schema, context_.options.doors, cuts));
    }
    chunkBytes_ = 0;
    chunkComplete_ = true;
    return {};
}

Result<Pieces> BoxRestore::giveUp(const LoggedBatch& batch, const Error& cause) const
{
    const Error fatal = cause.withCode(Errc::kCorrupt);
    // The owner may still have the records, and a copy must agree with the owner.
    if (context_.copy) return fatal.withAdvice("try again after the partition's next checkpoint");
    if (cause.reason != ErrorReason::kLossAccepted) return fatal;
    if (const auto& report = context_.options.onLostInput)
        report(recordsOf(batch), cause.withoutAdvice().message);
    return lostFrames(batch);
}

Status BoxRestore::writeNext()
{
    FS_CHECK(!chunk_.empty());
    const LoggedBatch& batch = chunk_.front();
    if (const auto& note = context_.options.onFetched)
        note({batch.headers.size(), sizeOf(batch.frames), rebuilds(batch) ? recordsOf(batch) : 0});
    Pieces frames;
    if (rebuilds(batch)) {
        FS_CHECK(cuts_ != nullptr);
        const auto rebuilt = cuts_->next().during("read the input of batch "
                                                  + std::to_string(batch.number()) + " again");
        if (rebuilt.ok()) {
            for (const SealedFrame& frame : *rebuilt)
                frames.push_back(frame.bytes);
        } else if (rebuilt.error().code != Errc::kGap && rebuilt.error().code != Errc::kStale) {
            return rebuilt.error();
        } else if (anyAbove(batch, batch.cutFrames(), floors_.required)) {
            FS_TRY(frames, giveUp(batch, rebuilt.error()));
        }
    }
    if (frames.size() != batch.cutFrames()) {
        const bool needed = batch.number() + kBatchesKept > summary_.end.batch
                            || anyAbove(batch, batch.headers.size(), floors_.restored);
        if (written_ == 0 && !needed) return {};
        frames = placeholdersOfCut(batch);
    }
    if (written_ == 0) beginsLate_ = batch.number() > 1;
    written_ = batch.number();
    frames.insert(frames.end(), batch.frames.begin(), batch.frames.end());
    segmentBytes_ += sizeOf(frames);
    segment_.insert(segment_.end(), frames.begin(), frames.end());
    return segmentBytes_ < kSegmentBytes ? Status{} : flush();
}

// Everything goes to box 0, which exists whatever the number of nodes is.
Status BoxRestore::flush()
{
    if (segment_.empty()) return {};
    const std::string directory = context_.data.box(BoxId{0});
    FS_TRY(const auto segments, listSegments(context_.disk, directory));
    // A box without segment 1 is one whose beginning retention has deleted.
    const std::uint64_t first = beginsLate_ ? 2 : 1;
    segmentBytes_ = 0;
    return writeSegment(context_, directory, segments.empty() ? first : segments.back().number + 1,
                        std::exchange(segment_, {}));
}

Status BoxRestore::run()
{
    while (written_ < summary_.end.batch) {
        if (!chunkComplete_) FS_TRY_STATUS(readChunk());
        for (; !chunk_.empty(); chunk_.pop_front())
            FS_TRY_STATUS(writeNext());
        chunkComplete_ = false;
    }
    return flush();
}

}  // namespace foreshard::partition_log
