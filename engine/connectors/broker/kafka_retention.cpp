#include "engine/connectors/broker/kafka_retention.h"

#include <algorithm>
#include <charconv>
#include <span>

namespace foreshard {
namespace {

bool allowsReplay(const rd_kafka_ConfigEntry_t* entry)
{
    const std::string_view name = rd_kafka_ConfigEntry_name(entry);
    const char* const text = rd_kafka_ConfigEntry_value(entry);
    const std::string_view value = text == nullptr ? "" : text;
    if (name == "cleanup.policy") return value.find("compact") == std::string_view::npos;
    std::int64_t ms = -1;
    if (name == "retention.ms") std::from_chars(value.begin(), value.end(), ms);
    return ms < 0 || ms >= kReplayRetentionMin / 1ms;
}

}  // namespace

bool KafkaRetention::keepsMessages(const std::set<PartitionId>& partitions)
{
    constexpr int kFirstAnswerMs = 250;
    if (partitions.empty()) return true;
    int waitMs = 0;
    for (const PartitionId& id : partitions)
        if (keeps_.try_emplace(id.topic, false).second) waitMs = kFirstAnswerMs;
    if (waitMs > 0 || FeedClock::now() >= nextQuestion_) ask();
    while (const KafkaEvent answer{rd_kafka_queue_poll(answers_.get(), std::exchange(waitMs, 0))})
        hear(answer.get());
    return std::ranges::all_of(partitions,
                               [this](const PartitionId& id) { return keeps_[id.topic]; });
}

void KafkaRetention::ask()
{
    nextQuestion_ = FeedClock::now() + 30s;
    std::vector<rd_kafka_ConfigResource_t*> topics;
    topics.reserve(keeps_.size());
    for (const auto& [name, keeps] : keeps_)
        topics.push_back(rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, name.c_str()));
    rd_kafka_DescribeConfigs(client_, topics.data(), topics.size(), nullptr, answers_.get());
    rd_kafka_ConfigResource_destroy_array(topics.data(), topics.size());
}

void KafkaRetention::hear(rd_kafka_event_t* answer)
{
    if (rd_kafka_event_error(answer) != RD_KAFKA_RESP_ERR_NO_ERROR) return;
    std::size_t count = 0;
    const auto* const topics = rd_kafka_DescribeConfigs_result_resources(
        rd_kafka_event_DescribeConfigs_result(answer), &count);
    for (const rd_kafka_ConfigResource_t* topic : std::span(topics, count)) {
        std::size_t size = 0;
        const auto* const entries = rd_kafka_ConfigResource_configs(topic, &size);
        keeps_[rd_kafka_ConfigResource_name(topic)] =
            rd_kafka_ConfigResource_error(topic) == RD_KAFKA_RESP_ERR_NO_ERROR
            && std::all_of(entries, entries + size, allowsReplay);
    }
}

}  // namespace foreshard
