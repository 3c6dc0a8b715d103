// Reads each JetStream partition in order, from the cursor's sequence: by a consumer of its own
// (replay), or by a durable one. What that has delivered before and the boxes do not have is
// replayed first, since the server would bring it again only late and out of order. After any
// trouble all begins as at a start, with a new connection.
#include "engine/connectors/broker/feed.h"
#include "engine/connectors/broker/nats/jetstream_queries.h"
#include "engine/connectors/broker/nats/nats_consumer.h"

#include <algorithm>
#include <numeric>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kActiveFor = 100ms;
constexpr std::int64_t kNanosInAMilli = 1'000'000;

MessageRetention retentionOfStream(const jsStreamConfig& config)
{
    const bool evicts =
        config.Discard == js_DiscardOld && (config.MaxMsgs > 0 || config.MaxBytes > 0);
    if (evicts || config.Retention != js_LimitsPolicy || config.MaxMsgsPerSubject > 0
        || config.AllowRollup || (config.Storage != js_FileStorage && config.Replicas <= 1))
        return kNotRetained;
    return config.MaxAge > 0 ? MessageRetention(config.MaxAge / kNanosInAMilli) : kRetainedForever;
}

// One input partition: a stream, or some of its subjects.
class NatsReader {
public:
    NatsReader(FeedWriter& out, PartitionId id, std::uint32_t position)
        : out_(out),
          options_(out.options()),
          id_(std::move(id)),
          subject_(options_.ranges.subjects.at(position))
    {
        message_.partition = static_cast<std::int32_t>(position);
    }

    // Before the feed has begun, only connects. Waits `patience` for messages.
    Status step(bool room, Nanos patience);
    // As KafkaFeed::renewEnds().
    Status renewEnd();
    void show();
    bool isAtEnd() const { return isAttached() && stopAt_ && (drained_ || next() >= *stopAt_); }
    void confirm(const std::vector<LogPartition>& durable, bool last);

    const PartitionId& id() const { return id_; }
    const LogBounds& bounds() const { return bounds_; }
    const std::string& waitingFor() const { return outage_.reason; }
    bool isActive() const { return active_; }
    std::optional<Nanos> timeToRequest() const
    {
        return isAttached() ? consumer().timeToRequest() : std::nullopt;
    }
    std::optional<MessageRetention> retention() const { return kind_.retention; }

private:
    struct Kind {
        bool hasHoles = false;  // sequences without a message to take are usual
        bool isFilteredMirror = false;
        bool isClustered = false;
        std::optional<MessageRetention> retention;
    };
    struct Outage {
        bool happened = false;  // since this start
        std::string reason;
        FeedClock::time_point retryAt;
        ElectionWatch election;
    };

    bool isAttached() const { return durable_ || replay_; }
    bool sharesStream() const { return id_.number != PartitionId::kWhole; }
    // The messages of other subjects, and those of an unfinished write, are no backlog.
    std::uint64_t end() const
    {
        const std::uint64_t stored = subject_.empty() ? bounds_.end : subjectEnd_;
        return isAttached() ? consumer().firstPending().value_or(stored) : stored;
    }
    std::uint64_t next() const { return out_.partitions()[*index_].place.next; }
    NatsConsumer& consumer() const { return replay_ ? *replay_ : *durable_; }
    JetStreamQueries queries() const { return {*client_, id_.topic}; }

    Status settle(const Status& status);
    Status work(bool room, Nanos patience);
    Status askEnd();
    Status attach();
    Status inspectStream();
    Result<JetStreamInfo> askInfo(jsOptions* patience = nullptr) const;
    Status askBounds();
    Status checkKind(const jsStreamConfig& config);
    Status checkLog();
    Status look();
    Status passUndelivered();
    Status take(const std::vector<NatsDelivery>& deliveries);
    Status passTo(std::uint64_t sequence);
    void describe(const NatsDelivery& delivery);
    Error trouble(natsStatus status) const;

