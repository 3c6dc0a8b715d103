#pragma once
// Joins the window, the entries of its tree and the SQL workbench, and restores the last session.
#include "app/console/entry_actions.h"
#include "app/console/workbench/unsaved_file.h"
#include "ui/tree/entry_watch.h"

namespace foreshard {

namespace ui {
class Workbench;
}

LocalJobs::Options userJobOptions(const QString& keys = {});

class Console {
public:
    struct Options {
        LocalJobs::Options jobs;
        ui::MainWindow::Options view = {.startView = {}};  // its page applies only at the start
        std::optional<ui::ThemeKind> theme = {};           // nothing: as it was left
    };

    explicit Console(Options options);
    ~Console();

    // Opens `named`, or else what was open last. Does not show the window.
    Status start(const std::optional<ui::SavedCluster>& named);
    ui::ClusterWindow& window() { return *window_; }
    OpenEntries& entries() { return open_; }
    // Saves the session, destroys the window, and stops the engines in this process. False: one of
    // their threads may still be running, so the process must end with _exit.
    bool shutDown();

private:
    // Created at its first use.
    ui::Workbench& workbench();
    void editJob(const ui::JobDraft& draft, const std::optional<ui::SavedCluster>& origin);
    void refreshTree();
    void saveSession();
    void keepUnsaved();

    Options options_;
    ui::Theme theme_;
    EntryList list_;
    std::unique_ptr<ui::ClusterWindow> window_;
    OpenEntries open_;
    EntryActions actions_;
    ui::Workbench* workbench_ = nullptr;
    std::optional<UnsavedFile> unsaved_;
    ui::UnsavedWork discarded_;  // by the user, when closing the window
    bool hasReportedUnsaved_ = false;
    QVariantList savedSession_;
    ui::EntryWatch watch_;
    QTimer jobTimer_;
    QTimer treeTimer_;
};

}  // namespace foreshard
