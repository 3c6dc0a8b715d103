#include "engine/connectors/sink/real/kafka_store.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/base/time.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/broker/kafka/kafka_topics.h"
#include "engine/connectors/sink/keyed_messages.h"
#include "engine/connectors/sink/real/kafka_lost_markers.h"
#include "engine/connectors/sink/real/oversized_rows.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <thread>
#include <tuple>
#include <utility>

namespace foreshard {
namespace {

constexpr int kPatienceMs = 5000;
constexpr int kCommitPatienceMs = 30'000;
// A little longer than Kafka takes to replace a leader that hangs.
constexpr int kFirstAttemptMs = 10'000;
constexpr int kStepMs = 100;
constexpr int kDefaultBatchBytes = 1'000'000;  // librdkafka's batch.size
constexpr const char* kOffsets = "offsets";  // the mark: the least sum of the partitions' ends
constexpr rd_kafka_resp_err_t kFine = RD_KAFKA_RESP_ERR_NO_ERROR;
// The library may also say so of a broker that is just coming back.
constexpr rd_kafka_resp_err_t kNoFeature = RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE;

Error unsupported(rd_kafka_resp_err_t code)
{
    return {Errc::kInvalid,
        std::string(rd_kafka_err2str(code))
        + ": the brokers lack a required feature: use brokers with transactions; before Kafka "
          "2.4, create TOPIC and TOPIC.foreshard yourself"};
}

Status outcome(rd_kafka_resp_err_t code, const std::string& said = {})
{
    if (code == kFine) return {};
    const std::string why = kafkaReason(code, said);
    if (code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE
        || code == RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE)
        return Error{Errc::kInvalid,
            why
            + ": a batch of rows exceeds max.message.bytes of the topic: add batch.size=BYTES "
              "with at most that value to the sink; if a single row is larger, raise "
              "max.message.bytes, or set such rows aside with on_refused = 'skip'"};
    if (code == RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR)
        return Error{Errc::kInvalid,
            why
            + ": fewer brokers are running than a new topic needs replicas: start them, lower "
              "default.replication.factor, or create the topic yourself"};
    if (code == RD_KAFKA_RESP_ERR_INVALID_TRANSACTION_TIMEOUT)
        return Error{Errc::kInvalid, why + ": set the sink's transaction.timeout.ms to at most "
                                           "the brokers' transaction.max.timeout.ms"};
    if (code == RD_KAFKA_RESP_ERR_UNSUPPORTED_VERSION
        || code == RD_KAFKA_RESP_ERR_UNSUPPORTED_FOR_MESSAGE_FORMAT)
        return unsupported(code);
    if (code == RD_KAFKA_RESP_ERR_POLICY_VIOLATION)
        return Error{Errc::kInvalid, why}.withAdvice(
            "use a topic name that the policy allows, or create TOPIC and the compacted topic "
            "TOPIC.foreshard yourself");
    constexpr std::array kRefusals = {RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED,
                                      RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED,
                                      RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                                      RD_KAFKA_RESP_ERR_INVALID_RECORD,
                                      RD_KAFKA_RESP_ERR_INVALID_CONFIG,
                                      RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION};
    if (std::count(kRefusals.begin(), kRefusals.end(), code) > 0)
        return Error{Errc::kInvalid,
            why
            + ": Kafka refused the request: check the settings, and the permissions for TOPIC, "
              "TOPIC.foreshard and the transactional id foreshard-TOPIC"};
    // Also of a producer that was fenced: the progress says whether it has a successor.
    return Error{
        Errc::kUnavailable,
        why + ": Kafka is unavailable: check the address, and that the brokers are running"};
}

Status outcome(rd_kafka_error_t* error)
{
    const KafkaError owner(error);
    return outcome(rd_kafka_error_code(error), printable(rd_kafka_error_string(error)));
}

// Asks about topics; as a consumer it reads them, as far as they are committed.
class TopicClient {
public:
    struct Range {
        std::int64_t begin = 0;
        std::int64_t end = 0;
    };

    explicit TopicClient(std::unique_ptr<KafkaClient> client) : client_(std::move(client)) {}

    rd_kafka_t* get() const { return client_->get(); }

