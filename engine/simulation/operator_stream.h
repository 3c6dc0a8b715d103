#pragma once
// A stream with event times out of order, and operators, filters and sources drawn from a seed. Its
// reference is one state that is given record after record: no frame, shard, checkpoint or crash
// takes part in it. Whether the operators themselves are right is for other tests.
#include "engine/job/archive/results.h"
#include "engine/common/model/rows/frame.h"
#include "engine/simulation/random_stream.h"

#include <functional>

namespace foreshard::sim {

// Of `expected` only the counts are known.
RandomStream makeOperatorStream(SplitMix64& random, std::uint64_t rows);

// The same rows with another job; a single file has also grown.
RandomStream withAnotherJob(RandomStream stream, SplitMix64& random);

// The stream times that the edge has logged. They depend on timing where the source was idle.
struct LoggedTimes {
    void add(const Frame& frame);

    std::map<Offset, std::int64_t> ofRecord;
    std::map<Offset, std::int64_t> afterRecord;  // by frames without records
};

// Every record of such a stream in its order, with its stream time. Gives that behind the end.
std::int64_t readStream(const RandomStream& stream,
                        const std::function<void(const RecordView&)>& visit);

// Of one of its operators, behind the end or in front of `asOf`.
ResultTable referenceResults(const RandomStream& stream, const CompiledJob& job,
                             std::size_t member, std::optional<Offset> asOf = {},
                             const LoggedTimes& logged = {});

}  // namespace foreshard::sim
