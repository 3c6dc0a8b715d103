#include "engine/connectors/broker/logs/kafka_trimmer.h"

#include "engine/connectors/broker/logs/kafka_producers.h"

#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kGatherTrims = 250ms;  // so that the inboxes of a worker share one login

}  // namespace

rd_kafka_resp_err_t KafkaTrimmer::trim(const std::string& topic, std::uint64_t before)
{
    const std::lock_guard lock(mutex_);
    Strand& thread = thread_ ? *thread_ : thread_.emplace("fs-log-trim");
    if (wanted_.empty()) thread.postAfter(kGatherTrims, [this] { trimWanted(); });
    wanted_[topic] = before;
    return outcomes_[topic];
}

void KafkaTrimmer::trimWanted()
{
    KafkaPartitions offsets(rd_kafka_topic_partition_list_new(1));
    std::unique_lock lock(mutex_);
    for (const auto& [topic, before] : std::exchange(wanted_, {}))
        rd_kafka_topic_partition_list_add(offsets.get(), topic.c_str(), 0)->offset =
            static_cast<std::int64_t>(before);
    lock.unlock();
    const rd_kafka_resp_err_t code = deleteRecords(offsets);
    lock.lock();
    for (int i = 0; i < offsets->cnt; ++i)
        outcomes_[offsets->elems[i].topic] =
            code == RD_KAFKA_RESP_ERR_NO_ERROR ? offsets->elems[i].err : code;
}

// Leaves the outcome for each topic in `offsets`.
rd_kafka_resp_err_t KafkaTrimmer::deleteRecords(KafkaPartitions& offsets) const
{
    const auto opened = LogProducer::open(address_);
    if (!opened.ok()) return RD_KAFKA_RESP_ERR__CRIT_SYS_RESOURCE;
    rd_kafka_t* const client = (*opened)->client().get();
    const Handle<rd_kafka_DeleteRecords_t, rd_kafka_DeleteRecords_destroy> request(
        rd_kafka_DeleteRecords_new(offsets.get()));
    rd_kafka_DeleteRecords_t* one = request.get();
    const KafkaQueue answers(rd_kafka_queue_new(client));
    rd_kafka_DeleteRecords(client, &one, 1, nullptr, answers.get());
    const KafkaEvent answer(rd_kafka_queue_poll(answers.get(), -1));
    if (!answer) return RD_KAFKA_RESP_ERR__TIMED_OUT;
    if (const auto code = rd_kafka_event_error(answer.get())) return code;
    const auto* results =
        rd_kafka_DeleteRecords_result_offsets(rd_kafka_event_DeleteRecords_result(answer.get()));
    for (int i = 0; i < results->cnt; ++i) {
        const rd_kafka_topic_partition_t& result = results->elems[i];
        if (auto* asked = rd_kafka_topic_partition_list_find(offsets.get(), result.topic, 0))
            asked->err = result.err;
    }
    return RD_KAFKA_RESP_ERR_NO_ERROR;
}

}  // namespace foreshard
