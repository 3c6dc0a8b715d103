#include "engine/connectors/broker/logs/kafka_trimmer.h"

#include "engine/connectors/broker/kafka/kafka_topics.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kGatherTrims = 250ms;  // so that the inboxes of a worker share one request
// A busy worker trims every 5 s, and logs in once. An idle one keeps no connection for trims.
constexpr Nanos kKeepTrimClient = 15s;

}  // namespace

rd_kafka_resp_err_t KafkaTrimmer::trim(const std::string& topic, std::uint64_t before)
{
    const std::lock_guard lock(mutex_);
    Strand& thread = thread_ ? *thread_ : thread_.emplace("fs-log-trim");
    if (wanted_.empty()) thread.postAfter(kGatherTrims, [this, &thread] { trimWanted(thread); });
    wanted_[topic] = before;
    return outcomes_[topic];
}

void KafkaTrimmer::trimWanted(Strand& thread)
{
    KafkaPartitions offsets(rd_kafka_topic_partition_list_new(1));
    std::unique_lock lock(mutex_);
    for (const auto& [topic, before] : std::exchange(wanted_, {}))
        rd_kafka_topic_partition_list_add(offsets.get(), topic.c_str(), 0)->offset =
            static_cast<std::int64_t>(before);
    lock.unlock();
    const bool isOpen = openClient();
    if (isOpen) deleteKafkaRecords(client_->client().get(), *offsets);
    // The library would keep asking a leader that has moved.
    const auto hasMoved = [](const rd_kafka_topic_partition_t& one) {
        return one.err == RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION;
    };
    if (std::any_of(offsets->elems, offsets->elems + offsets->cnt, hasMoved)) client_.reset();
    lock.lock();
    for (int i = 0; i < offsets->cnt; ++i)
        outcomes_[offsets->elems[i].topic] =
            isOpen ? offsets->elems[i].err : RD_KAFKA_RESP_ERR__CRIT_SYS_RESOURCE;
    thread.postAfter(kKeepTrimClient, [this, round = ++rounds_] {
        if (round == rounds_) client_.reset();
    });
}

bool KafkaTrimmer::openClient()
{
    if (client_) {
        client_->takeTrouble();  // empties the library's queue of errors
    } else if (auto opened = LogProducer::open(address_); opened.ok()) {
        client_ = std::move(*opened);
    }
    return client_ != nullptr;
}

}  // namespace foreshard
