#pragma once
// A subject of JetStream as a Store. There are no transactions: the server takes each message only
// behind the one that was meant to be before it, so the subject always holds a beginning of what
// was sent, and its messages say which. The progress follows them into a key-value bucket.
#include "engine/broker/broker_address.h"
#include "engine/sink/store.h"

#include <memory>

namespace foreshard {

// Opens nothing yet. REQUIRES: `address` is from withSettingsFile().
std::unique_ptr<Store> natsStore(BrokerAddress address);

}  // namespace foreshard