    // 0: there is no such topic.
    Result<int> partitions(const std::string& name)
    {
        KafkaMetadata metadata;
        const rd_kafka_resp_err_t code =
            rd_kafka_metadata(client_->get(), 0, topic(name), Into(metadata), kPatienceMs);
        rd_kafka_poll(client_->get(), 0);
        const auto trouble = client_->takeTrouble();
        if (code != kFine && trouble && trouble->code == Errc::kInvalid && !heard_)
            return Error{Errc::kInvalid,
                         trouble->message + ": check the settings sasl.* and ssl.*"
                             + client_->loginAdvice()};
        FS_TRY_STATUS(outcome(code, trouble ? trouble->message : ""));
        heard_ = true;
        if (metadata->topic_cnt > 0 && metadata->topics->partition_cnt > 0)
            leaders_[name] = metadata->topics->partitions->leader;
        if (metadata->topic_cnt == 0
            || metadata->topics->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
            return 0;
        FS_TRY_STATUS(outcome(metadata->topics->err));
        return metadata->topics->partition_cnt;
    }

    // A broker refuses a new or moved partition for a moment after it has become its leader.
    Result<Range> range(const std::string& name, int partition)
    {
        const auto deadline = std::chrono::steady_clock::now() + kPatienceMs * 1ms;
        for (;; std::this_thread::sleep_for(50ms)) {
            Range range;
            const rd_kafka_resp_err_t code = rd_kafka_query_watermark_offsets(
                client_->get(), name.c_str(), partition, &range.begin, &range.end, kPatienceMs);
            if (code == kFine) return range;
            const bool isStarting = code == RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION
                                    || code == RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE
                                    || code == RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE;
            if (!isStarting || std::chrono::steady_clock::now() >= deadline)
                return outcome(code).error();
        }
    }

    // Brokers learn of a new topic some time after the controller has created it.
    Status awaitLeader(const std::string& name)
    {
        const auto deadline = std::chrono::steady_clock::now() + kPatienceMs * 1ms;
        while (std::chrono::steady_clock::now() < deadline) {
            const Result<int> count = partitions(name);
            if (count.ok() && *count > 0 && range(name, *count - 1).ok()) return {};
            std::this_thread::sleep_for(20ms);
        }
        return outcome(RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE);
    }

    // The library retries writes to such a topic silently, and then reports only a timeout.
    bool lacksReplicas(const std::string& name)
    {
        Result<BrokerSettings> found = settings(name);
        if (!found.ok()) return false;
        const std::string& text = (*found)["min.insync.replicas"];
        int required = 0;
        std::from_chars(text.data(), text.data() + text.size(), required);
        KafkaMetadata metadata;
        const rd_kafka_resp_err_t code =
            rd_kafka_metadata(get(), 0, topic(name), Into(metadata), kPatienceMs);
        if (code != kFine || metadata->topic_cnt == 0) return false;
        const auto* const first = metadata->topics->partitions;
        return std::any_of(first, first + metadata->topics->partition_cnt,
                           [required](const auto& one) { return one.isr_cnt < required; });
    }

    // Of the first partition; empty: it has none. Markers and aborted messages may lie behind it.
    Result<std::string> lastValue(const std::string& name, Range all)
    {
        for (std::int64_t from = all.end; from > all.begin;) {
            from = std::max(all.begin, from - 4 * (all.end - from + 1));
            if (rd_kafka_consume_start(topic(name), 0, from) != 0)
                FS_TRY_STATUS(outcome(rd_kafka_last_error()));
            Result<std::string> value = readToEnd(topic(name));
            rd_kafka_consume_stop(topic(name), 0);
            if (!value.ok() || !value->empty()) return value;
        }
        return std::string();
    }

    // None if there is no such topic, or the cluster does not tell them to this user.
    Result<BrokerSettings> settings(const std::string& name)
    {
        BrokerSettings found;
        FS_TRY(const int there, partitions(name));
        if (there == 0) return found;
        const Handle<rd_kafka_AdminOptions_t, rd_kafka_AdminOptions_destroy> options(
            rd_kafka_AdminOptions_new(get(), RD_KAFKA_ADMIN_OP_DESCRIBECONFIGS));
        FS_TRY_STATUS(outcome(
            rd_kafka_AdminOptions_set_request_timeout(options.get(), kPatienceMs, nullptr, 0)));
        FS_TRY_STATUS(
            outcome(rd_kafka_AdminOptions_set_broker(options.get(), leaders_[name], nullptr, 0)));
        const Handle<rd_kafka_ConfigResource_t, rd_kafka_ConfigResource_destroy> wanted(
            rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, name.c_str()));
        rd_kafka_ConfigResource_t* one = wanted.get();
        const KafkaQueue answers(rd_kafka_queue_new(get()));
        rd_kafka_DescribeConfigs(get(), &one, 1, options.get(), answers.get());
        const KafkaEvent answer(rd_kafka_queue_poll(answers.get(), -1));
        const rd_kafka_resp_err_t code =
            answer ? rd_kafka_event_error(answer.get()) : RD_KAFKA_RESP_ERR__TIMED_OUT;
        if (code == kNoFeature) return found;
        FS_TRY_STATUS(outcome(code));
        std::size_t count = 0;
        const auto* const results = rd_kafka_DescribeConfigs_result_resources(
            rd_kafka_event_DescribeConfigs_result(answer.get()), &count);
        if (count == 0) return found;
        const auto* const entries = rd_kafka_ConfigResource_configs(*results, &count);
        for (const rd_kafka_ConfigEntry_t* entry : std::span(entries, count))
            if (const char* const value = rd_kafka_ConfigEntry_value(entry))
                found[rd_kafka_ConfigEntry_name(entry)] = value;
        return found;
    }

