#include "app/bench/source_trial.h"
#include "engine/connectors/broker/kafka/kafka_client.h"

#include <librdkafka/rdkafka_mock.h>

namespace foreshard {
namespace {

constexpr const char* kTopic = "rows";
// The mock cluster keeps 5 MiB of a partition.
constexpr std::uint64_t kRowsOfAPartition = 40'000;
constexpr int kPatienceMs = 60'000;

Status fine(rd_kafka_resp_err_t error)
{
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
    return Error{Errc::kUnavailable, std::string("the mock cluster has failed: ")
                                         + rd_kafka_err2str(error) + ": use fewer --rows"};
}

std::int32_t partitionOf(std::uint64_t row)
{
    return static_cast<std::int32_t>(row / kRowsOfAPartition);
}

Status fill(const SourceTrial& trial, const BrokerAddress& address)
{
    FS_TRY(const auto client,
           KafkaClient::open(address, {RD_KAFKA_PRODUCER, {{"linger.ms", "50"}}}));
    const KafkaTopic topic(rd_kafka_topic_new(client->get(), kTopic, nullptr));
    Bytes row;
    for (std::uint64_t i = 0; i < trial.rows(); ++i) {
        row = trial.jsonRow(i);
        if (rd_kafka_produce(topic.get(), partitionOf(i),
                             RD_KAFKA_MSG_F_COPY | RD_KAFKA_MSG_F_BLOCK, row.data(), row.size(),
                             nullptr, 0, nullptr)
            != 0)
            return fine(rd_kafka_last_error());
    }
    return fine(rd_kafka_flush(client->get(), kPatienceMs));
}

Status consume(const SourceTrial& trial, const BrokerAddress& address, Tally& tally)
{
    // With its usual queue the library would rest for a second again and again.
    const KafkaRole role{RD_KAFKA_CONSUMER,
                         {{"queued.min.messages", "2000000"},
                          {"queued.max.messages.kbytes", "262144"},
                          {"fetch.max.bytes", "16777216"},
                          {"fetch.wait.max.ms", "10"}}};
    FS_TRY(const auto client, KafkaClient::open(address, role));
    const KafkaTopic topic(rd_kafka_topic_new(client->get(), kTopic, nullptr));
    const KafkaQueue queue(rd_kafka_queue_new(client->get()));
    KafkaMetadata leaders;
    FS_TRY_STATUS(
        fine(rd_kafka_metadata(client->get(), 0, topic.get(), Into(leaders), kPatienceMs)));
    const std::int32_t last = partitionOf(trial.rows() - 1);
    for (std::int32_t i = 0; i <= last; ++i)
        rd_kafka_consume_start_queue(topic.get(), i, 0, queue.get());
    const auto take = [](rd_kafka_message_t* message, void* into) {
        static_cast<Tally*>(into)->addJson(
            {static_cast<const char*>(message->payload), message->len});
    };
    while (tally.rows() < trial.rows())
        if (rd_kafka_consume_callback_queue(queue.get(), kPatienceMs, take, &tally) <= 0) break;
    for (std::int32_t i = 0; i <= last; ++i)
        rd_kafka_consume_stop(topic.get(), i);
    return {};
}

}  // namespace

Status benchKafka(const SourceTrial& trial)
{
    const std::int32_t partitions = partitionOf(trial.rows() - 1) + 1;
    trial.bench.report.note("kafka: one JSON message per row, in " + std::to_string(partitions)
        + " partitions of librdkafka's mock broker in this process; kafka_loop: "
          "rd_kafka_consume_callback_queue() on all of them, without a group");
    FS_TRY(const auto host, KafkaClient::open({}, {RD_KAFKA_PRODUCER}));
    const Handle<rd_kafka_mock_cluster_t, rd_kafka_mock_cluster_destroy> mock(
        rd_kafka_mock_cluster_new(host->get(), 1));
    if (!mock) return fine(RD_KAFKA_RESP_ERR__CRIT_SYS_RESOURCE);
    FS_TRY_STATUS(fine(rd_kafka_mock_topic_create(mock.get(), kTopic, partitions, 1)));
    const std::string uri =
        std::string("kafka:") + rd_kafka_mock_cluster_bootstraps(mock.get()) + "/" + kTopic;
    FS_TRY(const BrokerAddress address, parseBrokerAddress(uri));
    FS_TRY_STATUS(fill(trial, address));
    return trial.compare(
        "kafka", [&](Tally& tally) { return consume(trial, address, tally); }, uri);
}

}  // namespace foreshard
