#pragma once
// What a kafka: or nats: source declares with partitioned-by=, partitioner= and partitions=. Pure.
#include "engine/common/base/names.h"
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"

#include <optional>

namespace foreshard {

enum class Partitioner : std::uint8_t {
    kMurmur2,  // Kafka's Java client
    kCrc32,    // librdkafka
    kFnv1a,    // Sarama
    kNats      // the subject mapping partition()
};
template <>
inline constexpr std::array kNames<Partitioner> = {"murmur2", "crc32", "fnv1a", "nats"};

// A producer writes to the input partition `partitionHash() % count`.
std::uint32_t partitionHash(Partitioner partitioner, BytesView key);

// In all functions, `partitions` is the cluster's count.
struct Partitioning {
    std::string field;  // empty: the source declares nothing
    Partitioner partitioner = Partitioner::kMurmur2;
    std::uint32_t inputs = 0;  // the number of input partitions; 0: a multiple of `partitions`

    // All multiples of `partitions` place a key alike, so a topic may grow from one to another.
    std::uint32_t modulus(std::uint32_t partitions) const
    {
        return inputs % partitions == 0 ? partitions : inputs;
    }
    // The only partition that accepts this value. The broker's state has no influence on it.
    std::uint32_t ownerOf(BytesView value, std::uint32_t partitions) const
    {
        return partitionHash(partitioner, value) % modulus(partitions) % partitions;
    }
    friend bool operator==(const Partitioning&, const Partitioning&) = default;
};

// Of any source URI. kInvalid: one of the three parameters, or a range.
Result<Partitioning> partitioningOf(const std::string& uri);

// Both declare a field, and equal values of one type are accepted by the same partition.
bool areCoPartitioned(const Partitioning& left, const Partitioning& right,
                      std::uint32_t partitions);

// Of a job made of flags: every source declares the same part of its key, and all are
// co-partitioned. Returns the index of that part. Only then are the records checked.
std::optional<std::size_t> partitionedKeyPart(const StreamSchema& schema, std::uint32_t partitions);

// A name such as "orders.{0..7}.>".
struct NameRange {
    static constexpr std::uint32_t kCountMax = 256;

    std::string prefix;
    std::string suffix = {};
    std::uint32_t first = 0;
    std::uint32_t count = 0;  // 0: the name has no range
    std::size_t width = 0;    // to which numbers are padded with zeros

    // kInvalid: the range is empty or too long, or there are two.
    static Result<NameRange> parse(const std::string& name);
    std::string at(std::uint32_t index) const;
};

}  // namespace foreshard
