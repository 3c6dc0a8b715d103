#include "engine/cluster/replica/replica_streams.h"

#include "engine/connectors/broker/nats/jetstream_api.h"
#include "engine/connectors/broker/stream_settings.h"

#include <algorithm>
#include <cstdio>
#include <utility>

namespace foreshard::replica {
namespace {

using jetstream::leadingNumber;
using jetstream::payloadOf;

constexpr std::uint64_t kMarksLookedAt = 16;
constexpr std::chrono::milliseconds kAskAgainMin = 10ms;
constexpr std::chrono::milliseconds kAskAgainMax = 500ms;

std::optional<Stored> storedIn(const NatsMessage& answer)
{
    const char* sequence = nullptr;
    if (answer == nullptr
        || natsMsgHeader_Get(answer.get(), "Nats-Sequence", &sequence) != NATS_OK) {
        return std::nullopt;
    }
    return Stored{leadingNumber(sequence), Bytes(payloadOf(answer))};
}

bool isAbsent(jsErrCode code) { return code == JSStreamNotFoundErr || code == JSNoMessageFoundErr; }

}  // namespace

Streams::Streams(BrokerAddress address, std::uint64_t cluster) : address_(std::move(address))
{
    char hex[17];
    std::snprintf(hex, sizeof hex, "%016llx",
                  static_cast<unsigned long long>(cluster));
    const StreamSettings settings = streamSettingsOf(address_);
    namePrefix_ = settings.streamPrefixOr("FS") + '_' + hex;
    subjectPrefix_ = settings.prefixOr("fs") + '.' + hex;
}

std::string Streams::nameOf(std::size_t stream) const
{
    return namePrefix_ + "_BOX_" + std::to_string(stream);
}

std::string Streams::subjectOf(std::size_t stream, const std::string& topic) const
{
    return subjectPrefix_ + ".box." + std::to_string(stream) + "." + topic;
}

Status Streams::connect()
{
    if (client_.connection) return {};
    FS_TRY(client_, connectNats(address_));
    natsInbox* inbox = nullptr;
    natsStatus status = natsInbox_Create(&inbox);
    if (status == NATS_OK) {
        inbox_ = std::string(inbox) + ".";
        natsInbox_Destroy(inbox);
        status = natsConnection_SubscribeSync(Into(answers_), client_.connection.get(),
                                              (inbox_ + "*").c_str());
    }
    if (status != NATS_OK) return failed("listen", natsReason(status));
    return {};
}

Error Streams::failed(const std::string& task, const std::string& reason)
{
    answers_.reset();
    client_.jetStream.reset();
    client_.connection.reset();
    elections_.failed();
    return {Errc::kUnavailable,
            "JetStream at " + serverList(address_) + " cannot " + task + ": "
                + (reason.empty() ? "no reply" : reason)
                + ": check that most of its servers are running"};
}

Status Streams::ask(const std::vector<Request>& requests, const std::vector<NatsMessage>& answers)
{
    natsConnection* const connection = client_.connection.get();
    for (std::size_t i = 0; i < requests.size(); ++i) {
        if (answers[i]) continue;
        const Request& request = requests[i];
        const std::string answerTo = inbox_ + std::to_string(requests_ - requests.size() + i);
        NatsMessage message;
        natsStatus status =
            natsMsg_Create(Into(message), request.subject.c_str(), answerTo.c_str(),
                           request.bytes.data(), static_cast<int>(request.bytes.size()));
        if (status == NATS_OK) status = natsConnection_PublishMsg(connection, message.get());
        if (status != NATS_OK) return failed("take a message", natsReason(status));
    }
    // Else the library holds the last ones back for a millisecond.
    const natsStatus status = natsConnection_FlushTimeout(connection, kNatsPatience.count());
    return status == NATS_OK ? Status{} : failed("answer", natsReason(status));
}

Result<std::vector<NatsMessage>> Streams::exchange(const std::vector<Request>& requests)
{
    FS_TRY_STATUS(connect());
    const std::uint64_t first = std::exchange(requests_, requests_ + requests.size());
    std::vector<NatsMessage> answers(requests.size());
    FS_TRY_STATUS(ask(requests, answers));
    std::chrono::milliseconds wait = askAgainAfter_;
    // What a busy moment has taught must be forgotten by the time a server is lost.
    askAgainAfter_ = std::max(kAskAgainMin, askAgainAfter_ * 7 / 8);
    std::chrono::milliseconds silent{0};
    for (std::size_t open = requests.size(); open > 0;) {
        NatsMessage answer;
        const natsStatus status =
            natsSubscription_NextMsg(Into(answer), answers_.get(), wait.count());
        if (status == NATS_TIMEOUT) {
            silent += wait;
            if (silent >= kNatsPatience) break;
            wait = std::min(silent, kNatsPatience - silent);
            FS_TRY_STATUS(ask(requests, answers));
            continue;
        }
        if (status == NATS_NO_RESPONDERS) {  // the library does not say to which
            --open;
            continue;
        }
        if (status != NATS_OK) return failed("answer", natsReason(status));
        const std::string_view subject = natsMsg_GetSubject(answer.get());
        const std::uint64_t i = leadingNumber(subject.substr(subject.rfind('.') + 1)) - first;
        if (i >= answers.size() || answers[i]) {  // it was only late
            askAgainAfter_ = std::min(kAskAgainMax, askAgainAfter_ * 2);
            continue;
        }
        answers[i] = std::move(answer);
        --open;
        silent = {};
        wait = askAgainAfter_;
    }
    return answers;
}

Result<Mark> Streams::lastMark()
{
    // nats-server 2.9.10 crashes when it is asked for a message of a stream that it is just
    // creating. One that has had a message is past that.
    FS_TRY(const Bounds marks, bounds(kMarkStream));
    if (marks.last == 0) return Mark{};
    FS_TRY_STATUS(connect());
    NatsMessage message;
    jsErrCode code{};
    const natsStatus status =
        js_GetLastMsg(Into(message), client_.jetStream.get(), nameOf(kMarkStream).c_str(),
                      subjectOf(kMarkStream, "0").c_str(), nullptr, &code);
    if (status != NATS_OK && isAbsent(code)) return Mark{};
    if (status != NATS_OK) return failed("provide the commit mark", natsReason(status));
    const std::uint64_t last = natsMsg_GetSequence(message.get());
    Result<Mark> mark = decodeMark(payloadOf(message));
    // What is no mark hides none.
    for (std::uint64_t back = 1; !mark.ok() && mark.error().code == Errc::kCorrupt; ++back) {
        if (back >= std::min(last, kMarksLookedAt)) return Mark{};
        FS_TRY(const std::optional<Stored> earlier, read(kMarkStream, last - back));
        if (earlier) mark = decodeMark(earlier->bytes);
    }
    return mark;
}

Result<std::vector<Stored>> Streams::readAny(std::size_t stream, std::uint64_t from,
                                             std::size_t count)
{
    std::vector<std::string> questions;
    std::vector<Request> requests;
    questions.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
        questions.push_back("{\"seq\":" + std::to_string(from + i) + "}");
        requests.push_back({"$JS.API.DIRECT.GET." + nameOf(stream), questions.back()});
    }
    FS_TRY(const std::vector<NatsMessage> answers, exchange(requests));
    std::vector<Stored> found;
    for (const NatsMessage& answer : answers) {
        std::optional<Stored> stored = storedIn(answer);
        if (!stored || stored->sequence != from + found.size()) break;
        found.push_back(std::move(*stored));
    }
    return found;
}

