#include "engine/cluster/history/history_messages.h"
#include "engine/common/base/check.h"
#include "engine/server/diagnosis/incident_book.h"
#include "engine/storage/history/period_codec.h"
#include "tests/fuzz/fuzz_target.h"

namespace foreshard::fuzz {
namespace {

template <class T>
void checkHistoryValue(BytesView input)
{
    const std::optional<T> value = decodeHistoryValue<T>(input);
    if (!value) return;
    const Bytes again = encodeHistoryValue(*value);
    FS_CHECK(encodeHistoryValue(decodeHistoryValue<T>(again).value()) == again);
}

void runHistory(BytesView input)
{
    checkHistoryValue<MilestoneBook>(input);
    checkHistoryValue<CounterBook>(input);
    checkHistoryValue<FeedBatch>(input);
    checkHistoryValue<FeedReceipt>(input);
    checkHistoryValue<MirrorMessage>(input);
    if (auto book = IncidentBook::decode(input); book.ok()) {
        const Finding finding{.code = "behind"};
        book->observe({.nowMs = 1'000'000, .findings = {&finding, 1}});
        FS_CHECK(IncidentBook::decode(book->encode()).ok());
    }
    if (const auto period = decodePeriod(input); period.ok())
        FS_CHECK(decodePeriod(encodePeriod(*period)).ok());
}

std::vector<Bytes> historySeeds()
{
    const Milestone failure{MilestoneKind::kMachineFailure, 1, 2, 3, "a", {1, 2}, {"b"}};
    const HistoryTableRows rows{"event", {"id", "text"}, {"7", std::nullopt}};
    HistoryPeriod period;
    period.cluster.emplace_back().partitions.resize(2);
    period.shards[ShardId{3}].resize(1);
    period.decisions.resize(1);
    const Incident incident{.id = 1, .causes = {{.code = "behind", .text = "slow"}}};
    IncidentBook book;
    book.merge({&incident, 1});
    return {book.encode(),
            encodeHistoryValue(MilestoneBook{{failure}, {{"b", 5}}, 1, 2}),
            encodeHistoryValue(CounterBook{1, {}, {WorkerCounts{}}}),
            encodeHistoryValue(FeedBatch{1, 2, {eventOf(IntervalChange{})}}),
            encodeHistoryValue(MirrorMessage{false, {{}, true, {rows}}}),
            encodePeriod(period)};
}

}  // namespace

FuzzTarget historyTarget() { return {"history", runHistory, historySeeds}; }

}  // namespace foreshard::fuzz
