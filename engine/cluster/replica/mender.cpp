#include "engine/cluster/replica/mender.h"

#include "engine/common/env/real/helper_thread.h"

#include <algorithm>
#include <utility>

namespace foreshard::replica {
namespace {

constexpr std::chrono::milliseconds kListen = 50ms;
constexpr Nanos kMarkEvery = 500ms;
constexpr Nanos kTryAgain = 250ms;
// Reading back takes about 4 MB or 1000 frames a second; for a follower, who has just read
// the same, a quarter of that.
constexpr int kFollowersPace = 4;
constexpr Nanos kCheckPerByte{250};
constexpr Nanos kCheckPerFrame = 1ms;
constexpr std::uint64_t kRefillsInARow = 1024;

}  // namespace

Mender::Mender(std::shared_ptr<Context> context)
    : context_(std::move(context)),
      streams_(*context_),
      checkAt_(Clock::now() + context_->options.checkPause),
      thread_(startHelperThread("replica-mend", [this] { run(); }))
{
}

Mender::~Mender()
{
    stop_.raise();
    thread_.join();
}

void Mender::run()
{
    while (!stop_.raised()) {
        const Status status = step();
        if (status.ok()) continue;
        // Who follows or publishes says so, too.
        context_->log(LogLevel::kDebug, "read back: " + status.error().message);
        stop_.pause(kTryAgain);
    }
}

Status Mender::step()
{
    const auto due = std::chrono::ceil<std::chrono::milliseconds>(checkAt_ - Clock::now());
    FS_TRY(const std::uint64_t wanted,
           streams_.nextWanted(std::clamp(due, std::chrono::milliseconds{1}, kListen)));
    if (wanted != 0 || Clock::now() >= markAt_) {
        FS_TRY(StoredMark found, streams_.lastMark());
        // JetStream has lost something, and a successor may need it before the next round is due.
        if (found.sequence < std::exchange(markSequence_, found.sequence)) mistrusts_ = true;
        if (found.sequence != 0 && std::exchange(mistrusts_, false)) {
            next_ = 0;
            checkAt_ = Clock::now();
        }
        mark_ = std::move(found.mark);
        markAt_ = Clock::now() + kMarkEvery;
        if (leads_ && mark_.retention.keepFrom > purgedTo_) FS_TRY_STATUS(purge());
    }
    if (wanted != 0) return answer(wanted);
    return Clock::now() >= checkAt_ ? checkNext() : Status{};
}

Status Mender::answer(std::uint64_t batch)
{
    if (batch < mark_.retention.keepFrom || batch > mark_.batch) return {};
    // Whether the streams have it for this reader does not count: their replicas may differ.
    FS_TRY(const std::optional<WholeBatch> there, reader_.readRefill(batch, mark_));
    if (there) return {};
    const Result<std::uint64_t> refilled = refill(batch);
    return refilled.ok() ? Status{} : refilled.error();
}

Status Mender::checkNext()
{
    next_ = std::max(next_, mark_.retention.keepFrom);
    if (next_ > mark_.batch) {
        next_ = 0;
        checkAt_ = Clock::now() + std::max<Nanos>(context_->options.checkPause, kListen);
        return {};
    }
    const Clock::time_point began = Clock::now();
    FS_TRY(const std::optional<WholeBatch> whole, reader_.read(next_, mark_));
    if (whole) {
        checkAt_ = began;
        for (const SealedFrame& frame : whole->frames)
            checkAt_ +=
                (leads_ ? 1 : kFollowersPace)
                * (kCheckPerFrame + kCheckPerByte * static_cast<std::int64_t>(frame.bytes.size()));
        ++next_;
        return {};
    }
    FS_TRY(StoredMark found, streams_.lastMark());
    mark_ = std::move(found.mark);
    if (next_ < mark_.retention.keepFrom || next_ > mark_.batch) return {};  // purged meanwhile
    FS_TRY(const std::uint64_t refilled, refill(next_));
    if (refilled == 0) {
        FS_TRY_STATUS(streams_.want(next_));
        // A follower may only be behind, and says itself what it cannot get.
        if (leads_ && next_ > lacking_)
            context_->say(
                "JetStream lacks " + nameBatches(next_, next_)
                + ", and so do the local buffer boxes: requesting it from the other machines");
        lacking_ = std::max(lacking_, next_);
        checkAt_ = Clock::now() + kMarkEvery;
    }
    next_ += std::max<std::uint64_t>(1, refilled);
    return {};
}

Result<std::uint64_t> Mender::refill(std::uint64_t first)
{
    // Read before the boxes: these are cut before it changes.
    FS_TRY(const Terms terms, context_->readTerms());
    const std::uint64_t last =
        std::min({mark_.batch, agreeUpTo(terms, mark_.terms), first + kRefillsInARow - 1});
    FS_TRY(const std::size_t pieceBytes, streams_.pieceBytes());
    BoxFiles files(*context_);
    std::uint64_t next = first;
    std::pair<Offset, Offset> offsets;
    const auto refillNext = [&]() -> Result<bool> {
        if (next != first) {
            FS_TRY(const std::optional<WholeBatch> there, reader_.read(next, mark_));
            if (there) return false;
        }
        FS_TRY(const std::optional<WholeBatch> whole, files.read(next));
        if (!whole) return false;
        std::vector<Outgoing> messages;
        addFrames(messages, {termOf(terms, next), next}, whole->frames, pieceBytes, true);
        FS_TRY_STATUS(streams_.publish(messages));
        offsets = {next == first ? whole->firstOffset : offsets.first, whole->after.nextOffset};
        ++next;
        return true;
    };
    Result<bool> more = true;
    while (more.ok() && *more && next <= last && !stop_.raised())
        more = refillNext();
    if (next > first)
        context_->say("JetStream lacked " + nameBatches(first, next - 1) + " ("
                      + nameOffsets(offsets.first, offsets.second)
                      + "): refilled from the local buffer boxes");
    if (!more.ok()) return more.error();
    return next - first;
}

// By the sequences that were read, and whole streams only: a purge by subject is replayed wrongly
// by servers before 2.9.18.
Status Mender::purge()
{
    const std::uint64_t keepFrom = mark_.retention.keepFrom;
    for (std::size_t stream = 0; stream < kStreams; ++stream) {
        FS_TRY(const std::uint64_t sequence, reader_.seek(stream, keepFrom, mark_));
        if (sequence > 1) FS_TRY_STATUS(streams_.purgeBefore(stream, sequence));
    }
    // Refills have no order: they go up to the first that is still needed.
    FS_TRY(const Streams::Bounds bounds, streams_.bounds(kRefillStream));
    std::uint64_t sequence = bounds.first;
    for (; sequence <= bounds.last && !stop_.raised(); ++sequence) {
        FS_TRY(const std::optional<Stored> stored, streams_.read(kRefillStream, sequence));
        const Result<Piece> piece = decodePiece(stored ? BytesView(stored->bytes) : BytesView());
        if (piece.ok() && piece->batch >= keepFrom) break;
    }
    if (sequence > bounds.first) FS_TRY_STATUS(streams_.purgeBefore(kRefillStream, sequence));
    purgedTo_ = keepFrom;
    return {};
}

}  // namespace foreshard::replica
