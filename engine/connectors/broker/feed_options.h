#pragma once
// What the URI of a kafka: or nats: source asks for. Pure.
#include "engine/common/base/partition_share.h"
#include "engine/common/base/time.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/broker/cursor_core.h"
#include "engine/connectors/source/shares/partitioning.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

enum class ValueFormat : std::uint8_t {
    kJson,
    kCsv,
    kBytes,
    kLines
};

// Each allows what those before it do.
enum class OnLoss : std::uint8_t {
    kStop,
    kSkip,   // goes on behind what was removed
    kReread  // and reads a log that was replaced from its beginning
};

struct NatsRanges {
    NameRange streams;
    NameRange subjects;
    bool wholeWrites = false;  // the streams are those of pushed tables
};

struct RegistryOptions {
    std::vector<std::string> urls;
    // Avro's reader schema. With neither, each message is read as it was written.
    bool readerIsLatest = true;
    std::optional<std::uint32_t> readerId = {};
    bool readsRecordName = false;  // the job uses kRecordNameField

    bool empty() const { return urls.empty(); }
};

struct FeedFields {
    std::vector<std::string> columns;  // of a CSV value
    std::vector<std::string> keep;     // fields of the message that go into the row unasked
};

struct FeedPeriods {
    std::chrono::milliseconds refresh = 2s;  // between two looks at what the broker has
    Nanos read{0};                           // not from the URI: see SourceDoors::readPeriod
};

struct FeedOptions {
    BrokerAddress address;
    std::vector<std::string> topics;  // sorted; of NATS, the stream
    std::string topicPattern;         // RE2, in the place of `topics`
    std::string subject;              // NATS: only these of the stream
    ValueFormat format = ValueFormat::kJson;
    FeedFields fields;
    std::string group;  // Kafka's group, or the durable consumer of NATS
    bool startAtLatest = false;
    OnLoss onLoss = OnLoss::kStop;
    FeedPeriods periods;
    bool timed = false;                      // the job goes by event time
    bool finishAtEnd = false;                // not of the URI
    bool keepOpen = false;                   // a timed run to the end that a later run continues
    RegistryOptions registry;  // if set, messages are converted to JSON before `format` applies
    NatsRanges ranges;
    Partitioning partitioning;
    bool replay = true;  // false: the partition log stores whole frames

    // These are not from the URI.
    PartitionShare share;
    std::map<PartitionId, std::uint64_t> until;  // of a replay: what it reads, and up to where
    bool simulated = false;                      // see FeedFactory

    // `index` is a Kafka partition's number, or the position in a range.
    bool reads(const PartitionId& id, std::uint32_t index) const
    {
        return until.empty() ? share.owns(index) : until.contains(id);
    }
    // With finishAtEnd: where to stop in a partition that ends at `end`.
    std::uint64_t stopOf(const PartitionId& id, std::uint64_t end) const
    {
        return until.empty() ? end : std::min(end, until.at(id));
    }
    // Decoded rows depend on the registry and its latest schemas, so the log stores the rows.
    bool makesTraces() const
    {
        return share.isPartitioned() && replay && registry.empty() && until.empty();
    }
};

// kInvalid.
Result<FeedOptions> parseFeedOptions(const std::string& uri);

// Whether both are of a broker, and make the same rows of the same topics, on whatever servers:
// the cursor tells whether those have the same messages.
bool isSameFeed(const std::string& storedUri, const std::string& wantedUri);

}  // namespace foreshard
