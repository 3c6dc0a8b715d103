#include "ui/window/main_window.h"

#include "engine/base/check.h"
#include "ui/board/board_view.h"
#include "ui/bridge/console_settings.h"
#include "ui/bridge/shard_commands.h"
#include "ui/bridge/work_aside.h"
#include "ui/theme/formatting.h"
#include "ui/theme/icons.h"
#include "ui/timeline/timeline_view.h"
#include "ui/views/correlation_view.h"
#include "ui/views/events_view.h"
#include "ui/views/forecast_view.h"
#include "ui/views/load_charts.h"
#include "ui/views/operators_view.h"
#include "ui/views/results_view.h"
#include "ui/widgets/dim_layer.h"
#include "ui/widgets/named_labels.h"
#include "ui/window/command_palette.h"
#include "ui/window/drawer.h"
#include "ui/window/guarded_mode.h"
#include "ui/window/health_header.h"
#include "ui/window/inspector_panel.h"
#include "ui/window/keeping_acts.h"
#include "ui/window/places.h"
#include "ui/window/standing.h"
#include "ui/window/status_message_bar.h"
#include "ui/window/status_panels.h"
#include "ui/window/time_strip.h"
#include "ui/window/tour.h"
#include "ui/window/why_sheet.h"

#include <QAction>
#include <QActionGroup>
#include <QApplication>
#include <QButtonGroup>
#include <QCloseEvent>
#include <QDockWidget>
#include <QKeyEvent>
#include <QLabel>
#include <QMenu>
#include <QSettings>
#include <QStackedWidget>
#include <QStatusBar>
#include <QStyle>
#include <QToolBar>
#include <QToolButton>
#include <QVBoxLayout>

#include <algorithm>
#include <chrono>

namespace foreshard::ui {
namespace {

constexpr int kLayoutVersion = 1;
constexpr int kNavigationWidth = 92;
constexpr int kInspectorWidth = 288;
constexpr std::chrono::milliseconds kRefresh{250};
// More is read only when somebody asks, on the Correlation page.
constexpr std::uint64_t kCheckedBytesMax = 4ULL << 30U;
// A pause that is long enough to be seen: a busy machine must not make the board flicker.
constexpr int kHatchedAfterMs = 10 * kSnapshotPeriodMs;

QString killQuestion(const ClusterSnapshot& snapshot, NodeId node)
{
    std::uint64_t records = 0;
    int shards = 0;
    for (const auto& shard : snapshot.shards) {
        if (shard.node != node) continue;
        ++shards;
        records += shard.bufferedRecords;
    }
    return QObject::tr(
               "Kill %1 as a drill? The node stops immediately and is restarted; its %2 shards are "
               "being restored and replay about %3 records. No records are lost.")
        .arg(nodeName(node))
        .arg(shards)
        .arg(formatCount(records));
}

}  // namespace

MainWindow::MainWindow(EngineBridge& bridge, Theme& theme, Options options, QWidget* parent)
    : QMainWindow(parent), bridge_(bridge), theme_(theme), options_(std::move(options))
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
    alerts_ = new AlertWatch(bridge_, this);
    buildCentre();
    buildToolBar();
    buildInspector();
    strip_ = new StatusStrip(bridge_, theme_, statusBar());
    palette_ = new CommandPalette(this);
    why_ = new WhySheet(bridge_, theme_, this);
    keeping_ = new KeepingActs(
        {*this, bridge_, *alerts_, *messages_, *time_, [this] { return views_->currentWidget(); }},
        options_.persist);
    buildMenus();
    addIcons();
    connectBridge();
    applyGuardedMode(options_.cluster.mode, bridge_, board_->board(), *messages_);
    if (!showView(options_.startView)) showPage(0);
    defaultState_ = saveState(kLayoutVersion);
    if (options_.persist) loadLayout();
    timer_.start(kRefresh);
    qApp->installEventFilter(this);
    handleLink();
    refresh();
}

MainWindow::~MainWindow() = default;

