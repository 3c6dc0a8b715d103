#include "engine/connectors/broker/nats/nats_consumer.h"

#include "engine/connectors/broker/nats/jetstream_queries.h"
#include "engine/connectors/format/readable.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

namespace foreshard {
namespace {

constexpr std::int64_t kBatchMessages = 8192;
constexpr std::int64_t kBatchBytes = 8 << 20;  // beside the largest message
constexpr Nanos kRequestLife = 1s;
constexpr Nanos kSilenceMax = 250ms;
// For the notice that ends a request with deliveries, which may never come: see noteExpiry().
constexpr Nanos kNoticeWait = 20ms;
constexpr Nanos kIdleLife = 30s;  // of a consumer that is not durable
constexpr Nanos kAckWait = 1h;    // nothing relies on a second delivery

// The reply subject is $JS.ACK.STREAM.CONSUMER.TIMES.SEQUENCE.NUMBER.TIME.PENDING, in its long
// form with domain and account in front of the stream.
// Returns the part before SEQUENCE, which rarely changes. Empty: it is no such subject.
std::string_view prefixOfReply(std::string_view reply)
{
    std::array<std::size_t, 11> starts{};
    std::size_t count = 0;
    for (std::size_t at = 0; at < reply.size() && count < starts.size(); ++count) {
        starts[count] = at;
        at = std::min(reply.find('.', at), reply.size()) + 1;
    }
    return count == 9 || count == 11 ? reply.substr(0, starts[count - 4]) : std::string_view();
}

bool readReply(std::string_view reply, std::string& prefix, NatsDelivery& out)
{
    if (prefix.empty() || !reply.starts_with(prefix)) prefix = prefixOfReply(reply);
    reply.remove_prefix(prefix.size());
    const auto read = [&reply](auto& number) {
        const auto [end, error] = std::from_chars(reply.begin(), reply.end(), number);
        reply = {end == reply.end() ? end : end + 1, reply.end()};
        return error == std::errc{};
    };
    return !prefix.empty() && read(out.sequence) && read(out.number) && read(out.timeNanos)
           && read(out.pending);
}

Nanos wallTime() { return std::chrono::system_clock::now().time_since_epoch(); }

std::string_view textOf(const char* text) { return text == nullptr ? "" : text; }

std::string_view headerOf(natsMsg* message, const char* name)
{
    const char* value = nullptr;
    natsMsgHeader_Get(message, name, &value);
    return textOf(value);
}

}  // namespace

Error subjectNotInStream(const std::string& subject, const std::string& stream)
{
    return {Errc::kInvalid, "subject " + subject + " cannot be read: stream " + stream
                                + " does not include it: check both names"};
}

NatsConsumer::NatsConsumer(const NatsClient& client, Wanted wanted)
    : client_(client),
      wanted_(std::move(wanted)),
      inbox_(client.connection.get()),
      pulls_(wanted_.readPeriod)
{
}

Result<std::unique_ptr<NatsConsumer>> NatsConsumer::open(const NatsClient& client, Wanted wanted)
{
    std::unique_ptr<NatsConsumer> consumer(new NatsConsumer(client, std::move(wanted)));
    if (const Wanted& own = consumer->wanted_; own.wholeWrites)
        FS_TRY_STATUS(consumer->commits_.emplace(client, own.stream).open(own.taken));
    FS_TRY(const JetStreamConsumerInfo info, consumer->findOrCreate());
    FS_TRY_STATUS(consumer->adopt(*info));
    const natsStatus status = consumer->inbox_.subscribe();
    if (status != NATS_OK) return consumer->trouble(natsReason(status, client));
    return consumer;
}

NatsConsumer::~NatsConsumer()
{
    if (!wanted_.durable.empty() || inbox_.subject().empty()) return;
    // Not waited for: the server removes it by itself, only later.
    const std::string subject = "$JS.API.CONSUMER.DELETE." + wanted_.stream + "." + name_;
    natsConnection_PublishRequestString(client_.connection.get(), subject.c_str(),
                                        inbox_.subject().c_str(), "");
}

Result<JetStreamConsumerInfo> NatsConsumer::findOrCreate() const
{
    jsCtx* context = client_.jetStream.get();
    JetStreamConsumerInfo info;
    jsConsumerConfig config;
    jsConsumerConfig_Init(&config);
    config.DeliverPolicy = js_DeliverByStartSequence;
    config.OptStartSeq = wanted_.from;
    if (!wanted_.filtersHere) config.FilterSubject = wanted_.subject.c_str();
    natsStatus status = NATS_NOT_FOUND;
    if (wanted_.durable.empty()) {
        config.AckPolicy = js_AckNone;
        config.InactiveThreshold = kIdleLife.count();
        config.MemoryStorage = true;
    } else {
        config.Durable = wanted_.durable.c_str();
        config.AckPolicy = js_AckAll;
        config.AckWait = kAckWait.count();
        config.MaxAckPending = 32 * kBatchMessages;
        status = js_GetConsumerInfo(Into(info), context, wanted_.stream.c_str(), config.Durable,
                                    wanted_.patience, nullptr);
    }
    jsErrCode code{};
    if (status == NATS_NOT_FOUND)
        status = js_AddConsumer(Into(info), context, wanted_.stream.c_str(), &config,
                                wanted_.patience, &code);
    if (status == NATS_OK) return info;
    if (code != JSConsumerFilterNotSubsetErr) return trouble(natsReason(status, client_));
    return subjectNotInStream(wanted_.subject, wanted_.stream);
}

Status NatsConsumer::adopt(const jsConsumerInfo& info)
{
    const jsConsumerConfig* config = info.Config;
    if (config == nullptr) return trouble("the server does not describe the consumer");
    bool fits = config->AckPolicy == js_AckAll && textOf(config->DeliverSubject).empty()
                && !config->HeadersOnly && config->DeliverPolicy != js_DeliverLastPerSubject;
    if (!wanted_.durable.empty() && fits) {
        const JetStreamQueries queries(client_, wanted_.stream);
        FS_TRY(fits, queries.consumerSelects(wanted_.durable, wanted_.subject));
    }
    if (!wanted_.durable.empty() && !fits)
        return Error{Errc::kInvalid,
                     "it is not a pull consumer of all messages of this subject with the ack "
                     "policy `all`: use a name that does not exist yet"}
            .during("consumer " + wanted_.durable + " cannot be used");
    name_ = textOf(info.Name);
    firstNew_ = info.Delivered.Stream + 1;
    received_ = info.Delivered.Consumer;
    batch_ = config->MaxRequestBatch > 0 ? std::min(config->MaxRequestBatch, kBatchMessages)
                                         : kBatchMessages;
    if (info.NumAckPending == 0) return {};
    // Whoever had the reply subject of that delivery is gone.
    receipts_.push_back({info.Delivered.Stream, "$JS.ACK." + wanted_.stream + "." + name_ + ".1."
                                                    + std::to_string(info.Delivered.Stream) + "."
                                                    + std::to_string(received_) + ".0.0"});
    return {};
}

Result<std::vector<NatsDelivery>> NatsConsumer::pull(Nanos patience)
{
    if (!commits_) return pullAll(patience);
    FS_TRY(std::vector<NatsDelivery> arrived,
           pullAll(std::min(patience, commits_->timeToAsk().value_or(patience))));
    return commits_->decide(std::move(arrived));
}

Result<std::vector<NatsDelivery>> NatsConsumer::pullAll(Nanos patience)
{
    std::vector<NatsDelivery> out;
    FS_TRY_STATUS(request());
    if (natsConnection_IsClosed(client_.connection.get())) return trouble("the connection is lost");
    patience = std::min(patience, std::max<Nanos>(answerDue_ - FeedClock::now(), kNoticeWait));
    patience = std::min(patience, timeToRequest().value_or(patience));
    for (NatsMessage& message : inbox_.take(patience))
        FS_TRY_STATUS(take(std::move(message), out));
    const auto now = FeedClock::now();
    if (out.empty()) {
        if (awaited_ > 0 && sent_ > received_ && now > sentDue_)
            return trouble("a delivery has not arrived");
        if (awaited_ > 0 && now > answerDue_) FS_TRY_STATUS(checkSilence());
        return out;
    }
    answerDue_ = std::max(now, requestedAt_ + kRequestLife) + kNoticeWait;
    inbox_.gather(batch_ == kBatchMessages && out.back().pending > kBatchMessages);
    sentDue_ = now + kRequestLife + kNatsPatience;
    if (!isShortRequest_) requestOver_ = sentDue_;
    pulls_.noteDeliveries(wallTime(), out.size(), out.back().pending);
    if (!wanted_.durable.empty())
        receipts_.push_back({out.back().sequence, natsMsg_GetReply(out.back().message.get())});
    FS_TRY_STATUS(request());
    measurePace(out);
    std::erase_if(out, [this](const NatsDelivery& one) {
        return wanted_.filtersHere
               && !subjectsOverlap(wanted_.subject, textOf(natsMsg_GetSubject(one.message.get())));
    });
    return out;
}

std::optional<std::uint64_t> NatsConsumer::firstPending() const
{
    const auto position = commits_ ? commits_->firstRetained() : std::nullopt;
    return position ? std::optional(*position + 1) : std::nullopt;
}

void NatsConsumer::measurePace(const std::vector<NatsDelivery>& deliveries)
{
    constexpr Nanos kSpan = 250ms;
    constexpr std::size_t kMessagesMin = 1000;  // in that span, and in a backlog
    constexpr std::size_t kBytesMin = 1U << 20U;
    const auto now = FeedClock::now();
    const bool hasBacklog = deliveries.back().pending >= kMessagesMin;
    pace_.messages += deliveries.size();
    for (const NatsDelivery& one : deliveries)
        pace_.bytes += static_cast<std::size_t>(natsMsg_GetDataLength(one.message.get()));
    const bool isMeasuring = hasBacklog && pace_.since != FeedClock::time_point{};
    if (isMeasuring && now - pace_.since < kSpan) return;
    const bool crawls = isMeasuring && pace_.messages < kMessagesMin && pace_.bytes < kBytesMin;
    pace_.wantsReplacement = wanted_.filtersHere ? !hasBacklog : crawls;
    pace_.since = hasBacklog ? now : FeedClock::time_point{};
    pace_.messages = pace_.bytes = 0;
}

std::unique_ptr<NatsConsumer> NatsConsumer::replacement(std::uint64_t from)
{
    if (!pace_.wantsReplacement || pace_.isIrreplaceable || wanted_.subject.empty()) return nullptr;
    Wanted wanted{wanted_.stream, wanted_.subject, {}, from, nullptr, !wanted_.filtersHere};
    wanted.readPeriod = wanted_.readPeriod;
    auto other = open(client_, std::move(wanted));
    pace_.isIrreplaceable = true;  // the login may be restricted to this subject
    return other.ok() ? std::move(*other) : nullptr;
}

// The server reports when a request expires. If it has not, the consumer's server may have failed.
Status NatsConsumer::checkSilence()
{
    jsOptions brief;
    jsOptions_Init(&brief);
    brief.Wait = 2 * kSilenceMax / 1ms;
    JetStreamConsumerInfo info;
    const natsStatus status =
        js_GetConsumerInfo(Into(info), client_.jetStream.get(), wanted_.stream.c_str(),
                           name_.c_str(), &brief, nullptr);
    // A busy server has received the request late, and is about to end it.
    const bool endsSoon =
        status == NATS_OK && info->NumWaiting > 0 && FeedClock::now() > requestedAt_ + kRequestLife;
    answerDue_ = FeedClock::now() + (endsSoon ? kNoticeWait : kRequestLife);
    if (status == NATS_OK) noteExpiry(*info);
    return status == NATS_OK || !inbox_.isEmpty() ? Status{} : trouble(natsReason(status, client_));
}

// nats-server 2.9 sends no notice if a request expires between two deliveries.
void NatsConsumer::noteExpiry(const jsConsumerInfo& info)
{
    if (info.NumWaiting == 0 && info.NumPending > 0 && info.Delivered.Consumer == received_
        && FeedClock::now() > requestedAt_ + kRequestLife && inbox_.isEmpty())
        awaited_ = 0;
}

std::optional<Nanos> NatsConsumer::timeToRequest() const
{
    if (awaited_ == 0) return pulls_.timeToRequest(wallTime());
    if (!isShortRequest_) return std::nullopt;
    return std::max<Nanos>(requestOver_ - FeedClock::now(), pulls_.timeToRequest(wallTime()));
}

// One at a time, which bounds what waits in the inbox.
Status NatsConsumer::request()
{
    if (awaited_ > 0 && (!inbox_.isEmpty() || FeedClock::now() < requestOver_)) return {};
    const Nanos now = wallTime();
    if (pulls_.timeToRequest(now) > 0ns) return {};
    const std::optional<Nanos> life = pulls_.beginRequest(now);
    isShortRequest_ = life.has_value();
    natsConnection* connection = client_.connection.get();
    awaited_ = batch_;
    requestedAt_ = FeedClock::now();
    answerDue_ = FeedClock::now() + kRequestLife + kSilenceMax;
    requestOver_ = FeedClock::now() + (life ? *life + kNoticeWait : kRequestLife + kNatsPatience);
    const std::string subject = "$JS.API.CONSUMER.MSG.NEXT." + wanted_.stream + "." + name_;
    const std::string body =
        "{\"batch\":" + std::to_string(batch_)
        + ",\"max_bytes\":" + std::to_string(kBatchBytes + natsConnection_GetMaxPayload(connection))
        + ",\"expires\":" + std::to_string(life.value_or(kRequestLife).count()) + "}";
    const natsStatus status = natsConnection_PublishRequestString(
        connection, subject.c_str(), inbox_.subject().c_str(), body.c_str());
    return status == NATS_OK ? Status{} : trouble(natsReason(status, client_));
}

Status NatsConsumer::take(NatsMessage message, std::vector<NatsDelivery>& out)
{
    NatsDelivery delivery;
    if (!readReply(textOf(natsMsg_GetReply(message.get())), replyPrefix_, delivery)) {
        awaited_ = 0;
        if (natsMsg_IsNoResponders(message.get())) return trouble("its consumer was deleted");
        const std::string_view why = headerOf(message.get(), "Description");
        const bool usual = headerOf(message.get(), "Status") == "408"
                           || why == "Message Size Exceeds MaxBytes" || why == "Batch Completed";
        return usual ? Status{} : trouble("the server reports '" + readable(why) + "'");
    }
    if (delivery.number != ++received_)
        return trouble("a delivery was lost, or went to another reader");
    --awaited_;
    delivery.message = std::move(message);
    out.push_back(std::move(delivery));
    return {};
}

Result<std::optional<std::uint64_t>> NatsConsumer::askIfDrained()
{
    JetStreamConsumerInfo info;
    const natsStatus status =
        js_GetConsumerInfo(Into(info), client_.jetStream.get(), wanted_.stream.c_str(),
                           name_.c_str(), nullptr, nullptr);
    if (status != NATS_OK) return trouble(natsReason(status, client_));
    if (sent_ <= received_) sentDue_ = FeedClock::now() + kNatsPatience;
    sent_ = info->Delivered.Consumer;
    noteExpiry(*info);
    const bool drained = sent_ == received_ && info->NumPending == 0;
    if (!drained) return std::optional<std::uint64_t>();
    return std::optional(firstPending().value_or(info->Delivered.Stream + 1));
}

void NatsConsumer::acknowledge(std::uint64_t sequence)
{
    std::string subject;
    for (; !receipts_.empty() && receipts_.front().sequence < sequence; receipts_.pop_front())
        subject = std::move(receipts_.front().subject);
    // One that is lost is made up for by the next.
    if (!subject.empty())
        natsConnection_PublishString(client_.connection.get(), subject.c_str(), "+ACK");
}

Error NatsConsumer::trouble(const std::string& why) const
{
    return {Errc::kUnavailable,
            "stream " + wanted_.stream + " cannot be read: " + why + ": retrying"};
}

}  // namespace foreshard
