#pragma once
// Messages between `serve` and one worker, which run the same program file. The socket keeps packet
// boundaries, so the channel stays usable when a worker restarts in the middle of a message.
#include "engine/common/base/bytes.h"
#include "engine/common/env/real/strand_thread.h"

#include <cstdint>
#include <optional>
#include <string>

namespace foreshard {

struct WorkerMessage {
    enum class Kind : std::uint8_t {
        kStop,
        kRelayed,  // label: the client
        kSummary,
        kTimes,       // body: a TableUpdate without rows
        kLosses,      // body: an AgentReport with only losses; the label of a reply: the log's end
        kAssignment,  // body: a TableUpdate with the partition's row
        kRouted,      // body: a Routed
        kFailure      // label: the epoch that fenced the worker, or 0; body: the reason
    };
    Kind kind = Kind::kStop;
    std::string label = {};
    Bytes body = {};
};

// Sends on a thread of its own, in order. Any thread may call. The destructor waits until the other
// side has taken everything or has closed the socket.
class WorkerOutbox {
public:
    // Beyond this, messages are dropped.
    static constexpr std::size_t kWaitingBytesMax = 128U << 20U;

    explicit WorkerOutbox(int socket) : socket_(socket) {}

    void send(WorkerMessage message);
    // Ahead of the waiting messages; blocks.
    void sendNow(const WorkerMessage& message);

private:
    int socket_;
    std::mutex sending_;
    std::atomic<std::size_t> waitingBytes_{0};
    StrandThread strand_{"fs-outbox"};
};

// Blocks. Empty once the other side has closed the socket.
std::optional<WorkerMessage> receiveWorkerMessage(int socket);

}  // namespace foreshard
