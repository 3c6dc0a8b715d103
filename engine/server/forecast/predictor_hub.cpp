#include "engine/server/forecast/predictor_hub.h"

#include "engine/cluster/partition/capacity/capacity_messages.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/server/host/program_paths.h"

namespace foreshard {
namespace {

constexpr char kHubName[] = "hub";
constexpr char kPredictorName[] = "predictor";
// Opening LibTorch costs about a second of CPU time, which a job with less input should not pay.
constexpr Nanos kInputBeforeStart = 5s;
constexpr Nanos kInputPerRequest = 100ms;
constexpr Nanos kWatchPredictorEvery = 1s;
constexpr Nanos kRestartPredictorAfter = 10s;
// Longer than the pause between the requests of an idle partition.
constexpr Nanos kStopPredictorAfter = 15s;

}  // namespace

PredictorHub::PredictorHub(std::string folder, std::string keys, LogSink log)
    : folder_(std::move(folder)), keys_(std::move(keys)), log_(std::move(log))
{
}

void PredictorHub::configure(Settings settings)
{
    strand_.post([this, settings = std::move(settings)] {
        if (std::exchange(settings_, settings) != settings) stop();
    });
}

void PredictorHub::listen(ServiceNetwork& services)
{
    services_ = &services;
    const Reply reply = [&services](const ServicePeer& to, const SharedBytes& bytes) {
        services.send(to, kPredictService, bytes);
    };
    listener_ =
        services.listen(kPredictService, strand_,
                        std::bind_front(&PredictorHub::onRequest, this, kPredictService, reply));
}

void PredictorHub::ask(std::string job, ServicePeer from, SharedBytes request, Reply reply)
{
    strand_.post(std::bind_front(&PredictorHub::onRequest, this, std::move(job), std::move(reply),
                                 std::move(from), std::move(request)));
}

void PredictorHub::onRequest(const std::string& job, const Reply& reply, const ServicePeer& from,
                             const SharedBytes& bytes)
{
    askedAt_ = strand_.now();
    const bool asksAdvice = from.partition == kNoPartition;
    if (!wires_ && (asksAdvice || input_ >= kInputBeforeStart) && askedAt_ >= retryAt_) {
        if (const Status started = start(); !started.ok()) fail(started.error());
    }
    if (!wires_) return refuse(reply, from, bytes);
    replies_.try_emplace(job, reply);
    if (asksAdvice) coordinator_ = from.machine;
    wires_->send(
        kHubName, kPredictorName,
        asksAdvice ? bytes : SharedBytes(encodePartitionMessage({Routed{job, from, {}, bytes}})));
}

void PredictorHub::refuse(const Reply& send, const ServicePeer& from, const SharedBytes& bytes)
{
    const Result<Message> message = decode(bytes);
    const auto* const request = message.ok() ? std::get_if<PredictRequest>(&*message) : nullptr;
    if (request == nullptr) return;
    if (askedAt_ >= inputCountedUntil_
        && std::ranges::any_of(request->shards, [](const auto& one) { return one.records > 0; })) {
        input_ += kInputPerRequest;
        inputCountedUntil_ =
            std::max(inputCountedUntil_, askedAt_ - kInputPerRequest) + kInputPerRequest;
    }
    PredictReply reply;
    reply.tick = request->tick;
    reply.failure = failure_.empty() ? "the model is loaded after 5 s of input" : failure_;
    send(from, encode(reply));
}

void PredictorHub::onAnswer(const SharedBytes& bytes)
{
    const Result<PartitionMessage> wrapper = decodePartitionMessage(bytes);
    if (!wrapper.ok()) {
        if (!coordinator_.empty()) services_->send({coordinator_}, kAdviceService, bytes);
    } else if (const auto* routed = std::get_if<Routed>(&wrapper->body)) {
        if (const auto reply = replies_.find(routed->service); reply != replies_.end())
            reply->second(routed->to, routed->message);
    }
}

Status PredictorHub::start()
{
    std::string endpoint = settings_.endpoint;
    if (endpoint.empty()) {
        // The name is no longer than that of the control socket, whose path has been checked.
        endpoint = "ipc://" + folder_ + "/ask.sock";
        std::vector<std::string> arguments = {commandLineProgram(), "predictor", "--supervised",
                                              "--listen=" + endpoint};
        arguments.insert(arguments.end(), settings_.modelFlags.begin(), settings_.modelFlags.end());
        FS_TRY(process_, ChildProcess::start(std::move(arguments), {}, folder_ + "/predictor.log"));
        log_(LogLevel::kInfo, {LogTopic::kMachine, "machine: started the predictor"});
    }
    wires_ = std::make_unique<ZmqNetwork>(WireSecurity{keys_});
    FS_TRY_STATUS(wires_->open(kHubName, strand_,
                               [this](const std::string&, const SharedBytes& m) { onAnswer(m); }));
    if (!std::exchange(isWatching_, true)) watch();
    return wires_->dial(endpoint, kPredictorName, kHubName, PeerRole::kPredictor);
}

void PredictorHub::fail(const Error& error)
{
    stop();
    retryAt_ = strand_.now() + kRestartPredictorAfter;
    if (std::exchange(failure_, error.message) != error.message)
        log_(LogLevel::kWarning, "machine: no forecasts: " + failure_);
}

void PredictorHub::watch()
{
    strand_.postAfter(kWatchPredictorEvery, [this] {
        if (process_ && process_->wait(Nanos{0}))
            fail({Errc::kUnavailable, "the predictor " + process_->exitText()});
        if (strand_.now() - askedAt_ >= kStopPredictorAfter) stop();
        isWatching_ = wires_ != nullptr;
        if (isWatching_) watch();
    });
}

void PredictorHub::stop()
{
    if (wires_) wires_->close(kHubName);
    wires_.reset();
    process_.reset();
    replies_.clear();
}

}  // namespace foreshard
