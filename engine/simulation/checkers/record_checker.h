#pragma once
// Invariant I1: every record is in the results exactly once, in shard order. A frame never changes
// once it is handed out; the frames of a shard come in order, without a gap, with keys of its own
// slots; a node that says "applied up to n" has applied exactly the records up to n, no fewer, no
// more, no others; what the boxes hold is what was applied; and the final state is that of an
// undisturbed run.
#include "engine/job/archive/archive.h"
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/rows/frame.h"
#include "engine/common/model/message.h"
#include "engine/simulation/checkers/frame_ledger.h"
#include "engine/simulation/checkers/violations.h"
#include "engine/simulation/operator_stream.h"
#include "engine/simulation/random_stream.h"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace foreshard::sim {

class RecordChecker {
public:
    RecordChecker(Violations& violations, const CompiledJob& job, const FrameLedger& ledger)
        : violations_(violations), job_(job), ledger_(ledger)
    {
    }

    void onRoutes(const RouteTable& routes);
    // Before the ledger has it: a frame that is handed out for the first time. False when it must
    // not go there.
    bool onFrame(const Frame& frame);
    // A frame that the ledger knows is handed out again.
    void onRepeated(const FrameHeader& header, std::uint32_t crc);
    void onNodeReport(const NodeReport& report);
    // REQUIRES: nothing writes to the data directory.
    void checkBoxes(Disk& disk, const Archive& archive);
    // REQUIRES: the engine has come to its end besides.
    void checkResults(Disk& disk, const DataDirectory& dataDirectory, const RandomStream& stream);
    // Of a stream of makeOperatorStream(), also in front of an offset.
    void checkOperators(Disk& disk, const DataDirectory& dataDirectory, const RandomStream& stream,
                        std::optional<Offset> asOf);

private:
    void report(ShardId shard, const std::string& text);

    Violations& violations_;
    const CompiledJob& job_;
    const FrameLedger& ledger_;
    // By the epoch since which the shard has them; empty unless keyed.
    std::map<ShardId, std::map<Epoch, std::vector<SlotRange>>> slots_;
    std::set<ShardId> splitOff_;
    LoggedTimes delivered_;
};

}  // namespace foreshard::sim
