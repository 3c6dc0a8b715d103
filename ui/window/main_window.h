#pragma once
// The console's window: tool bar, navigation, the views, inspector, messages, menus. It joins parts
// and holds no figures of its own. In read-only mode actions that change something do not exist.
// Bridge and theme outlive it. Qt thread only.
#include "ui/bridge/health/alert_watch.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/health/health.h"
#include "ui/bridge/saved_clusters.h"
#include "ui/theme/theme.h"
#include "ui/views/pages.h"
#include "ui/window/window_parts.h"

#include <QMainWindow>
#include <QTimer>

#include <functional>

class QMenu;
class QStackedWidget;

namespace foreshard::ui {

class CommandPalette;
class HealthHeader;
struct Place;
class WhySheet;
class WindowMenus;
class WindowNews;

class MainWindow final : public QMainWindow {
    Q_OBJECT

public:
    struct Options {
        bool readOnly = false;
        QString startView = QStringLiteral("board");  // one of viewNames(); empty: as it was left
        bool persist = true;                          // keep layout and theme between starts
        SavedCluster cluster = {};                    // what is shown
    };

    // With a parent it is a part of that one's window.
    MainWindow(EngineBridge& bridge, Theme& theme, Options options, QWidget* parent = nullptr);
    ~MainWindow() override;

    // Of pages(), in their order.
    static QStringList viewNames();
    // Also accepts the name of a page. False for an unknown name.
    bool showView(const QString& name);
    QString currentView() const;

    BoardView& boardView() { return *parts_.board; }
    StatusMessageBar& messages() { return *parts_.messages; }
    KeepingActs& keeping() { return *parts_.keeping; }
    AlertWatch& alerts() { return *parts_.alerts; }
    StatusEmptyPage& emptyPage() const { return *parts_.empty; }
    // The buttons of the pages. Whoever moves them elsewhere deletes them before this window.
    QWidget& navigation() const { return *navigation_; }
    QList<QAction*> allActions() const;
    // Inserts `menu` after File, and lists its actions in the palette.
    void insertMenu(QMenu* menu);
    // The same at the top of the File menu.
    void insertFileActions(const QList<QAction*>& actions);

public Q_SLOTS:
    void openPalette();
    void showShortcuts();
    void restoreDefaultLayout();
    // Asks first, inline.
    void killNode(foreshard::NodeId node);
    // Selects what `target` names, shows its page, and goes back to its moment.
    void jump(const foreshard::ui::Target& target);
    void goTo(const foreshard::ui::Place& place);
    void askWhy(foreshard::ShardId shard, std::optional<foreshard::WallMillis> at = {});

Q_SIGNALS:
    // The engine at `endpoint` is to be watched instead.
    void connectRequested(const QString& endpoint);

protected:
    void closeEvent(QCloseEvent* event) override;

private:
    void buildCentre();
    void connectParts();
    void refresh();

    EngineBridge& bridge_;
    Theme& theme_;
    Options options_;
    QTimer timer_;
    WindowParts parts_;
    QStackedWidget* centre_ = nullptr;  // the page without an engine, or the views
    QWidget* navigation_ = nullptr;
    HealthHeader* header_ = nullptr;
    CommandPalette* palette_ = nullptr;
    WhySheet* why_ = nullptr;
    WindowMenus* menus_ = nullptr;
    WindowNews* news_ = nullptr;
};

}  // namespace foreshard::ui
