#pragma once
// The entries of the tree that are open: each has a backend and a view in the window. Replaces both
// when the entry's engine starts, stops or moves. Qt thread only.
#include "app/console/backend.h"
#include "app/console/entry_list.h"
#include "ui/start/job_bar.h"
#include "ui/window/cluster_window.h"

#include <list>

namespace foreshard {

struct OpenEntry {
    ui::SavedCluster cluster;
    ui::SavedCluster linked;  // all its endpoints; for a job that is not running, its directory
    std::unique_ptr<Backend> backend;
    ui::MainWindow* view = nullptr;  // null: closed, or about to be
    ui::JobActions* actions = nullptr;
    ui::JobBar* bar = nullptr;
    QMenu* jobMenu = nullptr;
    QString reported = {};  // the problem that the view has shown last
    QString job = {};       // of the cluster's catalog; empty: the deployed one
};

class OpenEntries {
public:
    // What the views ask of the rest of the console.
    struct Hooks {
        // The button of a view without data.
        std::function<void(const ui::SavedCluster&)> remedy;
        std::function<void(const ui::JobDraft&, const std::optional<ui::SavedCluster>&)> editJob;
    };

    // `options`: the defaults of each view.
    OpenEntries(ui::ClusterWindow& window, const ui::Theme& theme, EntryList& list,
                ui::MainWindow::Options options, Hooks hooks);

    // Shows the entry; without `startView`, a new view begins on its first page.
    Status open(ui::SavedCluster cluster, const QString& startView = {});
    // Shows a failure in the window.
    bool openOrReport(const ui::SavedCluster& cluster, const QString& startView = {});
    // Applies another name, mode or key folder, if the entry is open.
    Status update(const ui::SavedCluster& cluster);
    void close(const ui::SavedCluster& cluster);
    // Null: it is not open.
    OpenEntry* find(const ui::SavedCluster& cluster);
    const std::list<OpenEntry>& all() const { return entries_; }

    void followJobs();
    void followConnections();
    // After the window is destroyed. False: an engine's thread may still be running.
    bool closeBackends();

private:
    Result<ui::SavedCluster> startAsJob(const ui::SavedCluster& stream);
    Result<OpenEntry> link(const ui::SavedCluster& cluster, const QString& catalogJob = {});
    void openJob(const ui::SavedCluster& cluster, const QString& job);
    Status relink(OpenEntry& entry, const ui::SavedCluster& cluster);
    ui::MainWindow::Options prepare(OpenEntry& entry, const QString& startView);
    void equip(OpenEntry& entry, ui::MainWindow& view);
    void followJob(OpenEntry& entry);
    void followConnection(OpenEntry& entry);
    void explainSilence(OpenEntry& entry, const std::optional<ui::LocalClusterStatus>& local);

    ui::ClusterWindow& window_;
    const ui::Theme& theme_;
    EntryList& list_;
    ui::MainWindow::Options options_;
    Hooks hooks_;
    std::list<OpenEntry> entries_;
};

}  // namespace foreshard
