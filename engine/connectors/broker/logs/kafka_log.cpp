#include "engine/connectors/broker/logs/kafka_log.h"

#include "engine/connectors/broker/logs/log_creation.h"
#include "engine/connectors/broker/logs/log_thread.h"

#include <future>

namespace foreshard {
namespace {

constexpr int kRequestMs = 4000;
constexpr rd_kafka_resp_err_t kNoError = RD_KAFKA_RESP_ERR_NO_ERROR;

struct DeliveryReport {
    rd_kafka_resp_err_t code = kNoError;
    std::int64_t offset = 0;
};

// The producer that all logs of a process share.
class KafkaLogs final : public BrokerLogs, public std::enable_shared_from_this<KafkaLogs> {
public:
    KafkaLogs(BrokerAddress address, std::string cluster, std::unique_ptr<KafkaClient> producer)
        : address_(std::move(address)),
          cluster_(std::move(cluster)),
          producer_(std::move(producer)),
          reports_(rd_kafka_queue_get_main(producer_->get())),
          poller_([this] { passReports(); })
    {
    }
    ~KafkaLogs() override
    {
        closing_ = true;
        rd_kafka_queue_yield(reports_.get());
        poller_.join();
    }

    std::unique_ptr<BrokerLog> open(const std::string& name) override;
    std::string describe() const override { return "Kafka at " + serverList(address_); }
    const BrokerAddress& address() const { return address_; }
    KafkaClient& producer() const { return *producer_; }

private:
    void passReports()
    {
        while (!closing_) {
            const KafkaEvent event(rd_kafka_queue_poll(reports_.get(), 1000));
            if (rd_kafka_event_type(event.get()) != RD_KAFKA_EVENT_DR) continue;
            while (const rd_kafka_message_t* message = rd_kafka_event_message_next(event.get())) {
                auto report =
                    std::move(*static_cast<std::promise<DeliveryReport>*>(message->_private));
                report.set_value({message->err, message->offset});
            }
        }
    }

    BrokerAddress address_;
    std::string cluster_;
    std::unique_ptr<KafkaClient> producer_;
    KafkaQueue reports_;
    std::atomic<bool> closing_{false};
    std::thread poller_;
};

// Fetches one partition.
class LogConsumer {
public:
    LogConsumer(std::unique_ptr<KafkaClient> client, const std::string& topic)
        : client_(std::move(client)),
          topic_(rd_kafka_topic_new(client_->get(), topic.c_str(), nullptr))
    {
        KafkaMetadata unused;  // otherwise the library looks for the leader a second later
        rd_kafka_metadata(client_->get(), 0, topic_.get(), Into(unused), kRequestMs);
    }
    ~LogConsumer() { stop(); }

    // Null after the timeout.
    KafkaMessage fetch(std::uint64_t position, int timeoutMs)
    {
        if (next_ != position) {
            stop();
            if (rd_kafka_consume_start(topic_.get(), 0, static_cast<std::int64_t>(position)) != 0)
                return {};
        }
        rd_kafka_poll(client_->get(), 0);
        KafkaMessage message(rd_kafka_consume(topic_.get(), 0, timeoutMs));
        next_ = message ? position + 1 : position;
        return message;
    }
    void stop()
    {
        if (std::exchange(next_, std::nullopt)) rd_kafka_consume_stop(topic_.get(), 0);
    }

private:
    std::unique_ptr<KafkaClient> client_;
    KafkaTopic topic_;
    std::optional<std::uint64_t> next_;
};

class KafkaLog final : public BrokerLog {
public:
    KafkaLog(std::shared_ptr<KafkaLogs> logs, std::string name)
        : logs_(std::move(logs)),
          name_(std::move(name)),
          topic_(rd_kafka_topic_new(client(), name_.c_str(), nullptr))
    {
    }

    Status create() override
    {
        if (Status found = find(); found.ok() || found.error().code != Errc::kNotFound)
            return found;
        FS_TRY_STATUS(createLogTopic(logs_->address(), logs_->producer(), name_));
        return check(find().ok() ? kNoError : RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE);
    }

    Result<std::vector<std::uint64_t>> append(const std::vector<Bytes>& messages) override
    {
        if (!found_) FS_TRY_STATUS(find());
        std::vector<std::promise<DeliveryReport>> promises(messages.size());
        std::vector<std::future<DeliveryReport>> reports;
        for (const Bytes& message : messages) {
            auto& promise = promises[reports.size()];
            reports.push_back(promise.get_future());
            if (rd_kafka_produce(topic_.get(), 0, RD_KAFKA_MSG_F_COPY,
                                 const_cast<char*>(message.data()), message.size(), nullptr, 0,
                                 &promise)
                != 0)
                promise.set_value({rd_kafka_last_error()});
        }
        for (const auto& report : reports)
            report.wait();
        std::vector<std::uint64_t> positions;
        std::int64_t last = -1;
        for (auto& future : reports) {
            const DeliveryReport report = future.get();
            FS_TRY_STATUS(check(report.code));
            if (report.offset <= std::exchange(last, report.offset))
                FS_TRY_STATUS(check(RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER));
            positions.push_back(static_cast<std::uint64_t>(last));
        }
        end_ = std::max(end_, static_cast<std::uint64_t>(last + 1));
        if (!std::exchange(hasRead_, false) && consumer_)
            consumer_->stop();  // a writer need not fetch its own messages
        return positions;
    }

