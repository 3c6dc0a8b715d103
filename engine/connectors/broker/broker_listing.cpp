#include "engine/connectors/broker/broker_listing.h"

#include "engine/connectors/broker/kafka/kafka_client.h"
#include "engine/connectors/broker/nats/nats_client.h"

#include <span>

namespace foreshard {

Result<std::vector<std::string>> listKafkaTopics(const BrokerAddress& address)
{
    constexpr int kListPatienceMs = 6000;
    FS_TRY(const auto client, KafkaClient::open(address, {}));
    const rd_kafka_metadata_t* reply = nullptr;
    const rd_kafka_resp_err_t code =
        rd_kafka_metadata(client->get(), 1, nullptr, &reply, kListPatienceMs);
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) {
        rd_kafka_poll(client->get(), 0);
        return client->takeTrouble()
            .value_or(Error{Errc::kUnavailable, rd_kafka_err2str(code)})
            .during("list the topics of " + serverList(address))
            .withAdvice("check the address, the login and security.protocol");
    }
    const KafkaMetadata metadata(reply);
    std::vector<std::string> names;
    for (const auto& topic : std::span(reply->topics, static_cast<std::size_t>(reply->topic_cnt)))
        if (!std::string_view(topic.topic).starts_with("__")) names.emplace_back(topic.topic);
    return names;
}

Result<std::vector<std::string>> listNatsStreams(const BrokerAddress& address)
{
    FS_TRY(const NatsClient client, connectNats(address));
    jsStreamNamesList* reply = nullptr;
    const natsStatus status = js_StreamNames(&reply, client.jetStream.get(), nullptr, nullptr);
    if (status == NATS_NOT_FOUND) return std::vector<std::string>();
    if (status != NATS_OK)
        return Error{Errc::kUnavailable, natsReason(status)}
            .during("list the streams of " + serverList(address))
            .withAdvice("enable JetStream, and allow the user to call $JS.API.STREAM.NAMES");
    const Handle<jsStreamNamesList, jsStreamNamesList_Destroy> names(reply);
    return std::vector<std::string>(names->List, names->List + names->Count);
}

}  // namespace foreshard