QStringList MainWindow::viewNames()
{
    QStringList names;
    for (const Page& page : pages())
        names.append(page.name);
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
    messages_ = new StatusMessageBar(theme_, centre);
    column->addWidget(messages_);
    tour_ = new Tour(bridge_, theme_, centre);
    connect(tour_, &Tour::pageWanted, this, &MainWindow::showView);
    column->addWidget(tour_);
    views_ = new QStackedWidget(centre);
    for (const Page& page : pages_)
        views_->addWidget(page.make(bridge_, theme_, views_));
    // The window offers the board's actions in its menus, on every page.
    board_ = views_->findChild<BoardView*>();
    FS_CHECK(board_ != nullptr);
    auto* shown = new QWidget(centre);
    auto* layers = new QGridLayout(shown);
    layers->setContentsMargins(0, 0, 0, 0);
    layers->addWidget(views_, 0, 0);
    dim_ = new DimLayer(theme_, shown);
    layers->addWidget(dim_, 0, 0);
    centre_ = new QStackedWidget(centre);
    empty_ = new StatusEmptyPage(bridge_, theme_, centre_);
    centre_->addWidget(empty_);
    centre_->addWidget(shown);
    // A small window cuts pages off, or lets them scroll, and keeps its bars.
    centre_->setMinimumSize(360, 180);
    column->addWidget(centre_, 1);
    time_ = new TimeStrip(bridge_, theme_, centre);
    drawer_ = new Drawer(bridge_, *alerts_, theme_, centre);
    column->addWidget(time_);
    column->addWidget(drawer_);
    row->addWidget(buildNavigation(centre));
    row->addLayout(column, 1);
    setCentralWidget(centre);
}

QWidget* MainWindow::buildNavigation(QWidget* parent)
{
    auto* bar = new QFrame(parent);
    bar->setObjectName(QStringLiteral("navigation"));
    bar->setProperty("role", QStringLiteral("navigation"));
    bar->setFixedWidth(kNavigationWidth);
    auto* column = new QVBoxLayout(bar);
    column->setContentsMargins(space::kUnit, space::kBetweenCards, space::kUnit, 0);
    column->setSpacing(space::kUnit / 2);
    navigation_ = new QButtonGroup(this);
    int number = 0;
    for (const Page& page : pages_) {
        auto* button = new QToolButton(bar);
        button->setText(page.title);
        button->setFont(theme_.label());
        button->setCheckable(true);
        button->setToolButtonStyle(Qt::ToolButtonTextUnderIcon);
        button->setIconSize(QSize(20, 20));
        button->setFixedSize(kNavigationWidth - 2 * space::kUnit, 48);
        navigation_->addButton(button, number);
        button->setToolTip(tr("%1 (%2)").arg(
            page.title,
            keyOfPage(static_cast<std::size_t>(number++)).toString(QKeySequence::NativeText)));
        column->addWidget(button);
    }
    column->addStretch(1);
    connect(navigation_, &QButtonGroup::idToggled, this, [this](int id, bool on) {
        if (on) showPage(static_cast<std::size_t>(id));  // a screen reader makes no click
    });
    return bar;
}

void MainWindow::buildToolBar()
{
    auto* bar = addToolBar(tr("State"));
    bar->setObjectName(QStringLiteral("stateBar"));
    bar->setMovable(false);
    bar->setIconSize(QSize(16, 16));
    bar->setContextMenuPolicy(Qt::PreventContextMenu);
    if (!options_.cluster.name.isEmpty()) bar->addWidget(buildMark(bar));
    header_ = new HealthHeader(bridge_, *alerts_, theme_, bar);
    bar->addWidget(header_);
    if (bridge_.readOnly()) {
        auto* lock = new QLabel(tr("read-only"), bar);
        lock->setProperty("role", QStringLiteral("accent"));
        bar->addWidget(lock);
    }
    paletteButton_ = new QToolButton(bar);
    paletteButton_->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    pauseButton_ = new QToolButton(bar);
    pauseButton_->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    bar->addWidget(paletteButton_);
    bar->addWidget(pauseButton_);
}

QWidget* MainWindow::buildMark(QWidget* parent)
{
    auto* mark = new QLabel(options_.cluster.name, parent);
    mark->setTextFormat(Qt::PlainText);
    mark->setAccessibleName(tr("Cluster"));
    const char* const roles[] = {"mark", "mark-production", "mark-staging", "mark-test"};
    mark->setProperty("role",
                      QLatin1String(roles[static_cast<std::size_t>(options_.cluster.colour)]));
    return mark;
}

