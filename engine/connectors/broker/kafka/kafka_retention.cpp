#include "engine/connectors/broker/kafka/kafka_retention.h"

#include <algorithm>
#include <charconv>
#include <span>

namespace foreshard {
namespace {

MessageRetention retentionUnder(const rd_kafka_ConfigEntry_t* entry)
{
    const std::string_view name = rd_kafka_ConfigEntry_name(entry);
    const char* const text = rd_kafka_ConfigEntry_value(entry);
    const std::string_view value = text == nullptr ? "" : text;
    if (name == "cleanup.policy")
        return value.find("compact") == std::string_view::npos ? kRetainedForever : kNotRetained;
    std::int64_t limit = -1;
    std::from_chars(value.begin(), value.end(), limit);
    if (limit < 0) return kRetainedForever;
    if (name == "retention.bytes") return kNotRetained;
    return name == "retention.ms" ? MessageRetention(limit) : kRetainedForever;
}

std::chrono::milliseconds tombstoneRetentionUnder(std::span<const rd_kafka_ConfigEntry_t*> entries)
{
    bool compacts = false;
    std::int64_t ms = KafkaRetention::kNotCompacted.count();
    for (const rd_kafka_ConfigEntry_t* entry : entries) {
        const std::string_view name = rd_kafka_ConfigEntry_name(entry);
        const char* const text = rd_kafka_ConfigEntry_value(entry);
        const std::string_view value = text == nullptr ? "" : text;
        if (name == "cleanup.policy") compacts = value.find("compact") != std::string_view::npos;
        if (name == "delete.retention.ms") std::from_chars(value.begin(), value.end(), ms);
    }
    return compacts ? std::chrono::milliseconds(ms) : KafkaRetention::kNotCompacted;
}

}  // namespace

std::optional<std::chrono::milliseconds> KafkaRetention::ofTombstones(
    const std::string& topic) const
{
    const auto found = tombstones_.find(topic);
    return found == tombstones_.end() ? std::nullopt : std::optional(found->second);
}

MessageRetention KafkaRetention::of(const std::set<PartitionId>& partitions)
{
    constexpr int kFirstAnswerMs = 2000;
    if (partitions.empty()) return kRetainedForever;
    int waitMs = 0;
    for (const PartitionId& id : partitions)
        if (keeps_.try_emplace(id.topic, kNotRetained).second) waitMs = kFirstAnswerMs;
    if (waitMs > 0 || FeedClock::now() >= nextQuestion_) ask();
    while (const KafkaEvent answer{rd_kafka_queue_poll(answers_.get(), std::exchange(waitMs, 0))})
        hear(answer.get());
    MessageRetention least = kRetainedForever;
    for (const PartitionId& id : partitions)
        least = std::min(least, keeps_[id.topic]);
    return least;
}

void KafkaRetention::ask()
{
    nextQuestion_ = FeedClock::now() + 3s;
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
        auto* const entries = rd_kafka_ConfigResource_configs(topic, &size);
        const bool described = rd_kafka_ConfigResource_error(topic) == RD_KAFKA_RESP_ERR_NO_ERROR;
        MessageRetention least = described ? kRetainedForever : kNotRetained;
        for (const rd_kafka_ConfigEntry_t* entry : std::span(entries, size))
            least = std::min(least, retentionUnder(entry));
        keeps_[rd_kafka_ConfigResource_name(topic)] = least;
        if (described
            || rd_kafka_ConfigResource_error(topic) == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
            tombstones_[rd_kafka_ConfigResource_name(topic)] =
                tombstoneRetentionUnder({entries, size});
    }
}

}  // namespace foreshard
