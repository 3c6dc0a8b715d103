#pragma once
// What the engine has found out about its job: where the time goes, what is wrong, what is about to
// be, and what has been. Values only; engine/server/diagnosis has the rules.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/work_kind.h"
#include "engine/common/model/load.h"
#include "engine/common/model/status/event.h"

#include <string>
#include <vector>

namespace foreshard {

// One kind of work on one machine, over the last seconds.
struct TimeShare {
    WorkKind kind = WorkKind::kUnknown;
    std::uint32_t stage = 0;   // 0: not that of one stage
    std::string name = {};     // of a function or lookup table
    std::string machine = {};  // empty: the engine is one process
    Ppm load = 0;              // kOneNode: one thread, all the time
    std::uint32_t line = 0;    // of the function's call in the job's SQL; 0: unknown
    friend bool operator==(const TimeShare&, const TimeShare&) = default;
};

// The busiest key of a stage, in one partition.
struct HotKey {
    std::uint32_t stage = 0;
    ShardId shard = {};
    Bytes key = {};  // empty: none stands out
    double recordsPerSecond = 0;
    double stagePerSecond = 0;  // of all keys
};

// Something that is wrong now. Only a warning or an error is an alert.
struct Finding {
    std::string code = {};  // see finding_codes.h
    EventSeverity severity = EventSeverity::kWarning;
    std::string text = {};
    std::string advice = {};
    WallMillis sinceMs = 0;
    std::uint32_t stage = 0;
    std::uint32_t line = 0;  // of the job's SQL; 0: none
    ShardId shard = kNoShard;
    std::string machine = {};
    bool isFailure = false;  // a partition keeps failing, so a query need not wait for it

    bool isAlert() const { return severity != EventSeverity::kInfo; }
    friend bool operator==(const Finding&, const Finding&) = default;
};

struct IncidentCause {
    std::string code = {};
    EventSeverity severity = EventSeverity::kWarning;
    std::string text = {};
    std::string advice = {};
    WallMillis beganMs = 0;
    WallMillis seenMs = 0;  // last
    friend bool operator==(const IncidentCause&, const IncidentCause&) = default;
};

// Related alerts that overlap in time.
struct Incident {
    std::uint64_t id = 0;
    WallMillis beganMs = 0;
    WallMillis seenMs = 0;  // when a cause was last present
    bool isOver = false;
    std::vector<IncidentCause> causes = {};  // the main one first; never empty in an engine
    std::int64_t lagMaxMs = 0;
    std::uint64_t rowsMissing = 0;  // from the results
    std::string effect = {};        // both, as a sentence
    std::uint32_t revision = 0;     // grows with each change that is worth a notification
    std::uint32_t notified = 0;     // the newest revision that needs no further attempt
    friend bool operator==(const Incident&, const Incident&) = default;
};

// A negative value is unknown.
struct OutlookPoint {
    WallMillis wallMs = 0;
    float measured = -1;
    float low = -1;
    float expected = -1;
    float high = -1;
    friend bool operator==(const OutlookPoint&, const OutlookPoint&) = default;
};

// One forecast that can become a warning.
struct Outlook {
    std::string code = {};  // of the finding
    std::string text = {};
    std::string accuracy = {};  // of past forecasts, or that there is too little history
    bool warns = false;
    WallMillis atMs = 0;    // when the event is expected; 0: it is not
    std::string unit = {};  // of the curve
    float limit = -1;       // the value at which the event happens
    std::vector<OutlookPoint> curve = {};
    friend bool operator==(const Outlook&, const Outlook&) = default;
};

struct Diagnosis {
    std::string summary = {};            // one sentence; empty: the engine makes no diagnosis
    std::vector<Finding> findings = {};  // the most urgent first
    std::vector<Outlook> outlooks = {};
    std::vector<Incident> incidents = {};  // oldest first
    std::string alertTarget = {};          // without secrets; empty: nobody is notified
    std::string alertProblem = {};         // why the last notification has failed
    // Set: this machine hears no leader, and the snapshot has only the machines and the diagnosis.
    std::string survivor = {};

    bool isKnown() const { return !summary.empty(); }
};

// Sends a test notification, and replies with the outcome.
struct TestAlertCommand {};

}  // namespace foreshard
