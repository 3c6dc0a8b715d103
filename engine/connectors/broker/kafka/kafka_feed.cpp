// Reads its share of some Kafka topics, each from the offset in the cursor. After any trouble
// a partition begins as at a start: its bounds are asked for, and its last message is compared.
#include "engine/connectors/broker/feed.h"
#include "engine/connectors/broker/kafka/kafka_admin.h"
#include "engine/connectors/broker/kafka/kafka_topic_ids.h"
#include "engine/connectors/broker/tombstone_guard.h"
#include "engine/connectors/format/readable.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

// A broker that has just started may not know a topic yet.
constexpr int kRefreshesUntilGone = 10;
// A leader that does not know yet that it was replaced reports an outdated end.
constexpr int kRefreshesUntilTruncated = 2;
constexpr Nanos kShowEvery = 50ms;
constexpr Nanos kPauseMax = 1s;
// Half of what the library fetches ahead.
constexpr std::size_t kManyMessages = 50'000;
constexpr std::size_t kManyBytes = 8U << 20U;

// Once its queue is full, librdkafka stops fetching for a second. From 2.2 on, that is a setting.
bool hasQueueBackoffSetting() { return rd_kafka_version() >= 0x02020000; }

KafkaRole fetcherRole(const FeedOptions& options)
{
    // A long poll returns with the first message, so it delays only a change of position.
    const bool pollsLong = options.share.isPartitioned() && !options.finishAtEnd;
    return {RD_KAFKA_CONSUMER,
            {{"check.crcs", "true"},
             {"fetch.wait.max.ms", pollsLong ? "500" : "100"},
             {"fetch.error.backoff.ms", "100"},
             // Otherwise a leader that hangs is left only when a fetch times out, after a minute.
             {"topic.metadata.refresh.interval.ms", "5000"},
             // leaveFormerLeaders() needs the cached leaders, which would expire after 15 s.
             {"metadata.max.age.ms", "900000"},
             {"queued.min.messages", std::to_string(2 * kManyMessages)},
             {"queued.max.messages.kbytes", std::to_string(2 * kManyBytes / 1024)}},
            {{"auto.offset.reset", "error"},
             {"enable.partition.eof", "true"},
             {"enable.auto.commit", "false"},
             {"auto.commit.enable", "false"},
             {"enable.auto.offset.store", "false"}}};
}

std::optional<BytesView> bytesOf(const void* data, std::size_t size)
{
    if (data == nullptr) return std::nullopt;
    return BytesView(static_cast<const char*>(data), size);
}

// -1 if there is none.
std::int32_t leaderOf(const rd_kafka_metadata_t* metadata, std::int32_t partition)
{
    if (metadata == nullptr || metadata->topic_cnt == 0) return -1;
    const rd_kafka_metadata_topic& topic = *metadata->topics;
    for (int i = 0; i < topic.partition_cnt; ++i)
        if (topic.partitions[i].id == partition) return topic.partitions[i].leader;
    return -1;
}

// The fetcher may also send its metadata requests to a former leader that hangs. librdkafka closes
// that connection when this request times out. A short socket.timeout.ms would do the same, but
// would also abort every large fetch over a slow link.
void leaveFormerLeaders(rd_kafka_t* fetcher, const std::vector<PartitionId>& moved)
{
    if (moved.empty()) return;
    const KafkaPartitions list(rd_kafka_topic_partition_list_new(0));
    for (const PartitionId& id : moved)
        rd_kafka_topic_partition_list_add(list.get(), id.topic.c_str(), id.number)->offset =
            RD_KAFKA_OFFSET_END;
    rd_kafka_offsets_for_times(fetcher, list.get(), kKafkaPatienceMs);
}

class KafkaFeed final : public Feed {
public:
    KafkaFeed(FeedWriter& out, std::unique_ptr<KafkaAdmin> admin,
              std::unique_ptr<KafkaClient> client)
        : out_(out),
          admin_(std::move(admin)),
          tombstones_(out, admin_->topicSettings()),
          client_(std::move(client)),
          topicIds_(admin_->client(), *client_),
          fetched_(rd_kafka_queue_new(client_->get())),
          readings_(out.partitions().size())
    {
    }
    ~KafkaFeed() override;

