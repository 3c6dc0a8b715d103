#include "engine/connectors/broker/logs/kafka_log.h"

#include "engine/common/base/error_reason.h"
#include "engine/connectors/broker/logs/kafka_consumers.h"
#include "engine/connectors/broker/logs/kafka_producers.h"
#include "engine/connectors/broker/logs/kafka_trimmer.h"
#include "engine/connectors/broker/logs/log_creation.h"
#include "engine/connectors/broker/logs/log_thread.h"

#include <algorithm>
#include <thread>

namespace foreshard {
namespace {

constexpr rd_kafka_resp_err_t kNoError = RD_KAFKA_RESP_ERR_NO_ERROR;
constexpr Nanos kLookForLeaderEvery = 25ms;

// Owns the clients that all logs of a process share.
class KafkaLogs final : public BrokerLogs, public std::enable_shared_from_this<KafkaLogs> {
public:
    KafkaLogs(BrokerAddress address, std::string cluster, std::unique_ptr<LogProducer> producer)
        : address_(std::move(address)),
          cluster_(std::move(cluster)),
          producers_(address_, std::move(producer)),
          consumers_(address_),
          trimmer_(address_)
    {
    }

    std::unique_ptr<BrokerLog> open(const std::string& name) override;
    std::string describe() const override { return "Kafka at " + serverList(address_); }
    const BrokerAddress& address() const { return address_; }
    KafkaClient& producer() const { return producers_.first().client(); }
    LogProducers& producers() { return producers_; }
    LogConsumers& consumers() { return consumers_; }
    KafkaTrimmer& trimmer() { return trimmer_; }
    const std::shared_ptr<AppendThreads>& threads() const { return threads_; }

private:
    BrokerAddress address_;
    std::string cluster_;
    LogProducers producers_;
    LogConsumers consumers_;
    KafkaTrimmer trimmer_;
    std::shared_ptr<AppendThreads> threads_ = std::make_shared<AppendThreads>();
};

class KafkaLog final : public BrokerLog {
public:
    KafkaLog(std::shared_ptr<KafkaLogs> logs, std::string name)
        : logs_(std::move(logs)),
          name_(std::move(name)),
          producer_(&logs_->producers().first()),
          topic_(rd_kafka_topic_new(client(), name_.c_str(), nullptr)),
          thread_(*this, logs_->threads(), std::bind_front(&KafkaLog::send, this))
    {
    }

    Status create() override
    {
        if (Status found = find(); found.ok() || found.error().code != Errc::kNotFound)
            return found;
        FS_TRY_STATUS(createLogTopic(logs_->address(), logs_->producer(), name_));
        // The brokers learn of a new topic and its leader only after the controller has answered.
        const auto deadline = std::chrono::steady_clock::now() + kLogRequestMs * 1ms;
        for (; std::chrono::steady_clock::now() < deadline;
             std::this_thread::sleep_for(kLookForLeaderEvery)) {
            Status found = find();
            if (found.ok() ? leader_ >= 0 && extent().ok()
                           : found.error().reason == ErrorReason::kBrokerRefused)
                return found;
        }
        return check(RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE);
    }

    Positions append(const std::vector<Bytes>& messages) override
    {
        FS_TRY(const PendingAppend await, send(messages));
        return await();
    }

    Result<std::vector<LogMessage>> read(std::uint64_t from, std::size_t bytesMax,
                                         Nanos wait) override
    {
        if (!consumer_) FS_TRY_STATUS(extent());
        const bool follows = from >= end_ && wait > Nanos{0};
        if (!consumer_ || (follows && !consumer_->follows())) {
            FS_TRY(consumer_, logs_->consumers().open(name_, follows));
        }
        hasRead_ = true;
        std::vector<LogMessage> messages;
        int timeoutMs = from < end_ ? kLogRequestMs : static_cast<int>(wait / 1ms);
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
            end_ = std::max(end_, from + 1);
        }
        if (messages.empty() && from < end_) consumer_->findLeader();
        return messages;
    }

    Result<LogExtent> extent() override
    {
        if (!found_) FS_TRY_STATUS(find());
        std::int64_t first = 0;
        std::int64_t end = 0;
        FS_TRY_STATUS(check(rd_kafka_query_watermark_offsets(client(), name_.c_str(), 0, &first,
                                                             &end, kLogRequestMs)));
        // The consumer may hold messages that the broker has lost.
        if (consumer_ && static_cast<std::uint64_t>(end) < end_) consumer_->stop();
        end_ = static_cast<std::uint64_t>(end);
        return LogExtent{static_cast<std::uint64_t>(first), end_};
    }