    Result<std::vector<LogMessage>> read(std::uint64_t from, std::size_t bytesMax,
                                         Nanos wait) override
    {
        if (!consumer_) FS_TRY_STATUS(openConsumer());
        hasRead_ = true;
        std::vector<LogMessage> messages;
        int timeoutMs = from < end_ ? kRequestMs : static_cast<int>(wait / 1ms);
        for (std::size_t bytes = 0; bytes <= bytesMax; ++from) {
            const KafkaMessage message = consumer_->fetch(from, std::exchange(timeoutMs, 0));
            if (!message) break;
            if (message->err != kNoError || static_cast<std::uint64_t>(message->offset) != from) {
                consumer_->stop();
                FS_TRY(const LogExtent stored, extent());
                if (from >= stored.first) FS_TRY_STATUS(check(message->err));
                return Error{Errc::kGap,
                             "topic " + name_ + " has dropped offset " + std::to_string(from)};
            }
            messages.push_back(
                {from, Bytes(BytesView(static_cast<const char*>(message->payload), message->len))});
            bytes += message->len;
        }
        return messages;
    }

    Result<LogExtent> extent() override
    {
        if (!found_) FS_TRY_STATUS(find());
        std::int64_t first = 0;
        std::int64_t end = 0;
        FS_TRY_STATUS(check(rd_kafka_query_watermark_offsets(client(), name_.c_str(), 0, &first,
                                                             &end, kRequestMs)));
        end_ = static_cast<std::uint64_t>(end);
        return LogExtent{static_cast<std::uint64_t>(first), end_};
    }

    Status trim(std::uint64_t before) override
    {
        const KafkaPartitions offsets(rd_kafka_topic_partition_list_new(1));
        rd_kafka_topic_partition_list_add(offsets.get(), name_.c_str(), 0)->offset =
            static_cast<std::int64_t>(before);
        const Handle<rd_kafka_DeleteRecords_t, rd_kafka_DeleteRecords_destroy> request(
            rd_kafka_DeleteRecords_new(offsets.get()));
        rd_kafka_DeleteRecords_t* one = request.get();
        const KafkaQueue answers(rd_kafka_queue_new(client()));
        rd_kafka_DeleteRecords(client(), &one, 1, nullptr, answers.get());
        const KafkaEvent answer(rd_kafka_queue_poll(answers.get(), -1));
        FS_TRY_STATUS(
            check(answer ? rd_kafka_event_error(answer.get()) : RD_KAFKA_RESP_ERR__TIMED_OUT));
        const auto* results = rd_kafka_DeleteRecords_result_offsets(
            rd_kafka_event_DeleteRecords_result(answer.get()));
        return check(results->cnt == 0 ? kNoError : results->elems->err);
    }

    void workLater(std::function<Disk::Then(BrokerLog&)> work, Strand& strand) override
    {
        thread_.run(*this, std::move(work), strand);
    }

private:
    rd_kafka_t* client() const { return logs_->producer().get(); }

    Status check(rd_kafka_resp_err_t code)
    {
        if (code == kNoError) return {};
        found_ = false;
        const std::string advice =
            "check the brokers, the login, and the permissions for the prefix foreshard-";
        return Error{Errc::kUnavailable, advice + logs_->producer().loginAdvice()}
            .during(rd_kafka_err2str(code))
            .during("topic " + name_ + " in " + logs_->describe() + " is unavailable");
    }

    Status find()
    {
        KafkaMetadata metadata;
        FS_TRY_STATUS(
            check(rd_kafka_metadata(client(), 0, topic_.get(), Into(metadata), kRequestMs)));
        if (metadata->topic_cnt == 0
            || metadata->topics->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
            return Error{Errc::kNotFound, "topic " + name_ + " does not exist"};
        found_ = true;
        return check(metadata->topics->err);
    }

    Status openConsumer()
    {
        FS_TRY_STATUS(extent());
        BrokerAddress address = logs_->address();
        address.settings.erase("group.id");  // the source's settings may have one
        FS_TRY(auto reader, KafkaClient::open(address, {RD_KAFKA_CONSUMER,
                                                        {{"fetch.wait.max.ms", "100"},
                                                         {"fetch.error.backoff.ms", "100"}},
                                                        {{"allow.auto.create.topics", "false"},
                                                         {"auto.offset.reset", "error"},
                                                         {"auto.commit.enable", "false"}}}));
        consumer_.emplace(std::move(reader), name_);
        return {};
    }

    std::shared_ptr<KafkaLogs> logs_;
    std::string name_;
    KafkaTopic topic_;
    std::optional<LogConsumer> consumer_;
    std::uint64_t end_ = 0;  // the topic reaches at least this far
    bool found_ = false;
    bool hasRead_ = false;  // since the last append
    LogThread thread_;
};

std::unique_ptr<BrokerLog> KafkaLogs::open(const std::string& name)
{
    return std::make_unique<KafkaLog>(shared_from_this(), "foreshard-" + cluster_ + '-' + name);
}

}  // namespace

Result<std::shared_ptr<BrokerLogs>> kafkaLogs(BrokerAddress address, std::string cluster)
{
    // A retry inside the library could store a message twice and still report success.
    const std::string timeout = std::to_string(kRequestMs);
    const KafkaRole role{RD_KAFKA_PRODUCER,
                         {{"linger.ms", "0"},
                          {"socket.nagle.disable", "true"},
                          {"message.timeout.ms", timeout},
                          {"request.timeout.ms", timeout},
                          {"socket.timeout.ms", timeout}},
                         {{"request.required.acks", "all"},
                          {"retries", "0"},
                          {"allow.auto.create.topics", "false"},
                          {"enabled_events", std::to_string(RD_KAFKA_EVENT_DR)}}};
    FS_TRY(auto producer, KafkaClient::open(address, role));
    return {
        std::make_shared<KafkaLogs>(std::move(address), std::move(cluster), std::move(producer))};
}

}  // namespace foreshard
