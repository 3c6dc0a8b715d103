#pragma once
// How it stands with what the console looks at, as one word. Pure: the state that an
// engine reports says little alone; link, age, source and files tell the rest.
#include "engine/common/model/status/engine_sight.h"
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/engine_link.h"
#include "ui/bridge/snapshot_history.h"

#include <QString>

#include <cstdint>

namespace foreshard::ui {

enum class Condition : std::uint8_t {
    kConnecting,   // nothing was heard yet
    kStarting,     //
    kRunning,      // records are applied
    kIdle,         // the source gives nothing, and nothing waits
    kSourceEnded,  // it gives no more; what it gave is still being worked off
    kStopping,     // somebody has asked for it
    kFinished,     // the source has ended and all is applied
    kFailed,       // the engine says why
    kLate,         // it should have spoken again, and still may
    kLost,         // it is not heard any more
    kStopped,      // files of an engine that was stopped, and may go on
    kDead,         // files of one that was killed or has crashed
    kRecorded,     // a recording of one
    kElsewhere,    // files of one that runs, and is not asked
    kNoJob,        // a cluster to which nothing has been deployed
    kJobStopped    // a cluster whose sources an operator has stopped
};

// Milliseconds without news until a live engine is called late.
inline constexpr int kLateAfterMs = 1500;

struct Sighting {
    LinkState link = LinkState::kConnecting;
    EngineSight sight = EngineSight::kLive;
    std::int64_t ageMs = -1;  // of the newest snapshot
};
Condition conditionOf(const Sighting& seen, const ClusterSnapshot* newest,
                      const SnapshotHistory& history);

// Is something wrong that somebody should look at?
// The last that a live engine said was that it has ended: its silence is no lost link.
bool hasSaidFarewell(EngineSight sight, const ClusterSnapshot* newest);
bool isTrouble(Condition condition);
// Glyph and word: "● running". None is told from another by its colour alone.
QString conditionText(Condition condition);
// What it means, in a few words; empty where the word says it all.
QString conditionHint(Condition condition);

}  // namespace foreshard::ui
