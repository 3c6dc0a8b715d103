#include "ui/window/cluster_window.h"

#include "engine/common/base/check.h"
#include "ui/theme/icons.h"
#include "ui/window/status_message_bar.h"

#include <QCloseEvent>
#include <QPointer>
#include <QShortcut>
#include <QStackedWidget>
#include <QTabBar>
#include <QToolButton>
#include <QVBoxLayout>

#include <chrono>

namespace foreshard::ui {
namespace {

constexpr std::chrono::milliseconds kRefresh{250};
constexpr int kNameWidthMax = 200;
constexpr QSize kSwatch{space::kClassBar, 4 * space::kUnit};

// As the mark in the cluster's header.
QColor colourOf(ClusterColour colour, const Tokens& tokens)
{
    switch (colour) {
        case ClusterColour::kProduction:
            return tokens.failed;
        case ClusterColour::kStaging:
            return tokens.accent;
        case ClusterColour::kTest:
            return tokens.textFaint;
        case ClusterColour::kNone:
            break;
    }
    return Qt::transparent;
}

// As the header, never a calm word over a cluster that is not well; but always of now.
QString wordFor(const EngineBridge& bridge, const HealthLimits& limits)
{
    const Condition condition = conditionOf(bridge);
    if (condition != Condition::kRunning) return conditionText(condition);
    for (const HealthPart& part : healthOf(*bridge.newest(), limits)) {
        if (!part.wrong) break;
        if (part.tone == HealthTone::kFailed) return ClusterWindow::tr("\u25B2 unhealthy");
        if (part.tone == HealthTone::kHigh) return ClusterWindow::tr("\u25B3 high load");
    }
    return conditionText(condition);
}

QString stateOf(const EngineBridge& bridge, const AlertWatch& watch)
{
    QString state = wordFor(bridge, watch.limits());
    const std::size_t alerts = watch.loud();
    if (alerts == 0) return state;
    return alerts == 1 ? ClusterWindow::tr("%1, 1 alert").arg(state)
                       : ClusterWindow::tr("%1, %2 alerts").arg(state).arg(alerts);
}

}  // namespace

ClusterWindow::ClusterWindow(Theme& theme)
    : theme_(theme), tabs_(new QTabBar(this)), views_(new QStackedWidget(this))
{
    setWindowIcon(applicationIcon());
    resize(1280, 800);
    tabs_->setAccessibleName(tr("Open clusters"));
    tabs_->setProperty("role", QStringLiteral("clusters"));
    tabs_->setAutoHide(true);
    tabs_->setExpanding(false);
    tabs_->setDrawBase(false);
    tabs_->setIconSize(kSwatch);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addWidget(tabs_);
    column->addWidget(views_, 1);
    addKeys();
    connect(tabs_, &QTabBar::currentChanged, this, &ClusterWindow::showTab);
    connect(&theme_, &Theme::changed, this, &ClusterWindow::applyTheme);
    connect(&timer_, &QTimer::timeout, this, &ClusterWindow::refresh);
    timer_.start(kRefresh);
}

// They are the tabs', and so do nothing while there is one cluster.
void ClusterWindow::addKeys()
{
    const auto on = [this](QKeyCombination key, auto act) {
        connect(new QShortcut(key, tabs_), &QShortcut::activated, this, act);
    };
    const auto walk = [this](int step) {
        tabs_->setCurrentIndex((tabs_->currentIndex() + tabs_->count() + step) % tabs_->count());
    };
    on(Qt::CTRL | Qt::Key_Tab, [walk] { walk(1); });
    on(Qt::CTRL | Qt::SHIFT | Qt::Key_Tab, [walk] { walk(-1); });
    on(Qt::CTRL | Qt::Key_W, [this] { remove(current()); });
}

MainWindow& ClusterWindow::add(EngineBridge& bridge, const MainWindow::Options& options)
{
    FS_CHECK(!full());
    auto* view = new MainWindow(bridge, theme_, options, views_);
    clusters_.push_back({options.cluster, &bridge, view});
    views_->addWidget(view);
    const int tab = tabs_->addTab({});
    addCloseButton(tab, *view);
    tabs_->setCurrentIndex(tab);
    view->showView(view->currentView());  // gives its page the keys
    applyTheme();
    refresh();
    return *view;
}

MainWindow& ClusterWindow::replace(MainWindow& view, EngineBridge& bridge,
                                   const MainWindow::Options& options)
{
    const int tab = views_->indexOf(&view);
    const int shown = tabs_->currentIndex();
    view.close();  // saves its layout for its successor
    auto* next = new MainWindow(bridge, theme_, options, views_);
    clusters_[static_cast<std::size_t>(tab)] = {options.cluster, &bridge, next};
    views_->insertWidget(tab, next);
    views_->removeWidget(&view);
    delete &view;
    tabs_->tabButton(tab, QTabBar::RightSide)->deleteLater();
    addCloseButton(tab, *next);
    showTab(shown);
    if (tab == shown) next->showView(next->currentView());
    refresh();
    return *next;
}

void ClusterWindow::addCloseButton(int tab, MainWindow& view)
{
    auto* button = new QToolButton(tabs_);
    button->setText(QStringLiteral("\u00D7"));
    button->setAccessibleName(tr("Close this cluster"));
    button->setToolTip(button->accessibleName());
    button->setFixedSize(kSwatch.height(), kSwatch.height());
    button->setFocusPolicy(Qt::NoFocus);
    connect(button, &QToolButton::clicked, &view, [this, &view] { remove(view); });
    tabs_->setTabButton(tab, QTabBar::RightSide, button);
}

bool ClusterWindow::showCluster(const SavedCluster& cluster)
{
    for (const Cluster& one : clusters_) {
        if (one.saved != cluster) continue;
        tabs_->setCurrentIndex(views_->indexOf(one.view));
        return true;
    }
    return false;
}

MainWindow& ClusterWindow::current() const
{
    FS_CHECK(!clusters_.empty());
    return *clusters_[static_cast<std::size_t>(views_->currentIndex())].view;
}

void ClusterWindow::showTab(int tab)
{
    views_->setCurrentIndex(tab);
    setWindowTitle(current().windowTitle());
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
    if (clusters_.size() == 1) return closeUnasked();
    const int tab = views_->indexOf(&view);
    const EngineBridge* bridge = clusters_[static_cast<std::size_t>(tab)].bridge;
    clusters_.erase(clusters_.begin() + tab);
    views_->removeWidget(&view);
    tabs_->removeTab(tab);
    delete &view;
    Q_EMIT removed(bridge);
}

void ClusterWindow::closeUnasked()
{
    mayClose_ = true;
    close();
}

std::vector<SavedCluster> ClusterWindow::clusters() const
{
    std::vector<SavedCluster> all;
    for (const Cluster& one : clusters_)
        all.push_back(one.saved);
    return all;
}

void ClusterWindow::closeEvent(QCloseEvent* event)
{
    const QStringList jobs = embeddedJobs_ ? embeddedJobs_() : QStringList();
    if (!mayClose_ && !jobs.isEmpty() && !clusters_.empty()) {
        const auto question = [jobs] {
            return tr("Quit, and stop the jobs that run in the console (%1)? They keep their "
                      "results and can be resumed.")
                .arg(jobs.join(u", "));
        };
        current().messages().ask(question, tr("Stop and close"), [this] { closeUnasked(); });
        return event->ignore();
    }
    if (!clusters_.empty()) current().close();  // its layout is the one that is kept
    event->accept();
}

void ClusterWindow::refresh()
{
    for (const Cluster& one : clusters_) {
        const int tab = views_->indexOf(one.view);
        QString name = fontMetrics().elidedText(titleOf(one.saved), Qt::ElideMiddle, kNameWidthMax);
        const QString text = name.replace(u'&', QStringLiteral("&&")) + QStringLiteral("  ")
                             + stateOf(*one.bridge, one.view->alerts());
        if (tabs_->tabText(tab) != text) tabs_->setTabText(tab, text);
    }
}

void ClusterWindow::applyTheme()
{
    for (const Cluster& one : clusters_) {
        QPixmap swatch(kSwatch * devicePixelRatioF());
        swatch.fill(colourOf(one.saved.colour, theme_.tokens()));
        tabs_->setTabIcon(views_->indexOf(one.view), swatch);
    }
}

}  // namespace foreshard::ui
