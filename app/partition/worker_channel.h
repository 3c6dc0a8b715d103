#pragma once
// Messages between `serve` and one worker, which run the same program file. The socket keeps packet
// boundaries, so the channel stays usable when a worker restarts in the middle of a message.
#include "engine/common/base/bytes.h"

#include <cstdint>
#include <optional>
#include <string>

namespace foreshard {

struct WorkerMessage {
    enum class Kind : std::uint8_t {
        kStop,
        kRelayed,  // label: the client
        kSummary,
        kTimes,   // body: a TableUpdate without rows
        kLosses,  // body: an AgentReport with only losses; the label of a reply: the log's end
        kFailure  // label: the epoch that fenced the worker, or 0; body: the reason
    };
    Kind kind = Kind::kStop;
    std::string label = {};
    Bytes body = {};
};

// One sender at a time. Unless `wait` is set, a message that does not fit is dropped.
void sendWorkerMessage(int socket, const WorkerMessage& message, bool wait);
// Blocks. Empty once the other side has closed the socket.
std::optional<WorkerMessage> receiveWorkerMessage(int socket);

}  // namespace foreshard