    Status step(bool room) override;
    bool isAtEnd() const override;
    void confirm(bool last) override
    {
        if (surveyed_) admin_->commit(out_.durableCursor(), last);
    }

private:
    enum class Phase : std::uint8_t {
        kIdle,      // until the next survey
        kChecking,  // the last message that was taken is fetched once more
        kReading,
        kDone  // at the end that it had at the start, or deleted
    };
    struct Reading {
        Phase phase = Phase::kIdle;
        rd_kafka_topic_t* fetching = nullptr;  // null: the library does not fetch it
        LogBounds bounds;
        std::optional<std::uint64_t> stopAt;
        std::optional<FeedClock::time_point> missingSince;
        std::optional<FeedClock::time_point> tooShortSince;
        std::string trouble;  // until it gets further

        bool isOn() const { return phase == Phase::kChecking || phase == Phase::kReading; }
    };

    Status survey();
    Status resume(std::size_t index, const LogBounds& bounds);
    bool mayBeOutdated(std::size_t index, const LogBounds& bounds);
    Status miss(std::size_t index);
    void startFetching(std::size_t index, std::uint64_t offset);
    void stopFetching(bool all);
    void interrupt(Reading& reading);
    void noticePause();
    void noticeRecreation(std::int32_t broker);
    void fetch();
    void renewEnds();
    void take(const rd_kafka_message_t& message);
    void takeMessage(std::size_t index, const rd_kafka_message_t& message);
    void describe(const rd_kafka_message_t& message, const PartitionId& id);
    void reach(std::size_t index, std::uint64_t offset);
    void reachStableEnd(std::size_t index, std::uint64_t offset);
    void wakeFetchers();
    void show();

    FeedWriter& out_;
    std::unique_ptr<KafkaAdmin> admin_;
    TombstoneGuard tombstones_;
    std::unique_ptr<KafkaClient> client_;
    KafkaTopicIds topicIds_;
    std::map<std::string, KafkaTopic> topics_;
    KafkaQueue fetched_;
    std::vector<Reading> readings_;  // like out_.partitions()
    std::map<std::pair<const rd_kafka_topic_t*, std::int32_t>, std::size_t> indexes_;
    bool surveyed_ = false;  // wholly, since this start
    FeedClock::time_point nextSurvey_;
    FeedClock::time_point nextShow_;
    FeedClock::time_point awakeAt_ = FeedClock::now();
    std::string trouble_;
    BrokerMessage message_;
    std::size_t bytesFetched_ = 0;
    Status failure_;  // found in the library's callback
};

KafkaFeed::~KafkaFeed() { stopFetching(true); }

Status KafkaFeed::step(bool room)
{
    if (FeedClock::now() >= nextSurvey_) FS_TRY_STATUS(survey());
    rd_kafka_poll(client_->get(), 0);
    if (const std::optional<Error> lost = client_->takeTrouble()) {
        trouble_ = "a Kafka broker is not responding: " + lost->message + client_->loginAdvice()
                   + ": waiting";
        for (Reading& reading : readings_)
            interrupt(reading);
    }
    show();
    if (room) fetch();
    noticePause();
    tombstones_.noteProgress();
    stopFetching(false);
    if (out_.options().keepOpen && isAtEnd()) {
        nextShow_ = {};
        show();
    }
    return failure_;
}

bool KafkaFeed::isAtEnd() const
{
    return surveyed_ && std::all_of(readings_.begin(), readings_.end(), [](const Reading& one) {
               return one.phase == Phase::kDone;
           });
}

