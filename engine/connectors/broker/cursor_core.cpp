#include "engine/connectors/broker/cursor_core.h"

#include "engine/connectors/format/readable.h"
#include "engine/common/wire/varint.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::uint8_t kVersion = 1;
constexpr std::uint8_t kVersionWithMissing = 2;
// No topic can have this name. Releases that do not know the entry see a deleted partition.
constexpr const char* kSyncedEntry = "@synced";

bool hasRows(const FeedPlace& place) { return place.behindLast > 0 && !place.missing; }

LogPartition syncedEntryOf(const std::vector<LogPartition>& partitions)
{
    LogPartition entry{{kSyncedEntry, 0}, {.missing = true}};
    std::uint64_t& earliest = entry.place.next;
    for (const LogPartition& one : partitions) {
        const std::uint32_t seconds = hasRows(one.place) ? one.place.syncedAtSeconds : 0;
        if (seconds > 0 && (earliest == 0 || seconds < earliest)) earliest = seconds;
    }
    return entry;
}

void applySyncedEntry(std::vector<LogPartition>& partitions)
{
    std::uint32_t seconds = 0;
    std::erase_if(partitions, [&seconds](const LogPartition& one) {
        if (one.id.topic != kSyncedEntry || !one.place.missing) return false;
        seconds = static_cast<std::uint32_t>(one.place.next);
        return true;
    });
    for (LogPartition& one : partitions)
        if (hasRows(one.place)) one.place.syncedAtSeconds = seconds;
}

std::vector<LogPartition> withoutOldestMissing(std::vector<LogPartition> partitions)
{
    std::size_t missing = countMissing(partitions);
    std::vector<LogPartition> kept;
    for (LogPartition& one : partitions) {
        if (one.place.missing && missing > kMissingPartitionsMax)
            --missing;
        else
            kept.push_back(std::move(one));
    }
    return kept;
}

}  // namespace

std::string PartitionId::name() const
{
    return readable(topic, 255) + (number == kWhole ? "" : "/" + std::to_string(number));
}

Bytes encodeCursor(const std::vector<LogPartition>& partitions)
{
    Bytes out;
    const LogPartition synced = syncedEntryOf(partitions);
    const bool hasMissing = synced.place.next > 0 || countMissing(partitions) > 0;
    appendNumber(out, hasMissing ? kVersionWithMissing : kVersion);
    BytesView before;
    const auto append = [&](const LogPartition& one) {
        if (one.place.next == 0) return;
        const BytesView topic = one.id.topic == before ? BytesView() : BytesView(one.id.topic);
        before = one.id.topic;
        appendVarint(out, topic.size());
        out.append(topic);
        appendVarint(out, static_cast<std::uint32_t>(one.id.number) + 1U);
        appendVarint(out, one.place.next);
        appendVarint(out, one.place.next - one.place.behindLast);
        appendNumber(out, one.place.lastChecksum);
        if (hasMissing) appendNumber(out, static_cast<std::uint8_t>(one.place.missing));
    };
    std::ranges::for_each(partitions, append);
    append(synced);
    return out;
}

Result<std::vector<LogPartition>> decodeCursor(BytesView cursor)
{
    std::vector<LogPartition> partitions;
    NumberReader reader(cursor);
    const auto version = reader.take<std::uint8_t>();
    bool good = version == kVersion || version == kVersionWithMissing;
    for (LogPartition one; good && !reader.rest().empty(); partitions.push_back(one)) {
        if (const std::uint64_t length = takeVarint(reader); length > 0)
            one.id.topic = reader.takeBytes(length);
        one.id.number = static_cast<std::int32_t>(takeVarint(reader) - 1);
        one.place.next = takeVarint(reader);
        one.place.behindLast = one.place.next - takeVarint(reader);
        one.place.lastChecksum = reader.take<std::uint32_t>();
        one.place.missing = version == kVersionWithMissing && reader.take<std::uint8_t>() != 0;
        good = reader.ok() && !one.id.topic.empty() && one.place.behindLast <= one.place.next
               && partitions.size() <= kPartitionsMax + kMissingPartitionsMax;
    }
    applySyncedEntry(partitions);
    good = good && partitions.size() <= kPartitionsMax + kMissingPartitionsMax;
    if (good) return withoutOldestMissing(std::move(partitions));
    return Error{Errc::kCorrupt,
                 "the buffer boxes contain no partition offsets: they belong to a different kind "
                 "of source: use another --data"};
}

std::size_t countMissing(const std::vector<LogPartition>& partitions)
{
    return static_cast<std::size_t>(std::ranges::count_if(
        partitions, [](const LogPartition& one) { return one.place.missing; }));
}

std::optional<LogLoss> findLoss(const FeedPlace& place, const LogBounds& bounds)
{
    if (bounds.end < place.next) return LogLoss{LogLoss::Kind::kReplaced, bounds.first};
    if (bounds.first > place.next) return LogLoss{LogLoss::Kind::kRemoved, bounds.first};
    return std::nullopt;
}

std::string describeLoss(const LogPartition& partition, const LogLoss& loss)
{
    const std::string name = partition.id.name();
    const std::string next = std::to_string(partition.place.next);
    switch (loss.kind) {
        case LogLoss::Kind::kRemoved:
            return "offsets " + next + " to " + std::to_string(loss.goOnAt - 1) + " of " + name
                   + " were deleted before they were read, by retention or manually";
        case LogLoss::Kind::kDeleted:
            return name + " is missing, along with its messages from offset " + next
                   + " on: it was deleted, this user may no longer describe it, or this is a "
                     "different cluster";
        case LogLoss::Kind::kCompacted:
            return "deletions in " + name + " from offset " + next
                   + " on may be lost: Kafka compacted unread messages while this job was behind "
                     "for longer than delete.retention.ms, and only a job that reads the topic "
                     "from its start is certain to be exact";
        case LogLoss::Kind::kReplaced:
            break;
    }
    return name + " is not the log that was read up to offset " + next
           + ": it was recreated or truncated, or this is a different cluster";
}

}  // namespace foreshard
