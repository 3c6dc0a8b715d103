#pragma once
// PageStack owns all views and shows one of them, below the tabs of its page.
#include "engine/common/base/check.h"
#include "ui/views/pages.h"

#include <QWidget>

#include <vector>

class QStackedWidget;
class QTabBar;

namespace foreshard::ui {

class OverviewView;

class PageStack final : public QWidget {
    Q_OBJECT

public:
    PageStack(EngineBridge& bridge, const Theme& theme, QWidget* parent);

    // Accepts the name of a view or of a page. False for an unknown name.
    bool showView(const QString& name);
    // Shows the tab that was open last on that page.
    void showPage(int page);

    const Page& currentPage() const;
    const PageView& currentView() const;
    QWidget* currentWidget() const;

    // REQUIRES: pages() lists a view of this class.
    template <class View>
    View* view() const
    {
        auto* found = findChild<View*>();
        FS_CHECK(found != nullptr);
        return found;
    }

Q_SIGNALS:
    void pageChanged(int page);

private:
    struct Tabs {
        QTabBar* bar = nullptr;
        QStackedWidget* views = nullptr;
    };

    void addPage(const Page& page, EngineBridge& bridge, const Theme& theme);
    std::size_t place() const;
    // The overview, if it is shown with a detail; otherwise null.
    OverviewView* detailedOverview() const;

    const std::vector<Page> pages_ = pages();
    std::vector<Tabs> tabs_;  // one for each page
    QStackedWidget* stack_ = nullptr;
};

}  // namespace foreshard::ui