Status KafkaFeed::survey()
{
    const FeedOptions& options = out_.options();
    const auto began = FeedClock::now();
    const KafkaSurvey found = admin_->survey();
    leaveFormerLeaders(client_->get(), found.moved);
    noticePause();
    stopFetching(false);
    const auto now = FeedClock::now();
    // While one leader keeps it waiting, the others get half of the time.
    const Nanos pause = found.bounds.empty() ? Nanos{0} : now - began;
    nextSurvey_ =
        now + std::max<Nanos>(pause, found.isWhole() ? options.periods.refresh : kFeedRetry);
    nextShow_ = {};
    trouble_ = found.trouble ? found.trouble->message : "";
    if (found.trouble && !surveyed_) {
        const bool nothingToWaitFor = options.finishAtEnd && !out_.hasBegun();
        const Errc code = found.trouble->code;
        if (code == Errc::kInvalid || (code == Errc::kNotFound && nothingToWaitFor))
            return *found.trouble;
    }
    // Nothing is read before all is known: a backlog that is not would not hold the time back.
    if (!surveyed_ && !found.isWhole()) return {};
    if (options.makesTraces() || tombstones_.isNeeded())
        out_.setRetention(admin_->retention(found));
    if (!out_.hasBegun()) FS_TRY_STATUS(out_.begin(found.bounds));
    if (!std::exchange(surveyed_, true) || !options.finishAtEnd) {
        for (const PartitionId& id : found.listed)
            FS_TRY_STATUS(out_.indexOf(id));
    }
    readings_.resize(out_.partitions().size());
    for (std::size_t i = 0; i < readings_.size(); ++i) {
        const PartitionId& id = out_.partitions()[i].id;
        if (found.listed.contains(id)) readings_[i].missingSince.reset();
        if (const auto bounds = found.bounds.find(id); bounds != found.bounds.end()) {
            FS_TRY_STATUS(resume(i, bounds->second));
        } else if (readings_[i].phase != Phase::kDone) {
            readings_[i].phase = Phase::kIdle;
            if (found.listIsWhole && !found.listed.contains(id)) FS_TRY_STATUS(miss(i));
        }
    }
    return {};
}

Status KafkaFeed::resume(std::size_t index, const LogBounds& bounds)
{
    Reading& reading = readings_[index];
    const bool finishes = out_.options().finishAtEnd;
    reading.bounds = bounds;
    if (finishes && reading.phase == Phase::kDone) return {};
    FS_TRY(const bool mayRead, tombstones_.allowsReading(index, bounds));
    if (!mayRead) {
        reading.phase = Phase::kIdle;
        reading.trouble = "its backlog is being checked for expired tombstones";
        nextSurvey_ = FeedClock::now() + kFeedRetry;
        return {};
    }
    if (bounds.end < out_.partitions()[index].place.next && reading.isOn()) {
        interrupt(reading);
        return {};
    }
    if (reading.isOn() || mayBeOutdated(index, bounds)) return {};
    const std::uint64_t end = out_.options().stopOf(out_.partitions()[index].id, bounds.end);
    if (finishes) reading.stopAt = std::min(reading.stopAt.value_or(end), end);
    const FeedPlace& place = out_.partitions()[index].place;
    // A recreated partition restarts at 0, where retention can cause a second loss.
    while (const auto loss = findLoss(place, bounds))
        FS_TRY_STATUS(out_.lose(index, *loss));
    const bool checks = place.behindLast > bounds.first;
    if (!checks) out_.recognise(index);
    reading.phase = checks ? Phase::kChecking : Phase::kReading;
    if (!checks && reading.stopAt && place.next >= *reading.stopAt)
        reading.phase = Phase::kDone;
    else
        startFetching(index, checks ? place.behindLast - 1 : place.next);
    return {};
}

bool KafkaFeed::mayBeOutdated(std::size_t index, const LogBounds& bounds)
{
    std::optional<FeedClock::time_point>& since = readings_[index].tooShortSince;
    const FeedPlace& place = out_.partitions()[index].place;
    const auto now = FeedClock::now();
    if (!since) since = now;
    if (bounds.end >= place.next || place.missing
        || now - *since >= kRefreshesUntilTruncated * out_.options().periods.refresh) {
        since.reset();
        return false;
    }
    nextSurvey_ = now + kFeedRetry;
    return true;
}

