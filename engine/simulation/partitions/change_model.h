#pragma once
// A job with three outputs, each with a threshold that can change, and what its sinks must contain.
// The expected rows are computed from the messages, without the engine.
#include "engine/simulation/partitions/topic_job.h"

#include <array>

namespace foreshard::sim {

// A keyed aggregate, a table or file of rows, and a topic, whose rows cannot be taken back.
inline constexpr std::array<const char*, 3> kChangingOutputs = {"totals", "lines", "events"};
inline constexpr std::size_t kKeyedOutput = 0;
inline constexpr std::size_t kTopicOutput = 2;

using Thresholds = std::array<std::int64_t, kChangingOutputs.size()>;
inline constexpr Thresholds kFirstThresholds = {30, 40, 50};

// The next offset of each input partition; 0 if it is missing.
using InputPosition = std::map<PartitionId, std::uint64_t>;

// Without shuffles.
StreamSchema changingSchema(const Thresholds& thresholds);
TopicJob drawChangingJob(SplitMix64& random, Nanos length);

// Which input one sink has counted, and with which threshold.
class OutputHistory {
public:
    OutputHistory() = default;
    OutputHistory(std::int64_t threshold, InputPosition from) : spans_{{threshold, std::move(from)}}
    {
    }

    // The job has read up to `end`, and continues at `from`.
    void continueWith(std::int64_t threshold, const InputPosition& end, InputPosition from);
    // Once the job has read up to `end`; nothing: all input.
    RowCounts rows(const Topics& topics, bool isKeyed,
                   const std::optional<InputPosition>& end) const;

private:
    struct Span {
        std::int64_t threshold = 0;
        InputPosition from;
        std::optional<InputPosition> to = {};
    };

    std::vector<Span> spans_;
};

}  // namespace foreshard::sim