    // With the cluster's usual numbers, but for a topic of progress.
    Status create(const std::string& name, bool ofProgress)
    {
        BrokerSettings config;
        if (ofProgress) config["cleanup.policy"] = "compact";
        std::string said;
        const auto code = createKafkaTopic(get(), name, ofProgress ? 1 : -1, -1, config, &said);
        return code == kNoFeature ? unsupported(code) : outcome(code, said);
    }

private:
    rd_kafka_topic_t* topic(const std::string& name)
    {
        KafkaTopic& known = topics_[name];
        if (!known) known.reset(rd_kafka_topic_new(client_->get(), name.c_str(), nullptr));
        return known.get();
    }

    static Result<std::string> readToEnd(rd_kafka_topic_t* topic)
    {
        for (std::string last;;) {
            const KafkaMessage message(rd_kafka_consume(topic, 0, kPatienceMs));
            if (message && message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) return last;
            FS_TRY_STATUS(outcome(message ? message->err : RD_KAFKA_RESP_ERR__TIMED_OUT));
            last = BytesView(static_cast<const char*>(message->payload), message->len);
        }
    }

    std::unique_ptr<KafkaClient> client_;
    std::map<std::string, KafkaTopic> topics_;
    std::map<std::string, std::int32_t> leaders_;  // of one partition of each topic
    bool heard_ = false;
};

class KafkaStore final : public Store {
public:
    KafkaStore(BrokerAddress address, OutputLayout layout, std::string writerSuffix)
        : layout_(std::move(layout)),
          address_(std::move(address)),
          progressTopic_(address_.target + ".foreshard" + writerSuffix),
          transactionalId_("foreshard-" + address_.target + std::move(writerSuffix))
    {
        if (const auto format = address_.options.find("timestamp-format");
            format != address_.options.end() && format->second == "sql")
            timestamps_ = TimestampFormat::kSql;
    }

    Status connect() override
    {
        producer_.reset();
        reader_.reset();
        const KafkaRole reads{RD_KAFKA_CONSUMER,
                              {{"fetch.wait.max.ms", "10"}, {"enable.sparse.connections", "false"}},
                              {{"isolation.level", "read_committed"},
                               {"enable.partition.eof", "true"},
                               {"allow.auto.create.topics", "false"},
                               {"auto.offset.reset", "error"}}};
        FS_TRY(std::unique_ptr<KafkaClient> client, KafkaClient::open(address_, reads));
        reader_.emplace(std::move(client));
        FS_TRY(batchBytes_, batchLimit());
        return openProducer();
    }

    Result<std::string> read() override
    {
        rd_kafka_poll(producer_->get(), 0);
        FS_TRY(const int partitions, reader_->partitions(progressTopic_));
        if (partitions == 0) return std::string();
        FS_TRY(const TopicClient::Range all, reader_->range(progressTopic_, 0));
        if (isClaiming_) progressEnd_ = all.end;
        return reader_->lastValue(progressTopic_, all);
    }

    // Also ends the open transaction of an earlier writer, one way or the other.
    Status fence() override
    {
        if (!hasFenced_) FS_TRY_STATUS(checkProgressIsKept());
        const KafkaError error(rd_kafka_init_transactions(producer_->get(), kCommitPatienceMs));
        const rd_kafka_resp_err_t code = rd_kafka_error_code(error.get());
        if (code == kNoFeature && !hasFenced_) return unsupported(code);
        hasFenced_ = hasFenced_ || code == kFine;
        isClaiming_ = true;
        progressEnd_.reset();
        FS_TRY_STATUS(outcome(code));
        return repairLostMarkers();
    }

