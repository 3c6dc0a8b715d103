#include "engine/cluster/replica/replica_streams.h"

#include "engine/connectors/broker/jetstream_api.h"
#include "engine/connectors/format/readable.h"

#include <algorithm>
#include <cstdio>
#include <utility>

namespace foreshard::replica {
namespace {

using jetstream::acknowledgedSequence;
using jetstream::leadingNumber;
using jetstream::memberOf;
using jetstream::payloadOf;
using jetstream::refusalOf;

constexpr std::size_t kPieceBytesMax = 256U << 10U;
constexpr std::size_t kPieceHeadRoom = 256;
// So much is sent before its answers are waited for.
constexpr std::size_t kSliceMessages = 1024;
constexpr std::size_t kSliceBytes = 4U << 20U;
constexpr std::int64_t kMessagesKept = 1024;  // of marks, and of bundles
constexpr std::uint64_t kMarksLookedAt = 16;
constexpr std::int64_t kProbePatienceMs = 500;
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

void addFrames(std::vector<Outgoing>& out, Piece of, const std::vector<SealedFrame>& frames,
               std::size_t pieceBytes, bool refill)
{
    of.parts = static_cast<std::uint32_t>(frames.size());
    for (of.part = 0; of.part < of.parts; ++of.part) {
        const SealedFrame& frame = frames[of.part];
        of.box = frame.box;
        of.bytes = frame.bytes;
        for (Bytes& message : encodePieces(of, pieceBytes))
            out.push_back({refill ? kRefillStream : frame.shard.value % kStreams,
                           refill ? of.batch : frame.shard.value, std::move(message)});
    }
}

Streams::Streams(const Context& context) : context_(context)
{
    char hex[17];
    std::snprintf(hex, sizeof hex, "%016llx",
                  static_cast<unsigned long long>(context.options.cluster));
    const StreamSettings settings = streamSettingsOf(context.address);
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
    FS_TRY(client_, connectNats(context_.address));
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
    wants_.reset();
    client_.jetStream.reset();
    client_.connection.reset();
    version_.reset();
    hasMarks_ = false;
    elections_.failed();
    return {Errc::kUnavailable,
            "JetStream at " + serverList(context_.address) + " cannot " + task + ": "
                + (reason.empty() ? "no reply" : reason)
                + ": check that most of its servers are running and have free space"};
}

Result<std::int64_t> Streams::createOne(std::size_t stream)
{
    jetstream::StreamSpec spec{
        .name = nameOf(stream), .subjects = subjectOf(stream, "*"), .allowDirect = true};
    spec.settings = streamSettingsOf(context_.address);
    if (stream == kAidStream || stream == kMarkStream) spec.keepNewest = kMessagesKept;
    JetStreamInfo info;
    const natsStatus status =
        jetstream::ensureStream(info, client_.jetStream.get(), spec, elections_);
    if (status != NATS_OK) return failed("provide the stream " + spec.name, natsReason(status));
    return std::max<std::int64_t>(1, info->Config->Replicas);
}

// libnats keeps the server's greeting to itself; every account may ask this.
std::string Streams::askVersion()
{
    NatsMessage answer;
    const natsStatus status = natsConnection_RequestString(Into(answer), client_.connection.get(),
                                                           "$SYS.REQ.ACCOUNT.PING.CONNZ",
                                                           "{\"limit\":1}", kProbePatienceMs);
    if (status != NATS_OK) return {};
    return readable(memberOf(answer, "server.ver"), 32);
}

Result<Streams::Servers> Streams::create(std::size_t first)
{
    FS_TRY_STATUS(connect());
    Servers servers{{}, INT64_MAX};
    for (std::size_t stream = first; stream <= kMarkStream; ++stream) {
        FS_TRY(const std::int64_t replicas, createOne(stream));
        servers.replicas = std::min(servers.replicas, replicas);
    }
    if (!version_) version_ = askVersion();
    servers.version = *version_;
    return servers;
}

Result<std::size_t> Streams::pieceBytes()
{
    FS_TRY_STATUS(connect());
    const auto most =
        static_cast<std::size_t>(natsConnection_GetMaxPayload(client_.connection.get()));
    return std::min(kPieceBytesMax, std::max(most, 2 * kPieceHeadRoom) - kPieceHeadRoom);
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
        if (status == NATS_OK && request.expected)
            status = natsMsgHeader_Set(message.get(), "Nats-Expected-Last-Subject-Sequence",
                                       std::to_string(*request.expected).c_str());
        if (status == NATS_OK) status = natsConnection_PublishMsg(connection, message.get());
        if (status != NATS_OK) return failed("take a message", natsReason(status));
    }
    // Else the library holds the last ones back for a millisecond.
    const natsStatus status = natsConnection_FlushTimeout(connection, kNatsPatience.count());
    return status == NATS_OK ? Status{} : failed("answer", natsReason(status));
}

Result<std::vector<NatsMessage>> Streams::exchange(const std::vector<Request>& requests, Ask how)
{
    FS_TRY_STATUS(connect());
    const std::uint64_t first = std::exchange(requests_, requests_ + requests.size());
    std::vector<NatsMessage> answers(requests.size());
    FS_TRY_STATUS(ask(requests, answers));
    std::chrono::milliseconds wait = how == Ask::kOnce ? kNatsPatience : askAgainAfter_;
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
        if (how == Ask::kUntilAnswered) wait = askAgainAfter_;
    }
    return answers;
}

