#pragma once
// A topic of Kafka as a Store. Rows and progress are one transaction; the progress goes to a
// compacted topic beside it, as a group's offsets expire and the topic's own messages may.
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/sink/store.h"

#include <memory>

namespace foreshard {

// Opens nothing yet. REQUIRES: `address` is from withSettingsFile(). `writerSuffix` ends the names
// of the progress topic and the transactional id.
std::unique_ptr<Store> kafkaStore(BrokerAddress address, OutputLayout layout,
                                  std::string writerSuffix = {});

}  // namespace foreshard