    Status checkMayBegin() override
    {
        FS_TRY(const TopicClient::Range all, allOffsets());
        if (all.end > all.begin)
            return Error{Errc::kInvalid,
                         "the topic already has messages: outputs would be duplicated or mixed "
                         "with others: delete or empty it, or use another topic"};
        return {};
    }

    Status begin(Clearing /*clearing*/) override
    {
        FS_TRY_STATUS(checkMayBegin());
        return join();
    }

    Status join() override
    {
        for (const std::string& name : {address_.target, progressTopic_})
            FS_TRY_STATUS(createIfMissing(name));
        // A new topic inherits the brokers' limit, which was unknown when the producer was opened.
        FS_TRY(const int limit, batchLimit());
        if (limit >= batchBytes_) return {};
        batchBytes_ = limit;
        FS_TRY_STATUS(openProducer());
        return fence();
    }

    // Retention leaves the ends where they are. They may lag behind a commit for a moment.
    Status compare(StoreProgress& progress) override
    {
        for (int waitedMs = 0; waitedMs < kPatienceMs; waitedMs += kStepMs) {
            FS_TRY(const TopicClient::Range all, allOffsets());
            if (const auto end = static_cast<std::uint64_t>(all.end);
                end >= progress.marks[kOffsets]) {
                progress.marks[kOffsets] = end;  // markers and aborted messages have offsets, too
                return {};
            }
            std::this_thread::sleep_for(std::chrono::milliseconds(kStepMs));
        }
        return Error{
            Errc::kGap,
            std::string("the topic has fewer messages than were committed: it was deleted: ")
                + kResinkAdvice,
            ErrorReason::kNeedsResink};
    }

    Status commit(std::span<const OutputBatch> batches, StoreProgress& progress) override
    {
        transaction_ = std::to_string(progress.writer) + '.' + std::to_string(progress.commits);
        FS_TRY_STATUS(outcome(rd_kafka_begin_transaction(producer_->get())));
        std::size_t rows = 0;
        for (const OutputBatch& batch : batches) {
            FS_TRY(const std::vector<KeyedMessage> messages,
                   keyedMessagesOf(layout_, batch, timestamps_));
            for (std::size_t i = 0; i < messages.size(); ++i) {
                FS_TRY(const bool fits, sendRow(batch, i, messages[i], progress.stream));
                rows += fits ? 1 : 0;
            }
        }
        if (rows > 0) progress.marks[kOffsets] += rows;
        // So even a reader of all that is uncommitted sees no progress ahead of its rows.
        FS_TRY_STATUS(flush(address_.target));
        FS_TRY_STATUS(send(progressTopic_, "progress", progressText(progress), rows));
        if (std::exchange(isClaiming_, false)) FS_TRY_STATUS(checkProgressWasCurrent());
        Status committed = outcome(rd_kafka_commit_transaction(producer_->get(), attemptMs_));
        if (!committed.ok() || !batches.empty())
            attemptMs_ = committed.ok() ? kFirstAttemptMs : kCommitPatienceMs;
        return committed;
    }

    std::vector<std::string> takeWarnings() override
    {
        return oversized_.takeWarnings("topic " + refusedTopic());
    }

private:
    std::string refusedTopic() const { return address_.target + ".refused"; }

    // False: the row is set aside. A refusal by the broker would abort the whole transaction.
    Result<bool> sendRow(const OutputBatch& batch, std::size_t i, const KeyedMessage& row,
                         std::uint64_t stream)
    {
        const BytesView key = row.key ? BytesView(*row.key) : BytesView();
        const BytesView value = row.value ? BytesView(*row.value) : BytesView();
        if (!oversized_.areSetAside()
            || key.size() + value.size() + OversizedRows::kOverheadBytes <= messageBytes_) {
            FS_TRY_STATUS(send(address_.target, key, value));
            return true;
        }
        FS_TRY_STATUS(createIfMissing(refusedTopic()));
        const auto put = [&](const std::string& name, BytesView piece) {
            return send(refusedTopic(), std::to_string(stream) + '-' + name, piece);
        };
        FS_TRY_STATUS(oversized_.setAside(batch, i, row.value ? value : key, messageBytes_, put));
        return false;
    }

    Status createIfMissing(const std::string& name)
    {
        FS_TRY(const int partitions, reader_->partitions(name));
        if (partitions > 0) return {};
        // Compaction keeps the pieces of a refused row, whose keys are unique.
        const bool isOwn = name != address_.target;
        FS_TRY_STATUS(reader_->create(name, isOwn).during("create topic " + name));
        return producer_->awaitLeader(name);
    }

