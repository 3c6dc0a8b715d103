#include "engine/connectors/broker/logs/jetstream_log.h"

#include "engine/connectors/broker/logs/log_creation.h"
#include "engine/connectors/broker/logs/log_thread.h"
#include "engine/connectors/format/json_scan.h"

#include <algorithm>
#include <openssl/evp.h>

namespace foreshard {
namespace {

using jetstream::leadingNumber;
using jetstream::memberOf;
using jetstream::payloadOf;
using LogClock = std::chrono::steady_clock;
constexpr std::size_t kRequestsMax = 128;  // without a reply
constexpr std::size_t kRequestBytesMax = 4U << 20U;
constexpr Nanos kAskStateEvery = 1s;
// A starting server denies streams that it has not loaded yet.
constexpr Nanos kMissingPatience = 10s;
constexpr const char* kOutageAdvice =
    "check that most NATS servers are running and have free space";
constexpr const char* kMissingAdvice =
    "wait if a NATS server is starting; otherwise restore the broker's data, or create a new "
    "cluster";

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
    JetStreamLog(BrokerAddress address, const std::string& cluster, const std::string& name)
        : address_(std::move(address)),
          stream_("FS_" + cluster + '_' + name),
          subject_("fs." + cluster + ".log." + name),
          wakeSubject_("fs." + cluster + ".new." + name)
    {
    }

    Status create() override
    {
        const Result<LogExtent> found = extent();
        if (found.ok()) return {};
        if (found.error().code != Errc::kNotFound) return found.error();
        return createLogStream(address_, jetStream(), {stream_, subject_}, elections_);
    }

    Result<std::vector<std::uint64_t>> append(const std::vector<Bytes>& messages) override
    {
        // A stream without a leader drops messages silently. This probe gives up sooner.
        if (!session_ || !session_->hasLeader) FS_TRY_STATUS(extent());
        FS_TRY(const std::vector<NatsMessage> replies, exchange(subject_, messages));
        std::vector<std::uint64_t> positions;
        std::uint64_t last = 0;
        for (const NatsMessage& reply : replies) {
            const std::uint64_t sequence = jetstream::acknowledgedSequence(reply);
            if (sequence <= std::exchange(last, sequence)) return refused(reply);
            positions.push_back(sequence - 1);
        }
        end_ = std::max(end_, last);
        natsConnection_PublishString(connection(), wakeSubject_.c_str(),
                                     std::to_string(last).c_str());
        return positions;
    }

    Result<std::vector<LogMessage>> read(std::uint64_t from, std::size_t bytesMax,
                                         Nanos wait) override
    {
        if (!session_) FS_TRY_STATUS(extent());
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
        if (missing ? existed_ : info->State.LastSeq < end_) {
            if (!doubtedSince_) doubtedSince_ = askedAt_;
            if (askedAt_ - *doubtedSince_ < kMissingPatience)
                return failed("the stream or its newest messages are missing", kMissingAdvice);
        }
        if (missing) return Error{Errc::kNotFound, "stream " + stream_ + " does not exist"};
        doubtedSince_.reset();
        existed_ = session_->hasLeader = true;
        end_ = info->State.LastSeq;
        return LogExtent{std::max<std::uint64_t>(info->State.FirstSeq, 1) - 1, end_};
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
        thread_.run(*this, std::move(work), strand);
    }

private:
    struct Session {
        // libnats may deliver to a destroyed subscription while the connection is open.
        ~Session() { natsConnection_Close(client.connection.get()); }

        NatsClient client;
        NatsSubscription replies;
        NatsSubscription wakes;
        std::string inbox;
        bool hasLeader = false;
    };

    natsConnection* connection() const { return session_->client.connection.get(); }
    jsCtx* jetStream() const { return session_->client.jetStream.get(); }

    Status connect()
    {
        if (session_) return {};
        FS_TRY(NatsClient client, connectNats(address_));
        session_ = std::make_unique<Session>();
        session_->client = std::move(client);
        Handle<natsInbox, natsInbox_Destroy> inbox;
        FS_TRY_STATUS(check(natsInbox_Create(Into(inbox))));
        session_->inbox = std::string(inbox.get()) + '.';
        return subscribe(session_->replies, session_->inbox + '*');
    }