Status KafkaFeed::miss(std::size_t index)
{
    Reading& reading = readings_[index];
    const auto now = FeedClock::now();
    if (!reading.missingSince) reading.missingSince = now;
    reading.trouble = "the cluster does not list it";
    const bool isReported = out_.partitions()[index].place.missing;
    if (!isReported
        && now - *reading.missingSince < kRefreshesUntilGone * out_.options().periods.refresh)
        return {};
    reading.phase = Phase::kDone;
    reading.bounds = {};
    reading.stopAt.reset();
    reading.trouble.clear();
    return isReported ? Status{} : out_.lose(index, {LogLoss::Kind::kDeleted, 0});
}

void KafkaFeed::startFetching(std::size_t index, std::uint64_t offset)
{
    const PartitionId& id = out_.partitions()[index].id;
    Reading& reading = readings_[index];
    KafkaTopic& topic = topics_[id.topic];
    if (!topic) {
        topic.reset(rd_kafka_topic_new(client_->get(), id.topic.c_str(), nullptr));
        KafkaMetadata leaders;  // left alone, the library would look for them a second later
        rd_kafka_metadata(client_->get(), 0, topic.get(), Into(leaders), kKafkaPatienceMs);
        topicIds_.add(id.topic, leaderOf(leaders.get(), id.number));
    }
    if (!topic
        || rd_kafka_consume_start_queue(topic.get(), id.number, static_cast<std::int64_t>(offset),
                                        fetched_.get())
               != 0) {
        reading.trouble = rd_kafka_err2str(rd_kafka_last_error());
        return interrupt(reading);
    }
    reading.fetching = topic.get();
    indexes_[{topic.get(), id.number}] = index;
}

void KafkaFeed::stopFetching(bool all)
{
    for (std::size_t i = 0; i < readings_.size(); ++i) {
        Reading& reading = readings_[i];
        if (reading.fetching == nullptr || (reading.isOn() && !all)) continue;
        rd_kafka_consume_stop(std::exchange(reading.fetching, nullptr),
                              out_.partitions()[i].id.number);
    }
}

void KafkaFeed::interrupt(Reading& reading)
{
    if (!reading.isOn()) return;
    reading.phase = Phase::kIdle;
    nextSurvey_ = FeedClock::now() + kFeedRetry;
    nextShow_ = {};
}

// Without topic ids, only a survey notices a recreated topic, by its lower end. The new topic may
// have grown while this process was paused, so the last message is checked.
void KafkaFeed::noticePause()
{
    const auto now = FeedClock::now();
    if (now - std::exchange(awakeAt_, now) <= kPauseMax) return;
    for (Reading& reading : readings_)
        if (reading.phase == Phase::kReading) interrupt(reading);
}

// A running check of the last message continues if the id is unknown, so that reading resumes even
// if no broker ever reports the id.
void KafkaFeed::noticeRecreation(std::int32_t broker)
{
    if (!topicIds_.isCheckDue(broker)) return;
    const KafkaTopicIds::Doubts doubts = topicIds_.check(broker);
    for (std::size_t i = 0; i < readings_.size(); ++i) {
        const auto doubt = doubts.find(out_.partitions()[i].id.topic);
        if (doubt == doubts.end()) continue;
        if (doubt->second == KafkaTopicIds::Doubt::kChanged
            || readings_[i].phase == Phase::kReading)
            interrupt(readings_[i]);
    }
}

void KafkaFeed::fetch()
{
    bytesFetched_ = 0;
    const auto onMessage = [](rd_kafka_message_t* message, void* self) {
        static_cast<KafkaFeed*>(self)->take(*message);
    };
    const int count = rd_kafka_consume_callback_queue(
        fetched_.get(), static_cast<int>(out_.blockingPatience().count()), onMessage, this);
    if (bytesFetched_ > 0) awakeAt_ = FeedClock::now();  // a large batch is no pause
    if (std::cmp_greater(count, kManyMessages) || bytesFetched_ > kManyBytes) wakeFetchers();
    const FeedOptions& options = out_.options();
    if (count > 0 && options.timed && !options.finishAtEnd && readings_.size() > 1) renewEnds();
}

