#include "engine/connectors/broker/logs/log_creation.h"

#include "engine/connectors/broker/kafka_topics.h"

namespace foreshard {

Status createLogStream(const BrokerAddress& address, jsCtx* context,
                       const jetstream::StreamSpec& spec, ElectionWatch& elections)
{
    JetStreamInfo info;
    const natsStatus status = jetstream::ensureStream(info, context, spec, elections);
    if (status == NATS_OK) return {};
    elections.failed();
    return Error{Errc::kUnavailable, "check that most NATS servers are running and have free space"}
        .during(natsReason(status))
        .during("stream " + spec.name + " at " + serverList(address) + " is unavailable");
}

Status createLogTopic(const BrokerAddress& address, KafkaClient& client, const std::string& name)
{
    BrokerSettings settings = {
        {"cleanup.policy", "delete"},     {"retention.ms", "-1"},
        {"retention.bytes", "-1"},        {"segment.bytes", "67108864"},
        {"max.message.bytes", "1048588"}, {"unclean.leader.election.enable", "false"},
        {"min.insync.replicas", "2"}};
    rd_kafka_resp_err_t code = createKafkaTopic(client.get(), name, 1, 3, settings);
    settings.erase("min.insync.replicas");
    if (code == RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR)
        code = createKafkaTopic(client.get(), name, 1, -1, settings);
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
    return Error{Errc::kUnavailable,
                 "check the brokers, the login, and the permissions for the prefix foreshard-"}
        .during(rd_kafka_err2str(code))
        .during("topic " + name + " in Kafka at " + serverList(address) + " is unavailable");
}

}  // namespace foreshard
