#pragma once
// A subject of JetStream as a Store. There are no transactions: the server takes each message only
// behind the one that was meant to be before it, so the subject always holds a beginning of what
// was sent, and its messages say which. A key-value bucket gets their plan before them, in case
// they expire, and the progress after them.
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/sink/store.h"

#include <memory>

namespace foreshard {

// An option, with the value "repeat": rows that may have been published are published again.
inline constexpr const char* kOnDoubt = "on-doubt";

// Opens nothing yet. REQUIRES: `address` is from withSettingsFile().
std::unique_ptr<Store> natsStore(BrokerAddress address);

}  // namespace foreshard
