#pragma once
// WindowMenus builds the menu bar, and lists its actions for the palette and the shortcut sheet.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"
#include "ui/window/window_parts.h"

#include <QKeySequence>
#include <QList>
#include <QObject>

class QAction;
class QMenu;

namespace foreshard::ui {

class WindowMenus final : public QObject {
    Q_OBJECT

public:
    // `persist`: the user's choices are saved in the console's settings.
    WindowMenus(const WindowParts& parts, bool persist);

    // Inserts `menu` after File. The caller keeps ownership, and must keep the actions alive.
    void insertMenu(QMenu* menu);
    void insertFileActions(const QList<QAction*>& actions);
    // Enables the actions that send commands only while the engine accepts them.
    void allowCommands();

    const QList<QAction*>& actions() const { return actions_; }
    QAction* paletteAction() const { return paletteAction_; }

private:
    QAction* addTo(QMenu* menu, const QString& text, const QKeySequence& key = {});
    void buildFileMenu();
    void buildViewMenu();
    void addPageActions(QMenu* menu);
    void addFreezeAction(QMenu* menu);
    void buildThemeMenu(QMenu* menu);
    void buildLanguageMenu(QMenu* menu);
    void buildEngineMenu();
    void addShardActions(QMenu* menu);
    void buildHelpMenu();

    const WindowParts& parts_;
    MainWindow& window_;
    EngineBridge& bridge_;
    Theme& theme_;
    bool persist_;
    QList<QAction*> actions_;
    QList<QAction*> nodeActions_;  // for the selected node
    QList<QAction*> placing_;      // hidden for a partition, which has a single node
    QAction* paletteAction_ = nullptr;
    QAction* freezeAction_ = nullptr;
    QMenu* policies_ = nullptr;
};

}  // namespace foreshard::ui
