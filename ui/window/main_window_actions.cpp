// The window's menus, shortcuts and icons.
#include "ui/board/board_view.h"
#include "ui/bridge/console_settings.h"
#include "ui/bridge/shard_commands.h"
#include "ui/theme/formatting.h"
#include "ui/theme/icons.h"
#include "ui/theme/translation.h"
#include "ui/views/forecast_view.h"
#include "ui/window/command_palette.h"
#include "ui/window/drawer.h"
#include "ui/window/handbook.h"
#include "ui/window/inspector_panel.h"
#include "ui/window/keeping_acts.h"
#include "ui/window/layouts.h"
#include "ui/window/main_window.h"
#include "ui/window/places.h"
#include "ui/window/shortcut_sheet.h"
#include "ui/window/status_message_bar.h"
#include "ui/window/status_panels.h"
#include "ui/window/time_strip.h"
#include "ui/window/tour.h"

#include <QAction>
#include <QActionGroup>
#include <QApplication>
#include <QButtonGroup>
#include <QDockWidget>
#include <QMenu>
#include <QMenuBar>
#include <QStackedWidget>
#include <QToolButton>

namespace foreshard::ui {
namespace {

// Whatever travels, a card or a panel, asks its style how long that may take.
void letReduceMotion(QAction& action, QWidget& window, bool persist)
{
    const QString key = QStringLiteral("window/reduce_motion");
    action.setCheckable(true);
    QObject::connect(&action, &QAction::toggled, &window, [&window, persist, key](bool on) {
        window.setStyleSheet(on ? QStringLiteral("* { widget-animation-duration: 0; }")
                                : QString());
        if (persist) consoleSettings().setValue(key, on);
    });
    action.setChecked(persist && consoleSettings().value(key).toBool());
}

}  // namespace

QAction* MainWindow::addTo(QMenu* menu, const QString& text, const QKeySequence& key)
{
    auto* action = new QAction(text, this);
    action->setShortcut(key);
    menu->addAction(action);
    actions_.append(action);
    return action;
}

void MainWindow::buildMenus()
{
    // A desktop's own bar has room for one of a window's clusters only.
    if (!isWindow()) menuBar()->setNativeMenuBar(false);
    buildFileMenu();
    buildViewMenu();
    buildEngineMenu();
    buildShardMenus();
    buildHelpMenu();
    // Found last in the palette: Enter by habit must not close the window.
    actions_.move(0, actions_.size() - 1);
}

void MainWindow::buildFileMenu()
{
    auto* file = menuBar()->addMenu(tr("&File"));
    auto* quit = addTo(file, tr("&Quit"), QKeySequence(QStringLiteral("Ctrl+Q")));
    quit->setMenuRole(QAction::QuitRole);
    connect(quit, &QAction::triggered, window(), &QWidget::close);
    file->insertSeparator(quit);
    const auto add = [this, file, quit](const QString& text, const QKeySequence& key, auto act) {
        auto* action = new QAction(text, this);
        action->setShortcut(key);
        file->insertAction(quit, action);
        actions_.append(action);
        connect(action, &QAction::triggered, keeping_, act);
    };
    auto* other = addTo(file, tr("Open a cluster or file\u2026"), QKeySequence::Open);
    connect(other, &QAction::triggered, this, &MainWindow::startRequested);
    connect(empty_, &StatusEmptyPage::startRequested, other, &QAction::trigger);
    file->insertAction(quit, other);
    file->insertSeparator(quit);
    add(tr("Save this page\u2026"), QKeySequence::Save, &KeepingActs::askWhereToSave);
    add(tr("Create a report\u2026"), QKeySequence(QStringLiteral("Ctrl+R")),
        &KeepingActs::askForReport);
    add(tr("Save the last ten minutes\u2026"), {}, &KeepingActs::askWhereToRecord);
    add(tr("Add a note\u2026"), QKeySequence(QStringLiteral("Ctrl+N")), &KeepingActs::askForNote);
    add(tr("Alert thresholds\u2026"), {}, &KeepingActs::askForLimits);
    file->insertSeparator(quit);
}

void MainWindow::buildViewMenu()
{
    auto* menu = menuBar()->addMenu(tr("&View"));
    for (std::size_t i = 0; i < pages_.size(); ++i) {
        auto* action = addTo(menu, pages_[i].title, keyOfPage(i));
        viewActions_.append(action);
        connect(action, &QAction::triggered, this, [this, i] { showPage(i); });
    }
    menu->addSeparator();
    for (QAction* action : {board_->tableAction(), board_->filterAction()}) {
        menu->addAction(action);
        actions_.append(action);
    }
    QAction* inspector = inspectorDock_->toggleViewAction();
    inspector->setShortcut(QKeySequence(QStringLiteral("Ctrl+I")));
    menu->addAction(inspector);
    actions_.append(inspector);
    auto* drawer =
        addTo(menu, tr("Alerts, tasks, audit, events"), QKeySequence(QStringLiteral("Ctrl+J")));
    connect(drawer, &QAction::triggered, this,
            [this] { drawer_->isOpen() ? drawer_->close() : drawer_->open(Drawer::kAlerts); });
    auto* time = addTo(menu, tr("Rewind"), QKeySequence(QStringLiteral("Ctrl+T")));
    time->setToolTip(tr("Arrow keys, comma and period move in time; End returns to live"));
    connect(time, &QAction::triggered, time_, [this] { time_->setFocus(); });
    menu->addSeparator();
    QMenu* themes = menu->addMenu(tr("Theme"));
    themeActions_ = new QActionGroup(this);
    const std::pair<ThemeKind, QString> kinds[] = {
        {ThemeKind::kSystem, tr("System theme")},
        {ThemeKind::kDark, tr("Dark theme")},
        {ThemeKind::kLight, tr("Light theme")},
        {ThemeKind::kHighContrast, tr("High contrast theme")},
    };
    for (const auto& [kind, title] : kinds) {
        auto* action = addTo(themes, title);
        action->setCheckable(true);
        action->setChecked(theme_.kind() == kind);
        action->setData(static_cast<int>(kind));
        themeActions_->addAction(action);
        connect(action, &QAction::triggered, this, [this, kind = kind] { chooseTheme(kind); });
    }
    letReduceMotion(*addTo(menu, tr("Reduce motion")), *this, options_.persist);
    auto* layouts = menu->addMenu(tr("Layout"));
    new Layouts({*this, *inspectorDock_, *drawer_, [this] { return currentView(); },
                 [this](const QString& page) { showView(page); }},
                options_.persist, *layouts);
    buildLanguageMenu(menu);
    auto* restore = addTo(menu, tr("Restore default layout"));
    connect(restore, &QAction::triggered, this, &MainWindow::restoreDefaultLayout);
}

void MainWindow::buildLanguageMenu(QMenu* menu)
{
    QMenu* languages = menu->addMenu(tr("Language"));
    auto* group = new QActionGroup(this);
    const QString kept = options_.persist ? savedLanguage() : QString();
    const auto add = [&](const QString& code, const QString& title) {
        auto* action = addTo(languages, title);
        action->setCheckable(true);
        action->setChecked(kept == code);
        group->addAction(action);
        connect(action, &QAction::triggered, this, [this, code] {
            if (options_.persist) saveLanguage(code);
            messages_->showNews(tr("The language changes at the next start."));
        });
    };
    add({}, tr("System language"));
    for (const Language& language : kLanguages)
        add(QLatin1String(language.code), QString::fromUtf8(language.name));
}

void MainWindow::buildEngineMenu()
{
    auto* menu = menuBar()->addMenu(tr("&Engine"));
    pauseAction_ = addTo(menu, tr("Pause"), QKeySequence(QStringLiteral("Ctrl+Space")));
    connect(pauseAction_, &QAction::triggered, this,
            [this] { bridge_.setPaused(!bridge_.paused()); });
    pauseButton_->setDefaultAction(pauseAction_);
    refreshPauseAction();
    auto* why = addTo(menu, tr("Explain the selected shard"), QKeySequence(Qt::Key_Y));
    connect(why, &QAction::triggered, this, [this] {
        if (const auto shard = bridge_.selectedShard()) return askWhy(*shard);
        messages_->showNews(tr("Select a shard first: click its card, or use the arrow keys."));
    });
    connect(inspector_, &InspectorPanel::whyRequested, why, &QAction::trigger);
    // Their own page has the keys.
    const auto* forecast = views_->findChild<ForecastView*>();
    for (QAction* action : forecast->actions()) {
        menu->addAction(action);
        actions_.append(action);
    }
    connect(forecast->rehearseAction(), &QAction::triggered, this,
            [this] { showView(QStringLiteral("forecast")); });
    if (bridge_.readOnly()) return;
    policies_ = menu->addMenu(tr("Interval policy"));
    const IntervalPolicySetting settings[] = {
        {PolicyKind::kClasses, 500}, {PolicyKind::kPromise, 500}, {PolicyKind::kFixed, 100},
        {PolicyKind::kFixed, 500},   {PolicyKind::kFixed, 1000},
    };
    for (const auto& setting : settings) {
        auto* action = addTo(policies_, tr("Intervals %1").arg(policyText(setting)));
        action->setCheckable(true);
        connect(policies_, &QMenu::aboutToShow, action, [this, action, setting] {
            action->setChecked(bridge_.snapshot() && bridge_.snapshot()->policy == setting);
        });
        connect(action, &QAction::triggered, this, [this, setting] {
            if (!bridge_.takesCommands() || !bridge_.snapshot()) return;
            const auto question = [this, setting] {
                return tr("Change the interval policy of all %1 shards to %2? The current policy "
                          "is %3.")
                    .arg(bridge_.snapshot()->shards.size())
                    .arg(policyText(setting), policyText(bridge_.snapshot()->policy));
            };
            messages_->ask(question, tr("Set for all shards"),
                           [this, setting] { setPolicy(bridge_, setting); });
        });
    }
}

void MainWindow::buildShardMenus()
{
    if (bridge_.readOnly()) return;
    auto* shard = menuBar()->addMenu(tr("&Shard"));
    for (QAction* action : board_->shardActions()) {
        shard->addAction(action);
        actions_.append(action);
    }
    auto* node = menuBar()->addMenu(tr("&Node"));
    const auto add = [this, node](const QString& text, auto act) {
        auto* action = addTo(node, text);
        nodeActions_.append(action);
        connect(action, &QAction::triggered, this, [this, act] {
            if (const auto selected = bridge_.selectedNode()) act(*selected);
        });
        return action;
    };
    add(tr("Drain the selected node\u2026"), [this](NodeId one) { drainNode(one); });
    add(tr("Cordon or uncordon the selected node"),
        [this](NodeId one) { toggleCordon(bridge_, one); });
    killAction_ =
        add(tr("Kill the selected node (drill)\u2026"), [this](NodeId one) { killNode(one); });
    connect(&bridge_, &EngineBridge::selectionChanged, this, &MainWindow::allowCommands);
    allowCommands();
}

void MainWindow::buildHelpMenu()
{
    auto* menu = menuBar()->addMenu(tr("&Help"));
    paletteAction_ = addTo(menu, tr("Find a command"), QKeySequence(QStringLiteral("Ctrl+K")));
    connect(paletteAction_, &QAction::triggered, this, &MainWindow::openPalette);
    paletteButton_->setDefaultAction(paletteAction_);
    auto* book = addTo(menu, tr("Handbook"), QKeySequence::HelpContents);
    connect(book, &QAction::triggered, this, [this] {
        auto* handbook = new Handbook(theme_, this);
        handbook->openChapter(pages_[static_cast<std::size_t>(views_->currentIndex())].title);
        handbook->show();
    });
    auto* tour = addTo(menu, tr("Tour in five steps"));
    connect(tour, &QAction::triggered, tour_, &Tour::begin);
    auto* keys = addTo(menu, tr("Shortcuts"), QKeySequence(QStringLiteral("?")));
    connect(keys, &QAction::triggered, this, &MainWindow::showShortcuts);
    auto* about = addTo(menu, tr("About Foreshard"));
    about->setMenuRole(QAction::AboutRole);
    connect(about, &QAction::triggered, this, [this] {
        messages_->showNews(tr("Foreshard %1: dynamic data sharding with predictive "
                               "checkpointing. GPL-3.0-or-later.")
                                .arg(QApplication::applicationVersion()));
    });
}

void MainWindow::addIcons()
{
    int index = 0;
    for (const Page& page : pages_) {
        navigation_->button(index)->setIcon(icon(page.name, theme_));
        viewActions_[index++]->setIcon(icon(page.name, theme_));
    }
    board_->tableAction()->setIcon(icon(QStringLiteral("table"), theme_));
    inspectorDock_->toggleViewAction()->setIcon(icon(QStringLiteral("inspector"), theme_));
    for (QAction* action : themeActions_->actions())
        action->setIcon(icon(QStringLiteral("theme"), theme_));
    paletteAction_->setIcon(icon(QStringLiteral("search"), theme_));
    if (killAction_ != nullptr) killAction_->setIcon(icon(QStringLiteral("kill"), theme_));
    refreshPauseAction();
}

void MainWindow::refreshPauseAction()
{
    const bool paused = bridge_.paused();
    pauseAction_->setText(paused ? tr("Go live") : tr("Pause"));
    pauseAction_->setIcon(icon(paused ? QStringLiteral("play") : QStringLiteral("pause"), theme_));
}

void MainWindow::chooseTheme(ThemeKind kind)
{
    if (auto* application = qobject_cast<QApplication*>(QCoreApplication::instance()))
        theme_.apply(*application, kind);
}

void MainWindow::markTheme()
{
    for (QAction* action : themeActions_->actions())
        action->setChecked(action->data().toInt() == static_cast<int>(theme_.kind()));
}

void MainWindow::openPalette()
{
    palette_->open(actions_, [this](const QString& words) {
        return bridge_.snapshot() ? placesFor(*bridge_.snapshot(), words) : std::vector<Place>{};
    });
}

void MainWindow::showShortcuts()
{
    (new ShortcutSheet(shortcutGroups(actions_), theme_.title(), this))->show();
}

}  // namespace foreshard::ui
