#pragma once
// What an engine in one process and the machines of a cluster have in common.
#include "engine/common/env/operator_watch.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/zmq/zmq_network.h"

#include <cstdint>
#include <memory>

namespace foreshard {

// What those may fill who come from outside.
PeerBounds outsiderBounds();
PeerBounds producerBounds();
// With the real crash and hang for drills.
OperatorWatch operatorWatchOf(WitnessSlot& slot);

}  // namespace foreshard
