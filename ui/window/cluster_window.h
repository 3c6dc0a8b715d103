#pragma once
// The console's window. The sidebar has the tree and the pages of the entry that is shown. Beside
// it is that entry's MainWindow, the SQL workbench or the welcome page. Open entries stay connected
// while they are hidden. Knows nothing of what is behind a bridge. Qt thread only.
#include "ui/tree/entry_tree.h"
#include "ui/window/console_actions.h"
#include "ui/window/main_window.h"

#include <QTimer>
#include <QWidget>

#include <vector>

class QStackedWidget;

namespace foreshard::ui {

class WelcomePage;

class ClusterWindow final : public QWidget {
    Q_OBJECT

public:
    static constexpr std::size_t kClustersMax = 8;

    explicit ClusterWindow(Theme& theme, bool readOnly = false);

    EntryTree& tree() const { return *tree_; }
    const ConsoleActions& consoleActions() const { return actions_; }
    // The tree also lists the open entries that are not among these.
    void setEntries(std::vector<TreeEntry> entries);

    // And shows it. `bridge` lives until removed() names it, or this ends. REQUIRES: !full().
    MainWindow& add(EngineBridge& bridge, const MainWindow::Options& options);
    // Deletes `view` at once, and puts a new one in its place. removed() is not emitted.
    MainWindow& replace(MainWindow& view, EngineBridge& bridge, const MainWindow::Options& options);
    // At the next turn of the event loop, without a question.
    void remove(MainWindow& view);
    bool full() const { return clusters_.size() >= kClustersMax; }
    // False: it is not open.
    bool showCluster(const SavedCluster& cluster);
    // Takes ownership at the first call.
    void showWorkbench(QWidget& workbench);
    // Null while the workbench or the welcome page is shown.
    MainWindow* current() const;
    void showError(const Error& error);

    // The window asks before it closes while `names` gives jobs that run in this program.
    void setEmbeddedJobs(std::function<QStringList()> names) { embeddedJobs_ = std::move(names); }
    // The window stays open if `check` returns false.
    void setCloseCheck(std::function<bool()> check) { closeCheck_ = std::move(check); }
    void closeUnasked();

Q_SIGNALS:
    // The user has chosen an entry that is not open.
    void openRequested(const foreshard::ui::SavedCluster& cluster);
    void removed(const foreshard::ui::EngineBridge* bridge);

protected:
    void closeEvent(QCloseEvent* event) override;

private:
    struct Cluster {
        SavedCluster saved;
        EngineBridge* bridge;
        MainWindow* view;
    };

    QWidget* buildSidebar();
    void addKeys();
    Cluster makeView(EngineBridge& bridge, const MainWindow::Options& options);
    void showContent(QWidget& content);
    void removeNow(MainWindow& view);
    void refresh();

    Theme& theme_;
    ConsoleActions actions_;
    EntryTree* tree_;
    QStackedWidget* navigation_;
    QStackedWidget* views_;
    WelcomePage* welcome_;
    std::vector<Cluster> clusters_;
    std::vector<TreeEntry> entries_;
    std::function<QStringList()> embeddedJobs_;
    std::function<bool()> closeCheck_;
    QTimer timer_;
    bool mayClose_ = false;
};

}  // namespace foreshard::ui
