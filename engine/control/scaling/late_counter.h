#pragma once
// LateCounter counts the records that waited too long, from the nodes' latency histograms.
#include "engine/common/model/message.h"

#include <cstdint>
#include <map>
#include <vector>

namespace foreshard {

class LateCounter {
public:
    struct Counts {
        std::uint64_t records = 0;
        std::uint64_t late = 0;
    };

    // `resumes`: the nodes ran under an earlier control, which has counted their past.
    explicit LateCounter(bool resumes) : resumes_(resumes) {}

    // The bucket that contains the limit counts in proportion.
    void heard(const NodeReport& report, double limitMicros);
    // Since the previous call.
    Counts take();

private:
    struct Seen {
        std::uint32_t incarnation = 0;
        std::vector<std::uint64_t> buckets;
    };

    bool resumes_;
    std::map<NodeId, Seen> seen_;
    std::uint64_t records_ = 0;
    double late_ = 0;
};

}  // namespace foreshard
