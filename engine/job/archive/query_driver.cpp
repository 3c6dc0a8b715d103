#include "engine/job/archive/query_driver.h"

#include "engine/job/archive/tracing/inquiry.h"
#include "engine/job/archive/tracing/inquiry_codec.h"
#include "engine/job/archive/tracing/locate.h"
#include "engine/job/archive/remote_results.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/checkpoint/state_files.h"
#include "engine/query/state/keyed_state.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/senders.h"

namespace foreshard {
namespace {

// Control waits a little longer, and would then ask for the same again and again.
constexpr Nanos kFetchingMax = 3s;

Result<CommandReply> inquire(Disk& disk, const DataDirectory& data, const RestorePast& past,
                             BytesView encoded)
{
    FS_TRY(const Inquiry inquiry, decodeInquiry(encoded));
    FS_TRY(const std::string directory,
           inquiry.usesLog && past ? past() : Result<std::string>(data.path()));
    FS_TRY(Findings found, answerInquiry(disk, directory, inquiry));
    found.hasLog = found.hasLog && past;
    CommandReply reply;
    reply.results = encodeFindings(std::move(found));
    return reply;
}

Result<CommandReply> locateWithPast(Disk& disk, const DataDirectory& data, const RestorePast& past,
                                    const LocateCommand& what)
{
    if (!what.inquiry.empty()) return inquire(disk, data, past, what.inquiry);
    Result<CommandReply> found = locate(disk, data, what);
    const bool isMissing = found.ok() ? found->hits.empty() : found.error().code == Errc::kGap;
    if (!past || !isMissing) return found;
    if (const auto archive = Archive::open(disk, data); !archive.ok() || !lacksStart(*archive))
        return found;
    const Result<std::string> directory = past();
    if (directory.ok()) return locate(disk, *directory, what);
    if (!found.ok()) return directory.error();
    found->message += "; older records were not searched: " + directory.error().message;
    return found;
}

}  // namespace

Status QueryDriver::start()
{
    stateFiles_ = std::make_shared<StateFileChecker>();
    return env_.network.open(
        "query", env_.strand,
        [this](const std::string& from, const Bytes& message) { onMessage(from, message); });
}

void QueryDriver::onMessage(const std::string& from, const Bytes& message)
{
    if (ended_) return;
    const Result<EnvelopeHead> head = peekEnvelope(message);
    if (!head.ok() || !maySay(from, "query", static_cast<WireType>(head->type))) return;
    const Result<Message> decoded = decode(message);
    if (!decoded.ok()) return;
    if (const auto* request = std::get_if<LocateRequest>(&*decoded)) onLocate(*request);
    if (const auto* command = std::get_if<Command>(&*decoded)) onResults(*command);
    if (const auto* request = std::get_if<ScrubRequest>(&*decoded)) onScrub(from, *request);
}

void QueryDriver::onLocate(const LocateRequest& request)
{
    LocateReply answer;
    answer.id = request.id;
    const Result<CommandReply> found =
        locateWithPast(env_.disk, dataDirectory_, past_, request.what);
    if (found.ok()) {
        answer.reply = *found;
    } else {
        answer.reply.refuse(found.error());
    }
    env_.network.send("query", request.replyTo, encode(answer));
}

void QueryDriver::onResults(const Command& command)
{
    const auto* const asked = std::get_if<ResultsCommand>(&command.body);
    if (asked == nullptr) return;
    LocateReply answer;
    answer.id = command.id;
    Result<Bytes> part = readResultPart(env_.disk, dataDirectory_, *asked);
    answer.reply.ok = part.ok();
    if (part.ok()) {
        answer.reply.results = std::move(*part);
    } else {
        answer.reply.refuse(part.error());
    }
    env_.network.send("query", "control", encode(std::move(answer)));
}

void QueryDriver::onScrub(const std::string& from, const ScrubRequest& request)
{
    ScrubReply answer;
    answer.id = request.id;
    const Instant began = env_.strand.now();
    for (const CheckpointInfo& info : request.chain) {
        if (env_.disk.repository() != nullptr && env_.strand.now() - began > kFetchingMax) {
            answer.bad = info.id;
            answer.code = Errc::kUnavailable;
            answer.text =
                "not all checkpoints were read in time: the repository is slow: try again";
            break;
        }
        // Each checkpoint is loaded alone: whether its bytes are a state does not depend on its
        // base.
        Status status = CheckpointStore::readKept(
            env_.disk, dataDirectory_, info, [this](const CheckpointData& data) {
                return StateManifest::isOne(data.state) ? Status{}
                                                        : checkPack(operator_, data.state);
            });
        const bool again = info.state == CheckpointState::kVerified;
        if (status.ok()) status = stateFiles_->check(env_.disk, dataDirectory_, info, again);
        if (status.ok()) continue;
        answer.bad = info.id;
        answer.code = status.error().code;
        answer.text = status.error().message;
        break;
    }
    env_.network.send("query", from, encode(answer));
}

}  // namespace foreshard
