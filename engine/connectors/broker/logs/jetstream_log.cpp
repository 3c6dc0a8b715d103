#include "engine/connectors/broker/logs/jetstream_log.h"

#include "engine/connectors/broker/logs/jetstream_quota.h"
#include "engine/connectors/broker/logs/jetstream_reader.h"
#include "engine/connectors/broker/logs/log_creation.h"
#include "engine/connectors/broker/logs/log_thread.h"
#include "engine/connectors/format/json/json_scan.h"

#include <algorithm>
#include <openssl/evp.h>

namespace foreshard {
namespace {

using jetstream::leadingNumber;
using jetstream::memberOf;
using jetstream::payloadOf;
using RefusalCount = std::atomic<std::uint64_t>;
using LogClock = std::chrono::steady_clock;
constexpr std::size_t kRequestsMax = 128;  // without a reply
constexpr std::size_t kRequestBytesMax = 4U << 20U;
constexpr Nanos kAskStateEvery = 1s;
constexpr Nanos kDeliveryPatience = 1s;  // for a message that is known to be stored
constexpr Nanos kConsumerRetryMin = 500ms;
constexpr Nanos kConsumerRetryMax = 10min;
constexpr Nanos kReplyWaitMin = 20ms;
// A starting server denies streams that it has not loaded yet.
constexpr Nanos kMissingPatience = 10s;
constexpr const char* kOutageAdvice =
    "check that most NATS servers are running and have free space";
constexpr const char* kSyncAdvice = "check that machine's disk, and that its `serve` is running";
constexpr const char* kMissingAdvice =
    "wait: a starting NATS server loads the stream, or else the machines repair it";

// Empty if `text` is invalid.
Bytes decodeBase64(std::string_view text)
{
    Bytes bytes(text.size(), '\0');
    const int length = EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                                       reinterpret_cast<const unsigned char*>(text.data()),
                                       static_cast<int>(text.size()));
    const int padding = int{text.ends_with('=')} + int{text.ends_with("==")};
    bytes.resize(static_cast<std::size_t>(std::max(0, length - padding)));
    return bytes;
}

class JetStreamLog final : public BrokerLog {
public:
    JetStreamLog(std::shared_ptr<SharedNats> nats, std::shared_ptr<AppendThreads> threads,
                 std::shared_ptr<RefusalCount> refusals, const std::string& cluster,
                 const std::string& name)
        : nats_(std::move(nats)),
          address_(nats_->address()),
          refusals_(std::move(refusals)),
          stream_(logStreamOf(address_, cluster, name).name),
          subject_(logStreamOf(address_, cluster, name).subjects),
          wakeSubject_(streamSettingsOf(address_).prefixOr("fs") + '.' + cluster + ".new." + name),
          thread_(*this, std::move(threads), std::bind_front(&JetStreamLog::send, this))
    {
    }

    Status create() override
    {
        const Result<LogExtent> found = extent();
        if (found.ok()) return {};
        if (found.error().code != Errc::kNotFound) return found.error();
        const jetstream::StreamSpec spec{
            .name = stream_, .subjects = subject_, .settings = streamSettingsOf(address_)};
        return createLogStream(address_, jetStream(), spec, elections_);
    }

    Positions append(const std::vector<Bytes>& messages) override
    {
        FS_TRY(const PendingAppend await, send(messages));
        return await();
    }

    Result<std::vector<LogMessage>> read(std::uint64_t from, std::size_t bytesMax,
                                         Nanos wait) override
    {
        FS_TRY_STATUS(findLeader());
        session_->hasRead = true;
        if (auto messages = consume(from, bytesMax, wait)) return std::move(*messages);
        return getMessages(from, bytesMax, wait);
    }

