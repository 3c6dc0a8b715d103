#pragma once
// A stream with event times out of order, and operators, filters and sources drawn from a seed. Its
// reference is one state that is given record after record: no frame, shard, checkpoint or crash
// takes part in it. Whether the operators themselves are right is for other tests.
#include "engine/archive/results.h"
#include "engine/simulation/random_stream.h"

#include <functional>

namespace foreshard::sim {

// Of `expected` only the counts are known.
RandomStream makeOperatorStream(SplitMix64& random, std::uint64_t rows);

// Every record of such a stream in its order, with its stream time. Gives that behind the end.
std::int64_t readStream(const RandomStream& stream,
                        const std::function<void(const RecordView&)>& visit);

// Of one of its operators, behind the end or in front of `asOf`.
ResultTable referenceResults(const RandomStream& stream, const KeyedOperator& keyed,
                             std::size_t member, std::optional<Offset> asOf = {});

}  // namespace foreshard::sim