void MainWindow::buildInspector()
{
    inspectorDock_ = new QDockWidget(tr("Inspector"), this);
    inspectorDock_->setObjectName(QStringLiteral("inspector"));
    inspectorDock_->setFeatures(QDockWidget::DockWidgetClosable);
    inspector_ = new InspectorPanel(bridge_, theme_, inspectorDock_);
    inspector_->setMinimumWidth(kInspectorWidth);
    inspector_->setMaximumWidth(kInspectorWidth * 3 / 2);
    inspectorDock_->setWidget(inspector_);
    addDockWidget(Qt::RightDockWidgetArea, inspectorDock_);
    resizeDocks({inspectorDock_}, {kInspectorWidth}, Qt::Horizontal);
    connect(inspector_, &InspectorPanel::moveRequested, this, [this] {
        showView(QStringLiteral("board"));
        board_->setTable(false);
        board_->board().beginMove();
    });
    connect(inspector_, &InspectorPanel::intervalRequested, board_, &BoardView::showIntervalMenu);
    connect(inspector_, &InspectorPanel::checkpointRequested, this, [this] {
        for (const ShardId shard : bridge_.selectedShards())
            checkpointNow(bridge_, shard);
    });
    connect(inspector_, &InspectorPanel::killRequested, this, &MainWindow::killNode);
    connect(inspector_, &InspectorPanel::drainRequested, this, &MainWindow::drainNode);
    connect(inspector_, &InspectorPanel::cordonRequested, this,
            [this](NodeId node) { toggleCordon(bridge_, node); });
    connect(board_, &BoardView::killRequested, this, &MainWindow::killNode);
    connect(board_, &BoardView::seenWanted, this, [this] { showView(QStringLiteral("board")); });
    connect(board_, &BoardView::whyRequested, this, [this](ShardId shard) { askWhy(shard); });
    connect(views_->findChild<EventsView*>(), &EventsView::whyRequested, this, &MainWindow::askWhy);
    connectPages();
    auto* forecast = views_->findChild<ForecastView*>();
    connect(forecast, &ForecastView::killRequested, this, &MainWindow::killNode);
    connect(forecast, &ForecastView::editRequested, this, [this](const ProposalSnapshot& open) {
        showView(QStringLiteral("board"));
        board_->draft().edit(open);
    });
}

void MainWindow::connectPages()
{
    const auto* timeline = views_->findChild<TimelineView*>();
    inspector_->lend(timeline->details());
    connect(timeline, &TimelineView::detailsShown, inspector_, &InspectorPanel::showLent);
    connect(timeline, &TimelineView::recordWanted, this, [this](Offset offset) {
        showView(QStringLiteral("correlation"));
        views_->findChild<CorrelationView*>()->searchOffset(offset);
    });
    connect(timeline, &TimelineView::restoreWanted, this,
            [this](ShardId shard, CheckpointId checkpoint) {
                const QString question =
                    tr("Restore %1 to checkpoint %2? Processing pauses until the records after it "
                       "are replayed. No records are lost; newer checkpoints are discarded.")
                        .arg(shardName(shard), QString::number(checkpoint.value));
                messages_->ask(
                    [question] { return question; }, tr("Restore"),
                    [this, shard, checkpoint] { restoreShard(bridge_, shard, checkpoint); });
            });
    connect(views_->findChild<OperatorsView*>(), &OperatorsView::resultsWanted, this,
            [this](const std::string& name) {
                views_->findChild<ResultsView*>()->showOperator(name);
                showView(QStringLiteral("results"));
            });
    connect(views_->findChild<ResultsView*>(), &ResultsView::keyWanted, this,
            [this](const Bytes& key) { goTo({.title = {}, .key = key}); });
}

void MainWindow::connectBridge()
{
    connect(&bridge_, &EngineBridge::replyArrived, this, &MainWindow::handleReply);
    connect(&bridge_, &EngineBridge::linkChanged, this, &MainWindow::handleLink);
    connect(&bridge_, &EngineBridge::clusterReplaced, this, [this] {
        const QString text = tr("Another cluster is now at this address: its data directory is %1.")
                                 .arg(plainText(bridge_.newest()->dataDirectory));
        messages_->forget();
        messages_->showError(text, text);
    });
    connect(&bridge_, &EngineBridge::pausedChanged, this, [this] {
        refreshPauseAction();
        refresh();
    });
    connect(&bridge_, &EngineBridge::figuresChanged, this, [this] {
        header_->refresh();
        refreshStanding();
        if (centre_->currentWidget() == empty_) refresh();
    });
    connect(header_, &HealthHeader::jumpWanted, this, &MainWindow::jump);
    connect(drawer_, &Drawer::jumpWanted, this, &MainWindow::jump);
    connect(drawer_, &Drawer::limitsWanted, keeping_, &KeepingActs::askForLimits);
    auto* charts = views_->findChild<LoadChartsView*>();
    charts->setLimits(alerts_->limits());
    connect(alerts_, &AlertWatch::limitsChanged, charts, &LoadChartsView::setLimits);
    connect(palette_, &CommandPalette::placeChosen, this, &MainWindow::goTo);
    connect(&timer_, &QTimer::timeout, this, &MainWindow::refresh);
    connect(&theme_, &Theme::changed, this, [this] {
        addIcons();
        markTheme();
        board_->applyTheme();
        inspector_->applyTheme();
        header_->applyTheme();
        empty_->applyTheme();
        messages_->applyTheme();
    });
}

