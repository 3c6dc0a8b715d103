#pragma once
// LatencyFigures adds up the histograms that nodes report, of late and since the engine started. A
// node that is started again begins its histogram anew, which does not show here. No clock, thread
// or network.
#include "engine/common/base/ids.h"
#include "engine/common/base/latency_histogram.h"
#include "engine/common/base/time.h"
#include "engine/common/model/status/snapshot.h"

#include <cstdint>
#include <deque>
#include <map>
#include <vector>

namespace foreshard {

class LatencyFigures {
public:
    // The node's histogram since its `incarnation` started.
    void heard(NodeId node, std::uint32_t incarnation, const std::vector<std::uint64_t>& counts);
    // To be called some times a second, also when nobody looks.
    void sample(Instant now);

    // Over the last 10 s, and since the engine started; all 0: nothing was measured.
    LatencySnapshot ofLate() const;
    LatencySnapshot ofRun() const { return snapshotOf(sum_); }

private:
    static LatencySnapshot snapshotOf(const LatencyHistogram& histogram);

    struct Seen {
        std::uint32_t incarnation = 0;
        std::vector<std::uint64_t> counts;
    };
    struct Past {
        Instant at;
        std::vector<std::uint64_t> counts;
    };

    std::map<NodeId, Seen> seen_;
    LatencyHistogram sum_;
    std::deque<Past> past_;  // of sum_, a second apart
};

}  // namespace foreshard
