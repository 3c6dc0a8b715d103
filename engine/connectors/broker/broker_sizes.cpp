#include "engine/connectors/broker/broker_sizes.h"

#include "engine/connectors/broker/feed_options.h"
#include "engine/connectors/broker/kafka/kafka_client.h"
#include "engine/connectors/broker/nats/nats_client.h"

#include <algorithm>
#include <span>

namespace foreshard {
namespace {

constexpr int kSizePatienceMs = 1000;
constexpr std::uint64_t kTypicalMessageBytes = 128;

Error unknownSize() { return {Errc::kUnavailable, "the broker has not told the size"}; }

struct SourcePartitions {
    std::unique_ptr<KafkaClient> client;
    KafkaPartitions list;  // not empty
};

Result<SourcePartitions> findSourcePartitions(const std::string& uri)
{
    FS_TRY(const FeedOptions options, parseFeedOptions(uri));
    if (options.topics.empty()) return unknownSize();
    FS_TRY(const BrokerAddress address, withSettingsFile(options.address));
    FS_TRY(auto client, KafkaClient::open(address, {}));
    const rd_kafka_metadata_t* reply = nullptr;
    if (rd_kafka_metadata(client->get(), 1, nullptr, &reply, kSizePatienceMs)
        != RD_KAFKA_RESP_ERR_NO_ERROR)
        return unknownSize();
    const KafkaMetadata metadata(reply);
    KafkaPartitions list(rd_kafka_topic_partition_list_new(1));
    for (const auto& topic : std::span(reply->topics, static_cast<std::size_t>(reply->topic_cnt))) {
        if (std::ranges::count(options.topics, topic.topic) == 0) continue;
        for (int i = 0; i < topic.partition_cnt; ++i)
            rd_kafka_topic_partition_list_add(list.get(), topic.topic, i);
    }
    if (list->cnt == 0) return unknownSize();
    return SourcePartitions{std::move(client), std::move(list)};
}

Result<std::int64_t> sumOfOffsets(const SourcePartitions& source, std::int64_t which)
{
    const std::span partitions(source.list->elems, static_cast<std::size_t>(source.list->cnt));
    for (auto& partition : partitions)
        partition.offset = which;
    if (rd_kafka_offsets_for_times(source.client->get(), source.list.get(), kSizePatienceMs)
        != RD_KAFKA_RESP_ERR_NO_ERROR)
        return unknownSize();
    std::int64_t sum = 0;
    for (const auto& partition : partitions) {
        if (partition.offset < 0) return unknownSize();
        sum += partition.offset;
    }
    return sum;
}

}  // namespace

Result<std::uint64_t> bytesOfKafkaTopics(const std::string& uri)
{
    FS_TRY(const SourcePartitions source, findSourcePartitions(uri));
    FS_TRY(const std::int64_t first, sumOfOffsets(source, RD_KAFKA_OFFSET_BEGINNING));
    FS_TRY(const std::int64_t end, sumOfOffsets(source, RD_KAFKA_OFFSET_END));
    return static_cast<std::uint64_t>(std::max(first, end) - first) * kTypicalMessageBytes;
}

Result<std::uint32_t> countKafkaPartitions(const std::string& uri)
{
    FS_TRY(const SourcePartitions source, findSourcePartitions(uri));
    return static_cast<std::uint32_t>(source.list->cnt);
}

Result<std::uint64_t> bytesOfNatsStreams(const std::string& uri)
{
    FS_TRY(const FeedOptions options, parseFeedOptions(uri));
    FS_TRY(const BrokerAddress address, withSettingsFile(options.address));
    FS_TRY(const NatsClient client, connectNats(address));
    jsOptions patience;
    jsOptions_Init(&patience);
    patience.Wait = kSizePatienceMs;
    std::uint64_t bytes = 0;
    for (std::uint32_t i = 0; i < std::max(options.ranges.streams.count, 1U); ++i) {
        JetStreamInfo info;
        if (leaderStreamInfo(info, client.jetStream.get(), options.ranges.streams.at(i), &patience)
            != NATS_OK)
            return unknownSize();
        bytes += info->State.Bytes;
    }
    return bytes;
}

}  // namespace foreshard