bool MainWindow::showView(const QString& name)
{
    const auto found = std::find_if(pages_.begin(), pages_.end(),
                                    [&name](const Page& page) { return page.name == name; });
    if (found == pages_.end()) return false;
    showPage(static_cast<std::size_t>(found - pages_.begin()));
    return true;
}

void MainWindow::showPage(std::size_t page)
{
    const int index = static_cast<int>(page);
    views_->setCurrentIndex(index);
    navigation_->button(index)->setChecked(true);
    views_->currentWidget()->setFocus();
}

QString MainWindow::currentView() const
{
    return pages_[static_cast<std::size_t>(views_->currentIndex())].name;
}

void MainWindow::refresh()
{
    alerts_->look();
    tour_->look();
    strip_->refresh();
    header_->refresh();
    empty_->refresh();
    time_->refresh();
    drawer_->refresh();
    const bool lost = bridge_.linkState() == LinkState::kLost;
    const bool old = bridge_.live() && bridge_.dataAgeMs() > kHatchedAfterMs;
    board_->setStale(lost || (old && !bridge_.paused()));
    centre_->setCurrentIndex(bridge_.snapshot() ? 1 : 0);
    refreshStanding();
    messages_->refresh();
    allowCommands();
    checkStored();
}

void MainWindow::allowCommands()
{
    if (killAction_ == nullptr) return;
    for (QAction* action : nodeActions_)
        action->setEnabled(bridge_.selectedNode().has_value() && bridge_.takesCommands());
    policies_->setEnabled(bridge_.takesCommands());
}

void MainWindow::jump(const Target& target)
{
    if (target.atMs != 0) bridge_.rewind(target.atMs);
    if (!target.page.isEmpty()) showView(target.page);
    if (target.shard) bridge_.selectShard(*target.shard);
    if (target.node) bridge_.selectNode(*target.node);
}

// An open menu takes the keys, not what lies behind it.
bool MainWindow::eventFilter(QObject* watched, QEvent* event)
{
    if (event->type() != QEvent::ShortcutOverride || QApplication::activePopupWidget() == nullptr)
        return QMainWindow::eventFilter(watched, event);
    // With these a list takes its choice, and it does so now.
    const int key = static_cast<QKeyEvent*>(event)->key();
    const bool chooses = key == Qt::Key_Return || key == Qt::Key_Enter || key == Qt::Key_Space
                         || key == Qt::Key_Select || key == Qt::Key_Escape;
    if (chooses && qobject_cast<QMenu*>(QApplication::activePopupWidget()) == nullptr)
        return QMainWindow::eventFilter(watched, event);
    event->accept();
    return true;
}

void MainWindow::goTo(const Place& place)
{
    if (place.key.empty()) return jump(place.target);
    showView(QStringLiteral("correlation"));
    views_->findChild<CorrelationView*>()->searchKey(place.key);
}

void MainWindow::handleLink()
{
    const bool lost = bridge_.linkState() == LinkState::kLost;
    // Errors of before the link was lost, or of that time, say nothing of now.
    if (lost != dim_->isVisibleTo(dim_->parentWidget())) messages_->forget();
    dim_->setVisible(lost);
    dim_->raise();
    refresh();
}

void MainWindow::refreshStanding()
{
    StatusMessageBar::Standing standing = standingOf(bridge_, time_->marks());
    standing.act = [this] {
        if (bridge_.paused()) return bridge_.setPaused(false);
        if (bridge_.sight() == EngineSight::kLive)
            return jump({.page = QStringLiteral("forecast")});
        Q_EMIT connectRequested(bridge_.liveEndpoint());
    };
    messages_->setStanding(std::move(standing));
    messages_->setQuiet(quietTextOf(bridge_.history()));
}