    FeedWriter& out_;
    const FeedOptions& options_;
    PartitionId id_;
    std::string subject_;
    std::optional<std::size_t> index_;  // among the writer's partitions
    std::optional<NatsClient> client_;
    std::unique_ptr<NatsConsumer> durable_;
    std::unique_ptr<NatsConsumer> replay_;
    LogBounds bounds_;
    std::uint64_t subjectEnd_ = 0;  // next() plus the subject's backlog, at least
    std::optional<std::uint64_t> stopAt_;
    std::uint64_t bookmarked_ = 0;
    Kind kind_;
    Outage outage_;
    bool drained_ = false;      // the consumer has nothing more
    bool active_ = false;       // see LogPartition
    bool wasAttached_ = false;  // since this start
    FeedClock::time_point lookedAt_;
    FeedClock::time_point deliveredAt_;
    BrokerMessage message_;
};

Status NatsReader::step(bool room, Nanos patience)
{
    if (!index_ && out_.hasBegun()) {
        FS_TRY(index_, out_.indexOf(id_));
        // A cursor omits an input that was never read. That input has not lost a sequence 0.
        out_.passTo(*index_, options_.address.traits().firstOffset);
    }
    if (FeedClock::now() < outage_.retryAt) return {};
    return settle(work(room, patience));
}

Status NatsReader::settle(const Status& status)
{
    outage_.reason = status.ok() ? "" : status.error().message;
    if (status.ok()) return status;
    // Each consumer would wait kNatsPatience for a silent server.
    if (client_
        && natsConnection_FlushTimeout(client_->connection.get(), kFeedRetry.count()) != NATS_OK)
        natsConnection_Close(client_->connection.get());
    replay_.reset();
    durable_.reset();
    client_.reset();
    outage_.happened = true;
    outage_.retryAt = FeedClock::now() + kFeedRetry;
    if (kind_.isClustered) outage_.election.failed();
    const Errc code = status.error().code;
    const bool mayPass = code == Errc::kUnavailable || (code == Errc::kInvalid && wasAttached_)
                         || (code == Errc::kNotFound && !options_.finishAtEnd);
    return mayPass ? Status{} : status;
}

Status NatsReader::work(bool room, Nanos patience)
{
    if (!client_) {
        FS_TRY(client_, connectNats(options_.address));
        FS_TRY_STATUS(inspectStream());
        FS_TRY_STATUS(askBounds());
    }
    if (!index_) return {};
    if (!isAttached()) FS_TRY_STATUS(attach());
    if (isAtEnd()) return {};
    if (durable_ && next() >= durable_->firstNew()) replay_.reset();
    if (auto other = replay_ ? replay_->replacement(next()) : nullptr) replay_ = std::move(other);
    if (room) {
        FS_TRY(const std::vector<NatsDelivery> deliveries, consumer().pull(patience));
        out_.showTable(consumer().tableSight());
        FS_TRY_STATUS(take(deliveries));
        const bool silent = FeedClock::now() - std::max(deliveredAt_, lookedAt_) >= kFeedWait;
        if (deliveries.empty() && stopAt_ && silent) return look();
    }
    if (FeedClock::now() - lookedAt_ < options_.periods.refresh) return {};
    // look() would wait much longer for a failed server, while another one could serve the stream.
    if (kind_.isClustered && FeedClock::now() - deliveredAt_ >= kActiveFor)
        FS_TRY_STATUS(consumer().checkSilence());
    return look();
}

Status NatsReader::attach()
{
    FS_TRY_STATUS(checkLog());
    const std::uint64_t end = options_.stopOf(id_, bounds_.end);
    if (options_.finishAtEnd) stopAt_ = std::min(stopAt_.value_or(end), end);
    NatsConsumer::Wanted wanted{id_.topic, subject_, {}, next(), outage_.election.options()};
    wanted.readPeriod = options_.periods.read;
    wanted.wholeWrites = options_.ranges.wholeWrites;
    wanted.taken = std::max<std::uint64_t>(out_.partitions()[*index_].place.behindLast, 1) - 1;
    if (!options_.group.empty()) {
        NatsConsumer::Wanted named = wanted;
        named.durable = options_.group + (sharesStream() ? '-' + std::to_string(id_.number) : "");
        FS_TRY(durable_, NatsConsumer::open(*client_, std::move(named)));
    }
    if (!durable_ || durable_->firstNew() > next()) {
        FS_TRY(replay_, NatsConsumer::open(*client_, std::move(wanted)));
    }
    wasAttached_ = true;
    drained_ = false;
    subjectEnd_ = 0;
    return subject_.empty() ? Status{} : askEnd();
}

