#include "engine/connectors/sink/store_session.h"

#include "engine/common/base/error_reason.h"

#include <utility>

namespace foreshard {
namespace {

Error ofAnotherStream()
{
    return Error{
        Errc::kInvalid,
        std::string("it contains the outputs of another data directory: the outputs would be "
                    "mixed: use a separate sink for this one, or ")
            + kForcedResinkAdvice,
        ErrorReason::kNeedsResink};
}

Result<Clearing> readClearing(Store& store, const StoreClaim& claim)
{
    FS_TRY_STATUS(store.connect());
    FS_TRY(const std::string text, store.read());
    if (claim.force) return Clearing::kAnyRows;
    if (text.empty()) return Clearing::kNothing;
    FS_TRY(const StoreProgress found, parseProgress(text));
    if (claim.stream == 0 && found.frames.empty()) return Clearing::kNothing;
    if (found.stream == claim.stream) return Clearing::kRows;
    if (found.stream == claim.owner) return Clearing::kEarlierJob;
    return ofAnotherStream();
}

}  // namespace

Result<std::string> previewClaim(Store& store, const StoreClaim& claim)
{
    FS_TRY(const Clearing clearing, readClearing(store, claim));
    return store.preview(clearing);
}

std::string refusedRowsNote(std::uint64_t count)
{
    return std::to_string(count) + (count == 1 ? " refused row has" : " refused rows have")
           + " been set aside so far: see the table foreshard_refused";
}

std::uint64_t StoreSession::refusedRows() const
{
    const auto mark = progress_.marks.find(kRefusedMark);
    return mark == progress_.marks.end() ? 0 : mark->second;
}

StoreSession::StoreSession(std::unique_ptr<Store> store, const StreamDescription& description,
                           std::uint64_t writer)
    : store_(std::move(store)),
      noteInput_(description.noteInput),
      progress_{description.stream, writer, 0, description.confirmed}
{
}

Result<StoreProgress> StoreSession::readOwn()
{
    FS_TRY(const std::string text, store_->read());
    FS_TRY(StoreProgress found, text.empty() ? StoreProgress{} : parseProgress(text));
    if (claimed_ && found.stream != 0 && found.writer != progress_.writer
        && found.writer != predecessor_)
        return Error{Errc::kStale,
                     "another writer has taken it over: a second engine or sink was started on it, "
                     "or it was rewritten: run only one writer"};
    // A stream that never got a row in binds nothing.
    if (found.stream != progress_.stream && !found.frames.empty()) return ofAnotherStream();
    return found;
}

Status StoreSession::open()
{
    if (const Status connected = store_->connect(); !connected.ok()) {
        // The same words have worked before.
        return claimed_ ? connected.error().withCode(Errc::kUnavailable) : connected;
    }
    // Who is going to be refused must not fence the rightful writer.
    FS_TRY_STATUS(readOwn());
    FS_TRY_STATUS(store_->fence());
    FS_TRY(StoreProgress found, readOwn());
    if (found.writer != progress_.writer) predecessor_ = found.writer;
    if (found.stream == progress_.stream) FS_TRY_STATUS(store_->compare(found));
    for (const auto& [shard, n] : progress_.frames)
        FS_TRY_STATUS(checkHolds(shard, frameOf(found.frames, shard), n));
    if (found.stream == progress_.stream) return claim(std::move(found));
    FS_TRY_STATUS(store_->begin(Clearing::kNothing));
    return claim({});
}

Status StoreSession::openAnew(std::uint64_t owner, bool force)
{
    FS_TRY(const Clearing clearing, readClearing(*store_, {progress_.stream, owner, force}));
    FS_TRY_STATUS(store_->checkMayBegin());
    FS_TRY_STATUS(store_->fence());
    FS_TRY_STATUS(store_->begin(clearing));
    return claim({});
}

Status StoreSession::claim(StoreProgress found)
{
    found.stream = progress_.stream;
    found.writer = progress_.writer;
    found.commits = ++progress_.commits;
    FS_TRY_STATUS(store_->commit({}, found));
    progress_ = std::move(found);
    claimed_ = open_ = true;
    return {};
}

Status StoreSession::commit(std::span<const OutputBatch> batches)
{
    ++progress_.commits;
    StoreProgress next = progress_;
    for (const OutputBatch& batch : batches)
        next.frames[batch.shard] = batch.n;
    if (noteInput_) noteInput_(next.marks);
    FS_TRY_STATUS(store_->commit(batches, next));
    progress_ = std::move(next);
    return {};
}

Status StoreSession::look()
{
    FS_TRY(const StoreProgress found, readOwn());
    // Readers may see a commit late: only behind a fence is it known that something is missing.
    if (found.writer != progress_.writer || found.commits != progress_.commits) return open();
    return store_->compare(progress_);
}

Status StoreSession::write(std::vector<OutputBatch>& batches)
{
    if (!open_) {
        FS_TRY_STATUS(open());
        if (batches.empty()) return {};
    }
    std::erase_if(batches, [this](const OutputBatch& batch) {
        return batch.n <= frameOf(frames(), batch.shard);
    });
    Status status = batches.empty() ? look() : commit(batches);
    open_ = status.ok();
    return status;
}

}  // namespace foreshard
