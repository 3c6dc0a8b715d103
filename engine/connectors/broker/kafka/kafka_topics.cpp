#include "engine/connectors/broker/kafka/kafka_topics.h"

#include "engine/connectors/format/readable.h"

#include <array>
#include <span>

namespace foreshard {

rd_kafka_resp_err_t createKafkaTopic(rd_kafka_t* client, const std::string& name, int partitions,
                                     int replicas, const BrokerSettings& settings,
                                     std::string* explanation)
{
    std::array<char, 256> unused{};
    const Handle<rd_kafka_NewTopic_t, rd_kafka_NewTopic_destroy> wanted(
        rd_kafka_NewTopic_new(name.c_str(), partitions, replicas, unused.data(), unused.size()));
    if (!wanted) return RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION;
    rd_kafka_NewTopic_t* one = wanted.get();
    for (const auto& [key, value] : settings)
        if (const auto code = rd_kafka_NewTopic_set_config(one, key.c_str(), value.c_str()))
            return code;
    const KafkaQueue answers(rd_kafka_queue_new(client));
    rd_kafka_CreateTopics(client, &one, 1, nullptr, answers.get());
    const KafkaEvent answer(rd_kafka_queue_poll(answers.get(), -1));
    if (!answer) return RD_KAFKA_RESP_ERR__TIMED_OUT;
    if (const auto code = rd_kafka_event_error(answer.get())) return code;
    std::size_t count = 0;
    const auto* const results = rd_kafka_CreateTopics_result_topics(
        rd_kafka_event_CreateTopics_result(answer.get()), &count);
    const auto code =
        count == 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : rd_kafka_topic_result_error(*results);
    const char* const text = count == 0 ? nullptr : rd_kafka_topic_result_error_string(*results);
    if (explanation != nullptr && text != nullptr) *explanation = readable(text, 400);
    return code == RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS ? RD_KAFKA_RESP_ERR_NO_ERROR : code;
}

rd_kafka_resp_err_t deleteKafkaTopic(rd_kafka_t* client, const std::string& name)
{
    const Handle<rd_kafka_DeleteTopic_t, rd_kafka_DeleteTopic_destroy> request(
        rd_kafka_DeleteTopic_new(name.c_str()));
    rd_kafka_DeleteTopic_t* one = request.get();
    const KafkaQueue answers(rd_kafka_queue_new(client));
    rd_kafka_DeleteTopics(client, &one, 1, nullptr, answers.get());
    const KafkaEvent answer(rd_kafka_queue_poll(answers.get(), -1));
    if (!answer) return RD_KAFKA_RESP_ERR__TIMED_OUT;
    if (const auto code = rd_kafka_event_error(answer.get())) return code;
    std::size_t count = 0;
    const auto* const results = rd_kafka_DeleteTopics_result_topics(
        rd_kafka_event_DeleteTopics_result(answer.get()), &count);
    const auto code =
        count == 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : rd_kafka_topic_result_error(*results);
    return code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART ? RD_KAFKA_RESP_ERR_NO_ERROR : code;
}

void deleteKafkaRecords(rd_kafka_t* client, rd_kafka_topic_partition_list_t& offsets)
{
    const Handle<rd_kafka_DeleteRecords_t, rd_kafka_DeleteRecords_destroy> request(
        rd_kafka_DeleteRecords_new(&offsets));
    rd_kafka_DeleteRecords_t* one = request.get();
    const KafkaQueue answers(rd_kafka_queue_new(client));
    rd_kafka_DeleteRecords(client, &one, 1, nullptr, answers.get());
    const KafkaEvent answer(rd_kafka_queue_poll(answers.get(), -1));
    const auto code = answer ? rd_kafka_event_error(answer.get()) : RD_KAFKA_RESP_ERR__TIMED_OUT;
    for (auto& asked : std::span(offsets.elems, static_cast<std::size_t>(offsets.cnt))) {
        asked.err = code;
        if (code != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
        const auto* const result = rd_kafka_topic_partition_list_find(
            rd_kafka_DeleteRecords_result_offsets(
                rd_kafka_event_DeleteRecords_result(answer.get())),
            asked.topic, asked.partition);
        if (result != nullptr) asked.err = result->err;
    }
}

}  // namespace foreshard
