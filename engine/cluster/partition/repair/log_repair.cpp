#include "engine/cluster/partition/repair/log_repair.h"

#include "engine/cluster/partition/log/tail_records.h"
#include "engine/common/base/error_reason.h"
#include "engine/dataflow/shuffle/parcel.h"

#include <optional>

namespace foreshard::partition_log {
namespace {

// Gathers messages into large appends.
class Appender {
public:
    explicit Appender(BrokerLog& log, std::uint64_t end = 0) : log_(log), end_(end) {}

    Status add(Bytes message)
    {
        constexpr std::size_t kMessagesMax = 1024;
        constexpr std::size_t kBytesMax = 2U << 20U;
        bytes_ += message.size();
        messages_.push_back(std::move(message));
        return messages_.size() < kMessagesMax && bytes_ < kBytesMax ? Status{} : flush();
    }
    Status flush()
    {
        if (messages_.empty()) return {};
        bytes_ = 0;
        FS_TRY(const auto positions, log_.append(std::exchange(messages_, {})));
        if (positions.front() < end_) return lostMessages("the log has become shorter again");
        end_ = positions.back() + 1;
        return {};
    }
    // The next message gets at least this position.
    std::uint64_t end() const { return end_ + messages_.size(); }

private:
    BrokerLog& log_;
    std::uint64_t end_;
    std::vector<Bytes> messages_;
    std::size_t bytes_ = 0;
};

struct CopiedEntries {
    std::uint64_t end = 0;
    std::uint64_t epoch = 0;  // of the last entry
    bool hasFirst = false;
    std::optional<Cursor> anchor;  // the oldest from which the copy has every entry
};

Result<CopiedEntries> surveyEntries(Disk& disk, const DataDirectory& data)
{
    CopiedEntries copied;
    FS_TRY_STATUS(scanTail(disk, data, [&copied](const TailRecord& record) -> Status {
        if (!record.inbox.empty() || !record.isLast()) return {};
        const Cursor& before = record.piece.writer;
        if (before.entry > std::exchange(copied.end, before.entry + 1)) copied.anchor.reset();
        copied.epoch = before.epoch;
        if (record.isAnchor && !copied.anchor) copied.anchor = before;
        copied.hasFirst = copied.hasFirst || before.entry == 0;
        return {};
    }));
    return copied;
}

class LogRepair {
public:
    LogRepair(BrokerLog& log, LogExtent extent, const CopiedEntries& copied)
        : log_(log), extent_(extent), copied_(copied), out_(log, extent.end)
    {
    }

    // False: no entry is readable. A message that was sent after the loss may name a lost anchor.
    Result<bool> readToEnd()
    {
        for (std::uint64_t below = UINT64_MAX; below > 0; below = anchor_.entry) {
            const Result<Cursor> found = FencedLog::findAnchor(log_, extent_, below);
            if (!found.ok() && found.error().reason == ErrorReason::kBrokerLoss) break;
            FS_TRY(anchor_, found);
            FencedLog reader(anchor_);
            FS_TRY_STATUS(reader.readUntil(log_, extent_.end, {}));
            next_ = reader.cursor();
            if (next_.entry == anchor_.entry) continue;
            // No worker claims a log that is shorter than announced, or half repaired.
            if (copied_.epoch >= next_.epoch
                && copied_.end > std::max(next_.entry, reader.announced()))
                FS_TRY_STATUS(out_.add(notice()));
            return true;
        }
        return false;
    }

    Status restartAt(const Cursor& anchor)
    {
        constexpr std::uint64_t kPaddingKept = 1U << 14U;
        anchor_ = next_ = anchor;
        const bool continues = anchor.position > extent_.first && anchor.position <= extent_.end;
        if (continues) return out_.add(notice());
        anchor_.position = std::max(anchor.position, extent_.end);
        do {
            FS_TRY_STATUS(padTo(std::min(out_.end() + kPaddingKept, anchor_.position + 1)));
            FS_TRY_STATUS(out_.flush());
            FS_TRY_STATUS(log_.trim(std::min(out_.end() - 1, anchor_.position)));
        } while (out_.end() <= anchor_.position);
        return {};
    }