    Status flush(const std::string& topic)
    {
        const rd_kafka_resp_err_t code = rd_kafka_flush(producer_->get(), attemptMs_);
        if (code == kFine) return {};
        attemptMs_ = kCommitPatienceMs;
        if (!reader_->lacksReplicas(topic)) return outcome(code);
        return Error{Errc::kUnavailable,
                     "topic " + topic + " has fewer in-sync replicas than min.insync.replicas: a "
                         "broker is down or behind: restore it"};
    }

    // A leader that does not know yet that it was replaced still answers reads, and its outdated
    // progress would repeat rows. Only the current leader acknowledges a write, so the new
    // progress must directly follow what was read.
    Status checkProgressWasCurrent()
    {
        FS_TRY_STATUS(flush(progressTopic_));
        if (!progressEnd_) return {};
        const std::int64_t expectedEnd = *progressEnd_ + 1;
        FS_TRY(const TopicClient::Range all, producer_->range(progressTopic_, 0));
        if (all.end <= expectedEnd) return {};
        return Error{Errc::kUnavailable, "a broker sent outdated progress from topic "
                                             + progressTopic_ + ": its leader changed: retrying"};
    }

    Result<UnstableRange> unstableRange(const std::string& topic, int partition)
    {
        FS_TRY(const TopicClient::Range all, producer_->range(topic, partition));
        FS_TRY(const TopicClient::Range stable, reader_->range(topic, partition));
        return UnstableRange{topic, partition, stable.end, all.end};
    }

    // After a fence, every message of the progress topic should have its marker.
    Status repairLostMarkers()
    {
        FS_TRY(const int progressPartitions, producer_->partitions(progressTopic_));
        if (progressPartitions == 0) return {};
        FS_TRY(const UnstableRange progress, unstableRange(progressTopic_, 0));
        if (progress.begin >= progress.end) return {};
        std::vector<UnstableRange> rows;
        FS_TRY(const int partitions, producer_->partitions(address_.target));
        for (int i = 0; i < partitions; ++i) {
            FS_TRY(UnstableRange range, unstableRange(address_.target, i));
            if (range.begin < range.end) rows.push_back(std::move(range));
        }
        const std::string problem = "Kafka ended a transaction without its markers (KAFKA-20734)";
        FS_TRY_STATUS(
            repeatUnmarkedTransactions(address_, producer_->get(), progress, rows).during(problem));
        // The next fence waits for the new markers.
        return Error{Errc::kUnavailable, problem + ": it was committed again: writing resumes"};
    }

    // Kafka applies max.message.bytes to a whole batch. Also notes the limit of one message.
    Result<int> batchLimit()
    {
        FS_TRY(BrokerSettings settings, reader_->settings(address_.target));
        const std::string& text = settings["max.message.bytes"];
        int limit = kDefaultBatchBytes;
        std::from_chars(text.data(), text.data() + text.size(), limit);
        const std::string own = BrokerSettings(address_.settings)["message.max.bytes"];
        int ownLimit = kDefaultBatchBytes;
        std::from_chars(own.data(), own.data() + own.size(), ownLimit);
        messageBytes_ =
            static_cast<std::size_t>(text.empty() ? ownLimit : std::min(limit, ownLimit));
        return std::clamp(limit, 1, kDefaultBatchBytes);
    }

    Status openProducer()
    {
        // The partitioner is that of Java's clients. A transaction's rows are sent within
        // milliseconds, so a sticky choice would put all that have no key into one partition.
        const KafkaRole writes{
            RD_KAFKA_PRODUCER,
            {{"partitioner", "murmur2_random"},
             {"sticky.partitioning.linger.ms", "0"},
             {"enable.sparse.connections", "false"},
             {"batch.size", std::to_string(batchBytes_)}},
            {{"transactional.id", transactionalId_}, {"allow.auto.create.topics", "false"}},
            true};
        BrokerAddress address = address_;
        address.settings["isolation.level"] = "read_uncommitted";  // for allOffsets()
        FS_TRY(std::unique_ptr<KafkaClient> client, KafkaClient::open(address, writes));
        producer_.emplace(std::move(client));
        // Left to itself, the library would ask about them a second later.
        FS_TRY_STATUS(producer_->partitions(progressTopic_));
        FS_TRY_STATUS(producer_->partitions(address_.target));
        return {};
    }