Status NatsReader::askEnd()
{
    if (subject_.empty()) return askBounds();
    FS_TRY(const auto stored, queries().nextSequence(subject_, next()));
    if (stored) subjectEnd_ = std::max(subjectEnd_, next() + 1);
    return {};
}

// An active partition holds the stream time back anyway, which saves the request.
Status NatsReader::renewEnd()
{
    active_ = FeedClock::now() - deliveredAt_ < kActiveFor;
    return !isAttached() || active_ || next() < end() ? Status{} : settle(askEnd());
}

void NatsReader::show()
{
    if (index_) out_.show(*index_, stopAt_.value_or(end()), !isAttached(), active_);
}

Status NatsReader::inspectStream()
{
    FS_TRY(const JetStreamInfo info, askInfo(outage_.election.options()));
    kind_.isClustered = info->Config->Replicas > 1;
    // A new leader may report an old end. That matters only where the end decides something.
    const bool needsEnd = !index_ || info->State.LastSeq + 1 < next()
                          || (options_.finishAtEnd && options_.until.empty());
    if (outage_.happened && kind_.isClustered && needsEnd)
        out_.queue().waitForClose(kNatsLeaderCatchUp);
    kind_.isFilteredMirror = false;
    if (info->Config->Mirror != nullptr) {
        FS_TRY(kind_.isFilteredMirror, queries().isFilteredMirror());
    }
    if (subject_.empty()) return {};
    FS_TRY(const bool mayMatch, queries().mayContain(*info, subject_));
    return mayMatch ? Status{} : subjectNotInStream(subject_, id_.topic);
}

Result<JetStreamInfo> NatsReader::askInfo(jsOptions* patience) const
{
    JetStreamInfo info;
    const natsStatus status = leaderStreamInfo(info, client_->jetStream.get(), id_.topic, patience);
    if (status == NATS_NOT_FOUND)
        return Error{Errc::kNotFound,
                     "stream " + id_.topic
                         + " cannot be read: it does not exist: check its name, or create it"};
    if (status != NATS_OK) return trouble(status);
    return info;
}

Status NatsReader::askBounds()
{
    FS_TRY(const JetStreamInfo info, askInfo());
    const jsStreamConfig& config = *info->Config;
    bounds_.end = info->State.LastSeq + 1;
    bounds_.first = info->State.Msgs == 0 ? bounds_.end : info->State.FirstSeq;
    // The first message of a filtered mirror can have any sequence. Without limits, retention
    // cannot have caused the gap before it.
    const bool isUnlimited = config.MaxAge <= 0 && config.MaxMsgs <= 0 && config.MaxBytes <= 0;
    if (kind_.isFilteredMirror && isUnlimited && wasAttached_
        && out_.partitions()[*index_].place.behindLast == 0)
        bounds_.first = std::min(bounds_.first, next());
    return checkKind(config);
}

Status NatsReader::checkKind(const jsStreamConfig& config)
{
    kind_.hasHoles = !subject_.empty() || config.MaxMsgsPerSubject > 0 || config.AllowRollup
                     || kind_.isFilteredMirror;
    kind_.retention = retentionOfStream(config);
    const auto refuse = [this](const char* why) {
        return Error{Errc::kUnsupported, "stream " + id_.topic + " cannot be read: " + why};
    };
    if (config.Retention == js_WorkQueuePolicy)
        return refuse(
            "a work queue cannot be replayed in order after a crash: use a stream with the "
            "retention `limits` or `interest`");
    if (config.Retention == js_InterestPolicy && (options_.group.empty() || !subject_.empty()))
        return refuse(
            "it retains only messages that a consumer is waiting for: specify consumer=NAME, and "
            "use --where instead of subject=; a preview or backtest cannot read such a stream");
    return {};
}