// The stream time passes a partition that is at its end. That end must be of a later moment than
// the messages that move the time, or a backlog may have come between.
void KafkaFeed::renewEnds()
{
    std::vector<PartitionId> ids;
    std::vector<Reading*> asked;
    for (std::size_t i = 0; i < readings_.size(); ++i) {
        const LogPartition& partition = out_.partitions()[i];
        if (!readings_[i].isOn() || partition.place.next < readings_[i].bounds.end) continue;
        ids.push_back(partition.id);
        asked.push_back(&readings_[i]);
    }
    const std::vector<std::optional<std::uint64_t>> ends = admin_->askEnds(ids);
    for (std::size_t i = 0; i < ends.size(); ++i) {
        if (const auto end = ends[i])
            asked[i]->bounds.end = *end;
        else
            interrupt(*asked[i]);
    }
    nextShow_ = {};
    show();
}

void KafkaFeed::take(const rd_kafka_message_t& message)
{
    if (bytesFetched_ == 0) noticePause();
    bytesFetched_ += message.len;
    const auto found = indexes_.find({message.rkt, message.partition});
    if (found == indexes_.end()) {  // an error that names no partition may be of any
        for (Reading& reading : readings_)
            interrupt(reading);
        return;
    }
    Reading& reading = readings_[found->second];
    if (reading.isOn() && message.err == RD_KAFKA_RESP_ERR_NO_ERROR)
        noticeRecreation(rd_kafka_message_broker_id(&message));
    if (!reading.isOn() || !failure_.ok()) return;
    if (message.err == RD_KAFKA_RESP_ERR_NO_ERROR) return takeMessage(found->second, message);
    if (message.err == RD_KAFKA_RESP_ERR__PARTITION_EOF)
        return reachStableEnd(found->second, static_cast<std::uint64_t>(message.offset));
    // The library would go on behind a batch that it cannot read.
    reading.trouble = readable(rd_kafka_message_errstr(&message), 300);
    const FeedOptions& options = out_.options();
    if (message.err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED && options.finishAtEnd
        && options.until.empty())
        failure_ = Error{Errc::kInvalid, out_.partitions()[found->second].id.name()
                                             + " cannot be read: " + reading.trouble
                                             + ": grant this user Read on the topic"};
    interrupt(reading);
}

void KafkaFeed::takeMessage(std::size_t index, const rd_kafka_message_t& message)
{
    Reading& reading = readings_[index];
    const LogPartition& partition = out_.partitions()[index];
    const FeedPlace& place = partition.place;
    describe(message, partition.id);
    if (message_.offset >= place.next) {
        if (message_.offset < reading.stopAt.value_or(UINT64_MAX)) out_.add(index, message_);
        return reach(index, message_.offset + 1);
    }
    if (reading.phase != Phase::kChecking) return;
    // Nothing was between the last message and the place.
    if (message_.offset + 1 == place.behindLast && message_.checksum() == place.lastChecksum) {
        out_.recognise(index);
        out_.noteLast(index, message_);
        reading.phase = reading.stopAt == place.next ? Phase::kDone : Phase::kReading;
        return;
    }
    failure_ = out_.lose(index, {LogLoss::Kind::kReplaced, reading.bounds.first});
    interrupt(reading);
}

void KafkaFeed::describe(const rd_kafka_message_t& message, const PartitionId& id)
{
    const std::int64_t timeMs = rd_kafka_message_timestamp(&message, nullptr);
    message_.topic = id.topic;
    message_.partition = id.number;
    message_.offset = static_cast<std::uint64_t>(message.offset);
    message_.timeMs = timeMs < 0 ? std::nullopt : std::optional(timeMs);
    message_.key = bytesOf(message.key, message.key_len);
    message_.value = bytesOf(message.payload, message.len);
    message_.headers.clear();
    for (const std::string& name : out_.headerNames()) {
        rd_kafka_headers_t* headers = nullptr;
        const void* value = nullptr;
        std::size_t size = 0;
        if (rd_kafka_message_headers(&message, &headers) == RD_KAFKA_RESP_ERR_NO_ERROR)
            rd_kafka_header_get_last(headers, name.c_str(), &value, &size);
        message_.headers.push_back(bytesOf(value, size));
    }
}

