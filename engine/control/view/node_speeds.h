#pragma once
// NodeSpeeds says how fast each node is, from what the same classes of records have cost there and
// on the others. Nobody configures it. A node that has had no records lately keeps its last speed.
// Pure.
#include "engine/common/base/ids.h"
#include "engine/common/model/rows/record_cost.h"

#include <map>
#include <vector>

namespace foreshard {

class NodeSpeeds {
public:
    // `costs`: the newest word of each node; what cannot be so is left out.
    void measure(const std::map<NodeId, std::vector<RecordCost>>& costs);

    // 1: it takes for a record what the median node does; 0.5: twice that; 0: unknown.
    double of(NodeId node) const;
    // What is a load of 1 on `from` is so much on `to`. Exactly 1 between nodes that are about as
    // fast as usual, or unknown: no shard moves for the noise of a measurement.
    double costRatio(NodeId from, NodeId to) const;

private:
    std::map<NodeId, double> speeds_;
};

}  // namespace foreshard
