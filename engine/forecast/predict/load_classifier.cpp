#include "engine/forecast/predict/load_classifier.h"

#include <algorithm>

namespace foreshard {

template <class T>
LoadClass LoadClassifier::classOf(T value, T high, T medium, T margin, LoadClass current)
{
    // Hysteresis: entering and leaving a class both take the margin beyond the threshold.
    if (value >= high + (current == LoadClass::kHigh ? -margin : margin)) return LoadClass::kHigh;
    return value >= medium + (current == LoadClass::kLow ? margin : -margin) ? LoadClass::kMedium
                                                                             : LoadClass::kLow;
}

LoadClass LoadClassifier::bare(Ppm p50, double apart) const
{
    const Options& o = options_;
    return std::max(classOf(p50, o.high, o.medium, Ppm{0}, LoadClass::kLow),
                    classOf(apart, o.highApart, o.mediumApart, 0.0, LoadClass::kLow));
}

LoadClass LoadClassifier::classify(ShardId shard, Ppm p50, double apart, Instant now)
{
    const Options& o = options_;
    const bool isNew = shards_.find(shard) == nullptr;
    State& state = shards_[shard];
    const Ppm margin = isNew ? 0 : o.margin;
    const LoadClass next =
        std::max(classOf(p50, o.high, o.medium, margin, state.loadClass),
                 classOf(apart, o.highApart, o.mediumApart, o.marginApart, state.loadClass));
    if (isNew || (next != state.loadClass && now - state.since >= o.dwell)) {
        state.loadClass = next;
        state.since = now;
    }
    return state.loadClass;
}

}  // namespace foreshard
