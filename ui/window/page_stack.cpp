#include "ui/window/page_stack.h"

#include "ui/deploy/job_panels.h"
#include "ui/deploy/versions_view.h"
#include "ui/views/jobs_view.h"
#include "ui/views/overview_view.h"
#include "ui/widgets/dim_layer.h"
#include "ui/window/filling_stack.h"
#include "ui/window/partition_filter.h"

#include <QGridLayout>
#include <QStackedWidget>
#include <QTabBar>
#include <QVBoxLayout>

namespace foreshard::ui {
namespace {

bool hasCatalog(const EngineBridge& bridge)
{
    return bridge.newest() && !bridge.newest()->catalog.empty();
}

}  // namespace

PageStack::PageStack(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), stack_(new FillingStack(this))
{
    for (const Page& page : pages_)
        addPage(page, bridge, theme);
    auto* dim = new DimLayer(theme, this);
    auto* layers = new QGridLayout(this);
    layers->setContentsMargins(0, 0, 0, 0);
    layers->addWidget(stack_, 0, 0);
    auto* noJob = new NoJobPanel(this);
    layers->addWidget(noJob, 0, 0);
    layers->addWidget(dim, 0, 0);
    const auto followJob = [this, noJob, &bridge] {
        const bool hasNoJob = clusterJobOf(bridge).phase == JobPhase::kNoJob;
        // The catalog's tab takes the place of the page's other tabs, whose panel would cover it.
        if (hasNoJob && hasCatalog(bridge) && currentView().place != ViewPlace::kTabWithCatalog) {
            for (const auto& view : currentPage().views)
                if (view.place == ViewPlace::kTabWithCatalog) showView(view.name);
        }
        const bool lacksJob = hasNoJob && currentPage().name != QStringLiteral("cluster")
                              && currentView().place != ViewPlace::kTabWithCatalog;
        noJob->showCatalog(hasCatalog(bridge));
        noJob->setVisible(lacksJob);
        stack_->setVisible(!lacksJob);
    };
    connect(&bridge, &EngineBridge::snapshotChanged, this, followJob);
    connect(this, &PageStack::pageChanged, this, followJob);
    followJob();
    connect(view<VersionsView>(), &VersionsView::wanted, this,
            [this] { showView(QStringLiteral("versions")); });
    const auto dimWhileLost = [dim, &bridge] {
        dim->setVisible(bridge.linkState() == LinkState::kLost);
        dim->raise();
    };
    connect(&bridge, &EngineBridge::linkChanged, dim, dimWhileLost);
    dimWhileLost();
}

void PageStack::addPage(const Page& page, EngineBridge& bridge, const Theme& theme)
{
    auto* frame = new QWidget(stack_);
    const Tabs tabs{new QTabBar(frame), new FillingStack(frame)};
    tabs.bar->setObjectName(page.name + QStringLiteral("Tabs"));
    tabs.bar->setAccessibleName(page.title);
    tabs.bar->setProperty("role", QStringLiteral("page"));
    tabs.bar->setExpanding(false);
    tabs.bar->setDrawBase(false);
    tabs.bar->setElideMode(Qt::ElideRight);  // so that a narrow page still offers every tab
    for (const PageView& one : page.views) {
        QWidget* view = one.make(bridge, theme, tabs.views);
        if (one.place == ViewPlace::kBelowGraph) {
            tabs.views->findChild<OverviewView*>()->addDetail(view, one.title);
            continue;
        }
        tabs.bar->setTabVisible(tabs.bar->addTab(one.title), one.place == ViewPlace::kTab);
        tabs.views->addWidget(view);
        if (one.place != ViewPlace::kTabWithCatalog) continue;
        connect(&bridge, &EngineBridge::snapshotChanged, tabs.bar,
                [tabs, &bridge, tab = tabs.bar->count() - 1] {
                    if (hasCatalog(bridge) && !tabs.bar->isTabVisible(tab))
                        tabs.bar->setTabVisible(tab, true);
                });
    }
    tabs.bar->setVisible(page.views.size() > 1);
    connect(tabs.bar, &QTabBar::currentChanged, tabs.views, [tabs, &page](int tab) {
        tabs.views->setCurrentIndex(tab);
        for (int other = 0; other < tabs.bar->count(); ++other)
            if (other != tab
                && page.views[static_cast<std::size_t>(other)].place != ViewPlace::kTab)
                tabs.bar->setTabVisible(other, false);
        if (!tabs.bar->hasFocus()) tabs.views->currentWidget()->setFocus();
    });
    auto* head = new QHBoxLayout;
    head->addWidget(tabs.bar, 1);
    head->addWidget(makeJobFilter(bridge, frame), 0, Qt::AlignRight);
    if (page.listsShards) head->addWidget(makePartitionFilter(bridge, frame), 0, Qt::AlignRight);
    if (page.name == QStringLiteral("overview")) head->addWidget(new JobButtons(frame));
    auto* column = new QVBoxLayout(frame);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addLayout(head);
    column->addWidget(tabs.views, 1);
    stack_->addWidget(frame);
    tabs_.push_back(tabs);
}

bool PageStack::showView(const QString& name)
{
    if (name == QStringLiteral("partitions")) return showView(QStringLiteral("board"));
    for (std::size_t page = 0; page < pages_.size(); ++page) {
        const std::vector<PageView>& views = pages_[page].views;
        for (std::size_t tab = 0; tab < views.size(); ++tab) {
            if (pages_[page].name != name && views[tab].name != name) continue;
            QTabBar& bar = *tabs_[page].bar;
            const int detail = static_cast<int>(tab) - bar.count();
            const int shown = detail < 0 ? static_cast<int>(tab) : 0;
            bar.setTabVisible(shown, true);
            bar.setCurrentIndex(shown);
            if (auto* overview = qobject_cast<OverviewView*>(tabs_[page].views->currentWidget()))
                overview->showDetail(detail);
            showPage(static_cast<int>(page));
            return true;
        }
    }
    return false;
}

void PageStack::showPage(int page)
{
    stack_->setCurrentIndex(page);
    currentWidget()->setFocus();
    Q_EMIT pageChanged(page);
}

std::size_t PageStack::place() const { return static_cast<std::size_t>(stack_->currentIndex()); }

const Page& PageStack::currentPage() const { return pages_[place()]; }

OverviewView* PageStack::detailedOverview() const
{
    auto* overview = qobject_cast<OverviewView*>(tabs_[place()].views->currentWidget());
    return overview != nullptr && !overview->details().isHidden() ? overview : nullptr;
}

const PageView& PageStack::currentView() const
{
    const QStackedWidget& views = *tabs_[place()].views;
    const OverviewView* overview = detailedOverview();
    return currentPage().views[static_cast<std::size_t>(
        overview != nullptr ? views.count() + overview->details().currentIndex()
                            : views.currentIndex())];
}

QWidget* PageStack::currentWidget() const
{
    const OverviewView* overview = detailedOverview();
    return overview != nullptr ? overview->details().currentWidget()
                               : tabs_[place()].views->currentWidget();
}

}  // namespace foreshard::ui
