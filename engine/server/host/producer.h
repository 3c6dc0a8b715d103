#pragma once
// Producer pushes records into an engine that runs with --source zmq:ENDPOINT, and knows which of
// them are durable there. It goes on when the engine is stopped or killed and started again; every
// record is taken once. Any thread may call.
#include "engine/dataflow/delivery/producer_core.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/zmq/zmq_network.h"

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

namespace foreshard {

class Producer {
public:
    static constexpr std::size_t kRecordBytesMax = 16U << 20U;  // as of --record-max
    // How long a record waits for others before it is sent.
    static constexpr Nanos kLinger = 1ms;

    // A chunk is sent for the first time. Records count from 1.
    struct Chunk {
        std::uint64_t producer = 0;
        std::uint64_t number = 0;
        std::uint64_t firstRecord = 0;
        std::uint64_t lastRecord = 0;
    };
    using Noted = std::function<void(const Chunk&)>;  // on the producer's thread

    // `network` outlives it; one producer at a time. An engine need not be there yet. `endpoint`
    // may be a list (model/endpoint_list.h). kInvalid: the endpoint.
    static Result<std::unique_ptr<Producer>> dial(ZmqNetwork& network, const std::string& endpoint,
                                                  Noted noted = {});
    ~Producer();
    Producer(const Producer&) = delete;
    Producer& operator=(const Producer&) = delete;

    // One record: a line, with its end or without. Waits up to `patience` while too much is not
    // acknowledged; kTimeout then, and the record is not taken. kInvalid: it is too long for any
    // engine. After a refusal: that.
    Status send(BytesView record, std::chrono::milliseconds patience);
    // Waits up to `patience` until every record is durable; kTimeout: not all are.
    Status waitUntilDurable(std::chrono::milliseconds patience);
    std::uint64_t recordsDurable() const;
    // Nothing is sent from now on. Tells the engine so, and waits a moment for its answer.
    void leave();

private:
    explicit Producer(ZmqNetwork& network);
    // On the strand, as the two below: sends again what was not answered.
    void tick();
    // Sends what may be sent.
    void pump();
    void onMessage(const Bytes& message);

    ZmqNetwork& network_;
    Noted noted_;  // may be empty
    std::uint64_t recordsNoted_ = 0;
    mutable std::mutex mutex_;  // guards the six below
    std::condition_variable changed_;
    ProducerCore core_;
    bool lingers_ = false;  // a pump() is to come for what was added last
    std::uint64_t answers_ = 0;
    std::uint64_t newestSent_ = 0;  // of the chunks
    bool repeated_ = false;         // one was sent twice
    bool severalWays_ = false;      // to the engine; set before the strand has work
    StrandThread strand_;           // ends first
};

}  // namespace foreshard