Result<std::optional<Stored>> Streams::nextOf(std::size_t stream, std::uint64_t topic,
                                              std::uint64_t from)
{
    const std::string question = "{\"seq\":" + std::to_string(from) + ",\"next_by_subj\":\""
                                 + subjectOf(stream, std::to_string(topic)) + "\"}";
    FS_TRY(const auto answers,
           exchange({{"$JS.API.DIRECT.GET." + nameOf(stream), question}}));
    std::optional<Stored> stored = storedIn(answers.front());
    if (stored && stored->sequence < from) stored.reset();
    return stored;
}

Result<std::optional<Stored>> Streams::read(std::size_t stream, std::uint64_t sequence)
{
    FS_TRY_STATUS(connect());
    NatsMessage message;
    jsErrCode code{};
    const natsStatus status = js_GetMsg(Into(message), client_.jetStream.get(),
                                        nameOf(stream).c_str(), sequence, nullptr, &code);
    if (status != NATS_OK && isAbsent(code)) return std::optional<Stored>();
    if (status != NATS_OK) return failed("read " + nameOf(stream), natsReason(status));
    return std::optional<Stored>({sequence, Bytes(payloadOf(message))});
}

Result<Streams::Bounds> Streams::bounds(std::size_t stream)
{
    FS_TRY_STATUS(connect());
    JetStreamInfo info;
    jsErrCode code{};
    const natsStatus status = leaderStreamInfo(info, client_.jetStream.get(), nameOf(stream),
                                               elections_.options(), &code);
    if (status != NATS_OK && isAbsent(code)) return Bounds{};
    if (status != NATS_OK) return failed("describe " + nameOf(stream), natsReason(status));
    return Bounds{std::max<std::uint64_t>(1, info->State.FirstSeq), info->State.LastSeq};
}

}  // namespace foreshard::replica
