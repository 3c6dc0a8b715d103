#pragma once
// What the palette finds beside commands: shards, nodes, moments and keys. Pure.
#include "ui/bridge/health/health.h"

#include <QString>

#include <vector>

namespace foreshard::ui {

struct Place {
    QString title;  // "Go to shard 17"
    Target target = {};
    Bytes key = {};  // whose records are to be found; empty: none
};

// At most a few, the likeliest first. "17", "shard 17", "node 2", "10:31" (of the snapshot's day,
// UTC), or a key.
std::vector<Place> placesFor(const ClusterSnapshot& snapshot, const QString& words);

}  // namespace foreshard::ui
