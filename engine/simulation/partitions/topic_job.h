#pragma once
// A job for a partitioned cluster, its input and its expected results. A job made of flags is
// computed here; a SQL job has the reference of pipeline_stream.h, which knows no partitions.
#include "engine/simulation/partitions/sim_topics.h"
#include "engine/simulation/pipeline_stream.h"

namespace foreshard::sim {

enum class JobInput : std::uint8_t {
    kAnyTopics,
    kShuffledTopics,  // none is declared as partitioned by the key
    kProducers        // each input partition stands for a producer; the job ignores event time
};

struct TopicJob {
    // What is compared of a sink's row.
    enum class SinkRows : std::uint8_t {
        kCells,
        kChanges,  // the first cell says whether the others are inserted or deleted
        kUpserts,  // likewise, and the second is the primary key
        kKeyAndCells,
        kKeyAndCount  // running sums depend on the order of arrival
    };

    std::string text;  // for people
    StreamSchema schema;
    Topics topics;
    std::uint64_t records = 0;
    RowCounts results;
    RowCounts outputs;
    SinkRows sinkRows = SinkRows::kCells;
    JobInput input = JobInput::kAnyTopics;
    Bytes settings;  // see sinksOf()
};

// The input is produced within `length`, and ends with rows that close all earlier windows.
TopicJob drawTopicJob(SplitMix64& random, std::uint32_t partitions, Nanos length, JobInput input);

}  // namespace foreshard::sim
