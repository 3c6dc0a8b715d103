#pragma once
// The clusters that this user's console has created. `foreshard cluster` does the work, in
// processes that outlive the console. No call waits. Qt thread only.
#include "engine/server/local_cluster/local_folder.h"
#include "ui/bridge/saved_clusters.h"
#include "ui/tree/new_cluster.h"

#include <future>
#include <map>

namespace foreshard {

class LocalClusters {
public:
    // Each cluster is a folder in `root`. `program`: the command-line program.
    LocalClusters(QString root, const QString& program);
    ~LocalClusters();

    std::vector<ui::SavedCluster> list() const;
    QString unusedName(const QString& wanted) const;
    ui::LocalClusterStatus status(const LocalFolder& folder);

    // These report their outcome in status(), and do nothing while the cluster has another task.
    Result<ui::SavedCluster> create(const ui::NewCluster& wanted);
    void start(const LocalFolder& folder);
    void stop(const LocalFolder& folder);
    // Stops the cluster, and deletes its files except backups. REQUIRES: list() has it.
    void remove(const LocalFolder& folder);

private:
    class Runner;
    using Outcome = Result<std::string>;  // the join token, if there is one
    struct Task {
        ui::LocalClusterStatus status;
        std::future<Outcome> outcome;
    };

    void begin(const LocalFolder& folder, ui::ClusterTask kind,
               std::function<Outcome(const Runner&)> work);

    QString root_;
    std::string program_;
    std::stop_source quitting_;
    std::map<std::string, Task> tasks_;
};

}  // namespace foreshard
