#pragma once
// The entries of the tree and their states: local clusters, jobs, saved connections and
// directories. Opens nothing and never waits. Qt thread only.
#include "app/console/clusters/local_clusters.h"
#include "app/console/clusters/status_poller.h"
#include "app/console/jobs/local_jobs.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/tree/entry_tree.h"

namespace foreshard {

class EntryList {
public:
    explicit EntryList(LocalJobs::Options options);

    LocalJobs& jobs() { return jobs_; }
    LocalClusters& clusters() { return clusters_; }
    const QString& program() const { return options_.program; }
    QString defaultKeys() const { return QString::fromStdString(options_.keys); }
    QString invitationRoot() const { return options_.root + QStringLiteral("/invitations"); }

    // Without the demo. Of the saved ones, the one used last comes first.
    std::vector<ui::SavedCluster> all();
    // `bridge`: null unless the entry is open.
    ui::TreeEntry describe(const ui::SavedCluster& cluster, const ui::EngineBridge* bridge);
    // Why a connection receives nothing; empty: not known yet.
    QString whyNoAnswer(const ui::SavedCluster& cluster);
    // The local clusters, and the connections at which describe() has seen a cluster.
    std::vector<ui::SavedCluster> deployTargets();

private:
    void describeLocal(ui::TreeEntry& entry, const LocalFolder& folder);
    // Returns the endpoint of a running job.
    QString describeJob(ui::TreeEntry& entry);
    void describeEngine(ui::TreeEntry& entry, const ClusterSnapshot& snapshot);

    LocalJobs::Options options_;
    LocalJobs jobs_;
    LocalClusters clusters_;
    StatusPoller poller_;
    QSet<QString> clusterAddresses_;
};

bool isConnection(const ui::SavedCluster& cluster);

}  // namespace foreshard
