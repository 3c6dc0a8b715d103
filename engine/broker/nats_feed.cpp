// Reads one JetStream stream in order, from the sequence in the cursor: by a consumer of its own
// (replay), or by a durable one. What that has delivered before and the boxes do not have is
// replayed first, since the server would bring it again only late and out of order. After any
// trouble all begins as at a start, with a new connection.
#include "engine/broker/feed.h"
#include "engine/broker/jetstream_queries.h"
#include "engine/broker/nats_consumer.h"

#include <algorithm>
#include <numeric>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kStream = 0;  // its index among the partitions
constexpr std::int64_t kNanosInAMilli = 1'000'000;

class NatsFeed final : public Feed {
public:
    explicit NatsFeed(FeedWriter& out)
        : out_(out), options_(out.options()), stream_(options_.topics.front())
    {
    }

    Status step(bool room) override;
    bool isAtEnd() const override { return client_ && stopAt_ && (drained_ || next() >= *stopAt_); }
    void confirm(bool last) override;

private:
    std::uint64_t next() const { return out_.partitions()[kStream].place.next; }
    NatsConsumer& consumer() const { return replay_ ? *replay_ : *durable_; }
    JetStreamQueries queries() const { return {*client_, stream_}; }

    Status work(bool room);
    Status attach();
    Status inspectStream();
    Result<JetStreamInfo> askInfo() const;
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
    const std::string& stream_;
    std::optional<NatsClient> client_;
    std::unique_ptr<NatsConsumer> durable_;
    std::unique_ptr<NatsConsumer> replay_;
    LogBounds bounds_;
    std::optional<std::uint64_t> stopAt_;
    std::uint64_t bookmarked_ = 0;
    bool hasHoles_ = false;     // sequences without a message to take are usual
    bool drained_ = false;      // the consumer has nothing more
    bool wasAttached_ = false;  // since this start
    bool hadTrouble_ = false;   // since this start
    bool isFilteredMirror_ = false;
    FeedClock::time_point nextLook_;
    BrokerMessage message_;
};

Status NatsFeed::step(bool room)
{
    Status status = work(room);
    if (!out_.partitions().empty()) out_.show(kStream, stopAt_.value_or(bounds_.end), !status.ok());
    out_.waitFor(status.ok() ? "" : status.error().message);
    if (status.ok()) return status;
    hadTrouble_ = true;
    replay_.reset();
    durable_.reset();
    client_.reset();
    const Errc code = status.error().code;
    const bool mayPass = code == Errc::kUnavailable || (code == Errc::kInvalid && wasAttached_)
                         || (code == Errc::kNotFound && !options_.finishAtEnd);
    if (!mayPass) return status;
    out_.queue().waitForClose(kFeedRetry);
    return {};
}

Status NatsFeed::work(bool room)
{
    if (!client_) FS_TRY_STATUS(attach());
    if (isAtEnd()) return {};
    if (durable_ && next() >= durable_->firstNew()) replay_.reset();
    if (room) {
        FS_TRY(const std::vector<NatsDelivery> deliveries, consumer().pull());
        FS_TRY_STATUS(take(deliveries));
        if (deliveries.empty() && stopAt_) return look();
    }
    return FeedClock::now() >= nextLook_ ? look() : Status{};
}

Status NatsFeed::attach()
{
    FS_TRY(client_, connectNats(options_.address));
    FS_TRY_STATUS(inspectStream());
    FS_TRY_STATUS(askBounds());
    if (!out_.hasBegun()) FS_TRY_STATUS(out_.begin({{{stream_}, bounds_}}));
    FS_TRY_STATUS(out_.indexOf({stream_}));
    FS_TRY_STATUS(checkLog());
    if (options_.finishAtEnd) stopAt_ = std::min(stopAt_.value_or(bounds_.end), bounds_.end);
    if (!options_.group.empty()) {
        FS_TRY(durable_,
               NatsConsumer::open(*client_, {stream_, options_.subject, options_.group, next()}));
    }
    if (!durable_ || durable_->firstNew() > next()) {
        FS_TRY(replay_, NatsConsumer::open(*client_, {stream_, options_.subject, {}, next()}));
    }
    wasAttached_ = true;
    drained_ = false;
    return {};
}

Status NatsFeed::inspectStream()
{
    FS_TRY(const JetStreamInfo info, askInfo());
    if (hadTrouble_ && info->Config->Replicas > 1) out_.queue().waitForClose(kNatsLeaderCatchUp);
    isFilteredMirror_ = false;
    if (info->Config->Mirror != nullptr) {
        FS_TRY(isFilteredMirror_, queries().isFilteredMirror());
    }
    if (options_.subject.empty()) return {};
    FS_TRY(const bool mayMatch, queries().mayContain(*info, options_.subject));
    return mayMatch ? Status{} : subjectNotInStream(options_.subject, stream_);
}

Result<JetStreamInfo> NatsFeed::askInfo() const
{
    JetStreamInfo info;
    const natsStatus status = leaderStreamInfo(info, client_->jetStream.get(), stream_);
    if (status == NATS_NOT_FOUND)
        return Error{Errc::kNotFound,
                     "stream " + stream_
                         + " cannot be read: it does not exist: check its name, or create it"};
    if (status != NATS_OK) return trouble(status);
    return info;
}

Status NatsFeed::askBounds()
{
    FS_TRY(const JetStreamInfo info, askInfo());
    const jsStreamConfig& config = *info->Config;
    bounds_.end = info->State.LastSeq + 1;
    bounds_.first = info->State.Msgs == 0 ? bounds_.end : info->State.FirstSeq;
    // The first message of a filtered mirror can have any sequence. Without limits, retention
    // cannot have caused the gap before it.
    const bool isUnlimited = config.MaxAge <= 0 && config.MaxMsgs <= 0 && config.MaxBytes <= 0;
    if (isFilteredMirror_ && isUnlimited && wasAttached_
        && out_.partitions()[kStream].place.behindLast == 0)
        bounds_.first = std::min(bounds_.first, next());
    return checkKind(config);
}

