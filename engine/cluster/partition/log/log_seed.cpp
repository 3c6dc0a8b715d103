#include "engine/cluster/partition/log/log_seed.h"

#include "engine/cluster/partition/log/box_restore.h"
#include "engine/storage/box/whole_batches.h"

namespace foreshard::partition_log {
namespace {

constexpr std::size_t kSeedEntryBytes = 2U << 20U;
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

Status LogSeed::begin(const LogStart& start, std::uint64_t owner)
{
    owner |= 1U;
    FS_TRY_STATUS(whileUnavailable([this] { return log_->create(); }));
    FS_TRY_STATUS(whileUnavailable([&]() -> Status {
        if (writer_.cursor().owner != 0) return {};
        FS_TRY(const std::uint64_t end, writer_.claim(*log_, owner, 1, {}));
        return writer_.readUntil(*log_, end, {});
    }));
    if (writer_.cursor().owner != owner || writer_.cursor().entry != 1)
        return Error{Errc::kInvalid, "its log already exists: repeat the command"};
    start_ = {writer_.cursor(), start.lastBatch, 0, 0, start.wallMs, start.frames};
    Summary summary;
    summary.marks = {start_};
    summary.owners = {{owner, start.lastBatch}};
    summary.files = start.files;
    summary.control = start.control;
    entry_.snapshot = encodeSummary(summary);
    return {};
}

Status LogSeed::add(Pieces frames)
{
    bytes_ += sizeOf(frames);
    entry_.batches.push_back({{}, std::move(frames), {}});
    return bytes_ < kSeedEntryBytes ? Status{} : flush();
}

Status LogSeed::addPlaceholders(const SourcePosition& position)
{
    FrameHeader header;
    header.parts = 1;
    header.sourceAfter = position;
    header.wallMs = start_.wallMs;
    for (header.batch = start_.batch + 1; header.batch <= start_.batch + kBatchesKept + 1;
         ++header.batch)
        FS_TRY_STATUS(add(placeholders(header, 1)));
    return {};
}

Status LogSeed::flush()
{
    if (entry_.snapshot.empty() && entry_.batches.empty()) return {};
    FS_TRY(const Bytes encoded, encodeLogEntry(std::exchange(entry_, {})));
    bytes_ = 0;
    FS_TRY_STATUS(whileUnavailable([&] { return writer_.append(*log_, encoded, anchor_); }));
    anchor_ = start_.cursor;
    return {};
}

}  // namespace foreshard::partition_log
