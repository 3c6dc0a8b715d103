#pragma once
// HistoryWatch turns what control does into entries for the history: decisions with what they were
// made from, changes of who predicts, commands with who asked, changes of the shard map. It only
// listens. Without a sink it does nothing. Lives on the control strand.
#include "engine/control/view/load_tracker.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/command.h"
#include "engine/common/model/status/history.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace foreshard {

using HistorySink = std::function<void(HistoryEntry)>;

class HistoryWatch {
public:
    explicit HistoryWatch(HistorySink sink) : sink_(std::move(sink)) {}

    void note(HistoryEntry entry)
    {
        if (sink_) sink_(std::move(entry));
    }
    // Notes the intervals and classes that have changed.
    void decisions(const ShardTable<LoadTracker::ShardLoad>& loads, WallMillis now);
    // Notes a clear change, at most once a minute.
    void gain(const IntervalGain& gain, WallMillis now);
    void predictor(const PredictorStatus& status, WallMillis now);
    void command(const Command& command, WallMillis now);
    void assignment(const AssignmentEntry& entry);
    // Only when the phase is another one than the last time.
    void move(const MoveSnapshot& move);

private:
    struct Decision {
        std::uint32_t ms = 0;
        LoadClass loadClass = LoadClass::kLow;
        friend bool operator==(const Decision&, const Decision&) = default;
    };

    HistorySink sink_;
    std::map<ShardId, Decision> decisions_;
    std::map<std::pair<PlanId, ShardId>, MovePhase> phases_;  // of the newest moves
    IntervalGain gain_;
    WallMillis gainNotedMs_ = 0;
    GateCode gateCode_ = GateCode::kUnknown;
    std::string gate_;
    std::string model_;
};

}  // namespace foreshard