Status NatsFeed::checkKind(const jsStreamConfig& config)
{
    hasHoles_ = !options_.subject.empty() || config.MaxMsgsPerSubject > 0 || config.AllowRollup
                || isFilteredMirror_;
    const auto refuse = [this](const char* why) {
        return Error{Errc::kUnsupported, "stream " + stream_ + " cannot be read: " + why};
    };
    if (config.Retention == js_WorkQueuePolicy)
        return refuse(
            "a work queue cannot be replayed in order after a crash: use a stream with the "
            "retention `limits` or `interest`");
    if (config.Retention == js_InterestPolicy
        && (options_.group.empty() || !options_.subject.empty()))
        return refuse(
            "it retains only messages that a consumer is waiting for: specify consumer=NAME, and "
            "use --where instead of subject=");
    return {};
}

Status NatsFeed::checkLog()
{
    const FeedPlace& place = out_.partitions()[kStream].place;
    if (const auto loss = findLoss(place, bounds_)) return out_.lose(kStream, *loss);
    if (place.behindLast <= bounds_.first) return {};
    NatsDelivery last;
    const natsStatus status = js_GetMsg(Into(last.message), client_->jetStream.get(),
                                        stream_.c_str(), place.behindLast - 1, nullptr, nullptr);
    if (status == NATS_NOT_FOUND) return {};
    if (status != NATS_OK) return trouble(status);
    last.timeNanos = natsMsg_GetTime(last.message.get());
    describe(last);
    if (message_.checksum() == place.lastChecksum) return {};
    return out_.lose(kStream, {LogLoss::Kind::kReplaced, bounds_.first});
}

Status NatsFeed::look()
{
    nextLook_ = FeedClock::now() + options_.refresh;
    FS_TRY(const std::optional<std::uint64_t> drainedAt, consumer().askIfDrained());
    FS_TRY_STATUS(askBounds());
    drained_ = false;
    if (!drainedAt) return {};
    FS_TRY_STATUS(passTo(std::min(*drainedAt, bounds_.end)));
    if (next() < bounds_.end && !isAtEnd()) FS_TRY_STATUS(passUndelivered());
    drained_ = next() >= bounds_.end;
    // The stored place keeps to the newer half of the stream, away from retention.
    const std::uint64_t stored = std::max(bookmarked_, out_.partitions()[kStream].place.behindLast);
    if (stored >= std::midpoint(bounds_.end, bounds_.first)) return {};
    bookmarked_ = next();
    out_.hurryBookmark();
    return {};
}

// Advances over sequences that the consumer will never deliver. A pending count of zero does not
// identify them, because the server updates that count some time after it stores a message.
Status NatsFeed::passUndelivered()
{
    const std::uint64_t end = bounds_.end;
    FS_TRY(const auto stored, queries().nextSequence(options_.subject, next()));
    if (stored == next()) return {};
    // A message that is no longer stored may have been delivered in the meantime.
    FS_TRY(const auto drainedAt, consumer().askIfDrained());
    if (!drainedAt) return {};
    FS_TRY_STATUS(askBounds());
    return passTo(stored.value_or(end));
}

Status NatsFeed::take(const std::vector<NatsDelivery>& deliveries)
{
    bool boundsAreNew = false;
    for (const NatsDelivery& delivery : deliveries) {
        if (delivery.sequence > next()) {
            if (!std::exchange(boundsAreNew, true)) FS_TRY_STATUS(askBounds());
            FS_TRY_STATUS(passTo(delivery.sequence));
        }
        if (delivery.sequence != next() || isAtEnd()) continue;
        describe(delivery);
        out_.add(kStream, message_);
    }
    return {};
}

// The server leaves out what it no longer has, and does not say so. REQUIRES: the bounds are of
// a later moment than that.
Status NatsFeed::passTo(std::uint64_t sequence)
{
    sequence = std::min(sequence, stopAt_.value_or(sequence));
    const std::uint64_t lostUpTo = hasHoles_ ? std::min(sequence, bounds_.first) : sequence;
    if (lostUpTo > next()) FS_TRY_STATUS(out_.lose(kStream, {LogLoss::Kind::kRemoved, lostUpTo}));
    out_.passTo(kStream, sequence);
    return {};
}

void NatsFeed::describe(const NatsDelivery& delivery)
{
    natsMsg* message = delivery.message.get();
    message_.topic = stream_;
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

void NatsFeed::confirm(bool last)
{
    const Bytes& cursor = out_.durableCursor();
    if (!durable_ || cursor.empty()) return;
    const std::vector<LogPartition> partitions = decodeCursor(cursor).value();
    if (!partitions.empty()) durable_->acknowledge(partitions[kStream].place.next);
    if (last) natsConnection_FlushTimeout(client_->connection.get(), kNatsPatience.count());
}

Error NatsFeed::trouble(natsStatus status) const
{
    const std::string why =
        status == NATS_NO_RESPONDERS ? "JetStream is disabled or not ready" : natsReason(status);
    return {Errc::kUnavailable, "stream " + stream_ + " cannot be read: " + why + ": retrying"};
}

}  // namespace

Result<std::unique_ptr<Feed>> makeNatsFeed(FeedWriter& out)
{
    FS_TRY_STATUS(natsOptionsFor(out.options().address));
    return std::unique_ptr<Feed>(std::make_unique<NatsFeed>(out));
}

}  // namespace foreshard
