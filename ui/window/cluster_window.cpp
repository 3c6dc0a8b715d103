#include "ui/window/cluster_window.h"

#include "engine/common/base/check.h"
#include "ui/bridge/health/survivor.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/icons.h"
#include "ui/tree/welcome_page.h"
#include "ui/widgets/change_dialog.h"
#include "ui/widgets/handbook.h"
#include "ui/window/status/status_message_bar.h"

#include <QCloseEvent>
#include <QMenu>
#include <QPointer>
#include <QPushButton>
#include <QShortcut>
#include <QStackedWidget>
#include <QVBoxLayout>

#include <algorithm>
#include <chrono>

namespace foreshard::ui {
namespace {

constexpr std::chrono::milliseconds kRefresh{250};
constexpr int kSidebarWidth = 200;

// As the header, never a calm word over a cluster that is not well; but always of now.
void showLiveState(TreeEntry& entry, const EngineBridge& bridge, const AlertWatch& watch)
{
    const Condition condition = conditionOf(bridge);
    entry.state = lacksLeader(bridge) ? noLeaderText() : conditionText(condition);
    entry.failed = lacksLeader(bridge) || isTrouble(condition);
    if (condition == Condition::kRunning || condition == Condition::kIdle) {
        for (const HealthPart& part : healthOf(*bridge.newest(), watch.limits())) {
            if (!part.wrong || entry.failed) break;
            entry.failed = part.tone == HealthTone::kFailed;
            if (entry.failed) entry.state = ClusterWindow::tr("\u25B2 unhealthy");
            if (part.tone == HealthTone::kHigh) entry.state = ClusterWindow::tr("\u25B3 warning");
        }
    }
    const std::size_t alerts = watch.loud();
    if (alerts == 1) entry.state = ClusterWindow::tr("%1, 1 alert").arg(entry.state);
    if (alerts > 1) entry.state = ClusterWindow::tr("%1, %2 alerts").arg(entry.state).arg(alerts);
}

void deleteView(MainWindow& view)
{
    delete &view.navigation();
    delete &view;
}

// A MainWindow has this key in its menu.
void addQuitKey(QWidget& content)
{
    QObject::connect(new QShortcut(Qt::CTRL | Qt::Key_Q, &content), &QShortcut::activated,
                     content.window(), &QWidget::close);
}

}  // namespace

ClusterWindow::ClusterWindow(Theme& theme, bool readOnly)
    : theme_(theme),
      actions_(readOnly, this),
      tree_(new EntryTree(theme, this)),
      navigation_(new QStackedWidget(this)),
      views_(new QStackedWidget(this)),
      welcome_(new WelcomePage(
          theme, {actions_.demo, actions_.newJob, actions_.newCluster, actions_.connectTo}, views_))
{
    setWindowIcon(applicationIcon());
    resize(1280, 800);
    views_->addWidget(welcome_);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(0);
    row->addWidget(buildSidebar());
    row->addWidget(views_, 1);
    addKeys();
    connect(tree_, &EntryTree::entryChosen, this, [this](const SavedCluster& cluster) {
        if (!showCluster(cluster)) Q_EMIT openRequested(cluster);
    });
    connect(&timer_, &QTimer::timeout, this, &ClusterWindow::refresh);
    timer_.start(kRefresh);
    showContent(*welcome_);
}

QWidget* ClusterWindow::buildSidebar()
{
    auto* sidebar = new QFrame(this);
    sidebar->setObjectName(QStringLiteral("sidebar"));
    sidebar->setProperty("role", QStringLiteral("navigation"));
    sidebar->setFixedWidth(kSidebarWidth);
    auto* create = new QPushButton(tr("New or open"), sidebar);
    create->setMenu(new QMenu(create));
    create->menu()->addActions(actions_.all());
    auto* top = new QHBoxLayout;
    top->setContentsMargins(QMargins() + space::kInCard);
    top->addWidget(create);
    auto* column = new QVBoxLayout(sidebar);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addLayout(top);
    column->addWidget(tree_, 3);
    column->addWidget(navigation_, 2);
    return sidebar;
}

void ClusterWindow::addKeys()
{
    const auto on = [this](QKeyCombination key, auto act) {
        connect(new QShortcut(key, this), &QShortcut::activated, this, act);
    };
    const auto walk = [this](int step) {
        const int count = views_->count() - 1;  // the first is the welcome page
        const int next = views_->currentIndex() - 1 + 2 * count + step;
        if (count > 0) showContent(*views_->widget(1 + next % count));
    };
    on(Qt::CTRL | Qt::Key_Tab, [walk] { walk(1); });
    on(Qt::CTRL | Qt::SHIFT | Qt::Key_Tab, [walk] { walk(-1); });
    on(Qt::CTRL | Qt::Key_W, [this] {
        if (MainWindow* view = current()) remove(*view);
    });
    on(Qt::CTRL | Qt::Key_O, [this] { tree_->setFocus(); });
    addQuitKey(*welcome_);
    connect(new QShortcut(QKeySequence::HelpContents, welcome_), &QShortcut::activated, this,
            [this] { (new Handbook(theme_, this))->show(); });
}

void ClusterWindow::setEntries(std::vector<TreeEntry> entries)
{
    entries_ = std::move(entries);
    refresh();
}

ClusterWindow::Cluster ClusterWindow::makeView(EngineBridge& bridge,
                                               const MainWindow::Options& options)
{
    auto* view = new MainWindow(bridge, theme_, options, views_);
    view->insertFileActions(actions_.all());
    views_->addWidget(view);
    view->navigation().setMaximumWidth(kSidebarWidth);
    view->navigation().setProperty("role", QVariant());  // the sidebar draws the border
    navigation_->addWidget(&view->navigation());
    return {options.cluster, &bridge, view};
}

MainWindow& ClusterWindow::add(EngineBridge& bridge, const MainWindow::Options& options)
{
    FS_CHECK(!full());
    MainWindow& view = *clusters_.emplace_back(makeView(bridge, options)).view;
    showContent(view);
    return view;
}

MainWindow& ClusterWindow::replace(MainWindow& view, EngineBridge& bridge,
                                   const MainWindow::Options& options)
{
    view.close();  // saves its layout for its successor
    Cluster& cluster = *std::ranges::find(clusters_, &view, &Cluster::view);
    cluster = makeView(bridge, options);
    if (current() == &view) showContent(*cluster.view);
    deleteView(view);
    return *cluster.view;
}

bool ClusterWindow::showCluster(const SavedCluster& cluster)
{
    const auto found = std::ranges::find_if(
        clusters_, [&cluster](const Cluster& one) { return isSameEntry(one.saved, cluster); });
    if (found != clusters_.end()) showContent(*found->view);
    return found != clusters_.end();
}

void ClusterWindow::showWorkbench(QWidget& workbench)
{
    if (views_->indexOf(&workbench) < 0) {
        views_->addWidget(&workbench);
        addQuitKey(workbench);
    }
    showContent(workbench);
}

MainWindow* ClusterWindow::current() const
{
    return qobject_cast<MainWindow*>(views_->currentWidget());
}

void ClusterWindow::showContent(QWidget& content)
{
    welcome_->showProblem({});
    views_->setCurrentWidget(&content);
    MainWindow* view = current();
    navigation_->setVisible(view != nullptr);
    setWindowTitle(view != nullptr ? view->windowTitle() : tr("Foreshard"));
    refresh();
    if (view == nullptr) return content.setFocus();
    navigation_->setCurrentWidget(&view->navigation());
    view->showView(view->currentView());  // gives its page the keys
}

void ClusterWindow::showError(const Error& error)
{
    const QString text = errorText(error);
    if (MainWindow* view = current())
        return view->messages().showError(text, text + u'\n' + errorDetails(error));
    showContent(*welcome_);
    welcome_->showProblem(text);
}

// Later, since it may be one of the view's own buttons that asks.
void ClusterWindow::remove(MainWindow& view)
{
    QTimer::singleShot(0, this, [this, held = QPointer(&view)] {
        if (held) removeNow(*held);
    });
}

void ClusterWindow::removeNow(MainWindow& view)
{
    const auto found = std::ranges::find(clusters_, &view, &Cluster::view);
    const EngineBridge* bridge = found->bridge;
    clusters_.erase(found);
    if (current() == &view)
        clusters_.empty() ? showContent(*welcome_) : showContent(*clusters_.back().view);
    deleteView(view);
    Q_EMIT removed(bridge);
}

void ClusterWindow::closeUnasked()
{
    mayClose_ = true;
    close();
}

void ClusterWindow::closeEvent(QCloseEvent* event)
{
    if (!mayClose_ && closeCheck_ && !closeCheck_()) return event->ignore();
    MainWindow* view = current();
    const QStringList jobs = embeddedJobs_ ? embeddedJobs_() : QStringList();
    if (!mayClose_ && !jobs.isEmpty()) {
        const Change quit{
            tr("Quit, and stop the jobs that run in the console (%1)").arg(jobs.join(u", ")),
            tr("Stop and close"), tr("They keep their results and can be resumed."), {}, true};
        const auto agreed = [this] { closeUnasked(); };
        if (view != nullptr)
            view->messages().ask([quit] { return questionText(quit); }, quit.verb, agreed);
        else
            confirmChange(this, {}, quit, agreed);
        return event->ignore();
    }
    if (view != nullptr) view->close();  // its layout is the one that is kept
    event->accept();
}

void ClusterWindow::refresh()
{
    std::vector<TreeEntry> entries = entries_;
    const Cluster* shown = nullptr;
    for (const Cluster& one : clusters_) {
        auto entry = std::ranges::find_if(entries, [&one](const TreeEntry& listed) {
            return isSameEntry(listed.cluster, one.saved);
        });
        if (entry == entries.end()) entry = entries.insert(entry, TreeEntry{one.saved});
        if (!entry->isIdle || lacksLeader(*one.bridge))
            showLiveState(*entry, *one.bridge, one.view->alerts());
        if (one.view == current()) shown = &one;
    }
    tree_->setEntries(std::move(entries));
    tree_->markShown(shown != nullptr                       ? tree_->itemOf(shown->saved)
                     : views_->currentWidget() != welcome_ ? tree_->workbenchItem()
                                                            : nullptr);
}

}  // namespace foreshard::ui
