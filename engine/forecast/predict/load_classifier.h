#pragma once
// Turns a predicted load into high, medium or low, slowly enough that nothing flaps: a class is
// entered only past its threshold by a margin, and kept for at least a second. On a machine that is
// far from busy a shard that has much more to do than the mean one is medium or high as well: its
// checkpoints still save most of a replay, and cost little there. Pure.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"
#include "engine/common/model/load.h"
#include "engine/common/model/shard_table.h"

namespace foreshard {

class LoadClassifier {
public:
    // One shard of many rarely fills 70 % of a node, so a caller with several shards per node
    // divides the first three by that number.
    struct Options {
        Ppm high = 700'000;
        Ppm medium = 350'000;
        Ppm margin = 50'000;
        double highApart = 1.8;  // times the mean shard
        double mediumApart = 1.2;
        double marginApart = 0.1;
        Nanos dwell = 1s;
    };

    LoadClassifier() = default;
    explicit LoadClassifier(const Options& options) : options_(options) {}

    void setOptions(const Options& options) { options_ = options; }
    // `apart`: how much the shard has to do beside the mean one, for a while now; 0: not known.
    // REQUIRES: `now` never goes backwards for one shard.
    LoadClass classify(ShardId shard, Ppm p50, double apart, Instant now);
    // The class of the bare figures, without a margin or a memory.
    LoadClass bare(Ppm p50, double apart) const;
    void forget(ShardId shard) { shards_.erase(shard); }

private:
    struct State {
        LoadClass loadClass = LoadClass::kLow;
        Instant since;
    };
    // The class that `value` is in for one that is in `current`.
    template <class T>
    static LoadClass classOf(T value, T high, T medium, T margin, LoadClass current);

    Options options_;
    ShardTable<State> shards_;
};

}  // namespace foreshard