    Status subscribe(NatsSubscription& subscription, const std::string& subject)
    {
        const natsStatus status =
            natsConnection_SubscribeSync(Into(subscription), connection(), subject.c_str());
        return check(status);
    }

    Error failed(const std::string& reason, const char* advice = kOutageAdvice)
    {
        session_.reset();
        elections_.failed();
        return {Errc::kUnavailable, "stream " + stream_ + " at " + serverList(address_)
                                        + " is unavailable: " + reason + ": " + advice};
    }
    Error refused(const NatsMessage& reply) { return failed(jetstream::refusalOf(reply)); }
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
        // Late replies to a failed exchange must not match the next one.
        const std::uint64_t first = std::exchange(requests_, requests_ + requests.size());
        std::vector<NatsMessage> replies(requests.size());
        for (std::size_t sent = 0, answered = 0; sent < requests.size();) {
            for (std::size_t bytes = 0; sent < requests.size() && bytes < kRequestBytesMax;
                 ++sent) {
                const std::string to = session_->inbox + std::to_string(first + sent);
                FS_TRY_STATUS(check(natsConnection_PublishRequest(
                    connection(), subject.c_str(), to.c_str(), requests[sent].data(),
                    static_cast<int>(requests[sent].size()))));
                bytes += requests[sent].size();
            }
            while (answered < sent) {
                NatsMessage reply;
                FS_TRY_STATUS(check(natsSubscription_NextMsg(Into(reply), session_->replies.get(),
                                                             kNatsPatience.count())));
                const std::uint64_t i =
                    leadingNumber(natsMsg_GetSubject(reply.get()) + session_->inbox.size()) - first;
                if (i >= sent || replies[i]) continue;
                replies[i] = std::move(reply);
                ++answered;
            }
        }
        return replies;
    }

    Status awaitMessage(std::uint64_t position, Nanos wait)
    {
        if (!session_->wakes && wait > Nanos{0})
            FS_TRY_STATUS(subscribe(session_->wakes, wakeSubject_));
        if (!session_->wakes || LogClock::now() - askedAt_ > kAskStateEvery)
            FS_TRY_STATUS(extent());
        while (session_->wakes) {
            NatsMessage wake;
            const natsStatus status = natsSubscription_NextMsg(Into(wake), session_->wakes.get(),
                                                               position < end_ ? 0 : wait / 1ms);
            if (status == NATS_TIMEOUT) break;
            FS_TRY_STATUS(check(status));
            end_ = std::max(end_, leadingNumber(payloadOf(wake)));
            askedAt_ = LogClock::now();
        }
        return {};
    }

    BrokerAddress address_;
    std::string stream_;
    std::string subject_;
    std::string wakeSubject_;
    std::unique_ptr<Session> session_;
    ElectionWatch elections_;
    std::uint64_t requests_ = 0;
    std::uint64_t end_ = 0;  // the stream reaches at least this far
    std::size_t meanBytes_ = kMessageBytesMax / 4;
    bool existed_ = false;
    LogClock::time_point askedAt_;
    std::optional<LogClock::time_point> doubtedSince_;
    LogThread thread_;
};

class JetStreamLogs final : public BrokerLogs {
public:
    JetStreamLogs(BrokerAddress address, std::string cluster)
        : address_(std::move(address)), cluster_(std::move(cluster))
    {
    }

    std::unique_ptr<BrokerLog> open(const std::string& name) override
    {
        return std::make_unique<JetStreamLog>(address_, cluster_, name);
    }
    std::string describe() const override { return "JetStream at " + serverList(address_); }

private:
    BrokerAddress address_;
    std::string cluster_;
};

}  // namespace

std::shared_ptr<BrokerLogs> jetStreamLogs(BrokerAddress address, std::string cluster)
{
    return std::make_shared<JetStreamLogs>(std::move(address), std::move(cluster));
}

}  // namespace foreshard
