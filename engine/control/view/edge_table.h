#pragma once
// EdgeTable is what the edge last said of itself and of every shard, and says to people what of it
// is news. Pure.
#include "engine/control/view/effects.h"
#include "engine/common/model/message.h"

#include <vector>

namespace foreshard {

class EdgeTable {
public:
    // False for a report that came twice or late: nothing of it is taken.
    bool heard(const EdgeReport& report, Effects& effects);

    const EdgeReport& report() const { return report_; }
    // Empty before the edge has said anything of the shard.
    const EdgeShardReport& of(ShardId shard) const;

private:
    void sayNews(const EdgeReport& report, Effects& effects);

    EdgeReport report_;
    std::uint64_t saidRejected_ = 0;
    std::vector<EdgeShardReport> shards_;  // by id
};

}  // namespace foreshard
