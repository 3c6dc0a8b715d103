#include "engine/cluster/history/history_messages.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/compact_codec.h"

namespace foreshard {
namespace {

constexpr std::uint64_t kHistoryValueVersion = 1;

struct HistoryLayout {
    template <class Codec, class T>
    static void eachMember(Codec& all, T& m)
    {
        if constexpr (kIsA<T, Milestone>) {
            all(m.kind, m.wallMs, m.detectedMs, m.endedMs, m.machine, m.partitions, m.targets,
                m.detail, m.version);
        } else if constexpr (kIsA<T, MilestoneBook>) {
            all(m.milestones, m.processes, m.generation, m.settings);
        } else if constexpr (kIsA<T, WorkerCounts>) {
            all(m.epoch, m.restarts);
            std::apply(all, m.values);
        } else if constexpr (kIsA<T, CounterBook>) {
            all(m.generation, m.retired, m.workers);
        } else if constexpr (kIsA<T, HistoryEvent>) {
            all(m.wallMs, m.shard, m.text, m.detail);
        } else if constexpr (kIsA<T, FeedBatch>) {
            all(m.worker, m.number, m.decisions);
        } else if constexpr (kIsA<T, FeedReceipt>) {
            all(m.worker, m.number);
        } else if constexpr (kIsA<T, HistoryTableRows>) {
            all(m.table, m.columns, m.cells);
        } else if constexpr (kIsA<T, MirrorMessage>) {
            all(m.isRequest, m.page.ids.after, m.page.ids.upTo, m.page.more, m.page.tables);
        } else {
            all(m.value);  // an id
        }
    }
};

}  // namespace

template <class T>
Bytes encodeHistoryValue(const T& value)
{
    CompactWriter<HistoryLayout> writer;
    writer(kHistoryValueVersion, value);
    if constexpr (kIsA<T, FeedBatch>) writer.out += encode(value.lists);
    return writer.out;
}

template <class T>
std::optional<T> decodeHistoryValue(BytesView bytes)
{
    CompactReader<HistoryLayout> reader{NumberReader(bytes)};
    if (takeVarint(reader.in) != kHistoryValueVersion) return std::nullopt;
    T value;
    reader(value);
    if (!reader.ok()) return std::nullopt;
    if constexpr (kIsA<T, FeedBatch>) {
        Result<Message> message = decode(reader.in.rest());
        auto* const lists = message.ok() ? std::get_if<ClusterSnapshot>(&*message) : nullptr;
        if (lists == nullptr) return std::nullopt;
        value.lists = std::move(*lists);
        for (HistoryEvent& decision : value.decisions) {
            decision.kind = EventKind::kDecision;
            decision.code = EventCode::kIntervalChosen;
        }
    }
    return value;
}

template Bytes encodeHistoryValue(const MilestoneBook&);
template std::optional<MilestoneBook> decodeHistoryValue(BytesView);
template Bytes encodeHistoryValue(const CounterBook&);
template std::optional<CounterBook> decodeHistoryValue(BytesView);
template Bytes encodeHistoryValue(const FeedBatch&);
template std::optional<FeedBatch> decodeHistoryValue(BytesView);
template Bytes encodeHistoryValue(const FeedReceipt&);
template std::optional<FeedReceipt> decodeHistoryValue(BytesView);
template Bytes encodeHistoryValue(const MirrorMessage&);
template std::optional<MirrorMessage> decodeHistoryValue(BytesView);

}  // namespace foreshard