// Files that no engine checks as it reads them: damage in them would show up as a gap much later.
void MainWindow::checkStored()
{
    const EngineSight sight = bridge_.newestSight();
    const bool still = sight == EngineSight::kEnded || sight == EngineSight::kKilled;
    if (checked_ || !still || !bridge_.newest() || !bridge_.insight().verify) return;
    checked_ = true;
    if (bridge_.newest()->boxBytes > kCheckedBytesMax) return;
    workAside(this, bridge_.insight().verify(), [this](const Result<std::string>& answer) {
        if (answer.ok()) return;
        const QString why = engineText(answer.error().message);
        messages_->showError(tr("The stored data is damaged: %1").arg(why), why);
    });
}

void MainWindow::handleReply(const CommandReply& reply)
{
    const QString asked = bridge_.commands().text(reply.id);
    if (bridge_.commands().isPreview(reply.id)) return;  // for whoever asked
    const SentCommand* command = bridge_.commands().find(reply.id);
    const QString outcome = command == nullptr ? QString() : outcomeText(*command);
    if (!reply.ok) {
        const QString details = QStringLiteral("%1\n%2\ncode: %3\ncommand: %4\ntime: %5\n")
                                    .arg(asked, outcome, QLatin1String(errcName(reply.code)))
                                    .arg(reply.id)
                                    .arg(formatDateTime(command == nullptr ? 0 : command->wallMs));
        messages_->showError(tr("%1: %2").arg(asked, outcome), details);
        return;
    }
    // The answers of a search belong to the correlation view.
    if (reply.segmentsAsked > 0 || asked.isEmpty()) return;
    messages_->showNews(tr("%1: %2").arg(asked, outcome));
}

void MainWindow::killNode(NodeId node)
{
    if (!bridge_.takesCommands() || !bridge_.snapshot()) return;
    messages_->ask([this, node] { return killQuestion(*bridge_.snapshot(), node); },
                   tr("Kill %1").arg(nodeName(node)),
                   [this, node] { ui::killNode(bridge_, node); });
}

void MainWindow::drainNode(NodeId node)
{
    showView(QStringLiteral("board"));
    board_->draft().drain(node);
}

void MainWindow::askWhy(ShardId shard, std::optional<WallMillis> at) { why_->ask(shard, at); }

void MainWindow::loadLayout()
{
    QSettings kept = consoleSettings();
    const bool first = !window()->isVisible();  // a further cluster leaves place and theme alone
    if (first)
        window()->restoreGeometry(kept.value(QStringLiteral("window/geometry")).toByteArray());
    restoreState(kept.value(QStringLiteral("window/state")).toByteArray(), kLayoutVersion);
    if (options_.startView.isEmpty())
        showView(kept.value(QStringLiteral("window/view")).toString());
    const QString theme = kept.value(QStringLiteral("window/theme")).toString();
    if (first && !theme.isEmpty() && theme != themeKindName(theme_.kind()))
        chooseTheme(themeKindFromName(theme));
}

void MainWindow::saveLayout() const
{
    QSettings kept = consoleSettings();
    kept.setValue(QStringLiteral("window/geometry"), window()->saveGeometry());
    kept.setValue(QStringLiteral("window/state"), saveState(kLayoutVersion));
    kept.setValue(QStringLiteral("window/theme"), themeKindName(theme_.kind()));
    kept.setValue(QStringLiteral("window/view"), currentView());
}

void MainWindow::restoreDefaultLayout()
{
    restoreState(defaultState_, kLayoutVersion);
    inspectorDock_->show();
    resizeDocks({inspectorDock_}, {kInspectorWidth}, Qt::Horizontal);
}

void MainWindow::closeUnasked()
{
    mayClose_ = true;
    close();
}

// A demo can be had again. What was made of somebody's own stream ends with the engine in here.
bool MainWindow::endsSomebodysStream(const QString& verb, std::function<void()> act)
{
    const SnapshotPtr& newest = bridge_.newest();
    const bool works = newest && newest->state == EngineState::kRunning && !newest->source.end;
    if (mayClose_ || !works || options_.cluster.kind != ClusterKind::kStream) return false;
    const QString source = plainText(newest->source.uri);
    messages_->ask(
        [source] {
            return tr("Close, and stop reading %1? Its results are discarded; use `foreshard run "
                      "--data DIR` to keep them.")
                .arg(source);
        },
        verb, std::move(act));
    return true;
}

void MainWindow::closeEvent(QCloseEvent* event)
{
    if (endsSomebodysStream(tr("Stop and close"), [this] { closeUnasked(); }))
        return event->ignore();
    if (options_.persist) saveLayout();
    event->accept();
}

}  // namespace foreshard::ui
