#pragma once
// How the cluster is, as a sentence of parts of which each leads to its cause. Pure.
#include "engine/common/model/status/snapshot.h"

#include <QString>

#include <cstdint>
#include <optional>
#include <vector>

namespace foreshard::ui {

// Something to look at: what is set is selected, and the page is shown.
struct Target {
    std::optional<ShardId> shard = {};
    std::optional<NodeId> node = {};
    QString page = {};    // of pages(); empty: the one that is shown
    WallMillis atMs = 0;  // the moment to go back to; 0: as it is
};

enum class HealthTone : std::uint8_t {
    kPlain,
    kHigh,   // much to do, as load class high
    kFailed  // something does not work
};

struct HealthPart {
    QString text;
    HealthTone tone = HealthTone::kPlain;
    bool wrong = false;  // somebody should look at it: those parts come first
    Target target;
    QString id = {};         // of what is wrong, whatever the text says: "latency"
    QString why = {};        // what it means, and what helps
    WallMillis sinceMs = 0;  // set: an alert of the engine, which has already lasted
};

// From where on something is wrong. Somebody may have set other limits.
struct HealthLimits {
    Ppm nodeLoad = kOneNode / 10 * 9;
    std::int64_t p99Ms = 1000;
    std::uint64_t diskFreeMb = 1000;
    std::int64_t recoveryMs = 0;  // of the worst node's death; 0: any
    friend bool operator==(const HealthLimits&, const HealthLimits&) = default;
};

// "4 nodes up", "2 shards high", "p99 128 ms", "if the worst node died now: 1.3 s"; what is wrong
// comes before all that. If the engine makes a diagnosis, its alerts are what is wrong, with the
// limits that the user has changed. REQUIRES: the figures of `snapshot` were measured.
std::vector<HealthPart> healthOf(const ClusterSnapshot& snapshot, const HealthLimits& limits = {});

// What a text of the engine's is about: "shard 17", "node 2".
Target targetOf(const QString& text);

}  // namespace foreshard::ui
