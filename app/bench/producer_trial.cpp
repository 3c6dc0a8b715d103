#include "app/bench/source_trial.h"
#include "engine/server/host/producer.h"

#include <zmq.hpp>

#include <future>

namespace foreshard {
namespace {

constexpr std::uint64_t kProducers = 2;
constexpr std::size_t kBatchBytes = 64U << 10U;
constexpr int kPatienceMs = 60'000;

// Each producer runs on a thread of its own, and takes every kProducers-th row from its number on.
std::vector<std::future<Status>> startAll(const std::function<Status(std::uint64_t)>& producer)
{
    std::vector<std::future<Status>> all(kProducers);
    for (std::uint64_t i = 0; i < kProducers; ++i)
        all[i] = std::async(std::launch::async, producer, i);
    return all;
}

Status produce(const SourceTrial& trial, const std::string& endpoint, std::uint64_t number)
{
    constexpr std::chrono::milliseconds kPatience{kPatienceMs};
    ZmqNetwork network;
    FS_TRY(const std::unique_ptr<Producer> producer, Producer::dial(network, endpoint));
    for (std::uint64_t i = number; i < trial.rows(); i += kProducers)
        FS_TRY_STATUS(producer->send(trial.jsonRow(i), kPatience));
    return producer->waitUntilDurable(kPatience);
}

// What it fails to send is missed by the reader.
Status push(const SourceTrial& trial, zmq::socket_t& socket, std::uint64_t number)
{
    Bytes batch;
    for (std::uint64_t i = number; i < trial.rows(); i += kProducers) {
        batch.append(trial.jsonRow(i)).push_back('\n');
        if (batch.size() < kBatchBytes && i + kProducers < trial.rows()) continue;
        if (!socket.send(zmq::buffer(batch))) break;
        batch.clear();
    }
    return {};
}

Status pull(const SourceTrial& trial, Tally& tally)
{
    try {
        zmq::context_t context;
        zmq::socket_t socket(context, zmq::socket_type::pull);
        socket.set(zmq::sockopt::rcvtimeo, kPatienceMs);
        const std::string endpoint = "ipc://" + trial.bench.path("loop.sock");
        socket.bind(endpoint);
        std::vector<zmq::socket_t> theirs;
        while (theirs.size() < kProducers) {
            zmq::socket_t& one = theirs.emplace_back(context, zmq::socket_type::push);
            one.set(zmq::sockopt::sndtimeo, kPatienceMs);
            one.set(zmq::sockopt::linger, 0);
            one.connect(endpoint);
        }
        const auto pushers = startAll([&](std::uint64_t i) { return push(trial, theirs[i], i); });
        for (zmq::message_t batch; tally.rows() < trial.rows() && socket.recv(batch);)
            tally.addJson(batch.to_string_view());
        return {};
    } catch (const zmq::error_t& error) {
        return Error{Errc::kIo, std::string("ZeroMQ has failed: ") + error.what()
                                    + ": give a --directory with a short path"};
    }
}

}  // namespace

Status benchProducers(const SourceTrial& trial)
{
    trial.bench.report.note(
        "zmq: 2 producers in this process send JSON lines over ipc, one call per row, and wait "
        "until all are durable; zmq_loop: 2 PUSH sockets send them in batches of 64 KiB to one "
        "PULL socket, unacknowledged");
    const std::string endpoint = "ipc://" + trial.bench.path("in.sock");
    const auto engine = [&](EngineWork work) {
        work.produce = [&]() -> Status {
            for (auto& one : startAll([&](std::uint64_t i) { return produce(trial, endpoint, i); }))
                FS_TRY_STATUS(one.get());
            return {};
        };
        return pipelineRound(work);
    };
    return trial.compare(
        "zmq", [&](Tally& tally) { return pull(trial, tally); }, "zmq:" + endpoint, engine);
}

}  // namespace foreshard