    // Kafka has no storage quota, so max-bytes is only a budget.
    Result<LogStorage> storage() override
    {
        FS_TRY_STATUS(find());
        return LogStorage{static_cast<std::uint32_t>(replicas_),
                          static_cast<std::uint64_t>(streamSettingsOf(logs_->address()).bytesMax)};
    }

    Status trim(std::uint64_t before) override
    {
        return check(logs_->trimmer().trim(name_, before));
    }

    void workLater(std::function<Disk::Then(BrokerLog&)> work, Strand& strand) override
    {
        thread_.run(std::move(work), strand);
    }
    void appendLater(Prepare prepare, Finish finish, Strand& strand) override
    {
        thread_.append(std::move(prepare), std::move(finish), strand);
    }

private:
    rd_kafka_t* client() const { return producer_->client().get(); }

    Status check(rd_kafka_resp_err_t code)
    {
        if (code == kNoError) return {};
        found_ = false;
        const std::string advice =
            "check the brokers, the login, and the permissions for the prefix "
            + streamSettingsOf(logs_->address()).prefixOr("foreshard") + '-';
        const bool forbidden = code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED;
        const std::optional<Error> trouble = producer_->takeTrouble();
        return Error{Errc::kUnavailable, advice + logs_->producer().loginAdvice(),
                     forbidden ? ErrorReason::kBrokerRefused : ErrorReason::kUnspecified}
            .during(kafkaReason(code, trouble && code < 0 ? trouble->message : ""))
            .during("topic " + name_ + " in " + logs_->describe() + " is unavailable");
    }

    Status find()
    {
        KafkaMetadata metadata;
        FS_TRY_STATUS(
            check(rd_kafka_metadata(client(), 0, topic_.get(), Into(metadata), kLogRequestMs)));
        if (metadata->topic_cnt == 0
            || metadata->topics->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
            return Error{Errc::kNotFound, "topic " + name_ + " does not exist"};
        found_ = true;
        brokers_ = metadata->broker_cnt;
        if (metadata->topics->partition_cnt > 0)
            replicas_ = metadata->topics->partitions->replica_cnt;
        if (metadata->topics->partition_cnt > 0) leader_ = metadata->topics->partitions->leader;
        return check(metadata->topics->err);
    }

    Status chooseProducer()
    {
        LogProducer* const chosen = &logs_->producers().assign(leader_, brokers_);
        if (std::exchange(producer_, chosen) == chosen) return {};
        topic_.reset(rd_kafka_topic_new(client(), name_.c_str(), nullptr));
        return find();
    }

    Result<PendingAppend> send(const std::vector<Bytes>& messages)
    {
        if (!found_) FS_TRY_STATUS(find());
        if (!std::exchange(hasSent_, true)) FS_TRY_STATUS(chooseProducer());
        const auto delivery = producer_->send(topic_.get(), messages);
        // A writer need not fetch its own messages.
        if (!std::exchange(hasRead_, false)) consumer_.reset();
        return PendingAppend([this, delivery]() -> Positions {
            std::vector<std::uint64_t> positions;
            std::int64_t last = -1;
            for (const LogProducer::Report& report : producer_->await(*delivery)) {
                FS_TRY_STATUS(check(report.code));
                if (report.offset <= std::exchange(last, report.offset))
                    FS_TRY_STATUS(check(RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER));
                positions.push_back(static_cast<std::uint64_t>(last));
            }
            end_ = static_cast<std::uint64_t>(last + 1);
            return positions;
        });
    }

    std::shared_ptr<KafkaLogs> logs_;
    std::string name_;
    LogProducer* producer_;
    KafkaTopic topic_;  // of producer_
    std::unique_ptr<LogFetcher> consumer_;
    std::int32_t leader_ = -1;
    int brokers_ = 1;
    int replicas_ = 0;
    std::uint64_t end_ = 0;  // the topic reaches at least this far
    bool found_ = false;
    bool hasSent_ = false;
    bool hasRead_ = false;  // since the last append
    LogThread thread_;
};

std::unique_ptr<BrokerLog> KafkaLogs::open(const std::string& name)
{
    return std::make_unique<KafkaLog>(shared_from_this(), logTopicOf(address_, cluster_, name));
}

}  // namespace

Result<std::shared_ptr<BrokerLogs>> kafkaLogs(BrokerAddress address, std::string cluster)
{
    FS_TRY(auto producer, LogProducer::open(address));
    return {
        std::make_shared<KafkaLogs>(std::move(address), std::move(cluster), std::move(producer))};
}

}  // namespace foreshard
