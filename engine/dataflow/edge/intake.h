#pragma once
// Intake is where producers push records: it puts what they send into the queue that the source
// reads, and tells them once it is durable. Only with a source "zmq:ENDPOINT"; who listens there
// passes it on to the name kSourceDoor. Lives on the edge's strand.
#include "engine/common/env/env.h"
#include "engine/connectors/source/push_queue.h"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

namespace foreshard {

class Intake {
public:
    // Runs a task when no worker reads from the queue.
    using Gate = std::function<void(Strand::Task)>;

    Intake(Env& env, Gate gate) : env_(env), gate_(std::move(gate)) {}
    ~Intake();
    Intake(const Intake&) = delete;
    Intake& operator=(const Intake&) = delete;

    Status open();
    PushQueue& queue() { return queue_; }
    // The stream is durable up to this byte.
    void durable(std::uint64_t byte);
    // `say` is told of chunks that an earlier edge has acknowledged, and the stream does not have.
    void onLoss(std::function<void(const std::string&)> say) { sayLoss_ = std::move(say); }

private:
    void onMessage(const std::string& from, const Bytes& message);
    void onChunk(const std::string& from, Produce chunk);
    void say(const std::string& to, const Produced& produced);

    Env& env_;
    Gate gate_;
    PushQueue queue_;
    std::function<void(const std::string&)> sayLoss_;
};

}  // namespace foreshard
