#pragma once
// Kafka topics in virtual time. The engine's own broker source reads them, and reads them again for
// a cut.
#include "engine/common/env/sim/world.h"
#include "engine/connectors/broker/cursor_core.h"
#include "engine/connectors/source/source_doors.h"

namespace foreshard::sim {

struct TopicMessage {
    Instant at;  // when it is produced; ascending in each input partition
    Bytes value;
    bool isExpired = false;  // then so are all before it
};
using Topics = std::map<PartitionId, std::vector<TopicMessage>>;

struct TopicAccess {
    const World& world;
    const Topics& topics;
    std::function<bool()> isReachable;
    std::uint64_t& cutsRead;
};

std::shared_ptr<SourceDoors> topicDoors(const TopicAccess& access);
// See openBrokerHistory().
Result<std::unique_ptr<Source>> openTopicHistory(const TopicAccess& access,
                                                 const SourceRequest& request, BytesView cursor);
// Where a producer puts the key.
PartitionId inputOfKey(const std::string& topic, BytesView key, std::uint32_t inputs);

}  // namespace foreshard::sim
