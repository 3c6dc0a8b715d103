#pragma once
// The window around the clusters that are open: a MainWindow for each, and from the second on a row
// of tabs with name, colour, state and alerts. Those that are not looked at go on listening. It
// knows nothing of what stands behind a bridge. Qt thread only.
#include "ui/window/main_window.h"

#include <QTimer>
#include <QWidget>

#include <vector>

class QStackedWidget;
class QTabBar;

namespace foreshard::ui {

class ClusterWindow final : public QWidget {
    Q_OBJECT

public:
    static constexpr std::size_t kClustersMax = 8;

    explicit ClusterWindow(Theme& theme);

    // And shows it. `bridge` lives until removed() names it, or this ends. REQUIRES: !full().
    MainWindow& add(EngineBridge& bridge, const MainWindow::Options& options);
    // Deletes `view` at once, and puts a new one in its tab. removed() is not emitted.
    MainWindow& replace(MainWindow& view, EngineBridge& bridge, const MainWindow::Options& options);
    // The window asks before it closes while `names` gives jobs that run in this program.
    void setEmbeddedJobs(std::function<QStringList()> names) { embeddedJobs_ = std::move(names); }
    bool full() const { return clusters_.size() >= kClustersMax; }
    std::vector<SavedCluster> clusters() const;
    // False: it is not open.
    bool showCluster(const SavedCluster& cluster);
    // REQUIRES: one was added.
    MainWindow& current() const;
    // At the next turn of the event loop, without a question. With the last one the window closes.
    void remove(MainWindow& view);
    // Also while jobs run in this program.
    void closeUnasked();

Q_SIGNALS:
    void removed(const foreshard::ui::EngineBridge* bridge);

protected:
    void closeEvent(QCloseEvent* event) override;

private:
    struct Cluster {
        SavedCluster saved;
        EngineBridge* bridge;
        MainWindow* view;
    };

    void addKeys();
    void addCloseButton(int tab, MainWindow& view);
    void showTab(int tab);
    void removeNow(MainWindow& view);
    void refresh();
    void applyTheme();

    Theme& theme_;
    QTabBar* tabs_;
    QStackedWidget* views_;
    std::vector<Cluster> clusters_;  // as the tabs and the views
    std::function<QStringList()> embeddedJobs_;
    QTimer timer_;
    bool mayClose_ = false;
};

}  // namespace foreshard::ui
