#pragma once
// WorkMeter collects where an engine's time goes, and which keys are hot. Pure.
#include "engine/common/model/status/snapshot.h"

#include <map>

namespace foreshard {

struct NodeReport;

class WorkMeter {
public:
    void heard(const NodeReport& report);
    // `own`: the time of control's process. REQUIRES: `snapshot` has its shards, nodes and stages.
    void complete(ClusterSnapshot& snapshot, std::vector<TimeShare> own,
                  const std::vector<FunctionUse>& functions) const;

private:
    std::map<NodeId, std::vector<TimeShare>> guests_;
};

}  // namespace foreshard
