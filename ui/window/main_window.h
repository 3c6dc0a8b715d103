#pragma once
// The console's window: tool bar, navigation, the views, inspector, status, menus. It joins parts
// and holds no figures of its own. In read-only mode actions that change something do not exist.
// Bridge and theme outlive it. Qt thread only.
#include "ui/bridge/alert_watch.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/health.h"
#include "ui/bridge/saved_clusters.h"
#include "ui/theme/theme.h"
#include "ui/views/pages.h"

#include <QMainWindow>
#include <QTimer>

#include <functional>

class QActionGroup;
class QButtonGroup;
class QDockWidget;
class QMenu;
class QStackedWidget;
class QToolButton;

namespace foreshard::ui {

class BoardView;
class CommandPalette;
class Drawer;
class HealthHeader;
class InspectorPanel;
class KeepingActs;
struct Place;
class StatusEmptyPage;
class StatusMessageBar;
class StatusStrip;
class TimeStrip;
class Tour;
class WhySheet;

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
    // False for an unknown name.
    bool showView(const QString& name);
    QString currentView() const;
    // Asks first, then `act` is done; false: there is nothing to ask.
    bool endsSomebodysStream(const QString& verb, std::function<void()> act);

    BoardView& boardView() { return *board_; }
    StatusMessageBar& messages() { return *messages_; }
    KeepingActs& keeping() { return *keeping_; }
    AlertWatch& alerts() { return *alerts_; }
    Tour& tour() { return *tour_; }
    QList<QAction*> allActions() const { return actions_; }

public Q_SLOTS:
    void openPalette();
    void showShortcuts();
    void restoreDefaultLayout();
    // Also while an engine in this program reads somebody's stream.
    void closeUnasked();
    // Asks first, inline.
    void killNode(foreshard::NodeId node);
    // Drafts the plan, on the board.
    void drainNode(foreshard::NodeId node);
    // Selects what `target` names, shows its page, and goes back to its moment.
    void jump(const foreshard::ui::Target& target);
    void goTo(const foreshard::ui::Place& place);
    void askWhy(foreshard::ShardId shard, std::optional<foreshard::WallMillis> at = {});

Q_SIGNALS:
    // The engine at `endpoint` is to be watched instead.
    void connectRequested(const QString& endpoint);
    // Something else is to be seen as well.
    void startRequested();

protected:
    bool eventFilter(QObject* watched, QEvent* event) override;
    void closeEvent(QCloseEvent* event) override;

private:
    void buildCentre();
    QWidget* buildNavigation(QWidget* parent);
    void buildToolBar();
    QWidget* buildMark(QWidget* parent);  // the cluster's name on its colour
    void buildInspector();
    void buildMenus();
    void buildViewMenu();
    void buildFileMenu();
    void buildLanguageMenu(QMenu* menu);
    void buildEngineMenu();
    void buildShardMenus();
    void buildHelpMenu();
    void connectPages();
    void connectBridge();

    QAction* addTo(QMenu* menu, const QString& text, const QKeySequence& key = {});
    void addIcons();
    void chooseTheme(ThemeKind kind);
    void markTheme();
    void handleReply(const CommandReply& reply);
    void handleLink();
    void refresh();
    void refreshPauseAction();
    void showPage(std::size_t page);  // its place in pages_
    void refreshStanding();
    void checkStored();
    void allowCommands();
    void loadLayout();
    void saveLayout() const;

    EngineBridge& bridge_;
    Theme& theme_;
    Options options_;
    QTimer timer_;
    AlertWatch* alerts_ = nullptr;
    KeepingActs* keeping_ = nullptr;
    const std::vector<Page> pages_ = pages();
    QStackedWidget* centre_ = nullptr;  // the page without an engine, or the views
    QStackedWidget* views_ = nullptr;   // as pages_
    QButtonGroup* navigation_ = nullptr;
    QWidget* dim_ = nullptr;
    BoardView* board_ = nullptr;
    StatusEmptyPage* empty_ = nullptr;
    StatusMessageBar* messages_ = nullptr;
    HealthHeader* header_ = nullptr;
    TimeStrip* time_ = nullptr;
    Drawer* drawer_ = nullptr;
    Tour* tour_ = nullptr;
    StatusStrip* strip_ = nullptr;
    InspectorPanel* inspector_ = nullptr;
    QDockWidget* inspectorDock_ = nullptr;
    QToolButton* pauseButton_ = nullptr;
    QToolButton* paletteButton_ = nullptr;
    CommandPalette* palette_ = nullptr;
    WhySheet* why_ = nullptr;
    QAction* pauseAction_ = nullptr;
    QAction* killAction_ = nullptr;
    QList<QAction*> nodeActions_;  // for the selected node
    QMenu* policies_ = nullptr;
    QAction* paletteAction_ = nullptr;
    QActionGroup* themeActions_ = nullptr;
    QList<QAction*> viewActions_;  // as pages_
    QList<QAction*> actions_;
    QByteArray defaultState_;
    bool checked_ = false;  // what is stored
    bool mayClose_ = false;
};

}  // namespace foreshard::ui
