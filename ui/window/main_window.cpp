#include "ui/window/main_window.h"

#include "ui/board/board_view.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/inspector/inspector_dock.h"
#include "ui/inspector/why_sheet.h"
#include "ui/theme/formatting.h"
#include "ui/theme/icons.h"
#include "ui/views/correlation_view.h"
#include "ui/widgets/named_labels.h"
#include "ui/window/command_palette.h"
#include "ui/window/status/drawer.h"
#include "ui/window/filling_stack.h"
#include "ui/window/gate_question.h"
#include "ui/window/status/health_header.h"
#include "ui/window/keeping_acts.h"
#include "ui/window/navigation_bar.h"
#include "ui/window/page_links.h"
#include "ui/window/page_stack.h"
#include "ui/window/places.h"
#include "ui/window/popup_keys.h"
#include "ui/window/sample_guide.h"
#include "ui/window/shortcut_sheet.h"
#include "ui/window/status/state_bar.h"
#include "ui/window/status/status_message_bar.h"
#include "ui/window/status/status_panels.h"
#include "ui/window/status/survivor_panel.h"
#include "ui/window/time_strip.h"
#include "ui/window/window_menus.h"
#include "ui/window/status/window_news.h"
#include "ui/window/window_settings.h"

#include <QApplication>
#include <QCloseEvent>
#include <QMenu>
#include <QStackedWidget>
#include <QToolButton>
#include <QVBoxLayout>
#include <QWidgetAction>

#include <chrono>