    Result<LogExtent> extent() override
    {
        FS_TRY_STATUS(connect());
        JetStreamInfo info;
        jsErrCode code{};
        const natsStatus status =
            leaderStreamInfo(info, jetStream(), stream_, elections_.options(), &code);
        const bool missing = code == JSStreamNotFoundErr;
        if (!missing) FS_TRY_STATUS(check(status));
        askedAt_ = LogClock::now();
        if (missing && existed_) {
            if (!doubtedSince_) doubtedSince_ = askedAt_;
            if (askedAt_ - *doubtedSince_ < kMissingPatience)
                return failed("the stream is missing", kMissingAdvice);
        }
        if (missing) return Error{Errc::kNotFound, "stream " + stream_ + " does not exist"};
        // The writer will take the messages of a failed append for stored once it reads them.
        if (owesSync_) FS_TRY_STATUS(syncFiles());
        doubtedSince_.reset();
        session_->link->succeeded();
        existed_ = session_->hasLeader = true;
        if (info->State.LastSeq < end_) session_->reader.reset();  // it may hold lost messages
        end_ = info->State.LastSeq;
        return LogExtent{std::max<std::uint64_t>(info->State.FirstSeq, 1) - 1, end_};
    }

    Result<LogStorage> storage() override
    {
        FS_TRY_STATUS(findLeader());
        JetStreamInfo info;
        FS_TRY_STATUS(check(leaderStreamInfo(info, jetStream(), stream_)));
        return quota_.measure(connection(), *info);
    }

