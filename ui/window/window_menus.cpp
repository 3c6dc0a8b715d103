#include "ui/window/window_menus.h"

#include "engine/common/model/scaling/recovery_target.h"
#include "ui/board/board_view.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/bridge/console_settings.h"
#include "ui/bridge/partition_texts.h"
#include "ui/forecast/forecast_view.h"
#include "ui/inspector/inspector_dock.h"
#include "ui/inspector/inspector_panel.h"
#include "ui/theme/formatting.h"
#include "ui/theme/icons.h"
#include "ui/theme/translation.h"
#include "ui/widgets/handbook.h"
#include "ui/window/keeping_acts.h"
#include "ui/window/layouts.h"
#include "ui/window/main_window.h"
#include "ui/window/page_links.h"
#include "ui/window/page_stack.h"
#include "ui/window/status/drawer.h"
#include "ui/window/status/status_message_bar.h"
#include "ui/window/time_strip.h"

#include <QAction>
#include <QActionGroup>
#include <QApplication>
#include <QMenu>
#include <QMenuBar>
#include <QTabWidget>

namespace foreshard::ui {
namespace {

// Cards and panels take the duration of their animations from the style.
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

QAction* WindowMenus::addTo(QMenu* menu, const QString& text, const QKeySequence& key)
{
    auto* action = new QAction(text, this);
    action->setShortcut(key);
    menu->addAction(action);
    actions_.append(action);
    return action;
}

WindowMenus::WindowMenus(const WindowParts& parts, bool persist)
    : QObject(&parts.window),
      parts_(parts),
      window_(parts.window),
      bridge_(parts.bridge),
      theme_(parts.theme),
      persist_(persist)
{
    // A desktop's own bar has room for one of a window's clusters only.
    if (!window_.isWindow()) window_.menuBar()->setNativeMenuBar(false);
    buildFileMenu();
    buildViewMenu();
    buildEngineMenu();
    buildHelpMenu();
    // Found last in the palette: Enter by habit must not close the window.
    actions_.move(0, actions_.size() - 1);
}

void WindowMenus::buildFileMenu()
{
    auto* file = window_.menuBar()->addMenu(tr("&File"));
    auto* quit = addTo(file, tr("&Quit"), QKeySequence(QStringLiteral("Ctrl+Q")));
    quit->setMenuRole(QAction::QuitRole);
    connect(quit, &QAction::triggered, window_.window(), &QWidget::close);
    file->insertSeparator(quit);
    const auto add = [this, file, quit](const QString& text, const QKeySequence& key, auto act) {
        auto* action = new QAction(text, this);
        action->setShortcut(key);
        file->insertAction(quit, action);
        actions_.append(action);
        connect(action, &QAction::triggered, parts_.keeping, act);
    };
    add(tr("Save this page\u2026"), QKeySequence::Save, &KeepingActs::askWhereToSave);
    add(tr("Create a report\u2026"), QKeySequence(QStringLiteral("Ctrl+R")),
        &KeepingActs::askForReport);
    add(tr("Save a recording\u2026"), {}, &KeepingActs::askWhereToRecord);
    add(tr("Save a support bundle\u2026"), {}, &KeepingActs::askWhereToBundle);
    add(tr("Add a note\u2026"), QKeySequence(QStringLiteral("Ctrl+N")), &KeepingActs::askForNote);
    add(tr("Alert thresholds\u2026"), {}, &KeepingActs::askForLimits);
    file->insertSeparator(quit);
}

void WindowMenus::buildViewMenu()
{
    auto* menu = window_.menuBar()->addMenu(tr("&View"));
    addPageActions(menu);
    menu->addSeparator();
    for (QAction* action : {parts_.board->tableAction(), parts_.board->filterAction(),
                            parts_.inspector->allowAction()}) {
        menu->addAction(action);
        actions_.append(action);
    }
    setThemedIcon(parts_.board->tableAction(), QStringLiteral("table"), theme_);
    auto* drawer =
        addTo(menu, tr("Alerts, tasks, audit, events"), QKeySequence(QStringLiteral("Ctrl+J")));
    connect(drawer, &QAction::triggered, this, [this] {
        parts_.drawer->isOpen() ? parts_.drawer->close() : parts_.drawer->open(Drawer::kAlerts);
    });
    addFreezeAction(menu);
    auto* time = addTo(menu, tr("Rewind"), QKeySequence(QStringLiteral("Ctrl+T")));
    time->setToolTip(tr("Arrow keys, comma and period move in time; End returns to live"));
    connect(time, &QAction::triggered, parts_.time, [this] { parts_.time->setFocus(); });
    menu->addSeparator();
    buildThemeMenu(menu);
    letReduceMotion(*addTo(menu, tr("Reduce motion")), window_, persist_);
    auto* layouts = menu->addMenu(tr("Layout"));
    new Layouts(
        {window_, *parts_.inspector, *parts_.drawer, [this] { return window_.currentView(); },
         [this](const QString& page) { window_.showView(page); }},
        persist_, *layouts);
    buildLanguageMenu(menu);
    auto* restore = addTo(menu, tr("Restore default layout"));
    connect(restore, &QAction::triggered, &window_, &MainWindow::restoreDefaultLayout);
}

void WindowMenus::addPageActions(QMenu* menu)
{
    std::size_t place = 0;
    for (const Page& page : pages()) {
        QAction* action = addTo(menu, page.title, keyOfPage(place));
        setThemedIcon(action, page.iconName(), theme_);
        connect(action, &QAction::triggered, this,
                [this, place] { parts_.pages->showPage(static_cast<int>(place)); });
        ++place;
    }
    QMenu* tabs = menu->addMenu(tr("Go to tab"));
    for (const Page& page : pages()) {
        for (const PageView& view : page.views) {
            if (view.title == page.title) continue;
            connect(addTo(tabs, view.title), &QAction::triggered, this,
                    [this, name = view.name] { window_.showView(name); });
        }
    }
}

void WindowMenus::addFreezeAction(QMenu* menu)
{
    freezeAction_ = addTo(menu, {}, QKeySequence(QStringLiteral("Ctrl+Space")));
    connect(freezeAction_, &QAction::triggered, this,
            [this] { bridge_.setPaused(!bridge_.paused()); });
    const auto relabel = [this] {
        const bool frozen = bridge_.paused();
        freezeAction_->setText(frozen ? tr("Go live") : tr("Freeze view"));
        freezeAction_->setIcon(
            icon(frozen ? QStringLiteral("play") : QStringLiteral("pause"), theme_));
    };
    connect(&bridge_, &EngineBridge::pausedChanged, this, relabel);
    connect(&theme_, &Theme::changed, this, relabel);
    relabel();
}

void WindowMenus::buildThemeMenu(QMenu* menu)
{
    QMenu* themes = menu->addMenu(tr("Theme"));
    auto* group = new QActionGroup(this);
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
        setThemedIcon(action, QStringLiteral("theme"), theme_);
        group->addAction(action);
        connect(action, &QAction::triggered, this,
                [this, kind = kind] { theme_.apply(*qApp, kind); });
        connect(&theme_, &Theme::changed, action,
                [this, action, kind = kind] { action->setChecked(theme_.kind() == kind); });
    }
}

void WindowMenus::buildLanguageMenu(QMenu* menu)
{
    QMenu* languages = menu->addMenu(tr("Language"));
    auto* group = new QActionGroup(this);
    const QString kept = persist_ ? savedLanguage() : QString();
    const auto add = [&](const QString& code, const QString& title) {
        auto* action = addTo(languages, title);
        action->setCheckable(true);
        action->setChecked(kept == code);
        group->addAction(action);
        connect(action, &QAction::triggered, this, [this, code] {
            if (persist_) saveLanguage(code);
            parts_.messages->showNews(tr("The language changes at the next start."));
        });
    };
    add({}, tr("System language"));
    for (const Language& language : kLanguages)
        add(QLatin1String(language.code), QString::fromUtf8(language.name));
}

void WindowMenus::buildEngineMenu()
{
    auto* menu = window_.menuBar()->addMenu(tr("&Engine"));
    auto* why = addTo(menu, tr("Explain the selected shard"), QKeySequence(Qt::Key_Y));
    connect(why, &QAction::triggered, this, [this] {
        if (const auto shard = bridge_.selectedShard()) return window_.askWhy(*shard);
        parts_.messages->showNews(
            tr("Select a shard first: click its card, or use the arrow keys."));
    });
    connect(parts_.inspector->panel(), &InspectorPanel::whyRequested, why, &QAction::trigger);
    connect(addTo(menu, tr("Show the log")), &QAction::triggered, this, [this] {
        window_.showView(QStringLiteral("machines"));
        window_.findChild<QTabWidget*>(QStringLiteral("machineTabs"))->setCurrentIndex(0);
        window_.findChild<QWidget*>(QStringLiteral("logFilter"))->setFocus();
    });
    // Their own page has the keys.
    const auto* forecast = parts_.pages->view<ForecastView>();
    for (QAction* action : forecast->actions()) {
        menu->addAction(action);
        actions_.append(action);
    }
    connect(forecast->rehearseAction(), &QAction::triggered, this,
            [this] { window_.showView(QStringLiteral("forecast")); });
    if (bridge_.readOnly()) return;
    addShardActions(menu);
    menu->addSeparator();
    policies_ = menu->addMenu(tr("Interval policy"));
    const IntervalPolicySetting settings[] = {
        {PolicyKind::kClasses, 500}, targetPolicy(1000),        targetPolicy(5000),
        {PolicyKind::kFixed, 100},   {PolicyKind::kFixed, 500}, {PolicyKind::kFixed, 1000},
    };
    for (const auto& setting : settings) {
        auto* action = addTo(policies_, tr("Intervals %1").arg(policyText(setting)));
        action->setCheckable(true);
        connect(policies_, &QMenu::aboutToShow, action, [this, action, setting] {
            action->setChecked(bridge_.snapshot() && bridge_.snapshot()->policy == setting);
            // Detecting the loss of a machine takes longer.
            action->setVisible(setting != targetPolicy(1000) || action->isChecked()
                               || !bridge_.snapshot() || bridge_.snapshot()->partitions.empty());
        });
        connect(action, &QAction::triggered, this, [this, setting] {
            if (!bridge_.takesCommands() || !bridge_.snapshot()) return;
            setPolicy(bridge_, setting);
        });
    }
    allowCommands();
}

void WindowMenus::addShardActions(QMenu* menu)
{
    menu->addSeparator();
    for (QAction* action : parts_.board->shardActions()) {
        menu->addAction(action);
        actions_.append(action);
    }
    menu->addSeparator();
    const auto add = [this, menu](const QString& text, auto act) {
        auto* action = addTo(menu, text);
        nodeActions_.append(action);
        connect(action, &QAction::triggered, this, [this, act] {
            if (const auto selected = bridge_.selectedNode()) act(*selected);
        });
        return action;
    };
    placing_ = {add(tr("Drain\u2026"), [this](NodeId one) { draftDrain(parts_, one); }),
                add(tr("Cordon or uncordon"), [this](NodeId one) { toggleCordon(bridge_, one); })};
    QAction* kill = add(tr("Kill (drill)\u2026"), [this](NodeId one) { window_.killNode(one); });
    setThemedIcon(kill, QStringLiteral("kill"), theme_);
    connect(&bridge_, &EngineBridge::selectionChanged, this, &WindowMenus::allowCommands);
    connect(&bridge_, &EngineBridge::clusterReplaced, this, &WindowMenus::allowCommands);
}

void WindowMenus::buildHelpMenu()
{
    auto* menu = window_.menuBar()->addMenu(tr("&Help"));
    paletteAction_ = addTo(menu, tr("Find a command"), QKeySequence(QStringLiteral("Ctrl+K")));
    connect(paletteAction_, &QAction::triggered, &window_, &MainWindow::openPalette);
    setThemedIcon(paletteAction_, QStringLiteral("search"), theme_);
    auto* book = addTo(menu, tr("Handbook"), QKeySequence::HelpContents);
    connect(book, &QAction::triggered, this, [this] {
        auto* handbook = new Handbook(theme_, &window_);
        handbook->show();  // gives the list its size before it scrolls
        if (!handbook->openChapter(parts_.pages->currentView().title))
            handbook->openChapter(parts_.pages->currentPage().title);
    });
    connect(addTo(menu, tr("SQL reference")), &QAction::triggered, this, [this] {
        auto* handbook = new Handbook(theme_, &window_);
        handbook->show();
        handbook->openSqlReference();
    });
    auto* keys = addTo(menu, tr("Shortcuts"), QKeySequence(QStringLiteral("?")));
    connect(keys, &QAction::triggered, &window_, &MainWindow::showShortcuts);
    auto* about = addTo(menu, tr("About Foreshard"));
    about->setMenuRole(QAction::AboutRole);
    connect(about, &QAction::triggered, this, [this] {
        parts_.messages->showNews(tr("Foreshard %1: dynamic data sharding with predictive "
                                     "checkpointing. GPL-3.0-or-later.")
                                      .arg(QApplication::applicationVersion()));
    });
}

void WindowMenus::insertMenu(QMenu* menu)
{
    window_.menuBar()->insertMenu(window_.menuBar()->actions().at(1), menu);
    for (QAction* action : menu->actions()) {
        if (!action->isSeparator()) actions_.insert(actions_.size() - 1, action);
    }
}

void WindowMenus::insertFileActions(const QList<QAction*>& actions)
{
    QMenu* file = window_.menuBar()->actions().constFirst()->menu();
    file->insertActions(file->actions().constFirst(), actions);
    for (QAction* action : actions)
        actions_.insert(actions_.size() - 1, action);
}

void WindowMenus::allowCommands()
{
    if (policies_ == nullptr) return;
    for (QAction* action : nodeActions_)
        action->setEnabled(bridge_.selectedNode().has_value() && bridge_.takesCommands());
    for (QAction* action : placing_)
        action->setVisible(!isOnePartition(bridge_.newest().get()));
    policies_->setEnabled(bridge_.takesCommands());
}

}  // namespace foreshard::ui