namespace foreshard::ui {
namespace {

constexpr std::chrono::milliseconds kRefresh{250};
// A pause that is long enough to be seen: a busy machine must not make the board flicker.
constexpr int kHatchedAfterMs = 10 * kSnapshotPeriodMs;

}  // namespace

MainWindow::MainWindow(EngineBridge& bridge, Theme& theme, Options options, QWidget* parent)
    : QMainWindow(parent),
      bridge_(bridge),
      theme_(theme),
      options_(std::move(options)),
      parts_{*this, bridge, theme}
{
    if (parent != nullptr) setWindowFlags(Qt::Widget);
    if (options_.readOnly || options_.cluster.mode == ClusterMode::kReadOnly)
        bridge_.access().readOnly = true;
    const QString name = options_.cluster.name.isEmpty()
                             ? tr("Foreshard")
                             : tr("%1 - Foreshard").arg(options_.cluster.name);
    setWindowTitle(bridge_.readOnly() ? tr("%1 (read-only)").arg(name) : name);
    setWindowIcon(applicationIcon());
    resize(1280, 800);
    installNamedLabels();
    parts_.alerts = new AlertWatch(bridge_, this);
    buildCentre();
    parts_.inspector = new InspectorDock(bridge_, theme_, this);
    addDockWidget(Qt::RightDockWidgetArea, parts_.inspector);
    restoreDefaultLayout();
    palette_ = new CommandPalette(this);
    why_ = new WhySheet(bridge_, theme_, this);
    parts_.keeping =
        new KeepingActs({*this, bridge_, *parts_.alerts, *parts_.messages, *parts_.time,
                         [this] { return parts_.pages->currentWidget(); }, options_.cluster.name},
                        options_.persist);
    menus_ = new WindowMenus(parts_, options_.persist);
    news_ = new WindowNews(parts_);
    header_ = new HealthHeader(bridge_, *parts_.alerts, theme_, this);
    addToolBar(
        makeStateBar(options_.cluster, bridge_.readOnly(), header_, menus_->paletteAction(), this));
    linkPages(parts_);
    connectParts();
    installGateQuestion(options_.cluster.mode, bridge_, *parts_.messages);
    if (!showView(options_.startView)) parts_.pages->showPage(0);
    if (options_.persist) loadWindowSettings(parts_, options_.startView.isEmpty());
    timer_.start(kRefresh);
    new PopupKeys(this);
    refresh();
}

MainWindow::~MainWindow() = default;

QStringList MainWindow::viewNames()
{
    QStringList names;
    for (const Page& page : pages()) {
        for (const PageView& view : page.views)
            names.append(view.name);
    }
    return names;
}

void MainWindow::buildCentre()
{
    auto* centre = new QWidget(this);
    auto* row = new QHBoxLayout(centre);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(0);
    auto* column = new QVBoxLayout;
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    parts_.messages = new StatusMessageBar(theme_, centre);
    if (const auto* story =
            dynamic_cast<SampleStory*>(bridge_.property("demoStory").value<QObject*>()))
        column->addWidget(new SampleGuide(bridge_, *story, theme_, centre));
    parts_.pages = new PageStack(bridge_, theme_, centre);
    parts_.board = parts_.pages->view<BoardView>();
    centre_ = new FillingStack(centre);
    parts_.empty = new StatusEmptyPage(bridge_, theme_, centre_);
    centre_->addWidget(parts_.empty);
    centre_->addWidget(parts_.pages);
    // A small window cuts pages off, or lets them scroll, and keeps its bars.
    centre_->setMinimumSize(360, 180);
    column->addWidget(new SurvivorPanel(bridge_, theme_, centre), 3);
    column->addWidget(centre_, 1);
    parts_.time = new TimeStrip(bridge_, theme_, centre);
    parts_.drawer = new Drawer(bridge_, *parts_.alerts, theme_, centre);
    parts_.drawer->placeBesideTabs(parts_.messages);
    column->addWidget(parts_.time);
    column->addWidget(parts_.drawer);
    row->addWidget(navigation_ = makeNavigationBar(*parts_.pages, theme_, centre));
    row->addLayout(column, 1);
    setCentralWidget(centre);
}

void MainWindow::connectParts()
{
    connect(&bridge_, &EngineBridge::linkChanged, this, &MainWindow::refresh);
    connect(&bridge_, &EngineBridge::pausedChanged, this, &MainWindow::refresh);
    connect(&bridge_, &EngineBridge::figuresChanged, this, [this] {
        header_->refresh();
        if (centre_->currentWidget() == parts_.empty) refresh();
    });
    connect(header_, &HealthHeader::jumpWanted, this, &MainWindow::jump);
    connect(parts_.drawer, &Drawer::jumpWanted, this, &MainWindow::jump);
    connect(parts_.drawer, &Drawer::limitsWanted, parts_.keeping, &KeepingActs::askForLimits);
    connect(palette_, &CommandPalette::placeChosen, this, &MainWindow::goTo);
    connect(&timer_, &QTimer::timeout, this, &MainWindow::refresh);
    connect(&theme_, &Theme::changed, this, [this] {
        parts_.board->applyTheme();
        header_->applyTheme();
        parts_.empty->applyTheme();
        parts_.messages->applyTheme();
    });
}

bool MainWindow::showView(const QString& name) { return parts_.pages->showView(name); }

QString MainWindow::currentView() const { return parts_.pages->currentView().name; }

QList<QAction*> MainWindow::allActions() const { return menus_->actions(); }

void MainWindow::insertMenu(QMenu* menu) { menus_->insertMenu(menu); }

void MainWindow::insertFileActions(const QList<QAction*>& actions)
{
    menus_->insertFileActions(actions);
}

void MainWindow::refresh()
{
    parts_.alerts->look();
    header_->refresh();
    parts_.empty->refresh();
    // The header would say "connecting" beside a cluster that is known to be stopped.
    const bool explained = !bridge_.snapshot() && parts_.empty->isExplained();
    // In a narrow window, the reason for the state needs the room.
    constexpr int kLabelledFromWidth = 900;
    findChild<QToolButton*>(QStringLiteral("paletteButton"))
        ->setToolButtonStyle(width() < kLabelledFromWidth ? Qt::ToolButtonIconOnly
                                                          : Qt::ToolButtonTextBesideIcon);
    for (auto* holder : header_->parentWidget()->findChildren<QWidgetAction*>())
        if (holder->defaultWidget() == header_) holder->setVisible(!explained);
    parts_.time->refresh();
    if (bridge_.property("demoStory").isValid()) {
        // The demo's story has its own clock.
        const auto* story = parts_.pages->findChild<QWidget*>(QStringLiteral("demoStory"));
        const bool showsStory = story != nullptr && story->isVisible() && !bridge_.paused();
        parts_.time->setHidden(showsStory);
        header_->findChild<QWidget*>(QStringLiteral("wallClock"))->setHidden(showsStory);
    }
    parts_.drawer->refresh();
    const bool lost = bridge_.linkState() == LinkState::kLost;
    const bool old = bridge_.live() && bridge_.dataAgeMs() > kHatchedAfterMs;
    parts_.board->setStale(lost || (old && !bridge_.paused()));
    centre_->setCurrentIndex(bridge_.snapshot() ? 1 : 0);
    news_->refresh();
    menus_->allowCommands();
}

void MainWindow::jump(const Target& wanted)
{
    const Target target = wanted;  // A refresh replaces the row that holds the original.
    if (target.atMs != 0) bridge_.rewind(target.atMs);
    if (!target.page.isEmpty()) showView(target.page);
    if (target.shard) bridge_.selectShard(*target.shard);
    if (target.node) bridge_.selectNode(*target.node);
}

void MainWindow::goTo(const Place& place)
{
    if (place.key.empty()) return jump(place.target);
    showView(QStringLiteral("correlation"));
    parts_.pages->view<CorrelationView>()->searchKey(place.key);
}

void MainWindow::killNode(NodeId node)
{
    if (bridge_.takesCommands() && bridge_.snapshot()) ui::killNode(bridge_, node);
}

void MainWindow::askWhy(ShardId shard, std::optional<WallMillis> at) { why_->ask(shard, at); }

void MainWindow::openPalette()
{
    palette_->open(allActions(), [this](const QString& words) {
        return bridge_.snapshot() ? placesFor(*bridge_.snapshot(), words) : std::vector<Place>{};
    });
}

void MainWindow::showShortcuts()
{
    (new ShortcutSheet(shortcutGroups(allActions()), theme_.title(), this))->show();
}

void MainWindow::restoreDefaultLayout()
{
    parts_.inspector->setAllowed(true);
    resizeDocks({parts_.inspector}, {InspectorDock::kWidth}, Qt::Horizontal);
}

void MainWindow::closeEvent(QCloseEvent* event)
{
    if (options_.persist) saveWindowSettings(parts_);
    event->accept();
}

}  // namespace foreshard::ui
