#include "engine/connectors/broker/kafka/kafka_topic_ids.h"

#include "engine/common/base/check.h"
#include "engine/connectors/broker/kafka/kafka_admin.h"

#include <dlfcn.h>
#include <span>
#include <utility>

namespace foreshard {
namespace {

constexpr int kFirstVersionWithIds = 0x02030000;  // in the form of rd_kafka_version()

// Debian 12's headers lack DescribeTopics, and the loaded library may be newer than the headers.
template <class Returned, class... Arguments>
Returned callKafka(const char* name, Arguments... arguments)
{
    void* const function = ::dlsym(RTLD_DEFAULT, name);
    FS_CHECK(function != nullptr);
    return reinterpret_cast<Returned (*)(Arguments...)>(function)(arguments...);
}

// Null if the request fails.
KafkaEvent describeTopics(rd_kafka_t* client, std::vector<const char*>& topics, std::int32_t broker)
{
    const Handle<rd_kafka_AdminOptions_t, rd_kafka_AdminOptions_destroy> options(
        rd_kafka_AdminOptions_new(client, RD_KAFKA_ADMIN_OP_ANY));
    rd_kafka_AdminOptions_set_request_timeout(options.get(), kKafkaPatienceMs, nullptr, 0);
    rd_kafka_AdminOptions_set_broker(options.get(), broker, nullptr, 0);
    const KafkaQueue answers(rd_kafka_queue_new(client));
    auto* const names =
        callKafka<void*>("rd_kafka_TopicCollection_of_topic_names", topics.data(), topics.size());
    callKafka<void>("rd_kafka_DescribeTopics", client, names, options.get(), answers.get());
    callKafka<void>("rd_kafka_TopicCollection_destroy", names);
    KafkaEvent answer(rd_kafka_queue_poll(answers.get(), 2 * kKafkaPatienceMs));
    if (answer && rd_kafka_event_error(answer.get()) != RD_KAFKA_RESP_ERR_NO_ERROR) answer.reset();
    return answer;
}

}  // namespace

KafkaTopicIds::KafkaTopicIds(rd_kafka_t* admin, const KafkaClient& fetcher)
    : admin_(admin), fetcher_(fetcher), isSupported_(rd_kafka_version() >= kFirstVersionWithIds)
{
}

void KafkaTopicIds::add(const std::string& topic, std::int32_t leader)
{
    if (!isSupported_) return;
    std::optional<Id>& known = ids_[topic];
    for (const auto& [name, id] : ask({topic.c_str()}, leader))
        known = id;
}

bool KafkaTopicIds::isCheckDue(std::int32_t broker) const
{
    return isSupported_
           && (fetcher_.metadataResponses() != checkedAfter_ || !checked_.contains(broker));
}

// Another broker may not know yet of the topic that this one serves.
KafkaTopicIds::Doubts KafkaTopicIds::check(std::int32_t broker)
{
    const std::uint64_t responses = fetcher_.metadataResponses();
    if (std::exchange(checkedAfter_, responses) != responses) checked_.clear();
    checked_.insert(broker);
    std::vector<const char*> topics;
    topics.reserve(ids_.size());
    for (const auto& [name, id] : ids_)
        topics.push_back(name.c_str());
    const std::map<std::string, Id> current = ask(std::move(topics), broker);
    Doubts doubts;
    for (auto& [name, known] : ids_) {
        const auto found = current.find(name);
        if (found == current.end())
            doubts[name] = Doubt::kUnknown;
        else if (std::exchange(known, found->second) != found->second)
            doubts[name] = Doubt::kChanged;
    }
    return doubts;
}

std::map<std::string, KafkaTopicIds::Id> KafkaTopicIds::ask(std::vector<const char*> topics,
                                                            std::int32_t broker) const
{
    std::map<std::string, Id> ids;
    if (broker < 0) return ids;
    const KafkaEvent answer = describeTopics(admin_, topics, broker);
    if (!answer) return ids;
    const auto* result =
        callKafka<const void*>("rd_kafka_event_DescribeTopics_result", answer.get());
    std::size_t count = 0;
    const auto* const* first =
        callKafka<const void* const*>("rd_kafka_DescribeTopics_result_topics", result, &count);
    for (const void* topic : std::span(first, count)) {
        if (callKafka<const void*>("rd_kafka_TopicDescription_error", topic) != nullptr) continue;
        const auto* id = callKafka<const void*>("rd_kafka_TopicDescription_topic_id", topic);
        ids[callKafka<const char*>("rd_kafka_TopicDescription_name", topic)] = {
            callKafka<std::int64_t>("rd_kafka_Uuid_most_significant_bits", id),
            callKafka<std::int64_t>("rd_kafka_Uuid_least_significant_bits", id)};
    }
    return ids;
}

}  // namespace foreshard
