#include "engine/server/host/engine_doors.h"

#include "engine/server/host/producer.h"

#include <csignal>
#include <thread>

namespace foreshard {

// Commands are short; nobody outside may fill the engine's memory.
PeerBounds outsiderBounds()
{
    PeerBounds bounds;
    bounds.messageBytesMax = 1U << 20U;
    bounds.messagesMax = 64;
    bounds.waitingBytesOfOne = 4U << 20U;
    bounds.waitingBytesOfAll = 16U << 20U;
    bounds.roles = {PeerRole::kOperator, PeerRole::kViewer};
    return bounds;
}

// A chunk is as long as one record at least; the source judges what is too long for it. What finds
// no room is sent again.
PeerBounds producerBounds()
{
    PeerBounds bounds;
    bounds.messageBytesMax = Producer::kRecordBytesMax + (1U << 20U);
    bounds.messagesMax = 1000;
    bounds.waitingBytesOfOne = 32U << 20U;
    bounds.waitingBytesOfAll = 128U << 20U;
    bounds.roles = {PeerRole::kProducer};
    return bounds;
}

OperatorWatch operatorWatchOf(WitnessSlot& slot)
{
    OperatorWatch watch;
    watch.slot = &slot;
    watch.crash = [] { std::raise(SIGSEGV); };
    watch.hang = [] {
        for (;;)
            std::this_thread::sleep_for(1s);
    };
    return watch;
}

}  // namespace foreshard
