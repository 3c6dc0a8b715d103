#include "engine/connectors/broker/compaction_probe.h"

#include "engine/connectors/broker/kafka/kafka_admin.h"

#include <nlohmann/json.hpp>
#include <utility>

namespace foreshard {

Result<std::unique_ptr<CompactionProbe>> CompactionProbe::start(BrokerAddress address,
                                                                PartitionId id, LogBounds range)
{
    address.settings.erase("group.id");
    address.settings["isolation.level"] = "read_uncommitted";
    // Only the library's statistics include the markers.
    address.settings["statistics.interval.ms"] = "50";
    const KafkaRole role{RD_KAFKA_CONSUMER,
                         {{"fetch.wait.max.ms", "10"}},
                         {{"enabled_events", std::to_string(RD_KAFKA_EVENT_STATS)},
                          {"auto.offset.reset", "error"},
                          {"auto.commit.enable", "false"}}};
    FS_TRY(std::unique_ptr<KafkaClient> client, KafkaClient::open(address, role));
    return std::unique_ptr<CompactionProbe>(
        new CompactionProbe(std::move(client), std::move(id), range));
}

CompactionProbe::CompactionProbe(std::unique_ptr<KafkaClient> client, PartitionId id,
                                 LogBounds range)
    : client_(std::move(client)),
      id_(std::move(id)),
      range_(range),
      topic_(rd_kafka_topic_new(client_->get(), id_.topic.c_str(), nullptr)),
      events_(rd_kafka_queue_get_main(client_->get()))
{
    if (!topic_) return;
    KafkaMetadata leaders;  // Without this request, the library would wait for a second.
    rd_kafka_metadata(client_->get(), 0, topic_.get(), Into(leaders), kKafkaPatienceMs);
    const auto first = static_cast<std::int64_t>(range_.first);
    isFetching_ = rd_kafka_consume_start_queue(topic_.get(), id_.number, first, events_.get()) == 0;
}

CompactionProbe::~CompactionProbe()
{
    if (isFetching_) rd_kafka_consume_stop(topic_.get(), id_.number);
}

CompactionProbe::Verdict CompactionProbe::advance()
{
    Verdict verdict = isFetching_ ? Verdict::kPending : Verdict::kFailed;
    const auto deadline = FeedClock::now() + 1s;
    while (verdict == Verdict::kPending && FeedClock::now() < deadline) {
        const KafkaEvent event(rd_kafka_queue_poll(events_.get(), kFeedWait.count()));
        const rd_kafka_event_type_t type = rd_kafka_event_type(event.get());
        if (type == RD_KAFKA_EVENT_STATS) verdict = judge(rd_kafka_event_stats(event.get()));
        // An error that names no partition concerns a connection, which the library restores.
        if (type == RD_KAFKA_EVENT_ERROR
            && Handle<rd_kafka_topic_partition_t, rd_kafka_topic_partition_destroy>(
                rd_kafka_event_topic_partition(event.get())))
            verdict = Verdict::kFailed;
    }
    return verdict;
}

// The fields are described in librdkafka's STATISTICS.md.
CompactionProbe::Verdict CompactionProbe::judge(const char* statistics)
{
    const auto all = nlohmann::json::parse(statistics, nullptr, false);
    const auto number = [&](const char* name) -> std::uint64_t {
        const auto path = nlohmann::json::json_pointer("/topics") / id_.topic / "partitions"
                          / std::to_string(id_.number) / name;
        if (!all.contains(path) || !all[path].is_number_unsigned()) return 0;
        return all[path].get<std::uint64_t>();
    };
    const std::uint64_t next = number("next_offset");
    if (range_.first + number("rxmsgs") < next) return Verdict::kCompacted;
    // The count can be one fetch ahead of the offset, so a second report must agree.
    return std::exchange(hasReachedEnd_, next >= range_.end) ? Verdict::kComplete
                                                             : Verdict::kPending;
}

}  // namespace foreshard