    Status trim(std::uint64_t before) override
    {
        FS_TRY(const LogExtent stored, extent());
        // The last message stays: replicas of an empty stream can lose its sequence in a restart.
        const std::uint64_t keep = std::min(before + 1, stored.end);
        if (keep <= stored.first + 1) return {};
        FS_TRY(const auto replies, exchange("$JS.API.STREAM.PURGE." + stream_,
                                            {"{\"seq\":" + std::to_string(keep) + '}'}));
        return memberOf(replies[0], "error.code").empty() ? Status{} : refused(replies[0]);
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
    struct Session {
        explicit Session(std::shared_ptr<NatsLink> shared) : link(std::move(shared)), replies(*link)
        {
        }

        std::shared_ptr<NatsLink> link;
        NatsMailbox replies;
        std::optional<NatsMailbox> wakes;  // only without a reader
        std::optional<JetStreamReader> reader;
        std::uint64_t requests = 0;
        bool hasLeader = false;
        bool hasRead = false;  // since the last append
    };
    struct Exchange {
        std::string subject;
        const std::vector<Bytes>* requests = nullptr;
        std::size_t sent = 0;
        LogClock::time_point deadline = {};  // of the next reply
    };

    natsConnection* connection() const { return session_->link->connection(); }
    jsCtx* jetStream() const { return session_->link->jetStream(); }

    Status connect()
    {
        FS_TRY(std::shared_ptr<NatsLink> link, nats_->link());
        if (session_ && session_->link == link) return {};
        session_ = std::make_unique<Session>(std::move(link));
        return check(session_->replies.subscribeToReplies());
    }

    // A stream without a leader drops messages silently. This probe gives up sooner.
    Status findLeader()
    {
        FS_TRY_STATUS(connect());
        if (!session_->hasLeader) FS_TRY_STATUS(extent());
        return {};
    }

    Result<PendingAppend> send(const std::vector<Bytes>& messages)
    {
        FS_TRY_STATUS(findLeader());
        // A writer need not receive its own messages.
        if (!std::exchange(session_->hasRead, false)) {
            session_->reader.reset();
            session_->wakes.reset();
        }
        Exchange sending{subject_, &messages};
        owesSync_ = true;
        FS_TRY_STATUS(publishSome(sending));
        return PendingAppend([this, sending]() -> Positions {
            FS_TRY(const std::vector<NatsMessage> replies, complete(sending));
            std::vector<std::uint64_t> positions;
            std::uint64_t last = 0;
            for (const NatsMessage& reply : replies) {
                const std::uint64_t sequence = jetstream::acknowledgedSequence(reply);
                if (sequence <= std::exchange(last, sequence)) return refused(reply);
                positions.push_back(sequence - 1);
            }
            FS_TRY_STATUS(syncFiles());
            if (last < end_) session_->reader.reset();
            end_ = last;
            natsConnection_PublishString(connection(), wakeSubject_.c_str(),
                                         std::to_string(last).c_str());
            return positions;
        });
    }

    Status syncFiles()
    {
        const Status synced = jetstream::syncStream(connection(), address_, stream_);
        owesSync_ = !synced.ok();
        return synced.ok() ? Status{} : failed(synced.error().message, kSyncAdvice);
    }

    // Nothing: no consumer serves this read.
    std::optional<std::vector<LogMessage>> consume(std::uint64_t from, std::size_t bytesMax,
                                                   Nanos wait)
    {
        std::optional<JetStreamReader>& reader = session_->reader;
        if (reader && reader->position() != from) reader.reset();
        if (!reader && (bytesMax <= 1 || from > end_ || LogClock::now() < consumerAt_))
            return std::nullopt;
        const bool isStored = from < end_;
        if (reader || reader.emplace(*session_->link, stream_, from).open()) {
            session_->wakes.reset();
            auto messages = reader->read(bytesMax, isStored ? kDeliveryPatience : wait);
            if (messages && !(isStored && messages->empty())) {
                if (!messages->empty()) consumerRetry_ = kConsumerRetryMin;
                end_ = std::max(end_, reader->position());
                return messages;
            }
        }
        reader.reset();
        consumerAt_ = LogClock::now() + consumerRetry_;
        consumerRetry_ = std::min(4 * consumerRetry_, kConsumerRetryMax);
        return std::nullopt;
    }

    // Reads through the management API, which does not scale: for a single message, to learn why a
    // consumer has failed, and for an account that may not create consumers.
    Result<std::vector<LogMessage>> getMessages(std::uint64_t from, std::size_t bytesMax,
                                                Nanos wait)
    {
        if (from >= end_) FS_TRY_STATUS(awaitMessage(from, wait));
        const std::size_t count = std::clamp<std::size_t>(
            std::min(bytesMax, kRequestBytesMax) / meanBytes_, 1, kRequestsMax);
        std::vector<Bytes> requests;
        for (std::uint64_t at = from; at < std::min(end_, from + count); ++at)
            requests.push_back("{\"seq\":" + std::to_string(at + 1) + '}');
        FS_TRY(const auto replies, exchange("$JS.API.STREAM.MSG.GET." + stream_, requests));
        JsonScan scan({"message.seq", "message.data"});
        const JsonScan::Captured& sequence = scan.at(0);
        const JsonScan::Captured& data = scan.at(1);
        std::vector<LogMessage> messages;
        for (const NatsMessage& reply : replies) {
            const std::uint64_t at = from + messages.size();
            if (!scan.read(jetstream::payloadOf(reply)) || !sequence.isPlain()) break;
            if (leadingNumber(sequence.text) != at + 1) break;
            messages.push_back({at, decodeBase64(data.isPlain() ? data.text : BytesView())});
            meanBytes_ = (7 * meanBytes_ + messages.back().bytes.size()) / 8 + 1;
        }
        if (!messages.empty() || replies.empty()) return messages;
        FS_TRY(const LogExtent stored, extent());
        if (from >= stored.first) return refused(replies.front());
        return Error{Errc::kGap,
                     "stream " + stream_ + " has dropped message " + std::to_string(from + 1)};
    }

    Error failed(const std::string& reason, const char* advice = kOutageAdvice)
    {
        if (session_) session_->link->failed();
        session_.reset();
        elections_.failed();
        return {Errc::kUnavailable, "stream " + stream_ + " at " + serverList(address_)
                                        + " is unavailable: " + reason + ": " + advice};
    }
    Error refused(const NatsMessage& reply)
    {
        if (!jetstream::isFull(reply)) return failed(jetstream::refusalOf(reply));
        ++*refusals_;
        return failed(jetstream::refusalOf(reply),
                      "the broker is full: if this lasts, free space or raise the storage limit");
    }
    Status check(natsStatus status)
    {
        if (status == NATS_MAX_PAYLOAD)
            return Error{
                Errc::kInvalid,
                "NATS refused a message: its max_payload is too small: set at least 256KB"};
        return status == NATS_OK ? Status{} : failed(natsReason(status));
    }

    // Returns the reply to each request.
    Result<std::vector<NatsMessage>> exchange(const std::string& subject,
                                              const std::vector<Bytes>& requests)
    {
        return complete({subject, &requests});
    }

    Status publishSome(Exchange& open)
    {
        for (std::size_t bytes = 0;
             open.sent < open.requests->size() && bytes < kRequestBytesMax;) {
            const Bytes& request = (*open.requests)[open.sent++];
            const std::string to = session_->replies.replySubject(session_->requests++);
            FS_TRY_STATUS(check(natsConnection_PublishRequest(connection(), open.subject.c_str(),
                                                              to.c_str(), request.data(),
                                                              static_cast<int>(request.size()))));
            bytes += request.size();
        }
        open.deadline = LogClock::now() + kNatsPatience;
        return {};
    }

    Result<std::vector<NatsMessage>> complete(Exchange open)
    {
        const std::uint64_t first = session_->requests - open.sent;
        std::vector<NatsMessage> replies(open.requests->size());
        for (std::size_t answered = 0; answered < replies.size();) {
            if (answered == open.sent) FS_TRY_STATUS(publishSome(open));
            NatsMessage reply;
            const Nanos wait = std::max<Nanos>(open.deadline - LogClock::now(), kReplyWaitMin);
            FS_TRY_STATUS(check(session_->replies.next(reply, wait)));
            // Late replies to a failed exchange must not match this one.
            const std::uint64_t i = session_->replies.requestOf(reply).value_or(first - 1) - first;
            if (i >= open.sent || replies[i]) continue;
            if (open.subject == subject_) session_->link->succeeded();
            replies[i] = std::move(reply);
            ++answered;
            open.deadline = LogClock::now() + kNatsPatience;
        }
        return replies;
    }

    Status awaitMessage(std::uint64_t position, Nanos wait)
    {
        const bool wasSubscribed = session_->wakes.has_value();
        if (!wasSubscribed && wait > Nanos{0})
            FS_TRY_STATUS(check(session_->wakes.emplace(*session_->link).subscribe(wakeSubject_)));
        if (!wasSubscribed || LogClock::now() - askedAt_ > kAskStateEvery) FS_TRY_STATUS(extent());
        while (session_->wakes) {
            NatsMessage wake;
            const natsStatus status =
                session_->wakes->next(wake, position < end_ ? Nanos{0} : wait);
            if (status == NATS_TIMEOUT) break;
            FS_TRY_STATUS(check(status));
            end_ = std::max(end_, leadingNumber(payloadOf(wake)));
            askedAt_ = LogClock::now();
        }
        return {};
    }

    std::shared_ptr<SharedNats> nats_;
    const BrokerAddress& address_;
    std::shared_ptr<RefusalCount> refusals_;
    JetStreamQuota quota_;
    std::string stream_;
    std::string subject_;
    std::string wakeSubject_;
    std::unique_ptr<Session> session_;
    ElectionWatch elections_;
    LogClock::time_point consumerAt_;  // the earliest time for a new consumer
    Nanos consumerRetry_ = kConsumerRetryMin;
    std::uint64_t end_ = 0;  // the stream reaches at least this far
    std::size_t meanBytes_ = kMessageBytesMax / 4;
    bool existed_ = false;
    bool owesSync_ = false;
    LogClock::time_point askedAt_;
    std::optional<LogClock::time_point> doubtedSince_;
    LogThread thread_;
};

class JetStreamLogs final : public BrokerLogs {
public:
    JetStreamLogs(BrokerAddress address, std::string cluster)
        : nats_(std::make_shared<SharedNats>(std::move(address))), cluster_(std::move(cluster))
    {
    }

    std::unique_ptr<BrokerLog> open(const std::string& name) override
    {
        return std::make_unique<JetStreamLog>(nats_, threads_, refusals_, cluster_, name);
    }
    std::uint64_t refusedAppends() const override { return *refusals_; }
    std::string describe() const override { return "JetStream at " + serverList(nats_->address()); }

private:
    std::shared_ptr<SharedNats> nats_;
    std::shared_ptr<AppendThreads> threads_ = std::make_shared<AppendThreads>();
    std::shared_ptr<RefusalCount> refusals_ = std::make_shared<RefusalCount>(0);
    std::string cluster_;
};

}  // namespace

std::shared_ptr<BrokerLogs> jetStreamLogs(BrokerAddress address, std::string cluster)
{
    return std::make_shared<JetStreamLogs>(std::move(address), std::move(cluster));
}

}  // namespace foreshard