// Offsets without a message are those of compaction, of aborted transactions, and of markers.
void KafkaFeed::reach(std::size_t index, std::uint64_t offset)
{
    Reading& reading = readings_[index];
    const std::uint64_t stopAt = reading.stopAt.value_or(UINT64_MAX);
    reading.trouble.clear();
    reading.phase = offset >= stopAt ? Phase::kDone : Phase::kReading;
    out_.passTo(index, std::min(offset, stopAt));
}

// A reader of committed messages gets no further than the first open transaction.
void KafkaFeed::reachStableEnd(std::size_t index, std::uint64_t offset)
{
    Reading& reading = readings_[index];
    out_.recognise(index);
    reach(index, offset);
    if (!reading.stopAt || offset >= *reading.stopAt) return;
    reading.trouble = "an open transaction holds back offsets " + std::to_string(offset) + " to "
                      + std::to_string(*reading.stopAt - 1)
                      + " until its producer ends it or it times out (you can stop this run; "
                        "the next one resumes there)";
}

// Before 2.2, any request ends the pause after a full queue. The answer is not waited for, so later
// versions could count the request as timed out and close the connection.
void KafkaFeed::wakeFetchers()
{
    if (hasQueueBackoffSetting()) return;
    const KafkaPartitions list(rd_kafka_topic_partition_list_new(0));
    for (std::size_t i = 0; i < readings_.size(); ++i) {
        const PartitionId& id = out_.partitions()[i].id;
        if (!readings_[i].isOn()) continue;
        rd_kafka_topic_partition_list_add(list.get(), id.topic.c_str(), id.number)->offset =
            RD_KAFKA_OFFSET_END;
    }
    rd_kafka_offsets_for_times(client_->get(), list.get(), 0);
}

void KafkaFeed::show()
{
    if (FeedClock::now() < nextShow_) return;
    nextShow_ = FeedClock::now() + kShowEvery;
    std::string trouble = trouble_;
    for (std::size_t i = 0; i < readings_.size(); ++i) {
        const Reading& reading = readings_[i];
        const PartitionId& id = out_.partitions()[i].id;
        std::int64_t first = 0;
        std::int64_t end = 0;  // as of the last fetch; negative: there was none
        if (reading.phase == Phase::kReading)
            rd_kafka_get_watermark_offsets(client_->get(), id.topic.c_str(), id.number, &first,
                                           &end);
        const std::uint64_t newest =
            std::max(reading.bounds.end, end < 0 ? 0 : static_cast<std::uint64_t>(end));
        // Only the last message tells whether the partition holds the stream time.
        const bool mayHold = out_.options().keepOpen && reading.phase == Phase::kChecking;
        out_.show(i, reading.stopAt.value_or(newest), reading.phase == Phase::kIdle, mayHold);
        if (trouble.empty() && !reading.trouble.empty())
            trouble = id.name() + " cannot be read: " + reading.trouble + ": retrying";
    }
    out_.waitFor(trouble.empty() ? admin_->commitTrouble() : trouble);
}

}  // namespace

Result<std::unique_ptr<Feed>> makeKafkaFeed(FeedWriter& out)
{
    BrokerAddress address = out.options().address;
    address.settings.erase("group.id");  // is the admin's
    KafkaRole role = fetcherRole(out.options());
    if (hasQueueBackoffSetting()) role.usual.emplace("fetch.queue.backoff.ms", "10");
    FS_TRY(std::unique_ptr<KafkaClient> client, KafkaClient::open(address, role));
    // start=latest must not skip the messages of a transaction that commits later.
    const bool seeksLatest = out.options().startAtLatest && !out.hasBegun();
    const KafkaEnd end = out.options().finishAtEnd && !seeksLatest ? KafkaEnd::kHighWatermark
                                                                   : KafkaEnd::kReadable;
    FS_TRY(std::unique_ptr<KafkaAdmin> admin, KafkaAdmin::open(out.options(), end));
    return std::unique_ptr<Feed>(
        std::make_unique<KafkaFeed>(out, std::move(admin), std::move(client)));
}

}  // namespace foreshard
