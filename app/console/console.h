#pragma once
// The window, the user's jobs, and what stands behind each tab.
#include "app/console/backend.h"
#include "app/console/jobs/local_jobs.h"
#include "ui/start/job_bar.h"
#include "ui/window/cluster_window.h"

#include <QCommandLineParser>

#include <csignal>
#include <list>

namespace foreshard {

struct Showing {
    QApplication& application;
    const QCommandLineParser& parser;
    ui::MainWindow::Options options;
    ui::ThemeKind kind;
    const volatile std::sig_atomic_t& stopAsked;
};

LocalJobs::Options userJobOptions(const QString& keys = {});

class Console {
public:
    explicit Console(Showing showing);

    Status open(ui::SavedCluster cluster);
    // Returns the exit code when the window is closed. If nothing is open, the previous tabs
    // return, or the start page asks.
    int run();

private:
    struct Tab {
        ui::SavedCluster cluster;
        ui::SavedCluster linked;  // for a job: its engine while it runs, else its directory
        std::unique_ptr<Backend> backend;
        ui::MainWindow* view = nullptr;  // null: closed, or about to be
        ui::JobActions* actions = nullptr;
        ui::JobBar* bar = nullptr;
    };

    ui::JobContext jobContext() { return {theme_, jobs_, showing_.options.readOnly}; }
    Result<ui::SavedCluster> startAsJob(const ui::SavedCluster& stream);
    Result<Tab> link(const ui::SavedCluster& cluster);
    void equip(Tab& tab, ui::MainWindow& view);
    void openFrom(ui::MainWindow& view, const ui::SavedCluster& cluster, bool closesView);
    void followJob(Tab& tab);
    void closeDeleted(Tab& tab);
    // False: none could be opened.
    bool reopen();
    // Until something is open; false: the user has closed the page.
    bool ask(QWidget* parent);
    void watch();
    int show();

    Showing showing_;
    QString keys_;
    ui::Theme theme_;
    LocalJobs jobs_;
    std::list<Tab> tabs_;
    std::unique_ptr<ui::ClusterWindow> window_;
    QTimer timer_;
};

}  // namespace foreshard