    Status checkProgressIsKept()
    {
        FS_TRY(BrokerSettings settings, reader_->settings(progressTopic_));
        if (settings["cleanup.policy"].find("delete") == std::string::npos
            || (settings["retention.ms"] == "-1" && settings["retention.bytes"] == "-1"))
            return {};
        return Error{Errc::kInvalid,
            "topic " + progressTopic_
            + " would lose the sink's progress: old messages are deleted: set its "
              "cleanup.policy to compact"};
    }

    // Summed over the partitions. The ends are high watermarks: Kafka confirms a commit before it
    // writes the markers, so the last stable offsets can lag for a long time.
    Result<TopicClient::Range> allOffsets()
    {
        TopicClient::Range all;
        FS_TRY(const int partitions, producer_->partitions(address_.target));
        for (int i = 0; i < partitions; ++i) {
            FS_TRY(const TopicClient::Range range, producer_->range(address_.target, i));
            all = {all.begin + range.begin, all.end + range.end};
        }
        return all;
    }

    Status send(const std::string& topic, BytesView key, BytesView value,
                std::optional<std::size_t> rows = std::nullopt)
    {
        const std::int32_t anyPartition = -1;
        // With VTYPE_HEADER, librdkafka before 2.12 frees the headers twice on failure (#4628).
        KafkaHeaders headers(rd_kafka_headers_new(1));
        FS_TRY_STATUS(outcome(rd_kafka_header_add(headers.get(), kTransactionHeader, -1,
                                                  transaction_.data(), std::ssize(transaction_))));
        if (rows)
            FS_TRY_STATUS(outcome(rd_kafka_header_add(headers.get(), kRowsHeader, -1,
                                                      std::to_string(*rows).c_str(), -1)));
        const std::array<rd_kafka_vu_t, 6> parts = {{
            {RD_KAFKA_VTYPE_TOPIC, {.cstr = topic.c_str()}},
            {RD_KAFKA_VTYPE_PARTITION, {.i32 = topic == progressTopic_ ? 0 : anyPartition}},
            {RD_KAFKA_VTYPE_MSGFLAGS, {.i = RD_KAFKA_MSG_F_COPY}},
            {RD_KAFKA_VTYPE_KEY, {.mem = {const_cast<char*>(key.data()), key.size()}}},
            {RD_KAFKA_VTYPE_VALUE, {.mem = {const_cast<char*>(value.data()), value.size()}}},
            {RD_KAFKA_VTYPE_HEADERS, {.headers = headers.get()}},
        }};
        for (int waitedMs = 0;; waitedMs += kStepMs) {
            const KafkaError error(
                rd_kafka_produceva(producer_->get(), parts.data(), parts.size()));
            const rd_kafka_resp_err_t code = rd_kafka_error_code(error.get());
            if (code == kFine) std::ignore = headers.release();  // the message owns them now
            if (code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE)
                return OversizedRows::refusal(
                    "raise message.max.bytes here and max.message.bytes of the topic");
            // The transaction has failed already, and cannot be committed: the attempt says why.
            if (code == RD_KAFKA_RESP_ERR__STATE)
                FS_TRY_STATUS(outcome(rd_kafka_commit_transaction(producer_->get(), kPatienceMs)));
            if (code != RD_KAFKA_RESP_ERR__QUEUE_FULL || waitedMs >= kCommitPatienceMs)
                return outcome(code);
            rd_kafka_poll(producer_->get(), kStepMs);
        }
    }

    OutputLayout layout_;
    BrokerAddress address_;
    OversizedRows oversized_{address_};
    std::string progressTopic_;
    std::string transactionalId_;
    std::optional<TopicClient> reader_;
    std::optional<TopicClient> producer_;
    std::string transaction_;
    TimestampFormat timestamps_ = TimestampFormat::kIso;
    int batchBytes_ = kDefaultBatchBytes;
    std::size_t messageBytes_ = kDefaultBatchBytes;
    int attemptMs_ = kFirstAttemptMs;  // longer after a failure, in case the brokers are only slow
    bool hasFenced_ = false;
    bool isClaiming_ = false;                  // from a fence to the next commit
    std::optional<std::int64_t> progressEnd_;  // as read during that time
};

}  // namespace

std::unique_ptr<Store> kafkaStore(BrokerAddress address, OutputLayout layout,
                                  std::string writerSuffix)
{
    return std::make_unique<KafkaStore>(std::move(address), std::move(layout),
                                        std::move(writerSuffix));
}

}  // namespace foreshard
