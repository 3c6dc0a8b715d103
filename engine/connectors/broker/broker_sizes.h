#pragma once
// Estimates how much a broker holds for a source. The calls block briefly and change nothing.
#include "engine/common/base/result.h"

#include <cstdint>
#include <string>

namespace foreshard {

// Kafka tells only the offsets, so each counts as a message of a typical size.
Result<std::uint64_t> bytesOfKafkaTopics(const std::string& uri);
// Of all the source's topics together; at least 1.
Result<std::uint32_t> countKafkaPartitions(const std::string& uri);
// Of the whole streams, even if the source reads only some subjects.
Result<std::uint64_t> bytesOfNatsStreams(const std::string& uri);

}  // namespace foreshard
