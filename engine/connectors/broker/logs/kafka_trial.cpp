#include "engine/connectors/broker/logs/kafka_trial.h"

#include "engine/common/base/error_reason.h"
#include "engine/connectors/broker/kafka/kafka_topics.h"
#include "engine/connectors/broker/logs/kafka_log.h"
#include "engine/connectors/broker/logs/log_creation.h"

#include <thread>

namespace foreshard {
namespace {

constexpr const char* kTrialLog = "trial";
constexpr int kTrialConnectMs = 3000;

Status connectForTrial(KafkaClient& client, const BrokerAddress& address)
{
    KafkaMetadata metadata;
    const auto code = rd_kafka_metadata(client.get(), 0, nullptr, Into(metadata), kTrialConnectMs);
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
    rd_kafka_poll(client.get(), 0);
    return client.takeTrouble()
        .value_or(Error{Errc::kUnavailable, rd_kafka_err2str(code)})
        .during("connect to Kafka at " + serverList(address))
        .withAdvice("check the address and the login" + client.loginAdvice());
}

Result<std::uint32_t> writeAndRead(BrokerLog& log)
{
    FS_TRY_STATUS(log.append({Bytes("?")}));
    FS_TRY_STATUS(log.read(0, 1, 1s));
    FS_TRY(const LogStorage storage, log.storage());
    return storage.replicas;
}

// A new topic needs a moment to get its leader.
Result<std::uint32_t> useTrialLog(const BrokerAddress& address, const std::string& cluster)
{
    FS_TRY(const auto logs, kafkaLogs(address, cluster));
    const std::unique_ptr<BrokerLog> log = logs->open(kTrialLog);
    for (const auto end = std::chrono::steady_clock::now() + 5s;;
         std::this_thread::sleep_for(100ms)) {
        Result<std::uint32_t> used = writeAndRead(*log);
        if (used.ok() || used.error().reason == ErrorReason::kBrokerRefused
            || std::chrono::steady_clock::now() >= end)
            return used;
    }
}

// A log has no retention limit, and grows until its worker trims it.
Status tryTrim(KafkaClient& admin, const BrokerAddress& address, const std::string& topic)
{
    const KafkaPartitions offsets(rd_kafka_topic_partition_list_new(1));
    rd_kafka_topic_partition_list_add(offsets.get(), topic.c_str(), 0)->offset = 1;
    deleteKafkaRecords(admin.get(), *offsets);
    const rd_kafka_resp_err_t code = offsets->elems->err;
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
    const bool isRefused = code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED
                           || code == RD_KAFKA_RESP_ERR_POLICY_VIOLATION
                           || code == RD_KAFKA_RESP_ERR_UNSUPPORTED_VERSION
                           || code == RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE;
    return Error{Errc::kUnavailable, rd_kafka_err2str(code),
                 isRefused ? ErrorReason::kBrokerRefused : ErrorReason::kUnspecified}
        .during("topic " + topic + " in Kafka at " + serverList(address)
                + " cannot be trimmed with DeleteRecords")
        .withAdvice("grant Delete on the topic's prefix, or use brokers that support this request");
}

}  // namespace

Result<std::uint32_t> tryKafkaLog(const BrokerAddress& address, const std::string& cluster)
{
    FS_TRY(const auto admin,
           KafkaClient::open(address, {RD_KAFKA_PRODUCER, {{"socket.timeout.ms", "10000"}}}));
    FS_TRY_STATUS(connectForTrial(*admin, address));
    const std::string topic = logTopicOf(address, cluster, kTrialLog);
    FS_TRY_STATUS(createLogTopic(address, *admin, topic));
    Result<std::uint32_t> replicas = useTrialLog(address, cluster);
    const Status trimmed = replicas.ok() ? tryTrim(*admin, address, topic) : Status{};
    deleteKafkaTopic(admin->get(), topic);
    if (!trimmed.ok()) return trimmed.error();
    return replicas;
}

}  // namespace foreshard
