#include "engine/cluster/overview/command_journal.h"

#include "engine/common/wire/varint.h"

namespace foreshard {
namespace {

constexpr std::uint64_t kCommandJournalVersion = 1;
constexpr std::size_t kJournalTextBytesMax = 1000;

// Lists the stored fields of each type, for both directions.
template <class Codec, class T>
void journalFields(Codec& codec, T& one)
{
    const auto all = [&codec](auto&... field) { (journalFields(codec, field), ...); };
    if constexpr (std::is_same_v<T, CommandJournal>) {
        all(one.generation, one.plans, one.drills, one.open.machine, one.open.term,
            one.open.partitions);
    } else if constexpr (std::is_same_v<T, ClusterPlan>) {
        PlanSnapshot& head = one.head;
        all(head.index, head.actor, head.reason, head.wallMs, head.outcome, head.tookMs,
            head.undoes, one.phases, one.current);
    } else if constexpr (std::is_same_v<T, PlanPhase>) {
        all(one.moves, one.hasBegun, one.steps, one.reverts, one.members);
    } else if constexpr (std::is_same_v<T, PlannedPartitionMove>) {
        all(one.partition, one.from.value, one.to.value, one.guests);
    } else if constexpr (std::is_same_v<T, PlanStep>) {
        all(one.shard, one.to.value);
    } else if constexpr (std::is_same_v<T, ShardId>) {
        all(one.value);
    } else if constexpr (std::is_same_v<T, DrillSnapshot>) {
        bool ofLeader = one.kind == DrillKind::kKillLeader;
        all(one.id, one.wallMs, ofLeader, one.worker, one.target, one.over, one.partitions,
            one.forecastMs, one.detectMs, one.totalMs, one.outcome);
        one.kind = ofLeader ? DrillKind::kKillLeader : DrillKind::kKillNode;
    } else if constexpr (std::is_same_v<T, DrilledPartition>) {
        all(one.epoch.value, one.restarts, one.isHit);
    } else if constexpr (std::is_integral_v<T>) {
        one = static_cast<T>(codec.number(static_cast<std::uint64_t>(one)));
    } else if constexpr (std::is_same_v<T, std::string>) {
        codec.text(one);
    } else {
        const std::uint64_t count = codec.number(one.size());
        for (std::size_t i = 0; i < count && codec.ok(); ++i)
            all(i < one.size() ? one[i] : one.emplace_back());
    }
}

struct JournalWriter {
    Bytes bytes;

    static bool ok() { return true; }
    std::uint64_t number(std::uint64_t value)
    {
        appendVarint(bytes, value);
        return value;
    }
    void text(const std::string& value)
    {
        const std::uint64_t size = number(std::min(value.size(), kJournalTextBytesMax));
        bytes.append(value, 0, size);
    }
};

struct JournalReader {
    NumberReader reader;

    bool ok() const { return reader.ok(); }
    std::uint64_t number(std::uint64_t /*value*/) { return takeVarint(reader); }
    void text(std::string& value) { value = reader.takeBytes(takeVarint(reader)); }
};

}  // namespace

Bytes encodeCommandJournal(CommandJournal journal)
{
    for (;; journal.plans.erase(journal.plans.begin())) {
        JournalWriter writer;
        writer.number(kCommandJournalVersion);
        journalFields(writer, journal);
        if (writer.bytes.size() <= CommandJournal::kBytesMax || journal.plans.empty())
            return std::move(writer.bytes);
    }
}

CommandJournal decodeCommandJournal(BytesView bytes)
{
    JournalReader codec{NumberReader(bytes)};
    if (codec.number(0) != kCommandJournalVersion) return {};
    CommandJournal journal;
    journalFields(codec, journal);
    if (!codec.ok()) return {};
    if (journal.drills.empty()) journal.open = {};
    return journal;
}

}  // namespace foreshard