Status Streams::publish(std::vector<Outgoing>& messages, std::span<std::uint64_t> ends)
{
    std::fill(ends.begin(), ends.end(), 0);
    Status status;
    for (std::size_t next = 0; next < messages.size() && status.ok();) {
        const std::size_t first = next;
        std::vector<Request> slice;
        for (std::size_t bytes = 0;
             next < messages.size() && slice.size() < kSliceMessages && bytes < kSliceBytes;
             ++next) {
            const Outgoing& message = messages[next];
            slice.push_back(
                {subjectOf(message.stream, std::to_string(message.topic)), message.bytes});
            bytes += message.bytes.size();
        }
        const Result<std::vector<NatsMessage>> answers = exchange(slice);
        if (!answers.ok()) status = answers.error();
        for (std::size_t i = 0; answers.ok() && i < slice.size(); ++i) {
            Outgoing& message = messages[first + i];
            const std::uint64_t sequence = acknowledgedSequence((*answers)[i]);
            if (sequence == 0 && status.ok())
                status = failed("store in " + nameOf(message.stream), refusalOf((*answers)[i]));
            if (sequence == 0) continue;
            message.bytes = Bytes();
            if (message.stream < ends.size())
                ends[message.stream] = std::max(ends[message.stream], sequence);
        }
    }
    std::erase_if(messages, [](const Outgoing& message) { return message.bytes.empty(); });
    return status;
}

Result<StoredMark> Streams::lastMark()
{
    // nats-server 2.9.10 crashes when it is asked for a message of a stream that it is just
    // creating. One that has had a message is past that.
    if (!hasMarks_) {
        FS_TRY(const Bounds marks, bounds(kMarkStream));
        if (marks.last == 0) return StoredMark{};
    }
    FS_TRY_STATUS(connect());
    NatsMessage message;
    jsErrCode code{};
    const natsStatus status =
        js_GetLastMsg(Into(message), client_.jetStream.get(), nameOf(kMarkStream).c_str(),
                      subjectOf(kMarkStream, "0").c_str(), nullptr, &code);
    hasMarks_ = status == NATS_OK;
    if (status != NATS_OK && isAbsent(code)) return StoredMark{};
    if (status != NATS_OK) return failed("provide the commit mark", natsReason(status));
    const std::uint64_t last = natsMsg_GetSequence(message.get());
    Result<Mark> mark = decodeMark(payloadOf(message));
    // What is no mark hides none.
    for (std::uint64_t back = 1; !mark.ok() && mark.error().code == Errc::kCorrupt; ++back) {
        if (back >= std::min(last, kMarksLookedAt)) return StoredMark{last, {}};
        FS_TRY(const std::optional<Stored> earlier, read(kMarkStream, last - back));
        if (earlier) mark = decodeMark(earlier->bytes);
    }
    if (!mark.ok()) return mark.error();
    return StoredMark{last, std::move(*mark)};
}

Result<bool> Streams::swapMark(std::uint64_t sequence, const Mark& mark)
{
    const Bytes bytes = encodeMark(mark);
    FS_TRY(const auto answers, exchange({{subjectOf(kMarkStream, "0"), bytes, sequence}}));
    const NatsMessage& answer = answers.front();
    if (acknowledgedSequence(answer) != 0) return true;
    if (leadingNumber(memberOf(answer, "error.err_code")) == JSStreamWrongLastSequenceErr)
        return false;
    return failed("store the commit mark", refusalOf(answer));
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
    FS_TRY(const std::vector<NatsMessage> answers, exchange(requests, Ask::kUntilAnswered));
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
           exchange({{"$JS.API.DIRECT.GET." + nameOf(stream), question}}, Ask::kUntilAnswered));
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

Status Streams::purgeBefore(std::size_t stream, std::uint64_t sequence)
{
    FS_CHECK(sequence > 1);  // to the server, 0 and 1 can mean all
    FS_TRY_STATUS(connect());
    jsOptions options;
    jsOptions_Init(&options);
    options.Wait = kNatsPatience.count();
    options.Stream.Purge.Sequence = sequence;
    const natsStatus status =
        js_PurgeStream(client_.jetStream.get(), nameOf(stream).c_str(), &options, nullptr);
    if (status != NATS_OK) return failed("purge " + nameOf(stream), natsReason(status));
    return {};
}

Status Streams::want(std::uint64_t batch)
{
    FS_TRY_STATUS(connect());
    const natsStatus status =
        natsConnection_PublishString(client_.connection.get(), (subjectPrefix_ + ".want").c_str(),
                                     std::to_string(batch).c_str());
    if (status != NATS_OK) return failed("take a message", natsReason(status));
    return {};
}

Result<std::uint64_t> Streams::nextWanted(std::chrono::milliseconds wait)
{
    FS_TRY_STATUS(connect());
    natsStatus status = NATS_OK;
    if (!wants_)
        status = natsConnection_SubscribeSync(Into(wants_), client_.connection.get(),
                                              (subjectPrefix_ + ".want").c_str());
    NatsMessage message;
    if (status == NATS_OK)
        status = natsSubscription_NextMsg(Into(message), wants_.get(), wait.count());
    if (status == NATS_TIMEOUT) return std::uint64_t{0};
    if (status != NATS_OK) return failed("listen", natsReason(status));
    return leadingNumber(payloadOf(message));
}

}  // namespace foreshard::replica
