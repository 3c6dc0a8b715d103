#pragma once
// Tests connections every few seconds in the background, for the entries of the tree that receive
// no snapshots. Qt thread only.
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/saved_clusters.h"

#include <QDeadlineTimer>

#include <future>
#include <map>

namespace foreshard {

class StatusPoller {
public:
    using Outcome = std::shared_ptr<const Result<ClusterSnapshot>>;

    // The newest outcome of testConnection(); null before the first. Starts the next test when it
    // is due. A connection that has not been asked about for a while is forgotten.
    Outcome poll(const ui::SavedCluster& resolved);

private:
    struct Polled {
        Outcome outcome;
        std::future<Outcome> test;
        QDeadlineTimer next;
        QDeadlineTimer expiry;
    };

    std::map<QString, Polled> polled_;
};

}  // namespace foreshard
