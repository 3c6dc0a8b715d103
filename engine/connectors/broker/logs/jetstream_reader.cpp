#include "engine/connectors/broker/logs/jetstream_reader.h"

#include "engine/connectors/broker/nats/jetstream_api.h"

#include <algorithm>

namespace foreshard {
namespace {

// A request is renewed before it expires, because nats-server 2.9 sends no notice if a request
// expires between two deliveries. So at most two requests are open.
constexpr Nanos kPullRenewal = 1s;
constexpr Nanos kPullLife = 1300ms;
constexpr int kPullsUnansweredMax = 2;
constexpr std::size_t kPullBytes = 4U << 20U;
constexpr Nanos kUnusedConsumerLife = 10s;
// A server drops a forbidden request without a reply, and reading waits meanwhile.
constexpr Nanos kConsumerPatience = 500ms;

bool hasHeader(const NatsMessage& message, const char* name, std::string_view expected)
{
    const char* value = nullptr;
    return natsMsgHeader_Get(message.get(), name, &value) == NATS_OK && value == expected;
}

// The reply subject is $JS.ACK.STREAM.CONSUMER.TIMES.SEQUENCE.NUMBER.TIME.PENDING. Its long form
// has a domain and an account before the stream.
std::uint64_t deliveredSequence(const NatsMessage& message)
{
    const char* reply = natsMsg_GetReply(message.get());
    std::string_view rest = reply == nullptr ? "" : reply;
    const auto dots = std::ranges::count(rest, '.');
    if (dots < 8) return 0;
    for (int skipped = dots == 8 ? 5 : 7; skipped > 0; --skipped)
        rest.remove_prefix(rest.find('.') + 1);
    return jetstream::leadingNumber(rest);
}

}  // namespace

JetStreamReader::JetStreamReader(NatsLink& link, std::string stream, std::uint64_t from)
    : link_(link), mailbox_(link), stream_(std::move(stream)), position_(from)
{
}

JetStreamReader::~JetStreamReader()
{
    if (consumer_.empty()) return;
    const std::string subject = "$JS.API.CONSUMER.DELETE." + stream_ + '.' + consumer_;
    natsConnection_PublishRequestString(link_.connection(), subject.c_str(),
                                        mailbox_.replySubject(0).c_str(), "");
}

bool JetStreamReader::open()
{
    if (mailbox_.subscribeToReplies() != NATS_OK) return false;
    const std::string subject = "$JS.API.CONSUMER.CREATE." + stream_;
    std::string body = R"({"stream_name":")" + stream_;
    body += R"(","config":{"ack_policy":"none","mem_storage":true,)";
    body += R"("deliver_policy":"by_start_sequence","opt_start_seq":)";
    body += std::to_string(position_ + 1);
    body += R"(,"inactive_threshold":)" + std::to_string(kUnusedConsumerLife.count()) + "}}";
    natsStatus status = natsConnection_PublishRequestString(
        link_.connection(), subject.c_str(), mailbox_.replySubject(0).c_str(), body.c_str());
    NatsMessage reply;
    if (status == NATS_OK) status = mailbox_.next(reply, kConsumerPatience);
    if (status != NATS_OK) return false;
    consumer_ = jetstream::memberOf(reply, "name");
    const auto batchMax = static_cast<std::int64_t>(
        jetstream::leadingNumber(jetstream::memberOf(reply, "config.max_batch")));
    if (batchMax > 0) batch_ = std::min(batch_, batchMax);
    return !consumer_.empty();
}

bool JetStreamReader::renewRequest()
{
    if (awaited_ > 0 && Clock::now() < renewAt_) return true;
    if (++unanswered_ > kPullsUnansweredMax) return false;
    awaited_ = batch_;
    renewAt_ = Clock::now() + kPullRenewal;
    const std::string subject = "$JS.API.CONSUMER.MSG.NEXT." + stream_ + '.' + consumer_;
    const std::string body = R"({"batch":)" + std::to_string(batch_) + R"(,"max_bytes":)"
                             + std::to_string(kPullBytes) + R"(,"expires":)"
                             + std::to_string(kPullLife.count()) + '}';
    return natsConnection_PublishRequestString(link_.connection(), subject.c_str(),
                                               mailbox_.replySubject(++requests_).c_str(),
                                               body.c_str())
           == NATS_OK;
}

bool JetStreamReader::take(const NatsMessage& message, std::vector<LogMessage>& messages)
{
    unanswered_ = 0;
    if (const std::optional<std::uint64_t> ended = mailbox_.requestOf(message)) {
        if (*ended == requests_) awaited_ = 0;
        return hasHeader(message, "Status", "408")
               || hasHeader(message, "Description", "Message Size Exceeds MaxBytes")
               || hasHeader(message, "Description", "Batch Completed");
    }
    if (deliveredSequence(message) != position_ + 1) return false;
    --awaited_;
    messages.push_back({position_++, Bytes(jetstream::payloadOf(message))});
    return true;
}

std::optional<std::vector<LogMessage>> JetStreamReader::read(std::size_t bytesMax, Nanos wait)
{
    const auto deadline = Clock::now() + wait;
    std::vector<LogMessage> messages;
    for (std::size_t bytes = 0; bytes <= bytesMax;) {
        NatsMessage message;
        natsStatus status = mailbox_.next(message, Nanos{0});
        if (status == NATS_TIMEOUT) {
            // Asking only when the mailbox is empty bounds what waits there.
            if (!renewRequest()) return std::nullopt;
            if (!messages.empty() || Clock::now() >= deadline) break;
            status = mailbox_.next(message, std::min(deadline, renewAt_) - Clock::now());
        }
        if (status == NATS_TIMEOUT) continue;
        if (status != NATS_OK || !take(message, messages)) return std::nullopt;
        bytes += jetstream::payloadOf(message).size();
    }
    return messages;
}

}  // namespace foreshard