Status NatsReader::checkLog()
{
    const FeedPlace& place = out_.partitions()[*index_].place;
    if (const auto loss = findLoss(place, bounds_)) return out_.lose(*index_, *loss);
    if (place.behindLast <= bounds_.first) return {};
    NatsDelivery last;
    const natsStatus status = js_GetMsg(Into(last.message), client_->jetStream.get(),
                                        id_.topic.c_str(), place.behindLast - 1, nullptr, nullptr);
    if (status == NATS_NOT_FOUND) return {};
    if (status != NATS_OK) return trouble(status);
    last.timeNanos = natsMsg_GetTime(last.message.get());
    describe(last);
    if (message_.checksum() != place.lastChecksum)
        return out_.lose(*index_, {LogLoss::Kind::kReplaced, bounds_.first});
    out_.noteLast(*index_, message_);
    return {};
}

Status NatsReader::look()
{
    lookedAt_ = FeedClock::now();
    FS_TRY(const std::optional<std::uint64_t> drainedAt, consumer().askIfDrained());
    FS_TRY_STATUS(askBounds());
    drained_ = false;
    if (!drainedAt) return {};
    subjectEnd_ = std::min(subjectEnd_, bounds_.end);
    FS_TRY_STATUS(passTo(std::min(*drainedAt, bounds_.end)));
    if (next() < bounds_.end && !isAtEnd()) FS_TRY_STATUS(passUndelivered());
    // What a replay reads is committed, even if the commit log does not show that yet.
    drained_ = next() >= bounds_.end || (consumer().firstPending() && options_.until.empty());
    // The stored place keeps to the newer half of the stream, away from retention.
    const std::uint64_t stored = std::max(bookmarked_, out_.partitions()[*index_].place.behindLast);
    if (stored >= std::midpoint(bounds_.end, bounds_.first)) return {};
    bookmarked_ = next();
    out_.hurryBookmark();
    return {};
}

// Advances over sequences that the consumer will never deliver. A pending count of zero does not
// identify them, because the server updates that count some time after it stores a message.
Status NatsReader::passUndelivered()
{
    const std::uint64_t end = bounds_.end;
    FS_TRY(const auto stored, queries().nextSequence(subject_, next()));
    if (stored == next()) return {};
    // A message that is no longer stored may have been delivered in the meantime.
    FS_TRY(const auto drainedAt, consumer().askIfDrained());
    if (!drainedAt) return {};
    FS_TRY_STATUS(askBounds());
    return passTo(stored.value_or(end));
}

Status NatsReader::take(const std::vector<NatsDelivery>& deliveries)
{
    if (deliveries.empty()) return {};
    deliveredAt_ = FeedClock::now();
    subjectEnd_ = deliveries.back().sequence + 1 + deliveries.back().pending;
    bool boundsAreNew = false;
    for (const NatsDelivery& delivery : deliveries) {
        if (delivery.sequence > next()) {
            if (!std::exchange(boundsAreNew, true)) FS_TRY_STATUS(askBounds());
            FS_TRY_STATUS(passTo(delivery.sequence));
        }
        if (delivery.sequence != next() || isAtEnd()) continue;
        if (delivery.isAbandoned) {
            out_.passTo(*index_, delivery.sequence + 1);
            continue;
        }
        describe(delivery);
        out_.add(*index_, message_);
    }
    return {};
}

// The server leaves out what it no longer has, and does not say so. REQUIRES: the bounds are of
// a later moment than that.
Status NatsReader::passTo(std::uint64_t sequence)
{
    sequence = std::min(sequence, stopAt_.value_or(sequence));
    const std::uint64_t lostUpTo = kind_.hasHoles ? std::min(sequence, bounds_.first) : sequence;
    if (lostUpTo > next()) FS_TRY_STATUS(out_.lose(*index_, {LogLoss::Kind::kRemoved, lostUpTo}));
    out_.passTo(*index_, sequence);
    return {};
}

void NatsReader::describe(const NatsDelivery& delivery)
{
    natsMsg* message = delivery.message.get();
    message_.topic = id_.topic;
    message_.offset = delivery.sequence;
    message_.timeMs = delivery.timeNanos / kNanosInAMilli;
    message_.key = natsMsg_GetSubject(message);
    message_.keyIsStable = false;  // js_GetMsg() has it by way of JSON
    message_.value = BytesView(natsMsg_GetData(message),
                               static_cast<std::size_t>(natsMsg_GetDataLength(message)));
    message_.headers.clear();
    for (const std::string& name : out_.headerNames()) {
        const char* value = nullptr;
        std::optional<BytesView>& header = message_.headers.emplace_back();
        if (natsMsgHeader_Get(message, name.c_str(), &value) == NATS_OK) header = value;
    }
}