    Status offer(const TailRecord& record)
    {
        Piece piece = record.piece;
        if (!record.inbox.empty() || piece.writer.entry != next_.entry
            || piece.writer.owner != next_.owner)
            return {};
        // Snapshots name positions. These stay valid as long as no entry gets a lower one.
        piece.writer.position = std::max(record.position, anchor_.position);
        piece.anchor = anchor_;
        FS_TRY_STATUS(padTo(piece.writer.position));
        if (piece.claimant != 0) next_.owner = piece.claimant;
        if (record.isLast()) {
            ++next_.entry;
            ++appended_;
        }
        return out_.add(encodePiece(piece));
    }

    Result<std::uint64_t> finish()
    {
        FS_TRY_STATUS(out_.flush());
        return appended_;
    }

private:
    // A piece of the entry after the copy's last, from an even id, which no owner has.
    Bytes notice() const
    {
        return encodePiece(
            {{anchor_.position, copied_.end, 2, copied_.epoch}, anchor_, 0, 0, 1, "-"});
    }
    Status padTo(std::uint64_t position)
    {
        while (out_.end() < position)
            FS_TRY_STATUS(out_.add(notice()));
        return {};
    }

    BrokerLog& log_;
    LogExtent extent_;
    CopiedEntries copied_;
    Appender out_;
    Cursor anchor_;
    Cursor next_;
    std::uint64_t appended_ = 0;
};

}  // namespace

Result<std::uint64_t> repairLog(Disk& disk, const DataDirectory& data, BrokerLog& log,
                                std::uint64_t restartEnd)
{
    FS_TRY(const CopiedEntries copied, surveyEntries(disk, data));
    if (copied.end == 0) return std::uint64_t{0};
    FS_TRY_STATUS(log.create());
    FS_TRY(const LogExtent extent, log.extent());
    LogRepair repair(log, extent, copied);
    FS_TRY(const bool isReadable, repair.readToEnd());
    if (!isReadable) {
        const bool reachesEnd = logEndOf(copied.epoch, copied.end) >= restartEnd;
        if (!copied.hasFirst && (!copied.anchor || !reachesEnd)) return repair.finish();
        FS_TRY_STATUS(repair.restartAt(copied.hasFirst ? Cursor{} : copied.anchor.value()));
    }
    FS_TRY_STATUS(scanTail(disk, data, std::bind_front(&LogRepair::offer, &repair)));
    return repair.finish();
}

Result<std::uint64_t> repairInboxes(Disk& disk, const DataDirectory& data, BrokerLogs& logs,
                                    const std::vector<RepairRequest>& requests,
                                    std::uint64_t writer)
{
    struct Target {
        explicit Target(std::unique_ptr<BrokerLog> opened) : log(std::move(opened)), out(*log) {}
        std::unique_ptr<BrokerLog> log;
        Appender out;
    };
    std::map<std::string, Target> targets;
    std::uint64_t appended = 0;
    FS_TRY_STATUS(scanTail(disk, data, [&](const TailRecord& record) -> Status {
        const auto request = std::ranges::find_if(requests, [&record](const RepairRequest& one) {
            return one.inbox == record.inbox && one.after < record.parcel
                   && record.parcel <= one.last;
        });
        if (request == requests.end()) return {};
        const std::string& inbox = request->inbox;
        if (!targets.contains(inbox)) targets.try_emplace(inbox, logs.open(inbox));
        if (record.piece.index == 0) ++appended;
        FS_TRY(Bytes message, relabelParcel(record.piece.bytes, writer, appended));
        return targets.at(inbox).out.add(std::move(message));
    }));
    for (auto& [inbox, target] : targets)
        FS_TRY_STATUS(target.out.flush());
    return appended;
}

}  // namespace foreshard::partition_log
