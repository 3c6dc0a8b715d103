#include "engine/cluster/partition/log/log_seed.h"

#include "engine/cluster/partition/log/box_restore.h"
#include "engine/storage/box/whole_batches.h"

namespace foreshard::partition_log {
namespace {

constexpr std::size_t kSeedEntryBytes = 2U << 20U;
constexpr std::uint64_t kSeedSnapshotBytes = 4U << 20U;
constexpr int kSeedAttempts = 5;

// Each attempt waits for the broker by itself.
Status whileUnavailable(const std::function<Status()>& attempt)
{
    for (int left = kSeedAttempts;; --left) {
        Status status = attempt();
        if (status.ok() || status.error().code != Errc::kUnavailable || left == 1) return status;
    }
}

}  // namespace

LogSeed::LogSeed(BrokerLogs& logs, std::uint32_t partition)
    : log_(logs.open("p-" + std::to_string(partition)))
{
}

Status LogSeed::readUntil(std::uint64_t end)
{
    return writer_.readUntil(*log_, end, [this](BytesView bytes) -> Status {
        if (bytes.empty()) {
            summary_.claimed(writer_.cursor().owner);
            return {};
        }
        FS_TRY(const Entry entry, decodeLogEntry(bytes));
        return summary_.apply(entry, bytes.size());
    });
}

Status LogSeed::claimAfter(const LogStart& start, std::uint64_t owner, std::uint64_t epoch)
{
    const Cursor before = writer_.cursor();
    anchor_ = summary_.marks.back().cursor;
    FS_TRY_STATUS(whileUnavailable([&]() -> Status {
        if (writer_.cursor().owner != before.owner) return {};
        FS_TRY(const std::uint64_t end, writer_.claim(*log_, owner, epoch, anchor_));
        return readUntil(end);
    }));
    if (writer_.cursor().owner != owner) return fenced(writer_.cursor().epoch);
    claim_ = writer_.cursor();
    if (!summary_.control.empty()) return {};
    summary_.marks = {{claim_, start.lastBatch, 0, 0, start.wallMs, start.frames}};
    summary_.end = summary_.marks.front();
    summary_.owners = {{owner, start.lastBatch}};
    summary_.files = start.files;
    summary_.control = start.control;
    entry_.snapshot = encodeSummary(summary_);
    return {};
}

Status LogSeed::begin(const LogStart& start, std::uint64_t owner)
{
    FS_TRY_STATUS(whileUnavailable([this] { return log_->create(); }));
    Status claimed = claimAfter(start, owner | 1U, 1);
    if (claimed.ok() ? claim_.entry == 1 : claimed.error().code != Errc::kStale) return claimed;
    return Error{Errc::kInvalid, "its log already exists: repeat the command"};
}

Status LogSeed::readAll()
{
    FS_TRY(const LogExtent extent, log_->extent());
    FS_TRY(const Cursor anchor, FencedLog::findAnchor(*log_, extent));
    writer_ = FencedLog(anchor);
    return readUntil(extent.end);
}

Result<bool> LogSeed::extend(const Cursor& stopped, std::uint64_t owner)
{
    FS_TRY_STATUS(readAll());
    if (summary_.control.empty()) return false;
    FS_TRY_STATUS(claimAfter({}, owner | 1U, writer_.cursor().epoch));
    const auto known = std::ranges::find(summary_.owners, stopped.owner, &Ownership::owner);
    return known != summary_.owners.end() && known->lastBatch == summary_.end.batch;
}

Status LogSeed::resume(const LogStart& start, std::uint64_t owner)
{
    FS_TRY_STATUS(log_->create());
    FS_TRY_STATUS(readAll());
    if (writer_.cursor().epoch > 0) return fenced(writer_.cursor().epoch);
    return claimAfter(start, owner | 1U, 0);
}

Status LogSeed::add(Pieces frames, std::vector<SourceAid> files)
{
    bytes_ += sizeOf(frames);
    entry_.batches.push_back({{}, std::move(frames), std::move(files)});
    return bytes_ < kSeedEntryBytes ? Status{} : flush();
}

Status LogSeed::addPlaceholders(const SourcePosition& position)
{
    FrameHeader header;
    header.parts = 1;
    header.sourceAfter = position;
    header.wallMs = summary_.marks.front().wallMs;
    const std::uint64_t first = lastBatch() + 1;
    for (header.batch = first; header.batch <= first + kBatchesKept; ++header.batch)
        FS_TRY_STATUS(add(placeholders(header, 1)));
    return {};
}

Status LogSeed::flush()
{
    if (entry_.snapshot.empty() && entry_.batches.empty()) return {};
    // A restore reads everything after the newest snapshot into memory.
    const Mark last = summary_.marks.back();
    if (summary_.end.bytes - last.bytes >= kSeedSnapshotBytes + 2 * summary_.control.size()) {
        summary_.addMark(writer_.cursor(), last.wallMs);
        entry_.snapshot = encodeSummary(summary_);
    }
    FS_TRY(const Bytes encoded, encodeLogEntry(std::exchange(entry_, {})));
    bytes_ = 0;
    FS_TRY(const Entry checked, decodeLogEntry(encoded));
    FS_TRY_STATUS(summary_.apply(checked, encoded.size()));
    FS_TRY_STATUS(whileUnavailable([&] { return writer_.append(*log_, encoded, anchor_); }));
    anchor_ = summary_.marks.back().cursor;
    return {};
}

}  // namespace foreshard::partition_log
