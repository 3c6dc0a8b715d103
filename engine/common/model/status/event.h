#pragma once
// Something that has happened, in words for people.
#include "engine/common/base/names.h"
#include "engine/common/base/time.h"
#include "engine/common/model/status/event_code.h"

#include <cstdint>
#include <string>

namespace foreshard {

enum class EventSeverity : std::uint8_t {
    kInfo = 0,
    kWarning = 1,
    kError = 2
};
template <>
inline constexpr std::array kNames<EventSeverity> = {"info", "warning", "error"};

// What an event is about.
enum class EventKind : std::uint8_t {
    kAssignment = 0,  // the shard map has changed
    kCheckpoint = 1,
    kCommand = 2,  // somebody has asked for something
    kDamage = 3,
    kDecision = 4,  // another interval for a shard, and from what it follows
    kDisk = 5,
    kDrill = 6,
    kEngine = 7,
    kHistory = 8,
    kInterval = 9,
    kMove = 10,
    kPoison = 11,
    kPredictor = 12,
    kRecovery = 13,
    kRefused = 14,  // messages from somebody who may not say that
    kRestore = 15,
    kSink = 16,
    kSource = 17,
    kOther = 18  // written by a later version
};
template <>
inline constexpr std::array kNames<EventKind> = {
    "assignment", "checkpoint", "command",  "damage", "decision", "disk",      "drill",
    "engine",     "history",    "interval", "move",   "poison",   "predictor", "recovery",
    "refused",    "restore",    "sink",     "source", "other"};

EventKind kindOf(EventCode code);

struct EventSnapshot {
    std::uint64_t seq = 0;
    WallMillis wallMs = 0;
    EventSeverity severity = EventSeverity::kInfo;
    EventKind kind = EventKind::kEngine;
    std::string text;
    EventCode code = EventCode::kUnknown;
    friend bool operator==(const EventSnapshot&, const EventSnapshot&) = default;
};

}  // namespace foreshard