void NatsReader::confirm(const std::vector<LogPartition>& durable, bool last)
{
    const auto own = std::ranges::find(durable, id_, &LogPartition::id);
    if (!durable_ || own == durable.end()) return;
    durable_->acknowledge(own->place.next);
    if (last) natsConnection_FlushTimeout(client_->connection.get(), kNatsPatience.count());
}

Error NatsReader::trouble(natsStatus status) const
{
    const std::string why = status == NATS_NO_RESPONDERS ? "JetStream is disabled or not ready"
                                                         : natsReason(status, *client_);
    return {Errc::kUnavailable, "stream " + id_.topic + " cannot be read: " + why + ": retrying"};
}

// The input partitions of one share. Each has a connection of its own and fails alone.
class NatsFeed final : public Feed {
public:
    explicit NatsFeed(FeedWriter& out) : out_(out)
    {
        const FeedOptions& options = out.options();
        for (std::uint32_t i = 0;
             i < std::max({options.ranges.streams.count, options.ranges.subjects.count, 1U}); ++i) {
            PartitionId id{options.ranges.streams.at(i)};
            if (options.ranges.subjects.count > 0) id.number = static_cast<std::int32_t>(i);
            if (options.reads(id, i)) readers_.emplace_back(out, std::move(id), i);
        }
    }

    Status step(bool room) override;
    bool isAtEnd() const override { return std::ranges::all_of(readers_, &NatsReader::isAtEnd); }
    void confirm(bool last) override
    {
        const Bytes& cursor = out_.durableCursor();
        if (cursor.empty() || out_.options().group.empty()) return;
        const std::vector<LogPartition> durable = decodeCursor(cursor).value();
        for (NatsReader& reader : readers_)
            reader.confirm(durable, last);
    }

private:
    Status read(bool room);

    FeedWriter& out_;
    std::deque<NatsReader> readers_;
    Nanos pause_{0};  // a single reader waits for its messages; several are polled
};

Status NatsFeed::read(bool room)
{
    const Offset before = out_.records();
    const bool single = readers_.size() == 1;
    for (NatsReader& reader : readers_)
        FS_TRY_STATUS(reader.step(room, single ? out_.blockingPatience() : 0ms));
    const bool found = out_.records() > before;
    pause_ = single ? 0ms : found ? 1ms : std::min<Nanos>(pause_ + 1ms, out_.patience() / 2);
    for (const NatsReader& reader : readers_)
        if (const auto time = room ? reader.timeToRequest() : std::nullopt)
            pause_ = std::min(pause_, std::max<Nanos>(*time, 1ms));
    if (single || !out_.options().timed || out_.options().finishAtEnd) return {};
    for (NatsReader& reader : readers_)
        if (found || reader.isActive()) FS_TRY_STATUS(reader.renewEnd());
    return {};
}

Status NatsFeed::step(bool room)
{
    out_.queue().waitForClose(pause_);
    Status status = read(room);
    std::string trouble;
    for (NatsReader& reader : readers_) {
        reader.show();
        if (trouble.empty()) trouble = reader.waitingFor();
    }
    if (!trouble.empty() && readers_.size() == 1) pause_ = kFeedRetry;
    out_.waitFor(trouble);
    std::optional<MessageRetention> least;
    for (const NatsReader& reader : readers_)
        if (const auto own = reader.retention()) least = std::min(*own, least.value_or(*own));
    if (least) out_.setRetention(*least);
    if (!status.ok() || out_.hasBegun() || !trouble.empty()) return status;
    std::map<PartitionId, LogBounds> bounds;
    for (const NatsReader& reader : readers_)
        bounds[reader.id()] = reader.bounds();
    FS_TRY_STATUS(out_.begin(bounds));
    return step(room);
}

}  // namespace

Result<std::unique_ptr<Feed>> makeNatsFeed(FeedWriter& out)
{
    FS_TRY_STATUS(natsOptionsFor(out.options().address));
    return std::unique_ptr<Feed>(std::make_unique<NatsFeed>(out));
}

}  // namespace foreshard
