#include "engine/connectors/broker/logs/log_creation.h"

#include "engine/common/base/error_reason.h"
#include "engine/connectors/broker/kafka/kafka_topics.h"

namespace foreshard {
namespace {

BrokerSettings logTopicConfig(const StreamSettings& settings, int replicas)
{
    BrokerSettings config = settings.topicConfig;
    config.insert({{"cleanup.policy", "delete"},
                   {"retention.ms", "-1"},
                   {"retention.bytes", "-1"},
                   {"segment.bytes", "67108864"},
                   {"max.message.bytes", "1048588"},
                   {"unclean.leader.election.enable", "false"}});
    if (replicas >= 3) config.emplace("min.insync.replicas", "2");
    std::erase_if(config, [](const auto& setting) { return setting.second.empty(); });
    return config;
}

// Null: the code is not a refusal.
const char* adviceOnTopicRefusal(rd_kafka_resp_err_t code)
{
    if (code == RD_KAFKA_RESP_ERR_POLICY_VIOLATION || code == RD_KAFKA_RESP_ERR_INVALID_CONFIG)
        return "add prefix=NAME, replicas=N or topic-config=NAME=VALUE to `cluster init "
               "--replica`; "
               "an empty VALUE leaves a setting to the brokers";
    if (code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED
        || code == RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED)
        return "grant Create, Describe, Read, Write and Delete on the topic's prefix, or add a "
               "permitted prefix=NAME to `cluster init --replica`";
    return nullptr;
}

}  // namespace

jetstream::StreamSpec logStreamOf(const BrokerAddress& address, const std::string& cluster,
                                  const std::string& name)
{
    const StreamSettings settings = streamSettingsOf(address);
    return {.name = settings.streamPrefixOr("FS") + '_' + cluster + '_' + name,
            .subjects = settings.prefixOr("fs") + '.' + cluster + ".log." + name,
            .settings = settings};
}

std::string logTopicOf(const BrokerAddress& address, const std::string& cluster,
                       const std::string& name)
{
    return streamSettingsOf(address).prefixOr("foreshard") + '-' + cluster + '-' + name;
}

Status createLogStream(const BrokerAddress& address, jsCtx* context,
                       const jetstream::StreamSpec& spec, ElectionWatch& elections)
{
    JetStreamInfo info;
    jsErrCode code{};
    const natsStatus status = jetstream::ensureStream(info, context, spec, elections, &code);
    if (status == NATS_OK) return {};
    elections.failed();
    return jetstream::creationError(address, spec.name, status, code);
}

Status createLogTopic(const BrokerAddress& address, KafkaClient& client, const std::string& name)
{
    constexpr int kBrokersDefault = -1;
    const StreamSettings settings = streamSettingsOf(address);
    const std::vector<int> choices =
        settings.replicas > 0 ? std::vector{settings.replicas} : std::vector{3, 2, kBrokersDefault};
    rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
    std::string said;
    for (const int replicas : choices) {
        said.clear();
        code = createKafkaTopic(client.get(), name, 1, replicas, logTopicConfig(settings, replicas),
                                &said);
        if (code != RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR) break;
    }
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
    Error error{Errc::kUnavailable, said.empty() ? rd_kafka_err2str(code) : said};
    const std::string what = "topic " + name + " in Kafka at " + serverList(address);
    const char* const advice = adviceOnTopicRefusal(code);
    if (advice == nullptr)
        return error.during(what + " is unavailable")
            .withAdvice("check that all brokers are running");
    error.reason = ErrorReason::kBrokerRefused;
    return error.during(what + " is refused").withAdvice(advice);
}

}  // namespace foreshard
