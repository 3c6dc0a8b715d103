#pragma once
// An input stream made from a seed, together with what the engine must make of it. What is expected
// is noted while the text is made, so no code of the engine takes part in it. Values are whole
// numbers, so that sums are exact in whatever order shards add them. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/model/rows/record.h"
#include "engine/connectors/source/input_time.h"

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

namespace foreshard::sim {

struct ExpectedValue {
    std::uint64_t count = 0;
    std::int64_t sum = 0;
    std::int64_t min = 0;
    std::int64_t max = 0;
};

struct DrawnPipeline;

struct RandomStream {
    StreamSchema schema;
    std::string path;  // where the input belongs on the disk; "-" for standard input
    Bytes input;
    std::map<Bytes, ExpectedValue> expected;
    std::set<Bytes> deadKeys;   // of records that the operator never takes; not in `expected`
    std::uint64_t records = 0;  // data records
    // Of several sources, by path; `input` is what they are merged to then.
    std::map<std::string, Bytes> files;
    std::int64_t idleMs = 0;  // see EdgeOptions; such a source pauses now and then
    std::shared_ptr<const DrawnPipeline> pipeline = {};  // null: the job is made of flags
    SourceSet readFirst = {};                            // see TimeRules
};

// Csv, jsonl or lines with `rows` rows, now and then broken ones, quotes, CRLF, over-long lines, no
// line end at the very end; sometimes by way of standard input.
RandomStream makeRandomStream(SplitMix64& random, std::uint64_t rows);

// Half of all streams are aggregated with functions drawn from the seed. Every record needs a
// number as its value with any of them, so what is expected holds.
void drawAggregates(RandomStream& stream, std::uint64_t seed);

}  // namespace foreshard::sim
